// SPDX-License-Identifier: Apache-2.0

// Package imageregistry serves images to the nodes of a test cluster.
package imageregistry

import (
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"log"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-containerregistry/pkg/name"
	"github.com/google/go-containerregistry/pkg/registry"
	v1 "github.com/google/go-containerregistry/pkg/v1"
	"github.com/google/go-containerregistry/pkg/v1/remote"
	"k8s.io/client-go/util/cert"
)

// containerd uses the files in the folder _default for every registry, and asks no other host if
// they name a server (containerd/containerd v2.4.2, docs/hosts.md).
const (
	configFolder = "registries/_default"
	// CAFile is in the cluster's folder.
	CAFile = configFolder + "/ca.crt"
)

// Registry is a registry on the cluster's network. A node pulls every image from it, whatever
// host the image's name has. It uses TLS, because `operator-sdk run bundle` reads the labels of its
// index image only over TLS.
type Registry struct {
	Address string

	t         testing.TB
	transport http.RoundTripper
}

// Start serves a registry on host, which is this machine's address in the cluster's network, and configures the nodes to use it.
func Start(t testing.TB, host, clusterFolder string) *Registry {
	t.Helper()
	chain, key, keyErr := cert.GenerateSelfSignedCertKey(host, nil, nil)
	certificate, pairErr := tls.X509KeyPair(chain, key)
	listener, listenErr := net.Listen("tcp", net.JoinHostPort(host, "0"))
	if err := errors.Join(keyErr, pairErr, listenErr); err != nil {
		t.Fatal(err)
	}
	server := &httptest.Server{
		Listener: listener,
		TLS:      &tls.Config{Certificates: []tls.Certificate{certificate}},
		Config:   &http.Server{Handler: registry.New(registry.Logger(log.New(io.Discard, "", 0)))},
	}
	server.StartTLS()
	t.Cleanup(server.Close)

	folder, hosts := filepath.Join(clusterFolder, configFolder), fmt.Appendf(nil, "server = %q\nca = %q\n", server.URL, filepath.Base(CAFile))
	err := errors.Join(os.MkdirAll(folder, 0o755), os.WriteFile(filepath.Join(clusterFolder, CAFile), chain, 0o644),
		os.WriteFile(filepath.Join(folder, "hosts.toml"), hosts, 0o644))
	if err != nil {
		t.Fatal(err)
	}
	return &Registry{Address: listener.Addr().String(), t: t, transport: server.Client().Transport}
}

// Push stores an image under the repository and the tag or digest of imageName.
func (r *Registry) Push(ctx context.Context, imageName string, image v1.Image) {
	r.t.Helper()
	reference, err := name.ParseReference(r.DirectName(imageName))
	if err == nil {
		err = remote.Write(reference, image, remote.WithContext(ctx), remote.WithTransport(r.transport))
	}
	if err != nil {
		r.t.Fatal(err)
	}
}

// DirectName replaces the host in an image's name with the registry's address. Programs outside the
// cluster need this name.
func (r *Registry) DirectName(imageName string) string {
	_, repository, _ := strings.Cut(imageName, "/")
	return r.Address + "/" + repository
}
