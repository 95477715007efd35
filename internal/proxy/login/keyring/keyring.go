// SPDX-License-Identifier: Apache-2.0

// Package keyring follows the Secrets that are mounted into a proxy: the forwarding secret, the key
// for transfer tickets, and the secret of an upstream proxy.
package keyring

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/go-logr/logr"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/waiting"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/ticket"
)

const (
	// secretPollInterval is the time between two reads of a mounted Secret.
	secretPollInterval = 2 * time.Second
	// maxSecrets limits the secrets that a proxy keeps. The oldest is dropped first.
	maxSecrets = 8
)

var errSharedSecret = errors.New("the upstream secret equals the network's forwarding secret, so every server could log in as any player: " +
	"create a separate secret, and set it in both Velocity and spec.upstream.secretRef")

// ring holds the forwarding secrets or the ticket keys. It is never modified.
type ring struct {
	// mounted are the secrets that the Secret holds now.
	mounted [][]byte
	// retired are the secrets that it held earlier, newest first. The proxy signs with them to reach
	// servers and proxies that lack the new one. It accepts nothing that is signed with them.
	retired [][]byte
}

// newRing returns a ring that retires the earlier secrets which are no longer mounted.
func newRing(mounted, earlier [][]byte) *ring {
	r := &ring{mounted: mounted}
	for _, secret := range earlier {
		if !r.has(secret) && len(r.all()) < maxSecrets {
			r.retired = append(r.retired, secret)
		}
	}
	return r
}

// all returns the secrets in the order in which they are tried.
func (r *ring) all() [][]byte { return slices.Concat(r.mounted, r.retired) }

func (r *ring) has(secret []byte) bool {
	return slices.ContainsFunc(r.all(), func(known []byte) bool { return bytes.Equal(secret, known) })
}

// Keyring holds the secrets of a proxy. Call Load before any other method.
type Keyring struct {
	// These paths are those of proxy.Config. Each is optional.
	SecretFile, UpstreamSecretFile, StateDir, ConfigDir string
	// Agents and Tickets get the new secrets after each change.
	Agents  *seatrequest.Client
	Tickets *ticket.Authority
	// OnChange is called when Digests has changed.
	OnChange func()
	Log      logr.Logger

	forwarding, ticketKeys, upstream atomic.Pointer[ring]
}

// Load starts with these forwarding secrets and those that an earlier process of this pod had. A
// proxy that starts without a ticket key signs and accepts tickets with the forwarding secret until
// it ends, and the manager reports it.
func (k *Keyring) Load(secrets [][]byte) error {
	earlier, err := loadSecrets(k.StateDir)
	if err != nil {
		// This is not fatal. The manager reports the servers that this proxy cannot reach.
		k.Log.Error(err, "cannot load the earlier forwarding secrets; starting without them")
	}
	if err := k.useForwarding(newRing(secrets, earlier)); err != nil {
		return err
	}
	if k.ConfigDir != "" {
		switch err := k.reloadTicketKey(); {
		case errors.Is(err, fs.ErrNotExist):
			k.Log.Info("no ticket key is mounted; signing tickets with the forwarding secret")
		case err != nil:
			k.Log.Error(err, "cannot use the ticket key; signing tickets with the forwarding secret")
		}
	}
	if !k.BehindUpstream() {
		return nil
	}
	return k.loadUpstream()
}

// loadUpstream refuses to start with a shared secret. A running proxy reports one in Problems.
func (k *Keyring) loadUpstream() error {
	if err := k.reloadUpstream(); err != nil {
		return err
	}
	if slices.ContainsFunc(k.Forwarding(), k.upstream.Load().has) {
		return errSharedSecret
	}
	return nil
}

// Watch follows the mounted Secrets until ctx ends.
func (k *Keyring) Watch(ctx context.Context, clk clock.WithTicker) {
	var watches sync.WaitGroup
	defer watches.Wait()
	if k.SecretFile != "" {
		watches.Go(func() { k.poll(ctx, clk, k.reloadForwarding) })
	}
	if k.HasTicketKey() {
		watches.Go(func() { k.poll(ctx, clk, k.reloadTicketKey) })
	}
	if k.BehindUpstream() {
		watches.Go(func() { k.poll(ctx, clk, k.reloadUpstream) })
	}
}

