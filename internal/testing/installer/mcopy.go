// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"cmp"
	"context"
	"mime"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"time"
)

// copyCommand follows sync/MultiCopyCommand.java and http/OutputToDirectoryFetchBuilder.java.
type copyCommand struct {
	Installer

	directory                         string
	skipExisting, skipUpToDate, quiet bool
}

func (i Installer) mcopy(ctx context.Context, args []string) error {
	i.Timeout = cmp.Or(i.Timeout, 5*time.Second)
	c, flags := copyCommand{Installer: i}, newFlags()
	flags.StringVar(&c.directory, "to", "", "")
	flags.BoolVar(&c.skipExisting, "skip-existing", false, "")
	flags.BoolVar(&c.skipUpToDate, "skip-up-to-date", true, "")
	flags.BoolVar(&c.quiet, "quiet-when-skipped", false, "")
	flags.String("glob", "", "")
	scope, ignoreMissing := flags.String("scope", "", ""), flags.Bool("ignore-missing-sources", false, "")
	if err := parse(flags, args); err != nil {
		return err
	}
	if err := os.MkdirAll(c.directory, 0o777); err != nil {
		return err
	}
	next := manifest{Type: "me.itzg.helpers.sync.MultiCopyManifest"}
	// A source that fails does not stop the others.
	var failure error
	for _, url := range splitList(flags.Args()...) {
		if name, err := c.download(ctx, url); err == nil {
			next.Files = append(next.Files, name)
		} else if !*ignoreMissing || !isNotFound(err) {
			failure = cmp.Or(failure, err)
		}
	}
	if failure != nil {
		i.log(levelError, "Failed to process source: %v", failure)
		return failure
	}
	if *scope == "" {
		return nil
	}
	return i.replaceManifest(manifestPath(c.directory, *scope), next)
}

// download asks for the file's name even if it then skips the file.
func (c copyCommand) download(ctx context.Context, url string) (string, error) {
	header, _, err := c.fetch(ctx, http.MethodHead, url, "Extracting filename")
	if err != nil {
		return "", err
	}
	_, disposition, _ := mime.ParseMediaType(header.Get("Content-Disposition"))
	name := path.Base(cmp.Or(disposition["filename"], url))
	target := filepath.Join(c.directory, name)
	if reason := c.reasonToSkip(target, header); reason != "" {
		if !c.quiet {
			c.log(levelInfo, "The file %s %s", target, reason)
		}
		return name, nil
	}
	_, body, err := c.fetch(ctx, http.MethodGet, url, "Downloading file")
	if err != nil {
		return "", err
	}
	c.log(levelInfo, "Downloaded %s from %s", target, url)
	return name, store(target, body)
}

func (c copyCommand) reasonToSkip(target string, header http.Header) string {
	info, err := os.Stat(target)
	if err != nil {
		return ""
	}
	if c.skipExisting && !c.skipUpToDate {
		return "already exists"
	}
	if modified, err := http.ParseTime(header.Get("Last-Modified")); err == nil && c.skipUpToDate && !modified.After(info.ModTime()) {
		return "is already up to date"
	}
	return ""
}
