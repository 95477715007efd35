// SPDX-License-Identifier: Apache-2.0

package mctest

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// The commands in this file follow net.minecraft.server.commands of Minecraft 26.1.2. Their answers
// follow that version's language file in PrismarineJS/minecraft-data 3.119.0.
const (
	noSuchAccount = "That player does not exist"
	noPlayerFound = "No player was found"
)

// moderation holds the bans and the whitelist.
type moderation struct {
	bans, whitelist *userList
	whitelistOn     atomic.Bool
	// profiles corresponds to usercache.json. Its keys are lower-case names.
	profiles sync.Map
	// findAccount asks the session server for the profile with a name.
	findAccount func(name string) (protocol.Profile, error)
}

// besideOperators returns the path of a file in the server's directory, or "" if it stores no lists.
func (s *Server) besideOperators(name string) string {
	if s.settings.Operators == "" {
		return ""
	}
	return filepath.Join(filepath.Dir(s.settings.Operators), name)
}

func (s *Server) readLists() error {
	var err error
	if s.bans, err = readUserList(s.besideOperators(bansFile)); err != nil {
		return err
	}
	s.whitelistOn.Store(s.settings.Admission.Whitelist != "")
	s.whitelist, err = readUserList(cmp.Or(s.settings.Admission.Whitelist, s.besideOperators(whitelistFile)))
	return err
}

// runModeration returns false for any other command.
func (s *Server) runModeration(command, rest string) (string, bool) {
	target, text, _ := strings.Cut(rest, " ")
	switch command {
	case "kick":
		return s.runKick(target, text), true
	case "tellraw":
		return s.runTellraw(target, text), true
	case "ban":
		return s.forEachProfile(target, func(p protocol.Profile) string { return s.ban(p, text) }), true
	case "pardon":
		return s.forEachProfile(rest, func(p protocol.Profile) string {
			return outcome("Unbanned "+p.Name, "Nothing changed. The player isn't banned")(s.bans.remove(p.ID))
		}), true
	case "banlist":
		return s.formatBans(), true
	case "whitelist":
		return s.runWhitelist(target, text), true
	}
	return "", false
}

// outcome returns a function that selects the answer to a change of a list.
func outcome(changed, unchanged string) func(bool, error) string {
	return func(isChanged bool, err error) string {
		switch {
		case err != nil:
			return err.Error()
		case isChanged:
			return changed
		}
		return unchanged
	}
}

// forEachOnline resolves @a, or a name with or without quotes.
func (s *Server) forEachOnline(target string, run func(protocol.Profile) string) string {
	name := target
	if unquoted, err := strconv.Unquote(target); err == nil {
		name = unquoted
	}
	var answers []string
	for _, profile := range s.Players() {
		if target == "@a" || strings.EqualFold(profile.Name, name) {
			answers = append(answers, run(profile))
		}
	}
	if len(answers) == 0 {
		return noPlayerFound
	}
	return strings.Join(answers, "")
}

var selectorInText = regexp.MustCompile(`@[aenprs]`)

// expand replaces the selectors in a reason. Unlike the game, it takes each of them for @a.
func (s *Server) expand(text string) string {
	var names []string
	for _, profile := range s.Players() {
		names = append(names, profile.Name)
	}
	return selectorInText.ReplaceAllLiteralString(text, strings.Join(names, ", "))
}

func (s *Server) runKick(target, text string) string {
	reason := protocol.Text{Translate: "multiplayer.disconnect.kicked", Fallback: "Kicked by an operator"}
	if text != "" {
		reason = protocol.Plain(s.expand(text))
	}
	return s.forEachOnline(target, func(profile protocol.Profile) string {
		_ = s.Kick(profile.Name, reason)
		return "Kicked " + profile.Name + ": " + reason.String()
	})
}

func (s *Server) runTellraw(target, component string) string {
	var message struct {
		Text string `json:"text"`
	}
	if err := json.Unmarshal([]byte(component), &message); err != nil {
		return "Invalid chat component: " + err.Error()
	}
	return s.forEachOnline(target, func(profile protocol.Profile) string {
		if player, err := s.player(profile.Name); err == nil {
			_ = player.sendChat(message.Text)
		}
		return ""
	})
}

