// SPDX-License-Identifier: Apache-2.0

package directory

import (
	"context"
	"os"
	"path/filepath"
	"testing"
	"time"

	"google.golang.org/protobuf/proto"
	clocktesting "k8s.io/utils/clock/testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
)

// The clock stands still, so the rules must be saved without the delay.
func TestRulesAreSavedAtOnceAndLoaded(t *testing.T) {
	dir, s := t.TempDir(), NewStore()
	s.SetSettings(&agentv1alpha1.ProxySettings{})
	s.Apply(full(1))
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	done := make(chan struct{})
	go func() { defer close(done); s.Persist(ctx, dir, clocktesting.NewFakeClock(time.Now())) }()
	defer func() { cancel(); <-done }()
	ban := &agentv1alpha1.JoinRules{Rules: []*agentv1alpha1.JoinRule{{Type: joinrules.Ban, Players: []string{"Eve"}}}}
	// Without rules the files are those of an older proxy. The empty list lifts the ban.
	for _, want := range []*agentv1alpha1.JoinRules{nil, ban, {}} {
		s.SetRules(want)
		for {
			loaded := NewStore()
			if err := loaded.Load(dir); err != nil || ctx.Err() != nil {
				t.Fatalf("Load() = %v with the rules %v, want %v", err, loaded.View().Rules.Source(), want)
			}
			if loaded.View().Complete() && proto.Equal(loaded.View().Rules.Source(), want) {
				break
			}
			time.Sleep(time.Millisecond)
		}
	}
}

func TestDamagedRulesKeepTheDirectoryFromLoading(t *testing.T) {
	dir, s := t.TempDir(), NewStore()
	s.SetSettings(&agentv1alpha1.ProxySettings{})
	s.Apply(full(1))
	if err := save(dir, s.View()); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(dir, rulesFileName), []byte{0x0a, 0x7f}, 0o600); err != nil {
		t.Fatal(err)
	}
	loaded := NewStore()
	if err := loaded.Load(dir); err == nil || loaded.View().Complete() {
		t.Errorf("Load() = %v and Complete() = %t, want an error and false", err, loaded.View().Complete())
	}
}
