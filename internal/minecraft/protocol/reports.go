// SPDX-License-Identifier: Apache-2.0

package protocol

import (
	"bytes"
	"cmp"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
)

// Reports is what a server of a Minecraft release writes about itself with --reports.
type Reports struct {
	Release string
	Number  int32
	// Packets is the content of packets.json.
	Packets []byte
	// Registries returns the content of registries.json. Only releases with TreeRegistries need it.
	Registries func() ([]byte, error)
}

// reportedIDs holds the entries of one list in a report, by their names with the prefix "minecraft:".
type reportedIDs map[string]struct {
	ID *int32 `json:"protocol_id"`
}

func (r reportedIDs) find(name string) (int32, bool) {
	if id := r["minecraft:"+name].ID; id != nil {
		return *id, true
	}
	return Absent, false
}

// packetReport is packets.json: the packets by phase and direction.
type packetReport map[string]map[string]reportedIDs

// reportedNames holds the game's names of the packets that a row calls otherwise (Ersatz77/mcdata, 1.21 to 26.2).
var reportedNames = map[string]string{
	"plugin_message": "custom_payload", "finish": "finish_configuration", "feature_flags": "update_enabled_features", "tags": "update_tags",
	"known_packs": "select_known_packs", "custom_click": "custom_click_action", "bundle": "bundle_delimiter", "chat_message": "chat",
	"teleport_confirm": "accept_teleportation", "configuration_ack": "configuration_acknowledged", "move": "move_player_status_only",
	"playClient.suggestions": "command_suggestions", "playServer.suggestions": "command_suggestion",
}

// loginPackets lists each name that the packets of a login have had, at the index of its ID. With
// LoginRSA, each direction lacks its last packet.
var loginPackets = map[string][][]string{
	"clientbound": {
		LoginDisconnect: {"login_disconnect"}, LoginEncryptionRequest: {"hello", "key"}, LoginSuccess: {"login_finished", "game_profile"},
		LoginCompression: {"login_compression", "setup_compression"}, LoginPluginRequest: {"custom_query"}, LoginCookieRequest: {"cookie_request"},
		LoginApplyOptions: {"apply_options"},
	},
	"serverbound": {
		LoginStart: {"hello"}, LoginEncryptionResponse: {"key"}, LoginPluginResponse: {"custom_query_answer"},
		LoginAcknowledged: {"login_acknowledged"}, LoginCookieResponse: {"cookie_response"}, LoginOptionsApplied: {"options_applied"},
	},
}

// Row returns the release's row as JSON, and as the proxies will read it. The reports have no packet's fields.
// The row therefore gets the formats of the release, or else the newest ones, and the login's packets must fit them.
func (r Reports) Row() ([]byte, *Version, error) {
	model, err := r.model()
	if err != nil {
		return nil, nil, err
	}
	row := tableRow{
		Protocol: r.Number, Versions: Releases(model.Releases).With(Releases{r.Release}),
		Source: "the reports of the Minecraft server " + r.Release, Formats: model.Formats,
	}
	var packets packetReport
	if err := cmp.Or(row.checkReleases(), decodeReport("packets.json", r.Packets, &packets)); err != nil {
		return nil, nil, err
	}
	if err := cmp.Or(row.takePackets(packets, &model), packets.checkLogin(model.Login, r.Release)); err != nil {
		return nil, nil, err
	}
	if row.CommandTree == TreeRegistries {
		if err := row.takeRegistries(r.Registries); err != nil {
			return nil, nil, err
		}
	}
	version, err := row.toVersion()
	if err != nil {
		return nil, nil, err
	}
	encoded, err := json.MarshalIndent(row, "", "  ")
	return encoded, version, err
}

// model returns the built-in row that shows which packets and formats the release must have. It has no releases,
// unless it has the same protocol.
func (r Reports) model() (Version, error) {
	table := builtIn()
	if known, ok := table.Lookup(r.Number); ok {
		if !slices.ContainsFunc(known.Releases, func(release string) bool { return withoutPatch(release) == withoutPatch(r.Release) }) {
			return Version{}, fmt.Errorf("protocol %d belongs to Minecraft %s, not to %s; use protocol_version from the version.json in the server's jar",
				r.Number, Releases(known.Releases), r.Release)
		}
		return *known, r.checkNumber()
	}
	model := *table.Newest()
	if !isLaterThanDefault(r.Release) {
		model = *table.rows[lastDefaultProtocol]
	}
	model.Releases = nil
	return model, r.checkNumber()
}

