// SPDX-License-Identifier: Apache-2.0

package files

import (
	"bufio"
	"bytes"
	"context"
	"errors"
	"io"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/agent/fileserver"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/filetree"
)

type tree = filetree.Tree

const namespace = "minecraft"

// harness has the group survival, whose claim is a folder that the real file server serves. The working
// directory is the owner's machine.
type harness struct {
	*testing.T

	client  client.WithWatch
	network *v1alpha1.Network
	group   *v1alpha1.ServerGroup
	claim   string
	// pods are the files pods that were created.
	pods []*corev1.Pod
	// oldAgent makes the agent answer as that of an earlier release.
	oldAgent bool
	// withoutRevision lists the containers that answer as in 0.5.0.
	withoutRevision []string
	// cutAfter ends each connection after that many bytes to the pod.
	cutAfter int64
}

func newHarness(t *testing.T, onClaim, local tree) *harness {
	t.Helper()
	t.Chdir(local.Write(t, t.TempDir()))
	h := &harness{
		T: t, claim: onClaim.Write(t, t.TempDir()), cutAfter: 1 << 60,
		network: &v1alpha1.Network{ObjectMeta: named("production")}, group: &v1alpha1.ServerGroup{ObjectMeta: named("survival")},
	}
	h.group.Spec.NetworkRef.Name = h.network.Name
	h.network.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAccepted, Status: metav1.ConditionTrue}}
	h.group.Spec.Type, h.group.Spec.Replicas, h.group.Spec.MaxPlayers = v1alpha1.GroupPersistent, new(int32(1)), 20
	scheme := runtime.NewScheme()
	h.must(corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme))
	h.client = fake.NewClientBuilder().WithScheme(scheme).WithInterceptorFuncs(interceptor.Funcs{Create: h.create}).WithObjects(
		h.network, h.group, podspec.BuildDataClaim(h.group, 0), podspec.BuildChannelConfig(namespace, podspec.Channel{Image: "operator:new"}),
	).Build()
	return h
}

func named(name string) metav1.ObjectMeta { return metav1.ObjectMeta{Namespace: namespace, Name: name} }

func (h *harness) must(errs ...error) {
	h.Helper()
	if err := errors.Join(errs...); err != nil {
		h.Fatal(err)
	}
}

// create starts and admits a files pod at once.
func (h *harness) create(ctx context.Context, c client.WithWatch, object client.Object, _ ...client.CreateOption) error {
	if pod, ok := object.(*corev1.Pod); ok && naming.IsFilesPod(pod) {
		pod.Status.Phase, pod.Annotations[naming.AnnotationAdmitted] = corev1.PodRunning, "true"
		h.pods = append(h.pods, pod)
	}
	return c.Create(ctx, object)
}

// startServer creates a Server and its pod, whose game is not ready. Without an ordinal, it is ephemeral.
func (h *harness) startServer(name string, ordinal *int32) *corev1.Pod {
	h.Helper()
	server := &v1alpha1.Server{ObjectMeta: named(name)}
	server.UID, server.Spec.GroupRef.Name, server.Spec.Ordinal = "server", h.group.Name, ordinal
	pod, err := podspec.BuildServerPod(podspec.ResolveServer(h.network, h.group),
		podspec.Runtime{Server: server, OperatorImage: "operator:old", StopToken: "a-token-that-is-long-enough-for-a-pod"})
	h.must(err)
	pod.UID, pod.Spec.NodeName = "uid", "node-1"
	pod.Status.InitContainerStatuses = []corev1.ContainerStatus{{Name: naming.ContainerAgent, State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
	h.must(h.client.Create(h.Context(), server), h.client.Create(h.Context(), pod))
	return pod
}

func (h *harness) startWorld() *corev1.Pod { return h.startServer("survival-0", new(int32(0))) }

func (h *harness) exec(ctx context.Context, process podexec.Process) error {
	if h.oldAgent && process.Container == naming.ContainerAgent {
		_, _ = io.WriteString(process.Stderr, "usage: agent <prepare|run>\n")
		return errors.New("exit code 2")
	}
	if process.Command[1] == files.CommandSELinux {
		return nil
	}
	var first bytes.Buffer
	var request files.Request
	stream := files.Stream{Reader: bufio.NewReader(process.Stdin), Writer: &first}
	err := stream.Receive(&request)
	request.Mount = h.claim
	if slices.Contains(h.withoutRevision, process.Container) {
		if request.Listed = false; request.Operation == files.Ping {
			return files.Stream{Writer: process.Stdout}.Send(files.Reply{})
		}
	}
	if err := errors.Join(err, stream.Send(request)); err != nil {
		return err
	}
	in := io.MultiReader(&first, io.LimitReader(stream, h.cutAfter))
	fileserver.Serve(ctx, fileserver.Config{In: in, Out: process.Stdout, Err: process.Stderr, Clock: clock.RealClock{}})
	return nil
}

func (h *harness) execute(ctx context.Context, line string, stdout, stderr io.Writer) error {
	//nolint:contextcheck // Each command gets ctx from cobra.
	cmd := newCommand(cluster.Through(&cluster.Client{WithWatch: h.client, Namespace: namespace}), func(*cluster.Client) podexec.Runner { return h.exec })
	cmd.SilenceUsage, cmd.SilenceErrors = true, true
	cmd.SetArgs(strings.Fields(line))
	cmd.SetIn(strings.NewReader(""))
	cmd.SetOut(stdout)
	cmd.SetErr(stderr)
	return cmd.ExecuteContext(ctx)
}

// run runs a command, checks that it leaves no pod, and returns all that it says.
func (h *harness) run(line string) string {
	h.Helper()
	var stdout, stderr bytes.Buffer
	if err := h.execute(h.Context(), line, &stdout, &stderr); err != nil {
		stderr.WriteString("error: " + err.Error())
	}
	var left corev1.PodList
	if h.must(h.client.List(h.Context(), &left, client.MatchingLabels{naming.LabelRole: naming.RoleFiles})); len(left.Items) > 0 {
		h.Errorf("%s has left a pod", line)
	}
	return stdout.String() + stderr.String()
}

func (h *harness) succeeds(line, want string) {
	h.Helper()
	if said := h.run(line); !strings.Contains(said, want) || strings.Contains(said, "error: ") {
		h.Errorf("%s says %q, want %q", line, said, want)
	}
}

func (h *harness) fails(line, want string) {
	h.Helper()
	said := h.run(line)
	if _, failure, _ := strings.Cut(said, "error: "); !strings.Contains(failure, want) {
		h.Errorf("%s says %q, want the error %q", line, said, want)
	}
}
