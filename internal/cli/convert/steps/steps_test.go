// SPDX-License-Identifier: Apache-2.0

package steps_test

import (
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
)

// objects takes the marks of the tool that has applied them.
const objects = `
{kind: Namespace, metadata: {name: games, %[1]s}}
---
{kind: PersistentVolumeClaim, metadata: {name: world, %[1]s}}
---
{kind: Service, metadata: {name: mc, %[1]s}, spec: {selector: {app: mc}, ports: [{port: 25565}]}}
---
kind: Deployment
metadata: {name: mc, namespace: games, %[1]s}
spec:
  selector: {matchLabels: {app: mc}}
  template:
    metadata: {labels: {app: mc}}
    spec:
      volumes: [{name: d, persistentVolumeClaim: {claimName: world}}]
      containers:
      - name: game
        image: itzg/minecraft-server
        volumeMounts: [{name: d, mountPath: /data}]
        env: [{name: MOTD, value: "${A}"}, {name: OPS, valueFrom: {secretKeyRef: {name: staff, key: ops}}}]
`

func translated(t *testing.T, input string) *translate.Result {
	t.Helper()
	old, err := setup.Read(t.Context(), setup.Input{File: "-", Stdin: strings.NewReader(input)})
	if err != nil {
		t.Fatal(err)
	}
	result, err := translate.Translate(t.Context(), old, translate.Options{})
	if err != nil {
		t.Fatal(err)
	}
	return result
}

func commandsOf(list steps.List, pattern string) []string {
	var commands []string
	for _, step := range list {
		commands = append(commands, step.Commands...)
	}
	matches := regexp.MustCompile(pattern).MatchString
	return slices.DeleteFunc(commands, func(command string) bool { return !matches(command) })
}

// try runs lines up to the first that fails.
func try(t *testing.T, lines ...string) (string, error) {
	t.Helper()
	out, err := exec.CommandContext(t.Context(), "sh", "-c", strings.Join(lines, " || exit\n")).CombinedOutput()
	return string(out), err
}

func shell(t *testing.T, lines ...string) string {
	t.Helper()
	out, err := try(t, lines...)
	if err != nil {
		t.Fatalf("%q: %v\n%s", lines, err, out)
	}
	return out
}

func TestEachToolLetsGoBeforeTheOldServerStops(t *testing.T) {
	const (
		needed = "namespace/games pvc/world secret/staff service/mc --overwrite --field-manager=spawnery-hand-over "
		flux   = needed + "kustomize.toolkit.fluxcd.io/prune=disabled"
		argo   = needed + "argocd.argoproj.io/sync-options=Prune=false,Delete=false"
		hide   = "owner=helm-before-spawnery"
		remove = "In Git, remove deployment/mc, service/mc"
		stop   = "--replicas=0"
		add    = "In Git, add spawnery.yaml"
	)
	for marks, wantInOrder := range map[string][]string{
		"uid: u":                                           {"grep -Eo", "rollback=", stop, "files get pvc/world", "label pvc world --overwrite --field-manager=spawnery-", "Join the new", "including in Git", "secret/staff"},
		"labels: {heritage: Helm, release: r}":             {"grep -Eo", "CI pipeline", "generic --context=c sh.helm.release.v1.r.v1 ", hide, "name=r ", "namespace/games pvc/world service/mc", "policy=keep", stop, "owner=helm ", "type=Opaque"},
		"labels: {heritage: Helm}":                         {hide, `release-name}' -n games --context=c)"`, stop},
		"labels: {kustomize.toolkit.fluxcd.io/name: k}":    {"substitute: disabled", flux, remove, "games_mc_apps_deployment", stop, add},
		"labels: {helm.toolkit.fluxcd.io/name: h}":         {flux, "suspend: true", hide, "storageNamespace", stop, add, "To stay", "remove the HelmRelease h"},
		"annotations: {argocd.argoproj.io/tracking-id: a}": {argo, remove, stop, add},
		"uid: u, labels: {heritage: Helm}, managedFields: [{manager: argocd-controller}]": {argo, "automated.prune", "remove the chart from", stop, add},
	} {
		t.Run(marks, func(t *testing.T) {
			result := translated(t, fmt.Sprintf(objects, marks))
			in := steps.For(result, " --context=c")
			rest, found := result.Manifest+in.String(), false
			for _, want := range wantInOrder {
				if _, rest, found = strings.Cut(rest, want); !found {
					t.Fatalf("want %q in its place in:\n%s", want, in)
				}
			}
			want := []string{"kubectl delete deployment/mc --ignore-not-found -n games --context=c"}
			if diff := cmp.Diff(want, commandsOf(slices.Concat(in.Move, in.Finish), ` (delete|uninstall|upgrade) `)); diff != "" {
				t.Errorf("removals (-want +got):\n%s", diff)
			}
			all := strings.Join(commandsOf(slices.Concat(in.Move, in.Back, in.Finish), ""), "\n")
			if strings.Count(all, "kubectl ") != strings.Count(all, " --context=c") {
				t.Errorf("a command goes to another cluster:\n%s", all)
			}
			// The shell only parses them.
			shell(t, "set -n", all)
		})
	}
}

