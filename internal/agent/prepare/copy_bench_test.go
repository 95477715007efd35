// SPDX-License-Identifier: Apache-2.0

package prepare_test

import (
	"errors"
	"flag"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"os/exec"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/agent/prepare"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

var worldGibibytes = flag.Int64("world-gib", 1, "size of the world of BenchmarkCopy, in GiB")

// BenchmarkCopy compares a whole start that copies its world with cp -a and sync. The two take turns in going first.
func BenchmarkCopy(b *testing.B) {
	data := b.TempDir()
	writeLargeWorld(b, data, *worldGibibytes<<30)
	config := prepare.Config{RunDir: b.TempDir(), Spec: serverspec.Spec{
		Ordinal: new(int32(0)), DataDir: data, Port: 25565, MaxPlayers: 50, Flavor: serverspec.FlavorPaper, Forwarding: serverspec.ForwardingNone,
		Software: serverspec.Software{Image: itzgImage, Version: "1.21.8"},
	}}
	copied := filepath.Join(data, serverspec.CopyDir)
	copiers := []func() error{
		func() error { return prepare.Run(b.Context(), config) },
		func() error {
			return exec.CommandContext(b.Context(), "sh", "-ec", `mkdir -p "$1"; cp -a "$0" "$1"; sync`, filepath.Join(data, "world"), copied).Run()
		},
	}
	var took [2]time.Duration
	for round := 0; b.Loop(); round++ {
		for turn := range copiers {
			which := (round + turn) % len(copiers)
			syscall.Sync()
			began := time.Now()
			err := copiers[which]()
			took[which] += time.Since(began)
			_, missing := os.Stat(filepath.Join(copied, region))
			if err := errors.Join(err, missing, os.RemoveAll(copied), os.RemoveAll(filepath.Join(data, serverspec.SoftwareFile))); err != nil {
				b.Fatal(err)
			}
		}
	}
	b.ReportMetric(0, "ns/op")
	b.ReportMetric(took[0].Seconds()/float64(b.N), "s/prepare")
	b.ReportMetric(took[1].Seconds()/float64(b.N), "s/cp")
	b.ReportMetric(took[0].Seconds()/took[1].Seconds(), "ratio")
}

// writeLargeWorld writes regions of up to 12 MiB. Each has two smaller files beside it, and ten files of players.
func writeLargeWorld(b *testing.B, data string, size int64) {
	b.Helper()
	filetree.Tree{"world/level.dat": filetree.Level("1.21.4")}.Write(b, data)
	source := rand.NewChaCha8([32]byte{})
	random := rand.New(source)
	write := func(name string, most int64) {
		name = filepath.Join(data, "world", name)
		if err := os.MkdirAll(filepath.Dir(name), 0o755); err != nil {
			b.Fatal(err)
		}
		content, _ := io.ReadAll(io.LimitReader(source, 1+random.Int64N(most)))
		if err := os.WriteFile(name, content, 0o644); err != nil {
			b.Fatal(err)
		}
		size -= int64(len(content))
	}
	for i := 0; size > 0; i++ {
		name := fmt.Sprintf("r.%d.0.mca", i)
		write("region/"+name, 12*mebibyte)
		write("entities/"+name, mebibyte/2)
		write("poi/"+name, mebibyte/16)
		for player := range 10 {
			write(fmt.Sprintf("playerdata/%d-%d.dat", i, player), 8<<10)
		}
	}
}
