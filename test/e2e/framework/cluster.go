// SPDX-License-Identifier: Apache-2.0

// Package framework controls a Minecraft network on a real cluster. It runs kubectl as an
// administrator would, and connects Minecraft clients as players would. The demo and the end-to-end
// tests use it.
package framework

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"net"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"

	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	clientgoscheme "k8s.io/client-go/kubernetes/scheme"
	"k8s.io/client-go/tools/clientcmd"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Names from the project's kustomize overlays.
const (
	// Namespace is the namespace of the network.
	Namespace = "minecraft"
	// SystemNamespace is the namespace of the manager.
	SystemNamespace = "spawnery-system"
	// Manager is the name of the manager's Deployment, ServiceAccount and Lease.
	Manager = "spawnery-manager"
)

// Cluster gives access to a Kubernetes cluster. It reads with an API client. It writes with
// kubectl, like a user.
type Cluster struct {
	Poller
	client.Reader

	watchClient client.WithWatch
	kubectl     string
	kubeconfig  string
	namespace   string
	apiServer   string
}

// Open returns a Cluster for a kubeconfig and the path of a kubectl binary.
func Open(kubeconfig, kubectl string) (*Cluster, error) {
	scheme := runtime.NewScheme()
	if err := errors.Join(clientgoscheme.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		return nil, fmt.Errorf("building the scheme: %w", err)
	}
	config, err := clientcmd.BuildConfigFromFlags("", kubeconfig)
	if err != nil {
		return nil, fmt.Errorf("reading %s: %w", kubeconfig, err)
	}
	// The client's default rate limit would slow down polling.
	config.QPS, config.Burst = 100, 200
	watchClient, err := client.NewWithWatch(config, client.Options{Scheme: scheme})
	if err != nil {
		return nil, fmt.Errorf("creating a client: %w", err)
	}
	return &Cluster{
		Reader: retryingReader{watchClient}, watchClient: watchClient,
		kubectl: kubectl, kubeconfig: kubeconfig, namespace: Namespace, apiServer: config.Host,
	}, nil
}

// HostAddress returns the address from which this machine reaches the API server. The pods of a test
// cluster reach the machine there.
func (c *Cluster) HostAddress(ctx context.Context) (string, error) {
	api, err := url.Parse(c.apiServer)
	if err != nil {
		return "", fmt.Errorf("reading the API server's address: %w", err)
	}
	connection, err := new(net.Dialer).DialContext(ctx, "tcp", api.Host)
	if err != nil {
		return "", fmt.Errorf("connecting to the API server: %w", err)
	}
	defer connection.Close()
	host, _, err := net.SplitHostPort(connection.LocalAddr().String())
	return host, err
}

// InNamespace returns a copy of the Cluster that reads the network in another namespace.
func (c *Cluster) InNamespace(namespace string) *Cluster {
	other := *c
	other.namespace = namespace
	return &other
}

// Kubectl runs kubectl with the given standard input and returns its standard output.
//
// It retries while the API server is unreachable, because the command had no effect yet. The retry
// timeout does not limit a command that has reached the server.
func (c *Cluster) Kubectl(ctx context.Context, input string, args ...string) (string, error) {
	out, err := "", error(nil)
	_ = wait.PollUntilContextTimeout(ctx, pollInterval, retryTimeout, true, func(context.Context) (bool, error) {
		out, err = c.kubectlOnce(ctx, input, args...)
		return err == nil || !unreachable.MatchString(err.Error()), nil
	})
	return out, err
}

// unreachable matches the errors that kubectl prints when it cannot reach the API server.
var unreachable = regexp.MustCompile(`Unable to connect to the server|connection to the server \S+ was refused|TLS handshake timeout`)

// command builds a kubectl command for this cluster.
func (c *Cluster) command(ctx context.Context, args ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, c.kubectl, args...)
	command.Env = append(os.Environ(), "KUBECONFIG="+c.kubeconfig)
	return command
}

func (c *Cluster) kubectlOnce(ctx context.Context, input string, args ...string) (string, error) {
	command := c.command(ctx, args...)
	command.Stdin = strings.NewReader(input)
	var out, stderr bytes.Buffer
	command.Stdout, command.Stderr = &out, &stderr
	if err := command.Run(); err != nil {
		return out.String(), fmt.Errorf("kubectl %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(stderr.String()))
	}
	return out.String(), nil
}

// TestCluster is a cluster of test/cluster, which need not be running.
type TestCluster struct {
	// Bin holds the program testcluster and the binaries of Kubernetes. Folder is the cluster's folder.
	Bin, Folder string
}

// Control runs a command of test/cluster, such as "up" or "node stop 2".
func (c TestCluster) Control(ctx context.Context, args ...string) error {
	command := exec.CommandContext(ctx, filepath.Join(c.Bin, "testcluster"), append([]string{"-bin", c.Bin, "-folder", c.Folder}, args...)...)
	if out, err := command.CombinedOutput(); err != nil {
		return fmt.Errorf("testcluster %s: %w: %s", strings.Join(args, " "), err, strings.TrimSpace(string(out)))
	}
	return nil
}
