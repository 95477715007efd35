// SPDX-License-Identifier: Apache-2.0

package network

import (
	"bytes"
	"context"
	"errors"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// prepareInterval is the minimum time between two checks of a prepared namespace. A check takes three
// uncached reads, because the operator may not watch ServiceAccounts and ConfigMaps.
const prepareInterval = 5 * time.Second

// preparation is the last successful check of a namespace.
type preparation struct {
	network types.UID
	channel podspec.Channel
	at      time.Time
}

// preparations holds the last preparation of each namespace.
type preparations struct {
	mu   sync.Mutex
	last map[string]preparation
}

// wait returns how long the wanted check may be postponed.
func (p *preparations) wait(namespace string, wanted preparation) time.Duration {
	p.mu.Lock()
	defer p.mu.Unlock()
	last, ok := p.last[namespace]
	if !ok || last.network != wanted.network || last.channel.Endpoint != wanted.channel.Endpoint || !bytes.Equal(last.channel.CA, wanted.channel.CA) {
		return 0
	}
	return max(0, prepareInterval-wanted.at.Sub(last.at))
}

func (p *preparations) record(namespace string, done preparation) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.last == nil {
		p.last = map[string]preparation{}
	}
	p.last[namespace] = done
}

func (p *preparations) forget(namespace string) {
	p.mu.Lock()
	defer p.mu.Unlock()
	delete(p.last, namespace)
}

// prepareNamespace creates or repairs the ServiceAccounts and the ConfigMap. If it has just done so,
// it returns the delay after which it must be called again, so that every trigger leads to a check.
func (r *Reconciler) prepareNamespace(ctx context.Context, network *v1alpha1.Network, now time.Time) (time.Duration, error) {
	wanted := preparation{network: network.UID, channel: r.Channel(), at: now}
	if wait := r.prepared.wait(network.Namespace, wanted); wait > 0 {
		return wait, nil
	}
	r.prepared.forget(network.Namespace)
	err := errors.Join(r.ensureServiceAccounts(ctx, network.Namespace), r.ensureChannel(ctx, network.Namespace, wanted.channel))
	if err == nil {
		r.prepared.record(network.Namespace, wanted)
	}
	return 0, err
}
