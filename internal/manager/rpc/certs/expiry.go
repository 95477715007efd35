// SPDX-License-Identifier: Apache-2.0

package certs

import "time"

// Expiry holds the times at which the certificates in use expire.
type Expiry struct {
	// CA belongs to the CA that signed the serving certificate. The bundle may contain others.
	CA      time.Time
	Serving time.Time
}

// Expiry returns when the certificates in use expire. It returns false until they are loaded.
func (a *Authority) Expiry() (Expiry, bool) {
	data := a.loadedData()
	chain := parseCerts(data[servingCert])
	if len(chain) == 0 {
		return Expiry{}, false
	}
	for _, ca := range parseCerts(data[caCert]) {
		if chain[0].CheckSignatureFrom(ca) == nil {
			return Expiry{CA: ca.NotAfter, Serving: chain[0].NotAfter}, true
		}
	}
	return Expiry{}, false
}