// poll calls reload until ctx ends. While a Secret has no usable value, the proxy keeps the
// secrets that it has.
func (k *Keyring) poll(ctx context.Context, clk clock.WithTicker, reload func() error) {
	failing := false
	for range waiting.Ticks(ctx.Done(), clk, secretPollInterval) {
		err := reload()
		if err != nil && !failing {
			k.Log.Error(err, "cannot use a mounted secret; keeping the earlier one")
		}
		failing = err != nil
	}
}

// Forwarding returns the forwarding secrets that are mounted now.
func (k *Keyring) Forwarding() [][]byte { return k.forwarding.Load().mounted }

// Digests identifies the forwarding secrets that the proxy signs with, for its report.
func (k *Keyring) Digests() []string {
	var digests []string
	for _, secret := range k.forwarding.Load().all() {
		digests = append(digests, secretdigest.Of(secret))
	}
	return digests
}

func (k *Keyring) reloadForwarding() error {
	mounted, err := Read(k.SecretFile)
	before := k.forwarding.Load()
	if err != nil || slices.EqualFunc(mounted, before.mounted, bytes.Equal) {
		return err
	}
	k.Log.Info("the forwarding secret has changed")
	defer k.OnChange()
	return k.useForwarding(newRing(mounted, before.all()))
}

// useForwarding applies a ring. It stores the ring last, because the manager starts servers with the
// new secret as soon as a report lists it.
func (k *Keyring) useForwarding(r *ring) error {
	if err := errors.Join(k.Agents.SetSecrets(r.all()), k.Tickets.SetSecrets(r.mounted, r.retired)); err != nil {
		return err
	}
	if err := saveSecrets(k.StateDir, r.all()); err != nil {
		k.Log.Error(fmt.Errorf("saving the secrets: %w", err), "cannot save the forwarding secrets; a restart will lose the earlier ones")
	}
	k.forwarding.Store(r)
	return nil
}

// HasTicketKey reports whether the proxy has a key of its own for transfer tickets.
func (k *Keyring) HasTicketKey() bool { return k.ticketKeys.Load() != nil }

func (k *Keyring) reloadTicketKey() error {
	mounted, err := Read(filepath.Join(k.ConfigDir, ticketKeyFile))
	if err != nil {
		return fmt.Errorf("loading the ticket key: %w", err)
	}
	var earlier [][]byte
	if before := k.ticketKeys.Load(); before != nil {
		if slices.EqualFunc(mounted, before.mounted, bytes.Equal) {
			return nil
		}
		k.Log.Info("the ticket key has changed")
		earlier = before.all()
	}
	keys := newRing(mounted, earlier)
	if err := k.Tickets.SetTicketKeys(keys.mounted, keys.retired); err != nil {
		return err
	}
	k.ticketKeys.Store(keys)
	return nil
}

// BehindUpstream reports whether an upstream proxy authenticates the players.
func (k *Keyring) BehindUpstream() bool { return k.UpstreamSecretFile != "" }

// Upstream returns the secrets of the upstream proxy. It leaves out each one that is or was a forwarding
// secret, because servers know those. It compares for each login, because either Secret can change.
func (k *Keyring) Upstream() [][]byte {
	return slices.DeleteFunc(k.upstream.Load().all(), k.forwarding.Load().has)
}

// Problems reports an upstream secret that Upstream leaves out.
func (k *Keyring) Problems() []*agentv1alpha1.ConfigProblem {
	if !k.BehindUpstream() || !slices.ContainsFunc(k.upstream.Load().mounted, k.forwarding.Load().has) {
		return nil
	}
	return []*agentv1alpha1.ConfigProblem{{Key: secretdigest.SharedUpstreamKey, Reason: errSharedSecret.Error()}}
}

func (k *Keyring) reloadUpstream() error {
	mounted, err := Read(k.UpstreamSecretFile)
	if err != nil {
		return fmt.Errorf("loading spec.upstream.secretRef: %w", err)
	}
	k.upstream.Store(&ring{mounted: mounted})
	return nil
}
