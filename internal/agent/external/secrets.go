// SPDX-License-Identifier: Apache-2.0

package external

import (
	"bytes"
	"slices"
	"time"
)

// retiredLifetime is how long the Network's earlier secret is still accepted. The kubelet updates the
// files of each pod at another time, usually within two minutes.
const retiredLifetime = 5 * time.Minute

// networkSecrets holds the values of the Network's secret with which proxies may sign.
type networkSecrets struct {
	current []byte
	retired []retiredSecret
}

type retiredSecret struct {
	value []byte
	until time.Time
}

// update records the mounted value, which is nil if it cannot be read.
func (n *networkSecrets) update(mounted []byte, now time.Time) {
	if mounted != nil && !bytes.Equal(mounted, n.current) {
		n.retired, n.current = append(n.retired, retiredSecret{n.current, now.Add(retiredLifetime)}), mounted
	}
	n.retired = slices.DeleteFunc(n.retired, func(old retiredSecret) bool { return !now.Before(old.until) })
}

func (n *networkSecrets) accepted() [][]byte {
	all := [][]byte{n.current}
	for _, old := range n.retired {
		all = append(all, old.value)
	}
	return all
}
