// SPDX-License-Identifier: Apache-2.0

package notify

import (
	"crypto/tls"
	"encoding/pem"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
)

// router stands for a firewall that forgets its connections. It drops their packets, and accepts new ones.
type router struct {
	net.Listener
	generation atomic.Int32
}

func (r *router) Accept() (net.Conn, error) {
	conn, err := r.Listener.Accept()
	if err != nil {
		return nil, err
	}
	return &routed{conn, r, r.generation.Load()}, nil
}

type routed struct {
	net.Conn
	router     *router
	generation int32
}

func (c *routed) Read(data []byte) (int, error) {
	for {
		if n, err := c.Conn.Read(data); err != nil || c.generation == c.router.generation.Load() {
			return n, err
		}
	}
}

// privateService is an HTTP/2 service behind a router, with a certificate from its own CA.
type privateService struct {
	*httptest.Server
	router *router
	calls  atomic.Int32
	// trust is the variable that makes the notifier trust it.
	trust string
}

func newPrivateService(t *testing.T) *privateService {
	t.Helper()
	s := &privateService{}
	s.Server = httptest.NewUnstartedServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) { s.calls.Add(1) }))
	s.router = &router{Listener: s.Listener}
	s.Listener, s.EnableHTTP2, s.Config.ErrorLog = s.router, true, log.New(io.Discard, "", 0)
	s.TLS = &tls.Config{NextProtos: []string{"h2", "http/1.1"}}
	s.StartTLS()
	s.trust = "SPAWNERY_CA_CERT=" + string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw}))
	t.Cleanup(func() {
		s.CloseClientConnections()
		s.Close()
	})
	return s
}

func TestADeadConnectionSilencesNothing(t *testing.T) {
	for _, variable := range []string{"SPAWNERY_HEARTBEAT_URL=", "SPAWNERY_NTFY_URL="} {
		service, s := newPrivateService(t), newScene(t, "NTFY")
		var err error
		if s.Notifier, err = New([]string{variable + service.URL, service.trust}, "mc", io.Discard); err != nil {
			t.Fatal(err)
		}
		if s.run(time.Minute); service.calls.Swap(0) != 1 {
			t.Fatalf("%s: the first request did not arrive", variable)
		}
		service.router.generation.Add(1)
		s.crash("hub-a")
		if s.run(interval); service.calls.Load() != 1 {
			t.Errorf("%s: the next request did not reach a service that is up", variable)
		}
	}
}

func TestEachFailureOfTLSHasItsOwnRemedy(t *testing.T) {
	service, plain := newPrivateService(t), newScene(t, "NTFY").to["NTFY"]
	for want, row := range map[string]struct {
		url, trust string
		later      time.Duration
	}{
		"<nil>": {url: service.URL, trust: service.trust},
		"private CA, put its certificate in PEM format into SPAWNERY_CA_CERT": {url: service.URL},
		"is for another host": {url: strings.Replace(service.URL, "127.0.0.1", "localhost", 1), trust: service.trust},
		"has expired":         {url: service.URL, trust: service.trust, later: time.Until(service.Certificate().NotAfter) + time.Hour},
		"does not use TLS":    {url: strings.Replace(plain.URL, "http:", "https:", 1)},
	} {
		notifier, err := New([]string{"SPAWNERY_NTFY_URL=" + row.url + "/" + secret, row.trust}, "mc", io.Discard)
		if err != nil {
			t.Fatal(err)
		}
		if transport, ok := notifier.destinations[0].client.Transport.(*http.Transport); ok && row.later > 0 {
			transport.TLSClientConfig.Time = func() time.Time { return time.Now().Add(row.later) }
		}
		got := fmt.Sprint(notifier.test(t.Context()))
		if expectNoURL(t, got); !strings.Contains(got, want) || strings.Contains(got, "firewall") {
			t.Errorf("the error is %s, want %q", got, want)
		}
	}
}
