// SPDX-License-Identifier: Apache-2.0

package datadir

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"path"
	"slices"
	"strings"

	"github.com/google/uuid"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// userCacheFile has the names of the players whom the game has seen last, by default 1000
// (CachedUserNameToIdResolver of Minecraft 26.1).
const userCacheFile = "usercache.json"

// Player is an entry of usercache.json. Name is empty if only the UUID is known.
type Player struct {
	Name string    `json:"name"`
	ID   uuid.UUID `json:"uuid"`
}

// String returns the name with the UUID.
func (p Player) String() string {
	if p.Name == "" {
		return p.ID.String()
	}
	return fmt.Sprintf("%s (%s)", p.Name, p.ID)
}

// PlayerFiles returns the paths of a player's inventory and position, advancements and statistics, in this order.
// They need not exist. Minecraft 26.1 has moved them to players/ (LevelResource).
func (w World) PlayerFiles(id uuid.UUID) []string {
	folders := []string{"playerdata", "advancements", "stats"}
	if isFolder(w.data, path.Join(w.Folder, "players/data")) || w.NestsOverworld() && !isFolder(w.data, path.Join(w.Folder, "playerdata")) {
		folders = []string{"players/data", "players/advancements", "players/stats"}
	}
	for i, extension := range []string{".dat", ".json", ".json"} {
		folders[i] = path.Join(w.Folder, folders[i], id.String()+extension)
	}
	return folders
}

// FindPlayer returns the player with a name or a UUID. It refuses a name that may mean two players.
func (w World) FindPlayer(text string) (Player, error) {
	cached := w.cachedPlayers()
	if id, err := uuid.Parse(text); err == nil {
		if at := slices.IndexFunc(cached, func(p Player) bool { return p.ID == id }); at >= 0 {
			return cached[at], nil
		}
		return Player{ID: id}, nil
	}
	hasPlayed := func(p Player) bool { return isFile(w.data, w.PlayerFiles(p.ID)[0]) }
	named := slices.DeleteFunc(cached, func(p Player) bool { return !strings.EqualFold(p.Name, text) })
	if offline := (Player{text, protocol.OfflineUUID(text)}); !slices.ContainsFunc(named, hasPlayed) && hasPlayed(offline) {
		return offline, nil
	}
	// A command such as op caches a name that has never joined. In offline mode, ada and Ada are two players.
	switch named = prefer(prefer(named, hasPlayed), func(p Player) bool { return p.Name == text }); len(named) {
	case 0:
		return Player{}, fmt.Errorf("the game's %s has no player named %q; check the name, or specify the player's UUID", userCacheFile, text)
	case 1:
		return named[0], nil
	}
	return Player{}, fmt.Errorf("several players have had that name: %v; specify one of the UUIDs", named)
}

// prefer returns the items that pass a test, or all of them if none does.
func prefer[T any](items []T, passes func(T) bool) []T {
	if !slices.ContainsFunc(items, passes) {
		return items
	}
	return slices.DeleteFunc(items, func(item T) bool { return !passes(item) })
}

// cachedPlayers also looks beside the world, which may be outside the game's folder. It skips damaged entries.
func (w World) cachedPlayers() []Player {
	var players []Player
	for _, folder := range slices.Compact([]string{GameDir(w.data), path.Dir(w.Folder)}) {
		var entries []json.RawMessage
		_ = json.Unmarshal(readSettings(w.data, path.Join(folder, userCacheFile)), &entries)
		for _, entry := range entries {
			var player Player
			if json.Unmarshal(entry, &player) == nil && player.ID != uuid.Nil && !slices.Contains(players, player) {
				players = append(players, player)
			}
		}
	}
	return players
}

func isFolder(data fs.FS, name string) bool {
	info, err := fs.Stat(data, name)
	return err == nil && info.IsDir()
}
