// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"net/http"
	"strings"
	"syscall"
)

// caVariable holds the certificates of private CAs, which are trusted in addition to the system's.
const caVariable = "SPAWNERY_CA_CERT"

var web = newClient(nil)

// newClient follows no redirect, which would turn a POST into a GET and pass the URL on as the Referer.
// Each request has its own connection: Go would keep using an HTTP/2 connection that a router has
// forgotten (golang/go#30702). Without roots, it trusts the system's CAs.
func newClient(roots *x509.CertPool) *http.Client {
	return &http.Client{
		Timeout:       requestTimeout,
		CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse },
		Transport: &http.Transport{
			Proxy: http.ProxyFromEnvironment, DisableKeepAlives: true, ForceAttemptHTTP2: true,
			TLSClientConfig: &tls.Config{RootCAs: roots, MinVersion: tls.VersionTLS12},
			// A request that times out leaves its dial running.
			DialContext: (&net.Dialer{Timeout: 2 * requestTimeout}).DialContext, TLSHandshakeTimeout: 2 * requestTimeout,
		},
	}
}

// clientOf takes the entries of os.Environ.
func clientOf(environment []string) (*http.Client, error) {
	for _, entry := range environment {
		certificates, found := strings.CutPrefix(entry, caVariable+"=")
		if certificates = strings.TrimSpace(certificates); !found || certificates == "" {
			continue
		}
		roots, err := x509.SystemCertPool()
		if err != nil {
			roots = x509.NewCertPool()
		}
		if !roots.AppendCertsFromPEM([]byte(certificates)) {
			return nil, errors.New(caVariable + " holds no certificate; set it to the content of the CA's PEM file, from -----BEGIN CERTIFICATE----- on")
		}
		return newClient(roots), nil
	}
	return web, nil
}

// describeFailure returns a cause and a remedy. It replaces the text of an error, which contains the URL or its host.
func describeFailure(err error) string {
	const blocked = "; check the URL, and that no firewall or NetworkPolicy blocks the request"
	var (
		errno   syscall.Errno
		invalid x509.CertificateInvalidError
	)
	switch {
	case errors.As(err, new(*net.DNSError)):
		return "the host name cannot be resolved" + blocked
	case errors.As(err, new(x509.HostnameError)):
		return "the service's certificate is for another host; use a host name that the certificate lists"
	case errors.As(err, &invalid) && invalid.Reason == x509.Expired:
		return "the certificate of the service or its CA has expired, or is not valid yet; renew it, and check the clock"
	case errors.As(err, new(*tls.CertificateVerificationError)):
		return "the service's certificate is not from a trusted CA; for a private CA, put its certificate in PEM format into " + caVariable
	case errors.Is(err, http.ErrSchemeMismatch):
		return "the service does not use TLS on this port; correct the port, or start the URL with http://"
	case errors.Is(err, context.DeadlineExceeded):
		return "no answer within " + requestTimeout.String() + blocked
	case errors.As(err, &errno):
		return errno.Error() + blocked
	}
	return "the connection failed" + blocked
}
