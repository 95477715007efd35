// SPDX-License-Identifier: Apache-2.0

package installer

import (
	"bytes"
	"cmp"
	"context"
	"crypto/sha512"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"os"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/world/preflight"
)

// modrinthPins returns the hashes of the files, because the installer does not record their versions.
func modrinthPins(found installed) []string {
	var hashes []string
	for _, name := range found.paths {
		file, err := os.Open(name)
		if err != nil {
			continue
		}
		hash := sha512.New()
		if _, err := io.Copy(hash, file); err == nil {
			hashes = append(hashes, hex.EncodeToString(hash.Sum(nil)))
		}
		_ = file.Close()
	}
	return hashes
}

// modrinthVersion is a version of a project, as in https://docs.modrinth.com/api/operations/versionsfromhashes.
type modrinthVersion struct {
	ID      string   `json:"id"`
	Project string   `json:"project_id"`
	Loaders []string `json:"loaders"`

	slug string
}

// keepModrinth names the installed version in each entry that is unchanged.
func (l listCall) keepModrinth(ctx context.Context, step preflight.Step) (call, error) {
	versions, err := l.askModrinth(ctx, step.Pins)
	if err != nil {
		// Package gamelog reads this line.
		_, _ = fmt.Fprintf(l.Out, "Failed to download the versions of the installed files from Modrinth: %v. "+
			"To take the newest versions instead, run kubectl spawnery update\n", err)
		return call{}, err
	}
	var entries []string
	for _, entry := range l.entries {
		// An entry has the form [LOADER:]PROJECT[?][:VERSION] (ProjectRef).
		parts := strings.SplitN(entry, ":", 3)
		for i, part := range parts[:min(2, len(parts))] {
			name := strings.TrimSuffix(part, "?")
			at := slices.IndexFunc(versions, func(v modrinthVersion) bool { return v.Project == name || strings.EqualFold(v.slug, name) })
			if at < 0 {
				continue
			}
			if slices.Contains(step.Entries, serverspec.Digest(entry)) {
				entry = strings.Join(parts[:i+1], ":") + ":" + versions[at].ID
			}
			versions = slices.Delete(versions, at, at+1)
			break
		}
		entries = append(entries, entry)
	}
	return l.call.with(projectsFlag, strings.Join(append(entries, l.dependencies(step, versions)...), "\n")), nil
}

// dependencies returns entries for the versions that no entry names. After a removal, some may no longer be needed.
func (l listCall) dependencies(step preflight.Step, unnamed []modrinthVersion) []string {
	var entries []string
	for _, version := range unnamed {
		if !l.hasRemoved(step) && !slices.Contains(version.Loaders, "datapack") {
			entries = append(entries, version.Project+":"+version.ID)
		}
	}
	return entries
}

// askModrinth leaves out the files that Modrinth no longer knows.
func (l listCall) askModrinth(ctx context.Context, hashes []string) ([]modrinthVersion, error) {
	var byHash map[string]modrinthVersion
	if len(hashes) == 0 {
		return nil, nil
	}
	// Strings can always be encoded.
	query, _ := json.Marshal(map[string]any{"hashes": hashes, "algorithm": "sha512"})
	if err := l.request(ctx, http.MethodPost, "/v2/version_files", query, &byHash); err != nil || len(byHash) == 0 {
		return nil, err
	}
	byProject := map[string]modrinthVersion{}
	for _, version := range byHash {
		byProject[version.Project] = version
	}
	var projects []struct {
		ID   string `json:"id"`
		Slug string `json:"slug"`
	}
	ids, _ := json.Marshal(slices.Sorted(maps.Keys(byProject)))
	err := l.request(ctx, http.MethodGet, "/v2/projects?ids="+url.QueryEscape(string(ids)), nil, &projects)
	var versions []modrinthVersion
	for _, project := range projects {
		if version, found := byProject[project.ID]; found {
			version.slug = project.Slug
			versions = append(versions, version)
		}
	}
	return versions, err
}

func (l listCall) request(ctx context.Context, method, route string, body []byte, result any) error {
	service := cmp.Or(l.call.value("--api-base-url"), l.Env["MODRINTH_API_BASE_URL"].Text, "https://api.modrinth.com")
	request, err := http.NewRequestWithContext(ctx, method, service+route, bytes.NewReader(body))
	if err != nil {
		return err
	}
	request.Header.Set("Content-Type", "application/json")
	request.Header.Set("User-Agent", "spawnery/spawnery-operator")
	response, err := l.HTTP.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return fmt.Errorf("the request failed with %s", response.Status)
	}
	return json.NewDecoder(io.LimitReader(response.Body, maxManifestBytes)).Decode(result)
}