// checkNumber keeps a mistyped number from ending the hold of a release. No release has a lower number than an earlier one.
func (r Reports) checkNumber() error {
	const remedy = "use protocol_version from the version.json in the server's jar"
	for _, number := range slices.Backward(builtIn().Numbers()) {
		releases := Releases(builtIn().rows[number].Releases)
		switch {
		case releases.Has(r.Release) && r.Number != number:
			return fmt.Errorf("the protocol of Minecraft %s is %d, not %d; %s", r.Release, number, r.Number, remedy)
		case IsNewer(r.Release, releases[0]) && r.Number < number:
			return fmt.Errorf("the protocol of Minecraft %s is at least %d, which is that of %s; %s", r.Release, number, releases[0], remedy)
		}
	}
	return nil
}

func decodeReport(name string, content []byte, into any) error {
	if err := json.Unmarshal(bytes.TrimPrefix(content, []byte("\uFEFF")), into); err != nil {
		return fmt.Errorf("the file is not a report of the server; use generated/reports/%s, which it writes with --reports", name)
	}
	return nil
}

func (row *tableRow) takePackets(packets packetReport, model *Version) error {
	if len(packets["login"]) == 0 || len(packets["play"]) == 0 {
		return errors.New("the file lists no login and play packets; use generated/reports/packets.json, which the server writes with --reports")
	}
	var missing []string
	take := func(group, phase, direction string, needed any) map[string]string {
		ids, lacking := takeIDs(group, packets[phase][direction], needed)
		for _, name := range lacking {
			missing = append(missing, fmt.Sprintf("%s (%s, %s)", name, phase, direction))
		}
		return ids
	}
	row.ConfigClient = take("configClient", "configuration", "clientbound", model.ConfigClient)
	row.ConfigServer = take("configServer", "configuration", "serverbound", model.ConfigServer)
	row.PlayClient = take("playClient", "play", "clientbound", model.PlayClient)
	row.PlayServer = take("playServer", "play", "serverbound", model.PlayServer)
	if len(missing) > 0 {
		return fmt.Errorf("packets.json lacks packets that the proxy needs: %s; %s", strings.Join(missing, ", "), unusableReport)
	}
	return nil
}

const unusableReport = "check that the report is from this version's server; if it is, upgrade Spawnery or use server.authentication: Game"

// takeIDs looks up each field of a struct of IDs in a report. It also returns the names that the report
// lacks, apart from those that are Absent in needed.
func takeIDs(group string, reported reportedIDs, needed any) (map[string]string, []string) {
	ids := map[string]string{}
	var missing []string
	for field, value := range reflect.ValueOf(needed).Fields() {
		name, _, _ := strings.Cut(field.Tag.Get("id"), ",")
		reportedName := cmp.Or(reportedNames[group+"."+name], reportedNames[name], name)
		if id, ok := reported.find(reportedName); ok {
			ids[name] = fmt.Sprintf("0x%02x", id)
		} else if value.Int() != int64(Absent) {
			missing = append(missing, reportedName)
		}
	}
	return ids, missing
}

// checkLogin returns an error unless the login has exactly the packets of the format. Their IDs are not
// part of a row, and a further packet means a login that this package does not implement.
func (p packetReport) checkLogin(format LoginFormat, release string) error {
	for _, direction := range slices.Sorted(maps.Keys(loginPackets)) {
		reported, want := p["login"][direction], loginPackets[direction]
		if format == LoginRSA {
			want = want[:len(want)-1]
		}
		for id, names := range want {
			if !slices.ContainsFunc(names, func(name string) bool { found, _ := reported.find(name); return int(found) == id }) {
				return fmt.Errorf("the login in packets.json lacks the %s packet %s with the ID %d; %s", direction, names[0], id, unusableReport)
			}
		}
		if len(reported) != len(want) {
			return fmt.Errorf("the login in packets.json has %d %s packets, and Spawnery knows %d for Minecraft %s; %s",
				len(reported), direction, len(want), release, unusableReport)
		}
	}
	return nil
}

func (row *tableRow) takeRegistries(read func() ([]byte, error)) error {
	content, err := read()
	if err != nil {
		return err
	}
	var registries map[string]struct{ Entries reportedIDs }
	if err := decodeReport("registries.json", content, &registries); err != nil {
		return err
	}
	// A type that is only skipped may be missing, because no command tree then has it.
	row.Arguments, _ = takeIDs("", registries["minecraft:command_argument_type"].Entries, ArgumentIDs{})
	row.Suggestions, _ = takeIDs("", registries["minecraft:command_suggestion_type"].Entries, SuggestionIDs{})
	if row.Arguments["greedy_string"] == "" || row.Suggestions["ask_server"] == "" {
		return errors.New("registries.json lacks the argument type greedy_string or the suggestion type ask_server; " + unusableReport)
	}
	return nil
}
