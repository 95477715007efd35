// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"log"
	"math"
	"os"
	"path/filepath"
	"sync/atomic"
	"time"
)

const (
	containerdSocket = "/run/containerd/containerd.sock"
	etcdURL          = "http://127.0.0.1:2379"
	configFolder     = "/run/config"
)

// supervise starts the node's components in dependency order and blocks until ctx is canceled.
func (n node) supervise(ctx context.Context) error {
	begin := time.Now()
	logs := filepath.Join(n.folder(), "logs")
	if err := os.MkdirAll(logs, 0o755); err != nil {
		return err
	}
	s := newSupervisor(logs)
	var ready atomic.Bool
	if err := s.serve(ready.Load); err != nil {
		return err
	}
	if n.runsControlPlane() {
		s.keepRunning(n.etcd())
		s.keepRunning(n.apiserver())
	}
	s.keepRunning(n.containerd())
	if err := n.importImages(ctx, s); err != nil {
		return err
	}
	api, err := newAPIClient(filepath.Join(nodeCluster, "pki"), n.Network.apiServerURL())
	if err != nil {
		return err
	}
	// Wait for the API server without a timeout, because it runs on node1, which may be down for
	// any length of time.
	if err := waitFor(ctx, math.MaxInt64, "the API server", func() bool { return api.ready(ctx) == nil }); err != nil {
		return err
	}
	n.apiServerStart = time.Since(begin)
	if err := n.startClients(s); err != nil {
		return err
	}
	ready.Store(true)
	log.Print("all components are started")
	<-ctx.Done()
	return nil
}

// startClients starts the components that need the API server.
func (n node) startClients(s *supervisor) error {
	if n.runsControlPlane() {
		s.keepRunning(n.controllerManager())
		s.keepRunning(n.scheduler())
	}
	s.keepRunning(n.kubeProxy())
	if n.Policies {
		s.keepRunning(n.kubeRouter())
	}
	// With cgroup v1, a reload of systemd removes empty cgroups (unit_update_cgroup in systemd 252).
	if err := createCgroups(n.Network.node(n.Number)); err != nil {
		return err
	}
	// The kubelet's configuration depends on apiServerStart, which is known only now.
	if err := n.renderFile("kubelet.yaml"); err != nil {
		return err
	}
	s.keepRunning(n.kubelet())
	return nil
}

// importImages imports the archives in the images folder, which include the images of the system
// pods.
func (n node) importImages(ctx context.Context, s *supervisor) error {
	err := waitFor(ctx, startLimit, "containerd", func() bool {
		return s.runOnce(component{name: "ctr", args: []string{"ctr", "--address", containerdSocket, "version"}}) == nil
	})
	if err != nil {
		return err
	}
	images, err := filepath.Glob(filepath.Join(nodeBin, "images", "*.tar"))
	if err != nil {
		return err
	}
	for _, image := range images {
		args := []string{"ctr", "--address", containerdSocket, "-n", "k8s.io", "images", "import", image}
		if err := s.runOnce(component{name: "ctr", args: args}); err != nil {
			return fmt.Errorf("importing %s: %w", image, err)
		}
	}
	return nil
}

func pki(file string) string { return filepath.Join(nodeCluster, "pki", file) }

func (n node) etcd() component {
	const peer = "http://127.0.0.1:2380"
	return component{"etcd", []string{
		"etcd", "--data-dir=" + filepath.Join(nodeCluster, "etcd"),
		// The cluster does not survive a host crash, so etcd needs no durable writes.
		"--unsafe-no-fsync",
		"--listen-client-urls=" + etcdURL, "--advertise-client-urls=" + etcdURL,
		"--listen-peer-urls=" + peer, "--initial-advertise-peer-urls=" + peer, "--initial-cluster=default=" + peer,
		"--log-level=warn",
	}}
}

