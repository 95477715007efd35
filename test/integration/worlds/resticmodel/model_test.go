// SPDX-License-Identifier: Apache-2.0

//go:build restic

package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// session runs commands of one program on one repository.
type session struct {
	*testing.T
	program, repository, world string
}

func (s session) command(line string) *exec.Cmd {
	cmd := exec.CommandContext(s.Context(), s.program, strings.Fields(line)...)
	cmd.Dir, cmd.Stdin = s.world, strings.NewReader("input")
	cmd.Env = []string{"RESTIC_REPOSITORY=" + s.repository, "RESTIC_PASSWORD=tests-only-password", "HOME=" + s.TempDir()}
	return cmd
}

func (s session) must(err error) {
	s.Helper()
	if err != nil {
		s.Fatalf("%s: %v", s.program, err)
	}
}

// find runs a command, and returns the sorted matches in its output.
func (s session) find(line, pattern string) []string {
	s.Helper()
	output, err := s.command(line).Output()
	s.must(err)
	return slices.Sorted(slices.Values(regexp.MustCompile(pattern).FindAllString(string(output), -1)))
}

func (s session) snapshots(flags string) []snapshot {
	var found []snapshot
	s.must(json.Unmarshal([]byte(s.find("snapshots --json "+flags, ".+")[0]), &found))
	return found
}

// observe uses an empty repository, and returns the answers.
func (s session) observe() map[string]any {
	s.must(os.WriteFile(filepath.Join(s.world, "level.dat"), []byte("terrain"), 0o600))
	seen := map[string]any{"empty": s.snapshots(""), "IDs": len(s.find("cat config", `"id": ?"[0-9a-f]{64}"`))}
	for _, flags := range []string{"--host a --tag x,y .", "--host b --tag x .", "--host c --tag z --stdin --stdin-filename receipt"} {
		seen[flags] = s.find("backup --json "+flags, `"total_\w+_processed":\d+`)
	}
	for _, flags := range []string{"", "--host a --host c", "--tag x", "--tag x,y", "--tag y --tag z", "--host b --tag y"} {
		seen["snapshots "+flags] = s.snapshots(flags)
	}
	id, target := s.snapshots("--host a")[0].ID, s.TempDir()
	seen["ls"] = s.find("ls --json "+id, `"type":"file"|"size":\d+`)
	seen["dump"] = s.find("dump --archive tar "+id+" /", "terrain")
	seen["dump of a file"] = s.find("dump "+s.snapshots("--host c")[0].ID+" /receipt", "^input$")
	s.must(s.command("restore --verify " + id + " --target " + target).Run())
	seen["restored"], _ = os.ReadFile(filepath.Join(target, "level.dat"))
	s.must(s.command("forget --prune " + id).Run())
	seen["kept"], seen["listed"] = s.snapshots(""), len(s.find("list snapshots", "[0-9a-f]{64}"))
	seen["excludes"] = s.observeExcludes()

	s.repository = filepath.Join(target, "missing")
	output, _ := s.command("cat config").CombinedOutput()
	seen["missing"] = regexp.MustCompile(`unable to open config file: .*no such file`).Match(output)
	return seen
}

// observeExcludes returns the totals of backups. The sizes are powers of two, so a total identifies its files.
func (s session) observeExcludes() map[string][]string {
	s.world = s.TempDir()
	for i, name := range []string{"eula.txt", "world/level.dat", "world/region/r.mca", "world2/level.dat", "maps/world/a.png"} {
		s.must(os.MkdirAll(filepath.Join(s.world, filepath.Dir(name)), 0o700))
		s.must(os.WriteFile(filepath.Join(s.world, name), make([]byte, 1<<i), 0o600))
	}
	totals := map[string][]string{}
	for _, patterns := range []string{"@/**/world", "@/world?* @/**/*.mca", "@/* !@/world !@/maps/world"} {
		flags := strings.NewReplacer(" ", " --exclude=", "@", s.world).Replace(" " + patterns)
		totals[patterns] = s.find("backup --json --host a ."+flags, `"total_\w+_processed":\d+`)
	}
	return totals
}

func TestModelAnswersLikeRestic(t *testing.T) {
	restic := session{t, "restic", t.TempDir(), t.TempDir()}
	restic.must(os.CopyFS(restic.repository, os.DirFS(testenv.Path(t, "internal/backup/runner/testdata/repository"))))
	model := session{t, testenv.Build(t, "model", "./test/integration/worlds/resticmodel"), t.TempDir(), t.TempDir()}
	model.must(model.command("init").Run())
	if diff := cmp.Diff(restic.observe(), model.observe(), cmpopts.IgnoreFields(snapshot{}, "ID", "Time")); diff != "" {
		t.Errorf("the answers differ (-restic +model):\n%s", diff)
	}
}
