// SPDX-License-Identifier: Apache-2.0

// Package metricsserver configures the manager's metrics endpoint from flags and environment
// variables. The variables exist because an OLM Subscription cannot set flags.
package metricsserver

import (
	"crypto/tls"
	"flag"
	"fmt"
	"net"
	"net/http"
	"path/filepath"
	"strconv"

	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/metrics/filters"
	"sigs.k8s.io/controller-runtime/pkg/metrics/server"
)

const (
	addressFlag  = "metrics-bind-address"
	secureFlag   = "metrics-secure"
	certPathFlag = "metrics-cert-path"

	// off is the address that turns metrics off.
	off = "0"

	// The names of the files are those of a Secret of type kubernetes.io/tls.
	certName = "tls.crt"
	keyName  = "tls.key"
)

// Flags holds the flags of the metrics endpoint.
type Flags struct {
	set    *flag.FlagSet
	getenv func(string) string
}

// AddFlags defines the flags in set. A flag that is not given takes its value from getenv.
func AddFlags(set *flag.FlagSet, getenv func(string) string) Flags {
	set.String(addressFlag, off, "address that serves /metrics; 0 turns metrics off (or $METRICS_BIND_ADDRESS)")
	set.Bool(secureFlag, false, "serve metrics over HTTPS, only to clients that are authorized to get /metrics (or $METRICS_SECURE)")
	set.String(certPathFlag, "", "folder with tls.crt and tls.key for secure metrics; self-signed if empty (or $METRICS_CERT_PATH)")
	return Flags{set: set, getenv: getenv}
}

// Options checks the parsed flags and returns the options of the metrics server. Clients are
// authenticated and authorized through reviews, which must also work while the manager is a standby.
func (f Flags) Options(reviews *rest.Config) (server.Options, error) {
	address := f.lookup(addressFlag, "METRICS_BIND_ADDRESS")
	secure := f.lookup(secureFlag, "METRICS_SECURE")
	certPath := f.lookup(certPathFlag, "METRICS_CERT_PATH")

	isSecure, err := strconv.ParseBool(secure.value)
	if err != nil {
		return server.Options{}, fmt.Errorf("%s is not a boolean; use true or false", secure)
	}
	if address.value == off {
		return server.Options{BindAddress: off}, nil
	}
	if _, err := net.ResolveTCPAddr("tcp", address.value); err != nil {
		return server.Options{}, fmt.Errorf("%s is not an address; use one such as :8443, or 0 to turn metrics off: %w", address, err)
	}
	if !isSecure {
		if certPath.value != "" {
			return server.Options{}, fmt.Errorf("%s needs HTTPS; set --metrics-secure or METRICS_SECURE to true", certPath)
		}
		return server.Options{BindAddress: address.value}, nil
	}
	if err := checkCertificate(certPath); err != nil {
		return server.Options{}, err
	}
	return server.Options{
		BindAddress:    address.value,
		SecureServing:  true,
		CertDir:        certPath.value,
		CertName:       certName,
		KeyName:        keyName,
		TLSOpts:        []func(*tls.Config){disableHTTP2},
		FilterProvider: func(*rest.Config, *http.Client) (server.Filter, error) { return newFilter(reviews) },
	}, nil
}

// setting is a value, with the name of the flag or variable that it came from.
type setting struct{ source, value string }

// String formats the setting for an error message.
func (s setting) String() string { return fmt.Sprintf("%s=%q", s.source, s.value) }

// lookup returns the flag if it was given, then the variable if it is not empty, then the default.
func (f Flags) lookup(name, variable string) setting {
	given := false
	f.set.Visit(func(visited *flag.Flag) { given = given || visited.Name == name })
	if value := f.getenv(variable); value != "" && !given {
		return setting{variable, value}
	}
	return setting{"--" + name, f.set.Lookup(name).Value.String()}
}

// checkCertificate refuses a folder without a usable certificate. If a file is missing, the server
// would silently use a self-signed one (sigs.k8s.io/controller-runtime v0.25.2, pkg/metrics/server).
func checkCertificate(folder setting) error {
	if folder.value == "" {
		return nil
	}
	if _, err := tls.LoadX509KeyPair(filepath.Join(folder.value, certName), filepath.Join(folder.value, keyName)); err != nil {
		return fmt.Errorf("%s has no usable certificate; mount a TLS Secret with %s and %s there: %w", folder, certName, keyName, err)
	}
	return nil
}

// disableHTTP2 keeps clients without a token from flooding the manager with cancelled streams.
func disableHTTP2(config *tls.Config) { config.NextProtos = []string{"http/1.1"} }

// newFilter uses its own client. The manager's client blocks every POST, and so every review,
// unless the manager is the leader.
func newFilter(config *rest.Config) (server.Filter, error) {
	client, err := rest.HTTPClientFor(config)
	if err != nil {
		return nil, fmt.Errorf("creating the client for reviews: %w", err)
	}
	return filters.WithAuthenticationAndAuthorization(config, client)
}
