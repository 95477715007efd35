// SPDX-License-Identifier: Apache-2.0

package certs

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"fmt"
	"net"
	"slices"
	"time"
)

// These are the keys of the Secret.
const (
	// caCert is the bundle that pods trust. It may contain other CAs besides the signing CA.
	caCert = "ca.crt"
	caKey  = "ca.key"
	// crossCerts holds the CAs of the last rotations, newest first, each signed by the CA before it.
	crossCerts = "ca-cross.crt"
	// servingCert holds the serving certificate, followed by the cross-certificates.
	servingCert = "tls.crt"
	servingKey  = "tls.key"
)

const (
	caLifetime      = 10 * 365 * 24 * time.Hour
	servingLifetime = 90 * 24 * time.Hour
	// clockSkewAllowance moves the start of a certificate's validity into the past, so that nodes
	// whose clocks are behind accept the certificate.
	clockSkewAllowance = time.Hour
)

// secretData is the data of the Secret.
type secretData map[string][]byte

// hosts are the subject alternative names of the serving certificate.
type hosts struct {
	names     []string
	addresses []net.IP
}

func (h hosts) equal(cert *x509.Certificate) bool {
	return slices.Equal(cert.DNSNames, h.names) && slices.EqualFunc(cert.IPAddresses, h.addresses, net.IP.Equal)
}

// issuer is the signing CA.
type issuer struct {
	cert *x509.Certificate
	key  *ecdsa.PrivateKey
}

// readIssuer returns the unexpired CA in the bundle that matches the stored private key.
func readIssuer(current secretData, now time.Time) (issuer, bool) {
	block, _ := pem.Decode(current[caKey])
	if block == nil {
		return issuer{}, false
	}
	parsed, err := x509.ParsePKCS8PrivateKey(block.Bytes)
	key, ok := parsed.(*ecdsa.PrivateKey)
	if err != nil || !ok {
		return issuer{}, false
	}
	for _, cert := range parseCerts(current[caCert]) {
		if key.PublicKey.Equal(cert.PublicKey) && cert.IsCA && now.Before(cert.NotAfter) {
			return issuer{cert: cert, key: key}, true
		}
	}
	return issuer{}, false
}

// servingCertValid reports whether the serving certificate exists, is signed by ca, matches the
// hosts, and is in the first two thirds of its lifetime.
func servingCertValid(current secretData, ca issuer, served hosts, now time.Time) bool {
	pair, err := tls.X509KeyPair(current[servingCert], current[servingKey])
	if err != nil {
		return false
	}
	cert, err := x509.ParseCertificate(pair.Certificate[0])
	if err != nil || cert.CheckSignatureFrom(ca.cert) != nil {
		return false
	}
	lifetime := cert.NotAfter.Sub(cert.NotBefore)
	return served.equal(cert) && now.Before(cert.NotBefore.Add(lifetime*2/3))
}

func newIssuer(now time.Time) (issuer, error) {
	// The time in the name tells the CAs of a bundle apart.
	template := newCATemplate("spawnery-manager CA "+now.UTC().Format(time.RFC3339), now, caLifetime)
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return issuer{}, fmt.Errorf("generating the CA key: %w", err)
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, template, &key.PublicKey, key)
	if err != nil {
		return issuer{}, fmt.Errorf("creating the CA certificate: %w", err)
	}
	cert, err := x509.ParseCertificate(raw)
	if err != nil {
		return issuer{}, fmt.Errorf("parsing the new CA certificate: %w", err)
	}
	return issuer{cert: cert, key: key}, nil
}

func (m secretData) putServing(ca issuer, served hosts, now time.Time) error {
	template := newTemplate("spawnery-manager", now, min(servingLifetime, ca.cert.NotAfter.Sub(now)))
	template.DNSNames, template.IPAddresses = served.names, served.addresses
	template.KeyUsage = x509.KeyUsageDigitalSignature
	template.ExtKeyUsage = []x509.ExtKeyUsage{x509.ExtKeyUsageServerAuth}
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return fmt.Errorf("generating the serving key: %w", err)
	}
	raw, err := x509.CreateCertificate(rand.Reader, template, ca.cert, &key.PublicKey, ca.key)
	if err != nil {
		return fmt.Errorf("creating the serving certificate: %w", err)
	}
	if err := m.putPair(servingCert, servingKey, raw, key); err != nil {
		return err
	}
	m[servingCert] = slices.Concat(m[servingCert], encodeCerts(parseCerts(m[crossCerts])))
	return nil
}

func (m secretData) putPair(certName, keyName string, cert []byte, key *ecdsa.PrivateKey) error {
	raw, err := x509.MarshalPKCS8PrivateKey(key)
	if err != nil {
		return fmt.Errorf("encoding a private key: %w", err)
	}
	m[certName] = pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: cert})
	m[keyName] = pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: raw})
	return nil
}

func newCATemplate(name string, now time.Time, lifetime time.Duration) *x509.Certificate {
	template := newTemplate(name, now, lifetime)
	template.IsCA, template.BasicConstraintsValid = true, true
	template.KeyUsage = x509.KeyUsageCertSign
	return template
}

// newTemplate sets no serial number, so x509.CreateCertificate picks a random one.
func newTemplate(name string, now time.Time, lifetime time.Duration) *x509.Certificate {
	return &x509.Certificate{
		Subject:   pkix.Name{CommonName: name},
		NotBefore: now.Add(-clockSkewAllowance),
		NotAfter:  now.Add(lifetime),
	}
}
