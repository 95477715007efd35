// SPDX-License-Identifier: Apache-2.0

//go:build restic

package runner

import (
	"context"
	"encoding/pem"
	"io"
	"log"
	"maps"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/spawnery/spawnery-operator/internal/channel/job"
)

func TestBackupFailsUntilDamagedRepositoryIsRepaired(t *testing.T) {
	for name, damage := range map[string]func(pack string) error{
		"a missing file": os.Remove,
		"a cut file": func(pack string) error {
			if err := os.Chmod(pack, 0o600); err != nil {
				return err
			}
			return os.Truncate(pack, 10)
		},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.Spec.Keep = 1
			first := f.backUp()
			must(t, damage(f.packOf("chunks")))
			f.expect(Backup(t.Context(), f.Config), job.RepositoryDamaged, "restic repair index")
			if ids := f.ids("snapshots"); len(ids) != 4 || !slices.Contains(ids, first.SnapshotID) || len(f.ids("locks")) > 0 {
				t.Errorf("snapshots = %v and locks = %v, want the first backup, a copy with a failure record, and no lock", ids, f.ids("locks"))
			}

			// This name of repair index works in all versions.
			must(t, f.plainRestic("rebuild-index").Run())
			f.backUp()
			if _, got := f.restore(); !maps.Equal(got, smallWorld) {
				t.Errorf("files = %v, want %v", got, smallWorld)
			}
		})
	}
}

func TestLostPreviousSnapshotIsNotBlamedOnTheWorld(t *testing.T) {
	f := newFixture(t)
	f.backUp()
	packs, err := filepath.Glob(filepath.Join(f.RepositoryDir, "data/*/*"))
	must(t, err)
	for _, pack := range packs {
		must(t, os.Remove(pack))
	}
	// Each pod starts without a cache.
	f.ScratchDir = t.TempDir()
	f.expect(Backup(t.Context(), f.Config), job.RepositoryDamaged, "no such file")
}

func TestPruneOfAnotherWorldIsNotTakenForDamage(t *testing.T) {
	f := newFixture(t)
	f.setenv("BEFORE_COMMAND", `case "$*" in check*--no-lock) echo "pack 4f1c9a2e: does not exist" >&2; touch "$TMPDIR/raced"; exit 1;; esac`)
	f.backUp()
	_, err := os.Stat(filepath.Join(f.ScratchDir, "raced"))
	must(t, err)
}

func TestLineBreaksAroundThePassword(t *testing.T) {
	// The wrapper stands for a repository that was created with the line break, because a real key
	// would take seconds to derive.
	const createdWithLineBreak = `if [ "$RESTIC_PASSWORD" = "` + password + "\n" + `" ]; then RESTIC_PASSWORD=` + password + `; else RESTIC_PASSWORD=wrong; fi`
	for name, test := range map[string]struct{ secret, repository, wantWarning string }{
		"only in the Secret":     {password + "\r\n", "", ""},
		"in both":                {password + "\n", createdWithLineBreak, "restic key add"},
		"only in the repository": {password, createdWithLineBreak, "restic key add"},
	} {
		t.Run(name, func(t *testing.T) {
			f := newFixture(t)
			f.setenv("RESTIC_PASSWORD", test.secret)
			f.setenv("BEFORE_COMMAND", test.repository)
			if made := f.expect(Backup(t.Context(), f.Config), "", test.wantWarning); strings.Count(made.Message, "restic key add") > 1 {
				t.Errorf("the warning is repeated: %s", made.Message)
			}
			restored, _ := f.restore()
			f.expect(restored, "", test.wantWarning)
		})
	}
}

func TestPrivateCAIsTakenFromTheSecret(t *testing.T) {
	f := newFixture(t)
	server := httptest.NewUnstartedServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) { w.WriteHeader(http.StatusUnauthorized) }))
	server.Config.ErrorLog = log.New(io.Discard, "", 0)
	server.StartTLS()
	defer server.Close()
	f.Spec.RepositoryOnClaim = false
	f.setenv("RESTIC_REPOSITORY", "rest:"+server.URL+"/worlds")
	f.expect(Backup(t.Context(), f.Config), job.RepositoryUnreachable, "into the RESTIC_CACERT key")

	certificate := string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: server.Certificate().Raw}))
	tree{"in-image.pem": certificate}.write(t, f.ScratchDir)
	for _, value := range []string{certificate, filepath.Join(f.ScratchDir, "in-image.pem")} {
		f.setenv("RESTIC_CACERT", value)
		f.expect(Backup(t.Context(), f.Config), job.RepositoryAccessDenied, "401")
	}
}

func TestErrorOfTheStorageIsQuotedAlthoughResticRetries(t *testing.T) {
	f := newFixture(t)
	ctx, timeOut := context.WithCancel(t.Context())
	defer timeOut()
	var requests atomic.Int32
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		if requests.Add(1) > 1 {
			timeOut()
		}
		w.WriteHeader(http.StatusMisdirectedRequest)
	}))
	defer server.Close()
	f.Spec.RepositoryOnClaim = false
	f.setenv("RESTIC_REPOSITORY", "rest:"+server.URL+"/worlds")
	r := &run{Config: f.Config}
	must(t, r.configure())
	result := f.expect(r.describe(r.connect(ctx, r.restic)), job.ResticFailed, "421 Misdirected Request")
	f.expect(result, job.ResticFailed, "storage reported an error")
}
