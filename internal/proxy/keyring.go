// SPDX-License-Identifier: Apache-2.0

package proxy

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
)

const (
	// secretPollInterval is the time between two reads of a mounted Secret.
	secretPollInterval = 2 * time.Second
	// maxSecrets limits the secrets that a proxy keeps. The oldest is dropped first.
	maxSecrets = 8
	// keyringFile is the file in the state directory that holds the secrets across a restart. In a
	// pod, its folder is an in-memory volume, so that no secret reaches the node's disk.
	keyringFile = "secrets/forwarding.json"
)

// keyring holds the forwarding secrets or the ticket keys of a proxy. It is never modified.
type keyring struct {
	// mounted are the secrets that the Secret holds now.
	mounted [][]byte
	// retired are the secrets that it held earlier, newest first. The proxy signs with them to reach
	// servers and proxies that lack the new one. It accepts nothing that is signed with them.
	retired [][]byte
}

// newKeyring returns a keyring that retires the earlier secrets which are no longer mounted.
func newKeyring(mounted, earlier [][]byte) *keyring {
	k := &keyring{mounted: mounted}
	for _, secret := range earlier {
		known := slices.ContainsFunc(k.all(), func(other []byte) bool { return bytes.Equal(secret, other) })
		if !known && len(k.all()) < maxSecrets {
			k.retired = append(k.retired, secret)
		}
	}
	return k
}

// all returns the secrets in the order in which they are tried.
func (k *keyring) all() [][]byte { return slices.Concat(k.mounted, k.retired) }

func (k *keyring) digests() []string {
	var digests []string
	for _, secret := range k.all() {
		digests = append(digests, secretdigest.Of(secret))
	}
	return digests
}

// initSecrets starts with the configured secrets and those that an earlier process of this pod had.
func (p *Proxy) initSecrets() error {
	earlier, err := loadSecrets(p.config.StateDir)
	if err != nil {
		// This is not fatal. The manager reports the servers that this proxy cannot reach.
		p.log.Error(err, "cannot load the earlier forwarding secrets; starting without them")
	}
	return p.useSecrets(newKeyring(p.config.Secrets, earlier))
}

// watchSecrets follows the mounted Secrets until ctx ends.
func (p *Proxy) watchSecrets(ctx context.Context) {
	var watches sync.WaitGroup
	defer watches.Wait()
	if p.config.SecretFile != "" {
		watches.Go(func() { p.pollSecret(ctx, func() error { return p.reloadSecrets(p.config.SecretFile) }) })
	}
	if p.hasTicketKey() {
		watches.Go(func() { p.pollSecret(ctx, p.reloadTicketKey) })
	}
	if p.behindUpstream() {
		watches.Go(func() { p.pollSecret(ctx, p.loadUpstreamSecrets) })
	}
}

// pollSecret calls reload until ctx ends. While a Secret has no usable value, the proxy keeps the
// secrets that it has.
func (p *Proxy) pollSecret(ctx context.Context, reload func() error) {
	ticker := p.config.Clock.NewTicker(secretPollInterval)
	defer ticker.Stop()
	failing := false
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C():
		}
		err := reload()
		if err != nil && !failing {
			p.log.Error(err, "cannot use a mounted secret; keeping the earlier one")
		}
		failing = err != nil
	}
}

func (p *Proxy) reloadSecrets(file string) error {
	mounted, err := ReadSecrets(file)
	before := p.secrets.Load()
	if err != nil || slices.EqualFunc(mounted, before.mounted, bytes.Equal) {
		return err
	}
	p.log.Info("the forwarding secret has changed")
	defer p.requestReport()
	return p.useSecrets(newKeyring(mounted, before.all()))
}

// useSecrets applies a keyring. It stores the keyring last, because the manager starts servers with
// the new secret as soon as a report lists it.
func (p *Proxy) useSecrets(k *keyring) error {
	if err := errors.Join(p.agents.SetSecrets(k.all()), p.world.Tickets.SetSecrets(k.mounted, k.retired)); err != nil {
		return err
	}
	if err := saveSecrets(p.config.StateDir, k.all()); err != nil {
		p.log.Error(err, "cannot save the forwarding secrets; a restart will lose the earlier ones")
	}
	p.secrets.Store(k)
	return nil
}

func (p *Proxy) mountedSecrets() [][]byte { return p.secrets.Load().mounted }

func loadSecrets(stateDir string) ([][]byte, error) {
	if stateDir == "" {
		return nil, nil
	}
	content, err := os.ReadFile(filepath.Join(stateDir, keyringFile))
	if errors.Is(err, fs.ErrNotExist) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("reading the saved secrets: %w", err)
	}
	var secrets [][]byte
	if json.Unmarshal(content, &secrets) != nil {
		// The decoder's error is left out, because it may quote the file.
		return nil, fmt.Errorf("reading the saved secrets: %s has an invalid format", keyringFile)
	}
	return secrets, nil
}

// saveSecrets replaces the file in one step, so that a crash leaves a complete file.
func saveSecrets(stateDir string, secrets [][]byte) error {
	if stateDir == "" {
		return nil
	}
	content, err := json.Marshal(secrets)
	if err != nil {
		return fmt.Errorf("encoding the secrets: %w", err)
	}
	file := filepath.Join(stateDir, keyringFile)
	if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
		return fmt.Errorf("saving the secrets: %w", err)
	}
	if err := os.WriteFile(file+".new", content, 0o600); err != nil {
		return fmt.Errorf("saving the secrets: %w", err)
	}
	if err := os.Rename(file+".new", file); err != nil {
		return fmt.Errorf("saving the secrets: %w", err)
	}
	return nil
}
