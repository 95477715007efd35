// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"archive/tar"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/files"
)

// engine stands for Docker 20.10 with one container. It refuses what test/e2e sees the real one refuse.
type engine struct {
	restart string
	// starts counts the runs. exitCode is that of each stop.
	starts   int
	exitCode int32
	// stopSeconds is the container's own period, and needsSeconds how long the game saves.
	stopSeconds  *int64
	needsSeconds int64
	lastExit     int32
	isRemoved    bool
	image        string
	variables    []string
	// mounts maps each target to a path on the host, or to "" for the volume, whose files are in the folder w.
	mounts map[string]string
	// others is the output of docker ps for the other projects.
	others  string
	lacksRm bool
	calls   []string
}

// createContainer is docker compose create for the input.
func (h *harness) createContainer() {
	old := h.result.Worlds[0].Old
	h.isRemoved, h.image, h.variables, h.mounts = false, old.Game().Image, []string{"PATH=/bin"}, map[string]string{}
	for _, variable := range old.Game().Env {
		h.variables = append(h.variables, variable.Name+"="+strings.ReplaceAll(variable.Value, "$$", "$"))
	}
	for _, folder := range old.Folders {
		h.mounts[folder.Target] = folder.Path
	}
}

func (h *harness) startContainer() {
	if !h.oldRuns {
		h.oldRuns, h.starts = true, h.starts+1
	}
}

func (h *harness) inspect() string {
	type fields = map[string]any
	var mounts []fields
	for target, source := range h.mounts {
		kind := map[bool]string{true: "volume", false: "bind"}[source == ""]
		source, _ = filepath.Abs(source)
		mounts = append(mounts, fields{"Type": kind, "Source": source, "Destination": target, "RW": true})
	}
	return setup.ToJSON([]fields{{
		"Id": "1d", "Image": "sha256:1", "Mounts": mounts,
		"State":  fields{"Running": h.oldRuns, "ExitCode": h.lastExit, "StartedAt": strconv.Itoa(h.starts)},
		"Config": fields{"Image": h.image, "Env": h.variables, "StopTimeout": h.stopSeconds, "Labels": fields{"com.docker.compose.service": "mc"}},
	}})
}

// query answers the calls that change nothing.
func (h *harness) query(line string) (string, bool) {
	switch line {
	case "ps --quiet --all mc":
		return map[bool]string{false: "1d\n"}[h.isRemoved], true
	case "container inspect 1d":
		return h.inspect(), true
	case "image inspect sha256:1":
		return `[{"Config": {"Env": ["PATH=/bin"]}}]`, true
	}
	return h.others, strings.HasPrefix(line, "ps --all --filter label=com.docker.compose.service=mc ")
}

//nolint:contextcheck // The cluster and Docker outlive a killed command.
func (h *harness) docker(ctx context.Context, words []string, stdin io.Reader, stdout io.Writer) error {
	line := strings.TrimPrefix(strings.Join(words[1:], " "), "compose ")
	h.calls = append(h.calls, line)
	if answer, isQuery := h.query(line); isQuery {
		_, err := io.WriteString(stdout, answer)
		return errors.Join(err, ctx.Err())
	}
	return h.effect(func() error {
		switch {
		case strings.HasPrefix(line, "exec -T mc "):
			return h.inGame(words[5:], stdout)
		case line == "cp mc:/data -":
			return packFolder("w", "data", stdout)
		case line == "cp - mc:/data":
			return h.copyIn(stdin)
		case strings.HasPrefix(line, "run --rm --network none --user 0 --volumes-from 1d --entrypoint rm sha256:1 -rf"):
			return h.remove(words[13:])
		}
		return h.control(line)
	})
}

func (h *harness) control(line string) error {
	var seconds int64
	_, notStop := fmt.Sscanf(line, "stop --timeout %d mc", &seconds)
	switch {
	case notStop == nil && h.oldRuns:
		if h.oldRuns, h.lastExit = false, h.exitCode; seconds >= 0 && seconds < h.needsSeconds {
			h.lastExit = 137
		}
	case notStop == nil:
	case strings.HasPrefix(line, "update --restart="):
		h.restart = strings.TrimSuffix(strings.TrimPrefix(line, "update --restart="), " 1d")
	case line == "rm --force mc":
		h.isRemoved = true
	case line == "create --no-recreate mc":
		h.createContainer()
	case line == "start mc":
		if h.startContainer(); h.newRuns() {
			h.Error("the old server starts while the new one runs")
		}
	default:
		return errors.New("unknown call")
	}
	return nil
}

func (h *harness) remove(names []string) error {
	if h.lacksRm {
		return errors.New(`exec: "rm": executable file not found in $PATH`)
	}
	for _, name := range names {
		for target := range h.mounts {
			if strings.HasPrefix(target+"/", name+"/") {
				return fmt.Errorf("rm: cannot remove %s: Device or resource busy", target)
			}
		}
		h.must(os.RemoveAll(filepath.Join("w", strings.TrimPrefix(name, setup.DataDir))))
	}
	return nil
}

// copyIn deletes nothing. Each file is an effect, so a kill can leave a mixture.
func (h *harness) copyIn(archive io.Reader) error {
	dir, err := files.Open("w")
	h.must(err)
	defer dir.Close()
	return files.EachEntry(archive, func(header *tar.Header, content io.Reader) error {
		isFolder := header.Typeflag == tar.TypeDir
		if header.Uid != 1234 || header.Gid != 99 {
			h.Errorf("%s goes to the user %d:%d", header.Name, header.Uid, header.Gid)
		}
		if _, isMount := h.mounts[path.Join(setup.DataDir, header.Name)]; isMount && !isFolder {
			return fmt.Errorf("unlinkat /data/%s: device or resource busy", header.Name)
		}
		if dir.Exists(header.Name) && dir.IsFolder(header.Name) != isFolder {
			return fmt.Errorf("cannot overwrite %s with another type", header.Name)
		}
		if !slices.Contains([]string{house, nether}, header.Name) {
			return dir.Store(header, content)
		}
		return h.effect(func() error { return dir.Store(header, content) })
	})
}
