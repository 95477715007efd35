// SPDX-License-Identifier: Apache-2.0

package front

import (
	"context"
	"errors"
	"fmt"
	"math"
	"net/netip"
	"strconv"
	"time"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/players/directory"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
	"github.com/spawnery/spawnery-operator/internal/proxy/fleet"
	"github.com/spawnery/spawnery-operator/internal/proxy/guard"
	"github.com/spawnery/spawnery-operator/internal/proxy/login"
	"github.com/spawnery/spawnery-operator/internal/proxy/login/keyring"
	"github.com/spawnery/spawnery-operator/internal/proxy/metrics"
)

// ErrWrongMode means that the pod and the settings disagree about the upstream proxy.
var ErrWrongMode = errors.New("spec.upstream in the current settings does not match how this pod was started, so this proxy must be replaced")

// Identifier finds out who a client is, within the rate limits. It asks the session server, or
// believes a transfer ticket or the upstream proxy.
type Identifier struct {
	Login     *login.Handler
	Protocols func() *protocol.Table
	Sessions  *login.SessionServer
	Keys      *keyring.Keyring
	Handovers *fleet.Handovers
	Switches  fleet.Switches
	Rates     RateLimiters
	Origins   *Origins
	// Cordoned reports whether the proxy is being replaced.
	Cordoned func() bool
	Store    *directory.Store
	Metrics  *metrics.Metrics
}

// CheckConfigured returns the reason why the proxy must refuse all logins, or nil.
func (i *Identifier) CheckConfigured(view *directory.View) error {
	if !view.Complete() {
		return login.ErrStarting
	}
	if i.Keys.BehindUpstream() != (view.Settings.GetUpstream() != nil) {
		return ErrWrongMode
	}
	return nil
}

// isUpstream reports whether an address is trusted to be the upstream proxy.
func (i *Identifier) isUpstream(peer netip.Addr) bool {
	return i.Keys.BehindUpstream() && guard.ParseRanges(i.Store.Settings().GetUpstream().GetTrustedCidrs()).Contains(peer)
}

// checkStatusRequest returns an error if a server list ping must not be answered. An upstream proxy
// is not rate limited, because it pings on behalf of all players.
func (i *Identifier) checkStatusRequest(from netip.Addr) error {
	switch {
	case i.isUpstream(from):
		return nil
	case i.Keys.BehindUpstream():
		return login.ErrNotForwarded
	case i.Rates.status(from, i.Store.Settings().GetRateLimits()) > 0:
		i.Metrics.CountRefusal(metrics.LimitStatusRate)
		return login.ErrAddressLimit
	}
	return nil
}

// identify returns the client, and the mode in which it was authenticated.
func (i *Identifier) identify(ctx context.Context, in *incoming) (*login.Client, login.Mode, error) {
	view, mode := i.Store.View(), login.Offline
	if view.Settings.GetOnlineMode() {
		mode = login.Online
	}
	if !i.Keys.BehindUpstream() {
		i.Origins.count(in.from, view.Settings.GetClusterCidrs())
	}
	if err := i.CheckConfigured(view); err != nil {
		return nil, mode, i.reject(in, messages.Text(messages.LoginStarting), err)
	}
	if err := in.conn.SetReadTimeout(login.Timeout); err != nil {
		return nil, mode, err
	}
	if i.Keys.BehindUpstream() {
		client, err := i.identifyForwarded(ctx, in)
		return client, mode, err
	}
	client, err := i.identifyDirect(ctx, in, mode, view.Settings)
	return client, mode, err
}

// identifyDirect authenticates a client that has no upstream proxy.
func (i *Identifier) identifyDirect(ctx context.Context, in *incoming, mode login.Mode, settings *agentv1alpha1.ProxySettings) (*login.Client, error) {
	checkNewLogin := func() error { return i.checkNewLogin(in) }
	// For a transferred client, Identify calls checkNewLogin later, and only if the client has no
	// valid ticket.
	if in.handshake.Intent != protocol.IntentTransfer {
		if err := checkNewLogin(); err != nil {
			return nil, err
		}
	}
	client, err := i.newClient(in)
	if err != nil {
		return nil, err
	}
	limits := settings.GetSessionServerLimits()
	i.Sessions.SetRateLimit(int(limits.GetBurst()), int(limits.GetRequestsPerMinute()))
	err = i.Login.Identify(ctx, client, login.Rules{
		Mode: mode, Network: settings.GetNetwork(), From: in.from, OnMissingTicket: checkNewLogin,
		OnOtherAddress:          func() error { return i.checkLoginRate(in) },
		AcceptForwardingTickets: settings.GetAcceptForwardingTickets(),
		Cluster:                 guard.ParseRanges(settings.GetClusterCidrs()),
		Authenticate:            func(attempt func() guard.Outcome) error { return i.authenticate(ctx, in, attempt) },
	})
	in.claimedName = client.ClaimedName
	return client, err
}

