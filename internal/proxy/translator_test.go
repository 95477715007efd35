// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"strings"
	"testing"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

const german = `
spawnery.fallback: "<gold>Von %s hierher gebracht:</gold> %s"
spawnery.fallback.closing: sie schließt
spawnery.join.none: Kein Server ist frei.
spawnery.shutdown: Das Netzwerk startet neu.
`

func withLocale(name string) func(*mctest.BotSettings) {
	return func(s *mctest.BotSettings) { s.Locale = name }
}

// waitForTranslation waits until the proxy has loaded the translation files. It detects that when
// the JoinNone message in the given locale equals text.
func (n *network) waitForTranslation(p *Proxy, locale, text string) {
	n.t.Helper()
	n.eventually("this translation is loaded: "+text, func() bool {
		return p.front.Players.Localizer.Render(locale, messages.Text(messages.JoinNone)).String() == text
	})
}

func TestMessagesAreTranslatedToPlayerLocale(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	dir := t.TempDir()
	writeConfigKey(t, dir, "messages", "de_de.yaml", []byte(german))
	p := n.startProxy(withConfigDir(dir))
	austrian, dutch := n.connect(p, "Austrian", withLocale("de_at")), n.connect(p, "Dutch", withLocale("nl_nl"))
	n.waitForServer(austrian, "lobby-a")
	n.waitForServer(dutch, "lobby-a")
	n.addServer("lobby-b", serverOptions{})
	n.setDoor("lobby-a", agentv1alpha1.AdmissionState_ADMISSION_STATE_MOVING)
	n.waitForServer(austrian, "lobby-b")
	n.waitForServer(dutch, "lobby-b")
	n.expectChat(austrian, "Von lobby-a hierher gebracht: sie schließt")
	n.expectChat(dutch, "You were moved here from lobby-a: the server is shutting down")

	writeConfigKey(t, dir, "messages", "de_de.yaml", []byte(strings.Replace(german, "Kein Server ist frei.", "Nichts ist frei.", 1)))
	n.waitForTranslation(p, "de_de", "Nichts ist frei.")
	for _, session := range p.roster.All() {
		session.Disconnect(messages.Text(messages.JoinNone))
	}
	n.expectDisconnect(austrian, "Nichts ist frei.")
	n.expectDisconnect(dutch, "No server is available right now. Please try again in a moment.")
	n.expectNoViolations()
}

func TestLoginRejectionUsesFallbackLocale(t *testing.T) {
	n := newNetwork(t)
	n.addServer("lobby-a", serverOptions{})
	n.configure(func(s *agentv1alpha1.ProxySettings) {
		s.FallbackLocale, s.PlayerLimit, s.EnforcePlayerLimit = "fr_fr", 1, true
	})
	dir := t.TempDir()
	writeConfigKey(t, dir, "messages", "de_de.yaml", []byte("spawnery.login.full: Voll."))
	writeConfigKey(t, dir, "messages", "fr_fr.yaml", []byte("spawnery.login.full: 'Complet: %s'\nspawnery.version.unknown: '<red>De %s à %s'\nspawnery.join.none: Rien."))
	p := n.startProxy(withConfigDir(dir))
	n.waitForTranslation(p, "", "Rien.")
	n.join(p, "First", "lobby-a")
	n.expectDisconnect(n.connect(p, "Second", withLocale("de_de")), "Complet: 1")
	table, err := protocol.ParseTable([]byte("[" + string(protocolRow(t)) + "]"))
	if err != nil {
		t.Fatal(err)
	}
	newer := func(s *mctest.BotSettings) { s.Protocol, s.ExtraVersions = unknownProtocol, table }
	newest := p.configMaps.Content().Protocols.Newest()
	want := "De 1.20.5 à " + newest.Releases[len(newest.Releases)-1]
	n.expectDisconnect(n.connect(p, "Newer", newer), want)
	n.expectNoViolations()
}