func TestTheArchivesHaveWhatTheContainerSaw(t *testing.T) {
	t.Chdir(t.TempDir())
	const folder = "-it's `b`; no helm here, no kubectl get *"
	shell(t, "mkdir data disk", "printf eula > data/eula.txt", "printf ,map > disk/level.dat", "printf ,icon > file", "ln -s disk world", "ln -s file icon")
	if err := os.Rename("data", folder); err != nil {
		t.Fatal(err)
	}
	input := fmt.Sprintf("services: {mc: {image: itzg/minecraft-server, volumes: [%q, ./world:/data/world, ./icon:/icon]}}", "./"+folder+":/data")
	in := steps.For(translated(t, input), " --context=c")
	shell(t, commandsOf(in.Move, "^(ls|tar) ")...)
	if got := shell(t, "tar -xOf mc-world.tar", "tar -xOf mc-mount-2.tar", "tar -xOf mc-mount-3.tar"); got != "eula,map,icon" {
		t.Errorf("the archives hold %q", got)
	}
}

func TestPackingARunningWorldKeepsEveryArchive(t *testing.T) {
	t.Chdir(t.TempDir())
	input := strings.Replace(fmt.Sprintf(objects, ""), "persistentVolumeClaim: {claimName: world}", "emptyDir: {}", 1)
	pack := commandsOf(steps.For(translated(t, input), "").Move, "tar -cf")[0]
	// This kubectl prints the world, or nothing once the pod has stopped.
	shell(t, `kubectl() { printf %s "$world"; }`, "world=old", pack, "world=", pack, "world=,empty", pack)
	if got := shell(t, "cat mc-world.tar.* mc-world.tar"); got != "old,empty" {
		t.Errorf("the archives hold %q", got)
	}
}

func TestEachServerGetsTheJavaThatItRuns(t *testing.T) {
	t.Chdir(t.TempDir())
	result := translated(t, `services: {a: {image: itzg/minecraft-server}, "no": {image: itzg/minecraft-server},
  c: {image: "example.org:5000/itzg/minecraft-server:stable"}, d: {image: "itzg/minecraft-server:java11"}, e: {image: "itzg/minecraft-server:latest"}}`)
	if err := os.WriteFile("spawnery.yaml", []byte(result.Manifest), 0o600); err != nil {
		t.Fatal(err)
	}
	pin := commandsOf(steps.For(result, "").Move, "java-release")
	const stopped, running = "docker() { echo not running; false; }", `docker() { case "$*" in *"-T a "*) echo 8;; *) echo 17;; esac; }`
	if out, err := try(t, append([]string{stopped}, pin...)...); err == nil {
		t.Errorf("the step passes without an answer: %s", out)
	}
	shell(t, slices.Concat([]string{running}, pin, []string{stopped}, pin)...)
	if got := shell(t, `sed -n 's/^  image: .*server://p' spawnery.yaml | xargs`); got != "java8 stable-java17 java11 java17 java17\n" {
		t.Errorf("the tags are %q", got)
	}
}

func TestTheInputMustHaveThePoliciesOfEveryKind(t *testing.T) {
	const (
		kubectl = `kubectl() { case "$*" in api-resources*) printf '%s\n' pods ciliumnetworkpolicies.cilium.io networkpolicies.networking.k8s.io;;
*" service,ciliumnetworkpolicies.cilium.io,networkpolicies.networking.k8s.io") printf '%s\n' service/mc ciliumnetworkpolicy.cilium.io/p;; esac; }`
		standard = "---\n{apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: p}}"
		cilium   = "---\n{apiVersion: cilium.io/v2, kind: CiliumNetworkPolicy, metadata: {name: p}}"
	)
	for policy, want := range map[string]string{standard: "ciliumnetworkpolicy.cilium.io/p\n", cilium: ""} {
		check := commandsOf(steps.For(translated(t, fmt.Sprintf(objects, "")+policy), "").Move, "api-resources")[0]
		if got, err := try(t, kubectl, check); got != want || (err == nil) != (want == "") {
			t.Errorf("with %s, the check gives %q and %v, want %q", policy, got, err, want)
		}
	}
}

func TestTheWaitSaysWhyAfterEachAttempt(t *testing.T) {
	wait := commandsOf(steps.For(translated(t, fmt.Sprintf(objects, "")), "").Move, "=Ready")[0]
	const kubectl = `kubectl() { if [ "$1" = wait ]; then [ "$try" = "$ready" ]; else echo "$2"; fi; }`
	if got := shell(t, kubectl, "ready=3", wait); got != "why\nwhy\n" {
		t.Errorf("the wait prints %q", got)
	}
	if _, err := try(t, kubectl, "ready=never", wait); err == nil {
		t.Error("the wait passes for a server that never starts")
	}
}

func TestAMountedWorldIsCopiedBeforeItsNether(t *testing.T) {
	t.Chdir(t.TempDir())
	prepare := []string{"mkdir -p d/hub_nether", "touch mc-world.tar", `kubectl() { [ "$2" != files ] || echo "$3 $5 $6 $7"; }`}
	const want = `put --tar mc-world.tar /
rm -r --ignore-not-found hub_nether
rm -r --ignore-not-found hub
put ./w hub -n
put ./d/hub_nether hub_nether -n
`
	// The mount is known as a world by its name, or by its files.
	for level, fill := range map[string]string{"hub": "rm -f w/level.dat", "other": "touch w/level.dat"} {
		shell(t, "mkdir -p w", fill)
		in := steps.For(translated(t, "services: {mc: {image: itzg/minecraft-server, environment: {LEVEL: "+level+"}, volumes: [./d:/data, ./w:/data/hub]}}"), "")
		if diff := cmp.Diff(want, shell(t, slices.Concat(prepare, commandsOf(in.Move, "already handed over"))...)); diff != "" {
			t.Errorf("with LEVEL=%s (-want +got):\n%s", level, diff)
		}
	}
}