// identifyForwarded takes the player from the upstream proxy, and sets in.from to the player's own
// address. If the player was disconnected a moment ago or is switching entries, it continues that
// session or gives the reason against it.
func (i *Identifier) identifyForwarded(ctx context.Context, in *incoming) (*login.Client, error) {
	if !i.isUpstream(in.from) {
		return nil, i.Login.RejectUpstream(in.packets, in.handshake.Protocol, messages.Text(messages.UpstreamUntrusted, protocol.Plain(in.from.String())))
	}
	client, err := i.newClient(in)
	if err != nil {
		return nil, err
	}
	from, err := i.Login.IdentifyForwarded(client, i.Keys.Upstream())
	if in.claimedName = client.ClaimedName; err != nil {
		return nil, err
	}
	in.from = from
	i.Origins.count(from, i.Store.Settings().GetClusterCidrs())
	if !in.permit.Reassign(from) {
		i.Metrics.CountRefusal(metrics.LimitConnections)
		return nil, i.reject(in, messages.Text(messages.LoginQueue), login.ErrAddressLimit)
	}
	continued, refusal := i.Handovers.Take(ctx, client.Profile.ID)
	if upstream := i.Store.Settings().GetUpstream(); continued == nil && refusal == nil && len(upstream.GetEntries()) > 0 {
		continued, refusal = i.Switches.Offer(ctx, client.Profile, &agentv1alpha1.UpstreamSwitch{Group: upstream.GroupAt(in.entryPort), Address: from.String()})
	}
	switch {
	case refusal != nil:
		return nil, login.Reject(in.packets, in.handshake.Protocol, *refusal, nil)
	case continued != nil:
		client.Ticket = continued
		return client, nil
	}
	return client, i.checkNewLogin(in)
}

// checkNewLogin checks a client that has no valid ticket. It rejects the client and returns an
// error if the login rate limit is exceeded, or if the proxy is cordoned and refuses new players.
func (i *Identifier) checkNewLogin(in *incoming) error {
	if err := i.checkHost(in.handshake); err != nil {
		return err
	}
	if err := i.checkLoginRate(in); err != nil {
		return err
	}
	if i.Cordoned() && i.Store.Settings().GetRefuseWhileWithdrawn() {
		return i.reject(in, messages.Text(messages.LoginReplaced), login.ErrReplaced)
	}
	return nil
}

// checkLoginRate charges a client only once.
func (i *Identifier) checkLoginRate(in *incoming) error {
	if in.charged {
		return nil
	}
	in.charged = true
	if wait := i.Rates.login(in.from, i.Store.Settings().GetRateLimits()); wait > 0 {
		return i.rejectRateLimited(in, wait)
	}
	return nil
}

// authenticate runs the session server request within the rate limits, or rejects the client.
func (i *Identifier) authenticate(ctx context.Context, in *incoming, attempt func() guard.Outcome) error {
	err := i.Rates.authenticate(ctx, in.from, i.Store.Settings(), attempt)
	if exhausted, ok := errors.AsType[*guard.ExhaustedError](err); ok {
		return i.rejectRateLimited(in, exhausted.Wait)
	}
	if err != nil {
		return i.reject(in, messages.Text(messages.LoginQueue), fmt.Errorf("%w: %w", login.ErrQueueTimeout, err))
	}
	return nil
}

// rejectRateLimited rejects a client with a message that says how long to wait.
func (i *Identifier) rejectRateLimited(in *incoming, wait time.Duration) error {
	i.Metrics.CountRefusal(metrics.LimitLoginRate)
	seconds := strconv.Itoa(int(math.Ceil(wait.Seconds())))
	return i.reject(in, messages.Text(messages.LimitLogins, protocol.Plain(seconds)), login.ErrAddressLimit)
}

func (i *Identifier) reject(in *incoming, reason protocol.Text, cause error) error {
	if in.passedTo != "" {
		return i.Login.RejectAny(in.packets, in.handshake.Protocol, reason, cause)
	}
	return i.Login.Reject(in.packets, in.handshake.Protocol, reason, cause)
}
