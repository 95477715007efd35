// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"slices"
	"strings"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/manager/rpc/certs"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// effect is what a fault does to the connections that pass through its target.
type effect int

const (
	// harmless faults explain no disconnect.
	harmless effect = iota
	killsProxy
	killsNode
	rebootsNode
	freezesNode
	bansPlayer
	// The other effects only concern players who cannot be moved to another server.
	endsGame
	cutsLinks
	silencesNode
)

// faultKind is one way to break the cluster.
type faultKind struct {
	name   string
	effect effect
	// targets lists what the fault can hit.
	targets func(*snapshot) []target
	inject  action
	// repair ends an outage. It is nil if the cluster must recover without help.
	repair action
}

func (k *faultKind) hitsNode() bool {
	return k.effect == killsNode || k.effect == rebootsNode || k.effect == freezesNode
}

// target is a node, a component, an object or a player. Only a pod has a uid.
type target struct{ name, uid string }

type action func(ctx context.Context, bed *testbed, t target) error

const controlPlaneNode = "node1"

var (
	nodes        = named(controlPlaneNode, "node2")
	controlPlane = named(controlPlaneNode)
)

var faultKinds = []faultKind{
	{name: "stop a node", effect: killsNode, targets: nodes, inject: onNode("node", "stop"), repair: onNode("node", "start")},
	{name: "reboot a node", effect: rebootsNode, targets: nodes, inject: shutDown, repair: onNode("node", "start")},
	{name: "pause a node", effect: freezesNode, targets: nodes, inject: onNode("node", "pause"), repair: onNode("node", "start")},
	{name: "cut the links", effect: cutsLinks, targets: named("between the nodes"), inject: links("cut"), repair: links("restore")},
	componentFault("kubelet", silencesNode, nodes),
	componentFault("kube-apiserver", harmless, controlPlane),
	componentFault("etcd", harmless, controlPlane),
	{name: "stall kube-apiserver", targets: controlPlane, inject: onNode("component", "pause", "kube-apiserver"), repair: onNode("component", "resume", "kube-apiserver")},
	// A world that sleeps would stop before the kubelet measures it, and that would count as an eviction.
	{name: "make the kubelet evict a server", effect: endsGame, targets: serversOf(hub, survival, creative, vanilla), inject: provokeEviction},
	{name: "kill the leader", targets: leader, inject: kill("manager")},
	{name: "kill a proxy", effect: killsProxy, targets: podsWithRole(naming.RoleProxy), inject: kill("proxy")},
	{name: "kill an agent", targets: podsWithRole(naming.RoleServer), inject: kill("agent")},
	{name: "kill a game", effect: endsGame, targets: podsWithRole(naming.RoleServer), inject: kill(gameProgram)},
	{name: "delete a Server", effect: endsGame, targets: podsWithRole(naming.RoleServer), inject: remove("server")},
	{name: "delete a Server in the foreground", effect: endsGame, targets: podsWithRole(naming.RoleServer), inject: remove("server", "--cascade=foreground")},
	{name: "delete a server's pod", effect: endsGame, targets: podsWithRole(naming.RoleServer), inject: remove("pod")},
	{name: "delete a proxy's pod", targets: podsWithRole(naming.RoleProxy), inject: remove("pod")},
	{name: "delete the leader's pod", targets: leader, inject: remove("pod", inSystem)},
	{name: "delete a world's group", targets: named(survival, creative, plots), inject: remove("servergroup"), repair: applyNetwork},
	{name: "delete an object of the network", targets: named(supportingObjects...), inject: remove("")},
	{name: "delete an object of the manager", targets: named("secret/"+certs.SecretName, "lease/"+framework.Manager), inject: remove("", inSystem)},
	{name: "delete the Server whose game logs players in", effect: endsGame, targets: named(vanillaServer), inject: remove("server")},
	{name: "start a backup", targets: named(survival), inject: startBackup},
	{name: "kill a backup", targets: named(survival), inject: killBackup},
	{name: "stop a sleeping group's world", targets: named(island, plots), inject: setStoppedOrdinals("[0]"), repair: setStoppedOrdinals("null")},
	{name: "kill the leader after a party's request", targets: leader, inject: killLeaderAfterParty},
	// A request that timed out can still ban the bot. The fault must then count, so it is never skipped.
	{name: "ban a bot", effect: bansPlayer, targets: everyBot, inject: untilDone(ban), repair: liftBan},
	{name: "stop the external server", targets: named(modded), inject: stopExternalServer, repair: startExternalServer},
	{name: "kill the external server's agent", targets: podsWithRole(naming.RoleExternal), inject: kill("agent")},
	{name: "delete the external server's pod", targets: podsWithRole(naming.RoleExternal), inject: remove("pod")},
}

