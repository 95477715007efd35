// SPDX-License-Identifier: Apache-2.0

package network

import (
	"bytes"
	"context"
	"errors"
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

// wait returns how long the wanted check may be postponed after this one.
func (p preparation) wait(wanted preparation) time.Duration {
	if p.network != wanted.network || p.channel.Endpoint != wanted.channel.Endpoint || !bytes.Equal(p.channel.CA, wanted.channel.CA) {
		return 0
	}
	return max(0, prepareInterval-wanted.at.Sub(p.at))
}

// prepareNamespace creates or repairs the ServiceAccounts and the ConfigMap. If it has just done so,
// it returns the delay after which it must be called again, so that every trigger leads to a check.
func (r *Reconciler) prepareNamespace(ctx context.Context, network *v1alpha1.Network, now time.Time) (time.Duration, error) {
	wanted := preparation{network: network.UID, channel: r.Channel(), at: now}
	last, known := r.prepared.Get(network.Namespace)
	if wait := last.wait(wanted); known && wait > 0 {
		return wait, nil
	}
	r.prepared.Delete(network.Namespace)
	err := errors.Join(r.ensureServiceAccounts(ctx, network.Namespace), r.ensureChannel(ctx, network.Namespace, wanted.channel))
	if err == nil {
		r.prepared.Set(network.Namespace, wanted)
	}
	return 0, err
}
