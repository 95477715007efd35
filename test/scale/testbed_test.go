// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package scale

import (
	"context"
	"fmt"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/go-logr/logr"
	authenticationv1 "k8s.io/api/authentication/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/kubernetes"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/internal/manager/rpc"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
	"github.com/spawnery/spawnery-operator/test/scale/fleet"
)

const (
	managerNamespace = "spawnery-system"
	managerAccount   = "spawnery-manager"
	managerUser      = "system:serviceaccount:" + managerNamespace + ":" + managerAccount
	// gameNamespace and networkName are those of config/samples.
	gameNamespace = "minecraft"
	networkName   = "production"

	pollInterval = 100 * time.Millisecond
	// stepTimeout limits a step that normally takes seconds.
	stepTimeout = 2 * time.Minute
)

// auditPolicy logs only the manager's requests, and no watches.
const auditPolicy = `apiVersion: audit.k8s.io/v1
kind: Policy
omitStages: [RequestReceived]
rules:
- level: Metadata
  users: ["` + managerUser + `"]
  verbs: [get, list, create, update, patch, delete, deletecollection]
`

// installed are the files that a testbed starts with, apart from the CRDs.
var installed = []string{
	"config/manager/namespace.yaml", "config/rbac/service_account.yaml", "config/rbac/role.yaml", "config/rbac/role_binding.yaml",
	"config/admission/claims.yaml", "config/samples/namespace.yaml", "config/samples/network.yaml",
}

// testbed is an API server with a manager, a Network without groups, and a fleet.
type testbed struct {
	env      *testenv.Env
	kube     kubernetes.Interface
	client   client.Client
	size     fleet.Size
	manager  *manager
	calls    *callCounter
	fleet    *fleet.Fleet
	observer *observer
}

// startTestbed starts a testbed that stops at the end of the test. The returned context ends with a
// cause if the manager or the fleet fails.
func startTestbed(ctx context.Context, t testing.TB, size fleet.Size, options managerOptions) (context.Context, *testbed) {
	t.Helper()
	logf.SetLogger(logr.Discard())
	ctx, fail := context.WithCancelCause(ctx)
	b := &testbed{size: size, env: testenv.StartAuditing(t, auditPolicy, testenv.Path(t, "config/crd/bases"))}
	b.calls = &callCounter{log: b.env.TailAuditLog()}
	b.install(ctx, t)
	// No other controller of Kubernetes reacts to the manager's objects unless they are deleted.
	b.env.StartControllers(t, "disruption-controller")

	b.manager = newManager(options, b.managerKubeconfig(ctx, t), fail)
	must(t, b.manager.start())
	t.Cleanup(b.manager.kill)

	var err error
	b.fleet, err = fleet.Start(ctx, fleet.Config{
		Size: size, Namespace: gameNamespace, Client: b.client, Directory: t.TempDir(), Version: projectVersion(t), OnFailure: fail,
		ManagerAddress: b.manager.channelAddress, ServerName: rpc.ServiceName + "." + managerNamespace + ".svc", CA: b.waitForCA(ctx, t),
	})
	must(t, err)
	b.observer, err = startObserver(ctx, b.env, func(pod *corev1.Pod) { b.fleet.RunPod(ctx, pod) })
	must(t, err)
	t.Cleanup(func() {
		fail(nil)
		<-b.observer.stopped
		b.fleet.Wait()
	})
	return ctx, b
}

func (b *testbed) install(ctx context.Context, t testing.TB) {
	t.Helper()
	for _, file := range installed {
		for _, object := range testenv.ReadManifests(t, testenv.Path(t, file)) {
			must(t, b.env.Client.Create(ctx, object))
		}
	}
	must(t, b.env.WaitForPermissions(ctx, managerUser))
	config := rest.CopyConfig(b.env.Config)
	config.QPS, config.ContentType = -1, runtime.ContentTypeProtobuf
	var err error
	b.kube, err = kubernetes.NewForConfig(config)
	must(t, err)
	b.client, err = client.New(config, client.Options{Scheme: b.env.Scheme, Mapper: b.env.Client.RESTMapper()})
	must(t, err)
}

// managerKubeconfig returns a kubeconfig with a token of the manager's ServiceAccount.
func (b *testbed) managerKubeconfig(ctx context.Context, t testing.TB) string {
	t.Helper()
	request := &authenticationv1.TokenRequest{Spec: authenticationv1.TokenRequestSpec{ExpirationSeconds: new(int64(24 * 60 * 60))}}
	granted, err := b.kube.CoreV1().ServiceAccounts(managerNamespace).CreateToken(ctx, managerAccount, request, metav1.CreateOptions{})
	must(t, err)
	config := rest.AnonymousClientConfig(b.env.Config)
	config.BearerToken = granted.Status.Token
	return testenv.Kubeconfig(t, config)
}

// waitForCA waits until the manager has prepared the namespace, and returns the channel's CA.
func (b *testbed) waitForCA(ctx context.Context, t testing.TB) string {
	t.Helper()
	var ca string
	must(t, waitUntil(ctx, stepTimeout, "the manager has published its CA", func() bool {
		if found, err := b.kube.CoreV1().ConfigMaps(gameNamespace).Get(ctx, naming.ChannelConfigMap, metav1.GetOptions{}); err == nil {
			ca = found.Data[naming.ChannelCAKey]
		}
		return ca != ""
	}))
	return ca
}

func projectVersion(t testing.TB) string {
	t.Helper()
	content, err := os.ReadFile(testenv.Path(t, "VERSION"))
	must(t, err)
	return strings.TrimSpace(string(content))
}

func must(t testing.TB, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

// waitUntil polls a condition. what completes the sentence "waiting until".
func waitUntil(ctx context.Context, timeout time.Duration, what string, condition func() bool) error {
	ctx, cancel := context.WithTimeoutCause(ctx, timeout, fmt.Errorf("%w after %s", context.DeadlineExceeded, timeout))
	defer cancel()
	if wait.PollUntilContextCancel(ctx, pollInterval, true, func(context.Context) (bool, error) { return condition(), nil }) != nil {
		return fmt.Errorf("waiting until %s: %w", what, context.Cause(ctx))
	}
	return nil
}

// sleep returns an error if ctx ends first.
func sleep(ctx context.Context, duration time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(duration):
		return nil
	}
}
