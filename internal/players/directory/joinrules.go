// SPDX-License-Identifier: Apache-2.0

package directory

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"time"

	"github.com/google/renameio/v2/maybe"
	"google.golang.org/protobuf/proto"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/joinrules"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

// rulesFileName is separate from the directory's file, because the rules can be large and change rarely.
const rulesFileName = "rules.pb"

// SetRules replaces the JoinRules. Equal rules do not count as a change, because the manager sends
// them in each session.
func (s *Store) SetRules(list *agentv1alpha1.JoinRules) {
	if proto.Equal(list, s.View().Rules.Source()) {
		return
	}
	rules := joinrules.New(list)
	s.update(func(v *View) { v.Rules = rules })
}

// UnderMaintenance reports whether a JoinRule closes a group.
func (s *Store) UnderMaintenance(group string, now time.Time) bool {
	return s.View().Rules.GroupMaintenance(group, now) != nil
}

// MaintenanceText returns the message that says why a group is closed, and whether it is.
func (v *View) MaintenanceText(group string, now time.Time) (protocol.Text, bool) {
	rule := v.Rules.GroupMaintenance(group, now)
	if rule == nil {
		return protocol.Text{}, false
	}
	return joinrules.Explain(messages.Text(messages.JoinMaintenance, protocol.Plain(v.DisplayName(group))), rule, joinrules.Chat), true
}

// loadRules restores the saved rules. A missing file is not an error.
func (s *Store) loadRules(dir string) error {
	content, err := os.ReadFile(filepath.Join(dir, rulesFileName))
	if errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	if err != nil {
		return fmt.Errorf("reading the saved rules: %w", err)
	}
	list := &agentv1alpha1.JoinRules{}
	if err := proto.Unmarshal(content, list); err != nil {
		return fmt.Errorf("decoding the saved rules: %w", err)
	}
	s.SetRules(list)
	return nil
}

func saveRules(dir string, rules *joinrules.Set) error {
	content, err := proto.Marshal(rules.Source())
	if err == nil {
		err = maybe.WriteFile(filepath.Join(dir, rulesFileName), content, 0o600)
	}
	if err != nil {
		return fmt.Errorf("writing the rules: %w", err)
	}
	return nil
}

// WaitForRules waits until the rules differ from known, or until timeout or ctx ends the wait. It
// returns false if ctx has ended. timeout may be nil.
func (s *Store) WaitForRules(ctx context.Context, known *joinrules.Set, timeout <-chan time.Time) bool {
	for ctx.Err() == nil {
		changed := s.Changed()
		if s.View().Rules != known {
			return true
		}
		select {
		case <-ctx.Done():
		case <-timeout:
			return true
		case <-changed:
		}
	}
	return false
}