func (n node) apiserver() component {
	args := []string{
		"kube-apiserver", "--etcd-servers=" + etcdURL, "--secure-port=6443", "--advertise-address=" + n.Network.address(1).String(),
		"--allow-privileged=true", "--service-cluster-ip-range=" + n.Network.services().String(),
		"--tls-cert-file=" + pki("apiserver.crt"), "--tls-private-key-file=" + pki("apiserver.key"), "--client-ca-file=" + pki("ca.crt"),
		"--authorization-mode=Node,RBAC",
		// Both admission plugins are off by default. OwnerReferencesPermissionEnforcement checks
		// that a client has the permission to set blockOwnerDeletion.
		"--enable-admission-plugins=NodeRestriction,OwnerReferencesPermissionEnforcement",
		"--service-account-issuer=https://kubernetes.default.svc.cluster.local",
		"--service-account-key-file=" + pki("sa.pub"), "--service-account-signing-key-file=" + pki("sa.key"),
		"--kubelet-client-certificate=" + pki("apiserver-kubelet.crt"), "--kubelet-client-key=" + pki("apiserver-kubelet.key"),
		"--kubelet-preferred-address-types=InternalIP",
		// A node has no route to ClusterIPs, so the API server calls the pod of a webhook directly.
		"--enable-aggregator-routing",
		"--requestheader-client-ca-file=" + pki("ca.crt"), "--requestheader-allowed-names=front-proxy-client",
		"--requestheader-username-headers=X-Remote-User", "--requestheader-group-headers=X-Remote-Group",
		"--requestheader-extra-headers-prefix=X-Remote-Extra-",
		"--proxy-client-cert-file=" + pki("front-proxy-client.crt"), "--proxy-client-key-file=" + pki("front-proxy-client.key"),
		"--audit-policy-file=" + filepath.Join(configFolder, "audit-policy.yaml"),
		// The high size limit (in MB) prevents log rotation. A whole test run stays in one file,
		// where denied requests are easy to find.
		"--audit-log-path=" + filepath.Join(nodeCluster, "audit.log"), "--audit-log-maxsize=1000",
	}
	if n.GraceSeconds > 0 {
		args = append(args,
			fmt.Sprintf("--default-not-ready-toleration-seconds=%d", n.GraceSeconds),
			fmt.Sprintf("--default-unreachable-toleration-seconds=%d", n.GraceSeconds))
	}
	return component{"kube-apiserver", args}
}

func (n node) controllerManager() component {
	kubeconfig := pki("controller-manager.kubeconfig")
	args := []string{
		"kube-controller-manager", "--kubeconfig=" + kubeconfig, "--authentication-kubeconfig=" + kubeconfig, "--authorization-kubeconfig=" + kubeconfig,
		"--bind-address=127.0.0.1", "--leader-elect=false", "--use-service-account-credentials",
		// The default of 20 requests per second slows down tests with many pods.
		"--kube-api-qps=500", "--kube-api-burst=1000",
		"--service-account-private-key-file=" + pki("sa.key"), "--root-ca-file=" + pki("ca.crt"),
		"--cluster-signing-cert-file=" + pki("ca.crt"), "--cluster-signing-key-file=" + pki("ca.key"),
		"--cluster-cidr=" + n.Network.pods().String(), "--allocate-node-cidrs=false",
	}
	if n.GraceSeconds > 0 {
		args = append(args, fmt.Sprintf("--node-monitor-grace-period=%ds", n.GraceSeconds), "--node-monitor-period=1s")
	}
	return component{"kube-controller-manager", args}
}

func (n node) scheduler() component {
	return component{"kube-scheduler", []string{
		"kube-scheduler", "--kubeconfig=" + pki("scheduler.kubeconfig"), "--bind-address=127.0.0.1",
		"--leader-elect=false", "--kube-api-qps=500", "--kube-api-burst=1000",
	}}
}

func (n node) containerd() component {
	return component{"containerd", []string{"containerd", "--config", filepath.Join(configFolder, "containerd.toml")}}
}

func (n node) kubeProxy() component {
	return component{"kube-proxy", []string{"kube-proxy", "--config=" + filepath.Join(configFolder, "kube-proxy.yaml")}}
}

// kubeRouter runs only the NetworkPolicy controller (cloudnativelabs/kube-router v2.12.1, pkg/options).
func (n node) kubeRouter() component {
	return component{"kube-router", []string{
		"kube-router", "--kubeconfig=" + pki("admin.kubeconfig"), "--hostname-override=" + n.Name,
		"--run-router=false", "--run-service-proxy=false", "--enable-cni=false", "--health-port=0",
		"--service-cluster-ip-range=" + n.Network.services().String(),
	}}
}

func (n node) kubelet() component {
	return component{"kubelet", []string{
		"kubelet", "--config=" + filepath.Join(configFolder, "kubelet.yaml"), "--kubeconfig=" + pki("kubelet-"+n.Name+".kubeconfig"),
		"--hostname-override=" + n.Name, "--node-ip=" + n.Network.address(n.Number).String(),
	}}
}
