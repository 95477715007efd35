// SPDX-License-Identifier: Apache-2.0

package channel

import (
	"cmp"
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"fmt"
	"net"
	"os"
	"path/filepath"
	"strings"
	"time"

	"google.golang.org/grpc"
	"google.golang.org/grpc/backoff"
	"google.golang.org/grpc/credentials"
	"google.golang.org/grpc/keepalive"
	"google.golang.org/grpc/resolver"
	"google.golang.org/grpc/resolver/manual"
)

// endpoint is the manager's address and TLS settings from the mounted ConfigMap.
type endpoint struct {
	host, port string
	serverName string
	roots      *x509.CertPool
	// addresses are the IP addresses of host. Without them, gRPC looks up the name itself.
	addresses []string
}

func readEndpoint(directory string) (endpoint, error) {
	content, err := os.ReadFile(filepath.Join(directory, "endpoint"))
	if err != nil {
		return endpoint{}, fmt.Errorf("reading the manager's address: %w", err)
	}
	host, port, err := net.SplitHostPort(strings.TrimSpace(string(content)))
	if err != nil {
		return endpoint{}, fmt.Errorf("reading the manager's address: %w", err)
	}
	bundle, err := os.ReadFile(filepath.Join(directory, "ca.crt"))
	if err != nil {
		return endpoint{}, fmt.Errorf("reading the manager's CA: %w", err)
	}
	roots := x509.NewCertPool()
	if !roots.AppendCertsFromPEM(bundle) {
		return endpoint{}, errors.New("reading the manager's CA: ca.crt contains no certificate")
	}
	name, err := os.ReadFile(filepath.Join(directory, "serverName"))
	if err != nil && !errors.Is(err, os.ErrNotExist) {
		return endpoint{}, fmt.Errorf("reading the name of the manager's certificate: %w", err)
	}
	return endpoint{
		host: host, port: port, roots: roots,
		serverName: cmp.Or(strings.TrimSpace(string(name)), host),
	}, nil
}

// fixedResolver replaces gRPC's DNS resolver with the endpoint's addresses.
func (e endpoint) fixedResolver() resolver.Builder {
	var state resolver.State
	for _, ip := range e.addresses {
		state.Addresses = append(state.Addresses, resolver.Address{Addr: net.JoinHostPort(ip, e.port)})
	}
	fixed := manual.NewBuilderWithScheme("dns")
	fixed.InitialState(state)
	return fixed
}

// maxOrderBytes leaves room for the members of private worlds, which are sent together with the JoinRules.
// A full group needs at most 1.4 MB.
const maxOrderBytes = 64 << 20

// dial creates a new gRPC connection for each session. The session therefore uses the current name,
// CA and token, and does not inherit the backoff of an earlier connection. gRPC tries every
// address. Managers that are not the leader refuse the connection.
func dial(target endpoint, tokenFile string, timeout time.Duration, options ...grpc.DialOption) (*grpc.ClientConn, error) {
	name := net.JoinHostPort(target.host, target.port)
	if len(target.addresses) > 0 {
		options = append(options, grpc.WithResolvers(target.fixedResolver()))
	}
	conn, err := grpc.NewClient("dns:///"+name, append(options,
		grpc.WithTransportCredentials(credentials.NewTLS(&tls.Config{
			MinVersion: tls.VersionTLS13,
			RootCAs:    target.roots,
			ServerName: target.serverName,
		})),
		grpc.WithPerRPCCredentials(bearerToken{file: tokenFile}),
		grpc.WithNoProxy(),
		grpc.WithDefaultCallOptions(grpc.MaxCallRecvMsgSize(maxOrderBytes)),
		grpc.WithDisableServiceConfig(),
		grpc.WithConnectParams(grpc.ConnectParams{Backoff: backoff.DefaultConfig, MinConnectTimeout: timeout / 2}),
		// A paused or unreachable leader is noticed within 15 s, about when a standby takes over.
		// gRPC does not ping more often than every 10 s.
		grpc.WithKeepaliveParams(keepalive.ClientParameters{Time: 10 * time.Second, Timeout: 5 * time.Second}),
	)...)
	if err != nil {
		return nil, fmt.Errorf("creating a gRPC client for %s: %w", name, err)
	}
	return conn, nil
}

// bearerToken sends the token from a file that the kubelet rotates.
type bearerToken struct{ file string }

// GetRequestMetadata reads the token for one stream.
func (b bearerToken) GetRequestMetadata(context.Context, ...string) (map[string]string, error) {
	token, err := os.ReadFile(b.file)
	if err != nil {
		return nil, fmt.Errorf("reading the token: %w", err)
	}
	return map[string]string{"authorization": "Bearer " + strings.TrimSpace(string(token))}, nil
}

// RequireTransportSecurity prevents sending the token without TLS.
func (bearerToken) RequireTransportSecurity() bool { return true }
