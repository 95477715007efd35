// SPDX-License-Identifier: Apache-2.0

package compose

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/old"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/world/datadir"
)

// Check compares the container's image and variables with the input. Observe has compared its mounts.
func (p *Project) Check(ctx context.Context, w translate.World) error {
	c, err := p.game(ctx, w)
	if c == nil || err != nil {
		return err
	}
	images, err := p.Engine.inspect(ctx, "image", c.Image)
	input, actual := map[string]string{}, c.variables()
	for _, variable := range w.Old.Game().Env {
		input[variable.Name] = variable.Value
	}
	maps.DeleteFunc(actual, func(name, value string) bool {
		_, isSet := input[name]
		// Compose adds the proxies of the client's configuration (pkg/compose/create.go).
		return !isSet && (strings.HasSuffix(strings.ToUpper(name), "_PROXY") || !setup.VariableName.MatchString(name) ||
			slices.ContainsFunc(images, func(image container) bool { return slices.Contains(image.Config.Env, name+"="+value) }))
	})
	for name, value := range actual {
		actual[name] = setup.Literal(value)
	}
	differences := old.OtherVariables(input, actual)
	if image := w.Old.Game().Image; image != "" && shortImage(image) != shortImage(c.Config.Image) {
		differences = append(differences, "the image "+c.Config.Image)
	}
	return errors.Join(err, p.differs(w, *c, differences))
}

func shortImage(name string) string {
	return strings.TrimSuffix(strings.TrimPrefix(name, "docker.io/"), ":latest")
}

func (p *Project) differs(w translate.World, c container, differences []string) error {
	if len(differences) == 0 {
		return nil
	}
	return fmt.Errorf("the container of %s differs from %s in %s. Nothing was changed.\n"+
		"If it was started with other files or variables, merge them into one file with docker compose -p %s ... config, and run convert on that file.\n"+
		"If %[2]s is right, recreate the container first: %[5]s && %[6]s",
		w.Old.Name, p.File, strings.Join(differences, ", and in "), c.Config.Labels[projectLabel],
		p.Engine.line("stop", "--timeout", strconv.FormatInt(p.stopSeconds([]container{c}), 10), w.Old.Name), p.Engine.line("create", w.Old.Name))
}

// otherMounts accepts a volume of any name, because volumes are read through the container.
func otherMounts(w translate.World, c container) []string {
	var differences []string
	for _, folder := range w.Old.Folders {
		if _, isMounted := c.mountAt(folder.Target); !isMounted && folder.Path != "" {
			differences = append(differences, "the missing mount "+folder.Target)
		}
	}
	for _, m := range c.Mounts {
		at := slices.IndexFunc(w.Old.Folders, func(folder setup.Folder) bool { return folder.Target == m.Destination })
		if at >= 0 && !m.matches(w.Old.Folders[at]) || at < 0 && m.isUnexpected(w) {
			differences = append(differences, fmt.Sprintf("the mount %s, which is %s", m.Destination, m.Source))
		}
	}
	return differences
}

// isUnexpected allows the volumes that an image declares outside the data directory.
func (m mount) isUnexpected(w translate.World) bool {
	isSecret := slices.ContainsFunc(w.Old.SecretFiles, func(file setup.Folder) bool { return file.Target == m.Destination })
	return !isSecret && (m.Type == "bind" && !setup.IsSystemPath(m.Destination) || m.Type == "volume" && setup.Folder{Target: m.Destination}.IsInData())
}

func (m mount) matches(folder setup.Folder) bool {
	if folder.Path == "" || m.Type != "bind" {
		return folder.Path == "" && m.Type == "volume"
	}
	if _, err := os.Stat(m.Source); err == nil {
		return isSameFile(m.Source, folder.Path)
	}
	// An engine in a virtual machine shows the host's files below a folder of its own.
	plain := strings.NewReplacer(`\`, "/", ":", "")
	absolute, _ := filepath.Abs(folder.Path)
	return strings.HasSuffix(strings.ToLower(plain.Replace(m.Source)), strings.ToLower(plain.Replace(absolute)))
}

func isSameFile(name, other string) bool {
	first, firstErr := os.Stat(name)
	second, secondErr := os.Stat(other)
	return firstErr == nil && secondErr == nil && os.SameFile(first, second)
}

// checkUnlocked finds a game that runs on the old server's folders although Compose shows no container.
func checkUnlocked(w translate.World) error {
	return sequence.Each(w.Old.Folders, func(folder setup.Folder) error {
		if folder.Path == "" {
			return nil
		}
		locks, _ := fs.Glob(os.DirFS(folder.Path), "*/"+datadir.SessionLock)
		return sequence.Each(append(locks, datadir.SessionLock), func(lock string) error {
			if lock = filepath.Join(folder.Path, lock); isLocked(lock) {
				return fmt.Errorf("a game holds %s, but Docker Compose shows no running container for %s; "+
					"if it runs under another project name, set COMPOSE_PROJECT_NAME. Otherwise stop that game", lock, w.Old.Name)
			}
			return nil
		})
	})
}

// checkOtherProjects finds a game that was started from the same directory, as with docker compose -p.
func (p *Project) checkOtherProjects(ctx context.Context, w translate.World) error {
	found, err := p.Engine.namesakes(ctx, w.Old.Name)
	for _, other := range found {
		if other.runs && isSameFile(other.directory, filepath.Dir(p.File)) {
			return fmt.Errorf("%s runs under the project name %s; set the variable COMPOSE_PROJECT_NAME to %[2]s, or stop that container", w.Old.Name, other.project)
		}
	}
	return err
}

// reachVolumes fails after docker compose down. A new container of the wrong project would get an empty volume.
func (p *Project) reachVolumes(ctx context.Context, w translate.World) (*container, error) {
	c, err := p.game(ctx, w)
	if c != nil || err != nil {
		return c, err
	}
	found, err := p.Engine.namesakes(ctx, w.Old.Name)
	var advice strings.Builder
	for _, other := range found {
		fmt.Fprintf(&advice, "if it is the service of that name in the project %s, set the variable COMPOSE_PROJECT_NAME to %[1]s; ", other.project)
	}
	if err != nil {
		return nil, err
	}
	return nil, fmt.Errorf("%s %w; %sif you have removed it, run: %s",
		w.Old.Name, old.ErrNoContainer, &advice, p.Engine.line("create", "--no-recreate", w.Old.Name))
}
