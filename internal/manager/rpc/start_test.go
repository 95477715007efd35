// SPDX-License-Identifier: Apache-2.0

package rpc

import (
	"context"
	"crypto/tls"
	"errors"
	"testing"

	"k8s.io/utils/clock"
)

func TestStartListensOnlyWithCertificate(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	loads, loadedAt := 0, 3
	// The address is invalid, so Start fails as soon as it listens.
	server := New(Config{Address: "127.0.0.1:-1", Clock: clock.RealClock{}, Certificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		if loads++; loads < loadedAt {
			return nil, errors.New("there is no serving certificate yet")
		}
		return &tls.Certificate{}, nil
	}})
	if err := server.Start(ctx); err == nil || loads != loadedAt {
		t.Errorf("Start() = %v after %d requests for the certificate, want an error after %d", err, loads, loadedAt)
	}

	loads = 0
	cancel()
	if err := server.Start(ctx); err != nil {
		t.Errorf("Start() = %v when it is stopped without a certificate, want nil", err)
	}
}
