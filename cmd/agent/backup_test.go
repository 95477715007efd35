// SPDX-License-Identifier: Apache-2.0

//go:build restic

package main

import (
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/agent/secret"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// podUser has no entry in /etc/passwd.
const podUser = 54321

func check(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// newVolume creates a directory as the kubelet mounts a new ext4 volume with fsGroup 2000.
func (p fixture) newVolume(t *testing.T, name string) {
	t.Helper()
	p.mkdirAs(t, name, 0, 2000, 0o775|os.ModeSetgid)
	p.mkdirAs(t, name+"/lost+found", 0, 0, 0o700)
}

// copyRestic copies restic to where podUser can run it. The original may be in root's home directory.
func (p fixture) copyRestic(t *testing.T) {
	t.Helper()
	path, err := exec.LookPath("restic")
	if err != nil {
		t.Fatal("this test needs restic; make test-restic installs it")
	}
	program, err := os.ReadFile(path)
	check(t, err)
	check(t, os.WriteFile(filepath.Join(p.dir, "restic"), program, 0o755))
}

// runJobAsUser runs backup or restore on the data directory of p, with the volumes and the restic of storage.
func (p fixture) runJobAsUser(t *testing.T, command string, storage fixture) job.Result {
	t.Helper()
	resultFile := filepath.Join(storage.dir, "scratch", "result")
	cmd := exec.Command("/proc/self/exe", command, "-world-dir", p.spec.DataDir, "-termination-log", resultFile,
		"-repository-dir", filepath.Join(storage.dir, "repository"), "-scratch-dir", filepath.Join(storage.dir, "scratch"))
	cmd.Dir, cmd.Env = "/", []string{
		"BE_THE_AGENT=1", "PATH=" + storage.dir, "RESTIC_PASSWORD=tests-only-password",
		job.Variable + `={"name":"a","repositoryOnClaim":true,"world":{"namespace":"games","group":"smp","ordinal":0}}`,
	}
	cmd.SysProcAttr = &syscall.SysProcAttr{Credential: &syscall.Credential{Uid: podUser, Gid: podUser, Groups: []uint32{2000}}}
	out, runErr := cmd.CombinedOutput()
	document, err := os.ReadFile(resultFile)
	var result job.Result
	if err != nil || json.Unmarshal(document, &result) != nil || (runErr == nil) != (result.Failure == "") {
		t.Fatalf("%s ended with %v and the result %s (%v):\n%s", command, runErr, document, err, out)
	}
	return result
}

func TestRestoredWorldGetsTheSecretsOfItsNewCluster(t *testing.T) {
	requireRoot(t)
	old, restored := newFixture(t), newFixture(t)
	for _, directory := range []string{filepath.Dir(old.dir), old.dir, restored.dir} {
		check(t, os.Chmod(directory, 0o755))
	}
	for _, name := range []string{"data", "scratch", "repository"} {
		old.newVolume(t, name)
	}
	old.copyRestic(t)
	restored.newVolume(t, "data")
	check(t, os.CopyFS(filepath.Join(old.dir, "repository"), os.DirFS("../../internal/backup/runner/testdata/repository")))
	check(t, exec.Command("chmod", "-R", "a+rX", filepath.Join(old.dir, "repository", "keys"), filepath.Join(old.dir, "repository", "config")).Run())
	expectExit(t, old.command(t, "prepare"), 0)

	private := filepath.Join(old.spec.DataDir, "private.dat")
	check(t, os.WriteFile(private, nil, 0o600))
	if got := old.runJobAsUser(t, job.CommandBackup, old); got.Failure != job.WorldUnreadable || !strings.Contains(got.Message, "private.dat") {
		t.Errorf("backup = %+v, want it to name the unreadable file", got)
	}
	// Without a file of the game, the claim has nothing to back up.
	check(t, os.Chmod(private, 0o644))
	made := old.runJobAsUser(t, job.CommandBackup, old)
	if got := restored.runJobAsUser(t, job.CommandRestore, old); got.Failure != "" || got.SnapshotID != made.SnapshotID {
		t.Fatalf("restore = %+v, want the snapshot of %+v", got, made)
	}

	config := filepath.Join(restored.spec.DataDir, "config", "paper-global.yml")
	_, err := os.Stat(config)
	check(t, err)
	check(t, os.WriteFile(filepath.Join(restored.dir, "forwarding", serverspec.ForwardingKey), []byte("new-secret"), 0o600))
	expectExit(t, restored.command(t, "prepare"), 0)
	management, err := secret.ReadManagement(filepath.Join(restored.dir, "run"))
	check(t, err)
	for file, want := range map[string]string{config: "new-secret", filepath.Join(restored.spec.DataDir, "server.properties"): management} {
		if content, _ := os.ReadFile(file); !strings.Contains(string(content), want) {
			t.Errorf("%s lacks the new secret:\n%s", file, content)
		}
	}
}
