// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"testing"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// runningWorld has the objects of the world survival-0 with Minecraft 26.1.2.
type runningWorld struct {
	group  *v1alpha1.ServerGroup
	server *v1alpha1.Server
	claim  *corev1.PersistentVolumeClaim
	node   *corev1.Node
}

func clusterWithWorld(t *testing.T, change func(runningWorld)) *cluster.Client {
	t.Helper()
	network := &v1alpha1.Network{Namespace: "mc", Name: "net"}
	network.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAccepted, Status: metav1.ConditionTrue}}
	w := runningWorld{
		group: &v1alpha1.ServerGroup{Namespace: "mc", Name: "survival", Spec: v1alpha1.ServerGroupSpec{
			Type: v1alpha1.GroupPersistent, Replicas: new(int32(1)), MaxPlayers: 20, Env: []v1alpha1.EnvVar{{Name: "VERSION", Value: new("26.1.2")}},
			Image: "itzg/minecraft-server:java25",
		}},
		server: &v1alpha1.Server{Namespace: "mc", Name: "survival-0", Labels: map[string]string{naming.LabelGroup: "survival"}},
		node:   &corev1.Node{Name: "only"},
	}
	w.group.Spec.NetworkRef.Name, w.server.Spec.GroupRef.Name, w.server.Spec.Ordinal = network.Name, w.group.Name, new(int32(0))
	w.group.Status.ObservedGeneration, w.server.Status.ReadySince = new(int64(9)), new(metav1.Now())
	w.claim = podspec.BuildDataClaim(w.group, 0)
	pod, err := podspec.BuildServerPod(podspec.ResolveServer(network, w.group), podspec.Runtime{Server: w.server, StopToken: "token"})
	scheme := runtime.NewScheme()
	if err := errors.Join(err, corev1.AddToScheme(scheme), v1alpha1.AddToScheme(scheme)); err != nil {
		t.Fatal(err)
	}
	pod.Spec.NodeName = w.node.Name
	change(w)
	return &cluster.Client{Namespace: "mc", WithWatch: fake.NewClientBuilder().WithScheme(scheme).WithObjects(network, w.group, w.server, w.claim, w.node, pod).Build()}
}

// tryToStop runs a command, and reports whether it has asked for a stop.
func tryToStop(t *testing.T, c *cluster.Client, line string) (bool, error) {
	t.Helper()
	connection, root := cluster.Through(c), &cobra.Command{}
	root.AddCommand(NewStopCommand(connection), NewDrainCommand(connection), NewRestartCommand(connection), NewUpdateCommand(connection))
	root.SetArgs(strings.Fields(line + " --yes --wait=false"))
	root.SetOut(io.Discard)
	root.SetErr(io.Discard)
	failure := root.ExecuteContext(t.Context())
	view, err := (&operation{Client: c}).readWorlds(t.Context(), "survival")
	if err != nil {
		t.Fatal(err)
	}
	return len(view.servers) == 0 || view.world(0).IsStopped() || len(view.group.Annotations) > 0, failure
}

func TestCommandsRefuseToLoseOrStrandAWorld(t *testing.T) {
	lines := []string{"stop survival-0", "drain survival-0", "restart survival-0", "restart survival", "update survival"}
	notAccepted := func(reason string) func(runningWorld) {
		return func(w runningWorld) {
			w.group.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionAccepted, Status: metav1.ConditionFalse, Reason: reason, Message: "undo it"}}
		}
	}
	for name, tc := range map[string]struct {
		change      func(runningWorld)
		wantRefused []string
		wantRemedy  string
	}{
		"no obstacle":       {change: func(runningWorld) {}},
		"a refused Service": {change: notAccepted(v1alpha1.ReasonServiceRefused)},
		"a deleted claim": {
			func(w runningWorld) {
				w.claim.DeletionTimestamp, w.claim.Finalizers = new(metav1.Now()), []string{"kubernetes.io/pvc-protection"}
			},
			lines, "files export survival-0",
		},
		"a world upgrade": {func(w runningWorld) {
			w.server.Status.Phase = v1alpha1.ServerStarting
			w.server.Status.Conditions = []metav1.Condition{{Type: v1alpha1.ConditionReady, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonUpgradingWorld}}
		}, lines, "Wait until the server is ready"},
		"a hold": {func(w runningWorld) {
			w.group.Status.AllowedVersion = v1alpha1.AllowedVersion{Value: "1.21.4", SpecHash: "other"}
		}, lines[1:], "not approved"},
		"a refused pod":   {func(w runningWorld) { w.group.Status.StartProblem = "undo it" }, lines[1:], "undo it"},
		"a downgrade":     {func(w runningWorld) { w.group.Spec.Env[0].Value = new("1.21.4") }, lines[1:], "spawnery restore"},
		"no attempt left": {func(w runningWorld) { w.group.Status.ConsecutiveFailures = new(int32(6)) }, lines[1:], v1alpha1.AnnotationRetry},
		"a mistyped claim": {
			func(w runningWorld) {
				w.group.Spec.Storage.ExistingClaims = []v1alpha1.ExistingClaim{{Ordinal: new(int32(0)), Name: "typo"}}
			},
			lines[1:], "correct its name",
		},
		"the only node is cordoned": {func(w runningWorld) {
			w.node.Spec.Unschedulable, w.group.Status.Conditions = true, []metav1.Condition{{Type: v1alpha1.ConditionNodeDraining, Status: metav1.ConditionTrue}}
		}, lines[2:], "Uncordon"},
	} {
		for _, line := range lines {
			t.Run(name+"/"+line, func(t *testing.T) {
				c := clusterWithWorld(t, tc.change)
				stopped, err := tryToStop(t, c, line)
				if slices.Contains(tc.wantRefused, line) {
					if said := fmt.Sprint(err); stopped || !strings.Contains(said, tc.wantRemedy) || !strings.Contains(said, "--force-stop") {
						t.Fatalf("stopped = %t, error %q, want a refusal with %q and the flag", stopped, said, tc.wantRemedy)
					}
					stopped, err = tryToStop(t, c, line+" --force-stop")
				}
				if !stopped || err != nil {
					t.Errorf("stopped = %t, error %v, want a stop", stopped, err)
				}
			})
		}
	}
}