const (
	inNetwork = "--namespace=" + framework.Namespace
	inSystem  = "--namespace=" + framework.SystemNamespace
)

func componentFault(name string, effect effect, targets func(*snapshot) []target) faultKind {
	return faultKind{
		name: "kill " + name, effect: effect, targets: targets,
		inject: onNode("component", "kill", name), repair: onNode("component", "restart", name),
	}
}

func named(names ...string) func(*snapshot) []target {
	return func(*snapshot) []target {
		targets := make([]target, len(names))
		for i, name := range names {
			targets[i].name = name
		}
		return targets
	}
}

func podsWithRole(role naming.Role) func(*snapshot) []target {
	return func(s *snapshot) []target { return podTargets(s.podsWithRole(role)) }
}

func leader(s *snapshot) []target {
	return slices.DeleteFunc(podTargets(s.managers), func(t target) bool { return t.name != s.leader })
}

func podTargets(pods []corev1.Pod) []target {
	var targets []target
	for i := range pods {
		if podstatus.Available(&pods[i]) {
			targets = append(targets, target{name: pods[i].Name, uid: string(pods[i].UID)})
		}
	}
	return targets
}

// untilDone repeats an action every second until it succeeds, or until patience has passed.
func untilDone(do action) action {
	return func(ctx context.Context, bed *testbed, t target) error {
		for end := time.Now().Add(patience); ; {
			if err := do(ctx, bed, t); err == nil || time.Now().After(end) || !sleep(ctx, time.Second) {
				return err
			}
		}
	}
}

// onNode runs a command of test/cluster with the node's number as its last argument.
func onNode(args ...string) action {
	return func(ctx context.Context, bed *testbed, t target) error {
		return bed.Control(ctx, slices.Concat(args, []string{strings.TrimPrefix(t.name, "node")})...)
	}
}

func shutDown(ctx context.Context, bed *testbed, t target) error {
	return bed.cluster.ShutDown(ctx, bed.TestCluster, t.name)
}

func provokeEviction(ctx context.Context, bed *testbed, t target) error {
	return bed.cluster.ProvokeEviction(ctx, t.uid, gameProgram)
}

func links(verb string) action {
	return func(ctx context.Context, bed *testbed, _ target) error { return bed.Control(ctx, "links", verb) }
}

func kill(program string) action { return sendSignal(program, syscall.SIGKILL) }

func sendSignal(program string, signal syscall.Signal) action {
	return func(_ context.Context, _ *testbed, t target) error {
		pid, err := framework.FindProcess(t.uid, program)
		if err != nil {
			return err
		}
		return syscall.Kill(pid, signal)
	}
}

// remove deletes the target with kubectl. If kind is empty, the target's name includes its kind.
func remove(kind string, flags ...string) action {
	return func(ctx context.Context, bed *testbed, t target) error {
		object := strings.TrimPrefix(kind+"/"+t.name, "/")
		args := []string{"delete", object, inNetwork, "--wait=false", "--request-timeout=5s"}
		_, err := bed.cluster.Kubectl(ctx, "", append(args, flags...)...)
		return err
	}
}

func applyNetwork(ctx context.Context, bed *testbed, _ target) error {
	_, err := bed.cluster.Kubectl(ctx, "", "apply", "-k", networkOverlay, "--request-timeout=10s")
	return err
}
