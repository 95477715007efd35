// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
)

// ticketKeyFile is the file under the config directory that holds the key for transfer tickets. It
// must match mountTicketKey in internal/manager/podspec.
const ticketKeyFile = "tickets/ticket-key"

// initTicketKey reads the ticket key. A proxy that starts without it signs and accepts tickets with
// the forwarding secret until it ends, and the manager reports it.
func (p *Proxy) initTicketKey() {
	if p.config.ConfigDir == "" {
		return
	}
	switch err := p.reloadTicketKey(); {
	case errors.Is(err, fs.ErrNotExist):
		p.log.Info("no ticket key is mounted; signing tickets with the forwarding secret")
	case err != nil:
		p.log.Error(err, "cannot use the ticket key; signing tickets with the forwarding secret")
	}
}

func (p *Proxy) hasTicketKey() bool { return p.ticketKeys.Load() != nil }

func (p *Proxy) reloadTicketKey() error {
	mounted, err := ReadSecrets(filepath.Join(p.config.ConfigDir, ticketKeyFile))
	if err != nil {
		return fmt.Errorf("loading the ticket key: %w", err)
	}
	var earlier [][]byte
	if before := p.ticketKeys.Load(); before != nil {
		if slices.EqualFunc(mounted, before.mounted, bytes.Equal) {
			return nil
		}
		p.log.Info("the ticket key has changed")
		earlier = before.all()
	}
	keys := newKeyring(mounted, earlier)
	if err := p.world.Tickets.SetTicketKeys(keys.mounted, keys.retired); err != nil {
		return err
	}
	p.ticketKeys.Store(keys)
	return nil
}
