// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"slices"
	"sync"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// userList is ops.json, whitelist.json or banned-players.json.
type userList struct {
	path string // the list is not stored if empty

	mu   sync.Mutex
	list []userEntry
}

// userEntry has the fields of all three lists.
type userEntry struct {
	UUID  uuid.UUID `json:"uuid"`
	Name  string    `json:"name"`
	Level int       `json:"level,omitempty"`

	Created string `json:"created,omitempty"`
	Source  string `json:"source,omitempty"`
	Expires string `json:"expires,omitempty"`
	Reason  string `json:"reason,omitempty"`
}

// stopLevel is the minimum operator level for the stop command.
const stopLevel = 4

func readUserList(path string) (*userList, error) {
	o := &userList{path: path}
	if path == "" {
		return o, nil
	}
	data, err := os.ReadFile(path)
	if errors.Is(err, fs.ErrNotExist) {
		return o, nil
	}
	if err == nil {
		err = json.Unmarshal(data, &o.list)
	}
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", path, err)
	}
	return o, nil
}

func (o *userList) entries() []userEntry {
	o.mu.Lock()
	defer o.mu.Unlock()
	return slices.Clone(o.list)
}

func (o *userList) find(id uuid.UUID) (userEntry, bool) {
	for _, entry := range o.entries() {
		if entry.UUID == id {
			return entry, true
		}
	}
	return userEntry{}, false
}

// has reports whether a list of operators lets a player stop the server.
func (o *userList) has(id uuid.UUID) bool {
	entry, _ := o.find(id)
	return entry.Level >= stopLevel
}

// remove returns false if the player was not listed.
func (o *userList) remove(id uuid.UUID) (bool, error) {
	o.mu.Lock()
	defer o.mu.Unlock()
	before := len(o.list)
	if o.list = slices.DeleteFunc(o.list, func(old userEntry) bool { return old.UUID == id }); len(o.list) == before {
		return false, nil
	}
	return true, o.store()
}

func (o *userList) add(entry userEntry) error {
	o.mu.Lock()
	defer o.mu.Unlock()
	o.list = append(slices.DeleteFunc(o.list, func(old userEntry) bool { return old.UUID == entry.UUID }), entry)
	return o.store()
}

// store needs the lock.
func (o *userList) store() error {
	if o.path == "" {
		return nil
	}
	data, err := json.MarshalIndent(o.list, "", "  ")
	if err == nil {
		err = os.WriteFile(o.path, append(data, '\n'), 0o664)
	}
	if err != nil {
		return fmt.Errorf("writing %s: %w", o.path, err)
	}
	return nil
}

// makeOperator permanently allows an online player to stop the server.
func (s *Server) makeOperator(name string) error {
	player, err := s.player(name)
	if err != nil {
		return err
	}
	entry := userEntry{UUID: player.profile.ID, Name: player.profile.Name, Level: stopLevel}
	if err := s.operators.add(entry); err != nil {
		return err
	}
	s.logf("Made %s a server operator", player.profile.Name)
	return player.send(protocol.StatePlay, player.version.PlayClient.Commands, commandTree(player.commands()...))
}
