// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// Secrets are values that the game's files need but that must not appear in a Spec.
type Secrets struct {
	// Management is the secret of the management protocol. It must be ManagementSecretLength
	// characters of A-Z, a-z and 0-9, or the game fails to start.
	Management string
	// Forwarding is the secret that proxies and servers share. It is not used if forwarding is off.
	Forwarding string
}

// ManagementSecretLength is the exact length that the game requires.
const ManagementSecretLength = 40

// File is one file that the game reads.
type File struct {
	// Path is relative to the data directory.
	Path string
	// Merge returns the desired content of the file, given its current content. A nil argument or
	// result means that the file does not exist. The user's settings are kept, except for the keys
	// that the operator manages. An error names the file and the key. It may be called twice.
	Merge func(existing []byte) ([]byte, error)
	// Overlaid is true if spec.configOverlay has a file with this path. Symlinks in such a path
	// must not be followed, because they could lead to a file that the user may not write.
	Overlaid bool
	// Optional is true for a file that a user may mount or link from elsewhere. If it cannot be
	// prepared, the server starts with a warning.
	Optional bool
}

// Overlays are the user's files that are merged over the prepared files.
type Overlays struct {
	// Files are applied in order. A later file wins over an earlier file with the same path.
	Files []Overlay
	// Values are the values of the placeholders in Files.
	Values Values
	// Warn receives warnings from File.Merge that do not prevent the start. It may be nil.
	Warn func(message string)
}

// merger is like File.Merge, but its errors do not name the file.
type merger func(existing []byte) ([]byte, error)

// Files returns the files that the server's flavor needs and the files of the user's overlays, in
// the order to write them.
func Files(spec serverspec.Spec, secrets Secrets, overlays Overlays) ([]File, error) {
	if err := checkSecrets(spec, secrets); err != nil {
		return nil, err
	}
	paths, mergers := flavorFiles(spec, secrets)
	overlaysByPath := map[string][]Overlay{}
	for _, overlay := range overlays.Files {
		if err := overlay.validatePath(); err != nil {
			return nil, err
		}
		if overlaysByPath[overlay.Path] == nil && mergers[overlay.Path] == nil {
			paths = append(paths, overlay.Path)
		}
		overlaysByPath[overlay.Path] = append(overlaysByPath[overlay.Path], overlay)
	}
	files := make([]File, 0, len(paths))
	for _, path := range paths {
		rules := rulesFor(spec, secrets, path)
		rules.warn = overlays.Warn
		files = append(files, File{
			Path: path, Overlaid: overlaysByPath[path] != nil,
			Optional: overlaysByPath[path] == nil && slices.Contains(legacyPaths, path),
			Merge: func(existing []byte) ([]byte, error) {
				rules := rules
				rules.memory = estimateMemory(path, existing, overlaysByPath[path], spec.MemoryLimit())
				content, err := mergeFlavorFile(existing, mergers[path], rules.memory)
				if err != nil {
					return nil, fmt.Errorf("%s: %w", path, err)
				}
				return applyOverlays(content, overlaysByPath[path], overlays.Values, rules)
			},
		})
	}
	return files, nil
}

// mergeFlavorFile is the first step of each merge. merge is nil for a file that only overlays change.
func mergeFlavorFile(existing []byte, merge merger, memory memoryNeed) ([]byte, error) {
	if merge == nil {
		return existing, memory.check(memory.read)
	}
	if err := memory.check(memory.write); err != nil {
		return nil, err
	}
	return merge(existing)
}

// applyOverlays merges overlays into a file in order. The error lists the problems of all overlays.
func applyOverlays(content []byte, overlays []Overlay, values Values, rules fileRules) ([]byte, error) {
	var problems []error
	for _, overlay := range overlays {
		merged, err := overlay.merge(content, values, rules)
		if err != nil {
			problems = append(problems, fmt.Errorf("%s: %w", overlay.describe(), err))
			continue
		}
		content = merged
	}
	if len(problems) > 0 {
		return nil, JoinProblems(problems)
	}
	return content, nil
}

// flavorFiles returns the paths of the files that the server's flavor needs, in the order in which
// they are written. It also returns the merge function of each file.
func flavorFiles(spec serverspec.Spec, secrets Secrets) ([]string, map[string]merger) {
	paths := []string{serverPropertiesPath}
	mergers := map[string]merger{serverPropertiesPath: func(existing []byte) ([]byte, error) {
		return mergeServerProperties(spec, secrets, existing)
	}}
	switch spec.Flavor {
	case serverspec.FlavorPaper:
		paper := paperFiles(spec, secrets)
		for _, path := range slices.Sorted(maps.Keys(paper)) {
			paths = append(paths, path)
			mergers[path] = paper[path].merge
		}
	case serverspec.FlavorFabric:
		paths = append(paths, fabricProxyPath)
		mergers[fabricProxyPath] = func(existing []byte) ([]byte, error) {
			return mergeFabricProxy(spec, secrets, existing)
		}
	case serverspec.FlavorVanilla, serverspec.FlavorCustom:
		if spec.Itzg.Bukkit {
			paths = append(paths, bukkitPath)
			mergers[bukkitPath] = noThrottle.merge
		}
	}
	if spec.AcceptEULA {
		paths = append(paths, eulaPath)
		mergers[eulaPath] = mergeEULA
	}
	return paths, mergers
}

func checkSecrets(spec serverspec.Spec, secrets Secrets) error {
	if len(secrets.Management) != ManagementSecretLength {
		return fmt.Errorf("%s: management-server-secret must have exactly %d characters", serverPropertiesPath, ManagementSecretLength)
	}
	if spec.Forwarding == serverspec.ForwardingVelocity && secrets.Forwarding == "" {
		return fmt.Errorf("the forwarding secret is empty: set the key %q in the Secret that the Network refers to", serverspec.ForwardingKey)
	}
	return nil
}

const (
	eulaPath = "eula.txt"
	eulaKey  = "eula"
)

// mergeEULA sets eula=true. A file that already has this value keeps its date and comments.
func mergeEULA(existing []byte) ([]byte, error) {
	merged, err := parseProperties(existing)
	if err != nil {
		return nil, err
	}
	if value, found := merged.get(eulaKey); found && strings.EqualFold(value, "true") {
		return merged.write()
	}
	return setProperties(merged, []setting{{eulaKey, "true"}})
}

// ConfigDir is the only folder in which the operator writes files of its own.
const ConfigDir = "config"

// IsOwnFile reports whether the operator may write a file without an overlay.
func IsOwnFile(name string) bool {
	return slices.Contains([]string{serverPropertiesPath, eulaPath, paperGlobalPath, spigotPath, bukkitPath, fabricProxyPath}, name)
}