// forEachProfile resolves a selector, or the name of a player who may be offline.
func (s *Server) forEachProfile(target string, run func(protocol.Profile) string) string {
	if strings.HasPrefix(target, "@") {
		return s.forEachOnline(target, run)
	}
	if profile, found := s.lookUp(target); found {
		return run(profile)
	}
	return noSuchAccount
}

// lookUp follows CachedUserNameToIdResolver of PaperMC/Paper 6c8d413.
func (s *Server) lookUp(name string) (protocol.Profile, bool) {
	if cached, found := s.profiles.Load(strings.ToLower(name)); found {
		return cached.(protocol.Profile), true
	}
	profile := protocol.Profile{ID: protocol.OfflineUUID(name), Name: name}
	var err error
	if s.settings.Authentication == Online {
		profile, err = s.findAccount(name)
	}
	if err != nil || !protocol.ValidName(name) {
		return protocol.Profile{}, false
	}
	s.profiles.Store(strings.ToLower(name), profile)
	return profile, true
}

func (s *Server) ban(profile protocol.Profile, text string) string {
	if _, banned := s.bans.find(profile.ID); banned {
		return "Nothing changed. The player is already banned"
	}
	entry := userEntry{
		UUID: profile.ID, Name: profile.Name, Source: "Rcon", Reason: cmp.Or(s.expand(text), "Banned by an operator."),
		Created: s.settings.Clock.Now().Format("2006-01-02 15:04:05 -0700"), Expires: "forever",
	}
	if err := s.bans.add(entry); err != nil {
		return err.Error()
	}
	_ = s.Kick(profile.Name, protocol.Text{Translate: "multiplayer.disconnect.banned", Fallback: "You are banned from this server"})
	return "Banned " + entry.Name + ": " + entry.Reason
}

// formatBans joins the lines without a separator, as the game's RconConsoleSource does.
func (s *Server) formatBans() string {
	entries := s.bans.entries()
	if len(entries) == 0 {
		return "There are no bans"
	}
	answer := fmt.Appendf(nil, "There are %d ban(s):", len(entries))
	for _, entry := range entries {
		answer = fmt.Appendf(answer, "%s was banned by %s: %s", entry.Name, entry.Source, entry.Reason)
	}
	return string(answer)
}

func (s *Server) runWhitelist(verb, target string) string {
	switch verb {
	case "on", "off":
		return outcome("Whitelist is now turned "+verb, "Whitelist is already turned "+verb)(s.switchWhitelist(verb))
	case "add":
		return s.forEachProfile(target, func(p protocol.Profile) string {
			if _, listed := s.whitelist.find(p.ID); listed {
				return "Player is already whitelisted"
			}
			return outcome("Added "+p.Name+" to the whitelist", "")(true, s.whitelist.add(userEntry{UUID: p.ID, Name: p.Name}))
		})
	case "remove":
		return s.forEachProfile(target, func(p protocol.Profile) string {
			return outcome("Removed "+p.Name+" from the whitelist", "Player is not whitelisted")(s.whitelist.remove(p.ID))
		})
	case "list":
		var names []string
		for _, entry := range s.whitelist.entries() {
			names = append(names, entry.Name)
		}
		if len(names) == 0 {
			return "There are no whitelisted players"
		}
		return fmt.Sprintf("There are %d whitelisted player(s): %s", len(names), strings.Join(names, ", "))
	}
	return unknownCommand + "whitelist " + verb
}

// switchWhitelist also stores the setting. Like a game without enforce-whitelist, it disconnects nobody.
func (s *Server) switchWhitelist(verb string) (bool, error) {
	on, path := verb == "on", s.besideOperators(propertiesFile)
	if changed := s.whitelistOn.Swap(on) != on; !changed || path == "" {
		return changed, nil
	}
	props, err := readProperties(path)
	if err != nil {
		return true, err
	}
	_, _, _ = props.Set("white-list", strconv.FormatBool(on))
	return true, props.store()
}
