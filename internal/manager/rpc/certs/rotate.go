// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/rand"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"maps"
	"slices"
	"time"
)

// maxCrossCerts limits the length of the served chain. A pod can connect with a bundle that is up
// to this many rotations old.
const maxCrossCerts = 3

// inventory holds the certificates that a step starts from.
type inventory struct {
	data   secretData
	ca     issuer
	source caSource
}

// takeInventory looks for a usable CA, first in the Secret and then in the data that this manager
// loaded last.
func takeInventory(stored, loaded secretData, now time.Time) inventory {
	data := secretData{}
	maps.Copy(data, stored)
	if ca, usable := readIssuer(stored, now); usable {
		return inventory{data: data, ca: ca, source: caInSecret}
	}
	if ca, usable := readIssuer(loaded, now); usable {
		data[caCert], data[crossCerts] = loaded[caCert], loaded[crossCerts]
		return inventory{data: data, ca: ca, source: caInMemory}
	}
	return inventory{data: data, source: noCA}
}

func (inv inventory) facts(served hosts, now time.Time) facts {
	if inv.source == noCA {
		return facts{now: now, source: noCA}
	}
	return facts{
		now: now, source: inv.source,
		issuedAt: inv.ca.cert.NotBefore.Add(clockSkewAllowance), expiresAt: inv.ca.cert.NotAfter,
		previousInBundle: slices.ContainsFunc(parseCerts(inv.data[caCert]), inv.isPrevious),
		servingValid:     servingCertValid(inv.data, inv.ca, served, now),
	}
}

// isPrevious reports whether a CA was replaced by a rotation. Other CAs in the bundle were added by
// a user, and are kept.
func (inv inventory) isPrevious(ca *x509.Certificate) bool {
	return !ca.Equal(inv.ca.cert) && slices.ContainsFunc(parseCerts(inv.data[crossCerts]), func(cross *x509.Certificate) bool {
		return cross.CheckSignatureFrom(ca) == nil
	})
}

// apply changes inv.data as the step demands.
func (inv inventory) apply(next step, served hosts, now time.Time) error {
	switch next {
	case keep:
	case createCA:
		return inv.create(served, now)
	case rotateCA:
		return inv.rotate(served, now)
	case renewServing:
		return inv.data.putServing(inv.ca, served, now)
	case dropPreviousCA:
		inv.data[caCert] = inv.bundleWithoutPrevious()
	}
	return nil
}

func (inv inventory) bundleWithoutPrevious() []byte {
	return encodeCerts(slices.DeleteFunc(parseCerts(inv.data[caCert]), inv.isPrevious))
}

// create replaces all certificates.
func (inv inventory) create(served hosts, now time.Time) error {
	ca, err := newIssuer(now)
	if err != nil {
		return err
	}
	if err := inv.data.putPair(caCert, caKey, ca.cert.Raw, ca.key); err != nil {
		return err
	}
	delete(inv.data, crossCerts)
	return inv.data.putServing(ca, served, now)
}

// rotate replaces the signing CA and discards its key.
func (inv inventory) rotate(served hosts, now time.Time) error {
	next, err := newIssuer(now)
	if err != nil {
		return err
	}
	cross, err := crossSign(next.cert, inv.ca, now)
	if err != nil {
		return err
	}
	kept := inv.bundleWithoutPrevious()
	if err := inv.data.putPair(caCert, caKey, next.cert.Raw, next.key); err != nil {
		return err
	}
	inv.data[caCert] = slices.Concat(inv.data[caCert], kept)
	chain := slices.Insert(parseCerts(inv.data[crossCerts]), 0, cross)
	inv.data[crossCerts] = encodeCerts(chain[:min(len(chain), maxCrossCerts)])
	return inv.data.putServing(next, served, now)
}

// crossSign returns a certificate with the name and the key of ca, signed by previous. A client
// that trusts only previous uses it as an intermediate certificate.
func crossSign(ca *x509.Certificate, previous issuer, now time.Time) (*x509.Certificate, error) {
	template := newCATemplate(ca.Subject.CommonName, now, previous.cert.NotAfter.Sub(now))
	raw, err := x509.CreateCertificate(rand.Reader, template, previous.cert, ca.PublicKey, previous.key)
	if err != nil {
		return nil, fmt.Errorf("signing the new CA with the previous CA: %w", err)
	}
	cross, err := x509.ParseCertificate(raw)
	if err != nil {
		return nil, fmt.Errorf("parsing the cross-certificate: %w", err)
	}
	return cross, nil
}

// parseCerts returns the certificates in PEM data. It skips anything else.
func parseCerts(data []byte) []*x509.Certificate {
	var certs []*x509.Certificate
	for block, rest := pem.Decode(data); block != nil; block, rest = pem.Decode(rest) {
		if cert, err := x509.ParseCertificate(block.Bytes); err == nil {
			certs = append(certs, cert)
		}
	}
	return certs
}

func encodeCerts(certs []*x509.Certificate) []byte {
	var data []byte
	for _, cert := range certs {
		data = append(data, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert.Raw})...)
	}
	return data
}
