// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/lastrun"
)

const (
	resultsFlag = "--results-file"
	outputFlag  = "--output-directory"
)

// spacedFlags are those whose value the scripts pass as a word of its own.
var spacedFlags = []string{"--to", "--default-category", "--mod-loader", "--ignore-missing-files"}

// call is a command line of the installer. Each flag has its value after an equals sign.
type call struct {
	command         string
	flags, operands []string
}

func parseCall(arguments []string) call {
	var c call
	for i := 0; i < len(arguments); i++ {
		switch word := arguments[i]; {
		case i == 0:
			c.command = word
		case slices.Contains(spacedFlags, word) && i+1 < len(arguments):
			c.flags = append(c.flags, word+"="+arguments[i+1])
			i++
		case strings.HasPrefix(word, "--"):
			c.flags = append(c.flags, word)
		default:
			c.operands = append(c.operands, word)
		}
	}
	return c
}

func (c call) arguments() []string { return slices.Concat([]string{c.command}, c.flags, c.operands) }

func nameOf(flag string) string {
	name, _, _ := strings.Cut(flag, "=")
	return name
}

func (c call) index(name string) int {
	return slices.IndexFunc(c.flags, func(flag string) bool { return nameOf(flag) == name })
}

func (c call) has(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return c.index(name) >= 0 })
}

// value returns "" for a missing flag.
func (c call) value(name string) string {
	if at := c.index(name); at >= 0 {
		return strings.TrimPrefix(c.flags[at], name+"=")
	}
	return ""
}

func (c call) without(names ...string) call {
	c.flags = slices.DeleteFunc(slices.Clone(c.flags), func(flag string) bool { return slices.Contains(names, nameOf(flag)) })
	return c
}

// with leaves the call as it is for an empty value.
func (c call) with(name, value string) call {
	if value != "" {
		c = c.without(name)
		c.flags = append(c.flags, name+"="+value)
	}
	return c
}

// isForced reports a flag such as --force-reinstall.
func (c call) isForced() bool {
	return slices.ContainsFunc(c.flags, func(flag string) bool {
		name, value, hasValue := strings.Cut(flag, "=")
		return strings.HasPrefix(name, "--force-") && !strings.HasPrefix(name, "--force-include") && (!hasValue || strings.EqualFold(value, "true"))
	})
}

// digest identifies values, with the content of the local files that they name. The image's own files do not count,
// so that another release of the image needs no download.
func (w Wrapper) digest(values ...string) string {
	texts := slices.Clone(values)
	for _, value := range values {
		if strings.Contains(value, "/") && !strings.Contains(value, "://") && !strings.HasPrefix(value, "/image/") {
			texts = append(texts, contentOf(w.path(value))...)
		}
	}
	return serverspec.Digest(texts...)
}

// contentOf returns the digests of a file, or of the files in a directory.
func contentOf(name string) []string {
	entries, err := os.ReadDir(name)
	if err != nil {
		return []string{lastrun.FileDigest(os.DirFS(filepath.Dir(name)), filepath.Base(name))}
	}
	var digests []string
	for _, entry := range entries {
		digests = append(digests, entry.Name(), lastrun.FileDigest(os.DirFS(name), entry.Name()))
	}
	return digests
}

// inputs returns the digest of the flags that may change which files a command installs.
func (w Wrapper) inputs(c call, more ...string) string {
	words := slices.Clone(more)
	for _, flag := range c.without(resultsFlag, outputFlag, destinationFlag, ignoreFailuresFlag, "--clean-libraries", "--use-http2", channelFlag).flags {
		name, value, _ := strings.Cut(flag, "=")
		words = append(words, name, value)
	}
	return w.digest(words...)
}
