// SPDX-License-Identifier: Apache-2.0

package player

import (
	"strings"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// Localizer replaces the message keys in a text with the network's translations.
type Localizer interface {
	// Render translates text for a locale. The locale is empty if it is not known yet.
	Render(locale string, text protocol.Text) protocol.Text
}

// storeLocale stores the locale from a Client Information packet.
func (p *Player) storeLocale(information []byte) {
	if parsed, err := protocol.ParseClientInformation(information); err == nil {
		// Clone, because a substring would keep the whole packet in memory.
		p.locale.Store(new(strings.Clone(parsed.Locale)))
	}
}

// localize translates a text into the player's language.
func (p *Player) localize(text protocol.Text) protocol.Text {
	if p.deps.Localizer == nil {
		return text
	}
	locale := ""
	if stored := p.locale.Load(); stored != nil {
		locale = *stored
	}
	return p.deps.Localizer.Render(locale, text)
}
