// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"maps"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

// oldObjects returns a server with its Namespace, by the names that the steps use. The game does not
// start without the Secret.
func oldObjects(namespace string) map[string]string {
	head := func(version, kind, more string) string {
		return "apiVersion: " + version + "\nkind: " + kind + "\nmetadata: {name: old, namespace: " + namespace + more + "}\n"
	}
	pod := oldStatefulSet[strings.Index(oldStatefulSet, "  selector:"):strings.Index(oldStatefulSet, "  volumeClaimTemplates:")]
	pod = strings.Replace(pod, "value: a secret", "valueFrom: {secretKeyRef: {name: old, key: rcon}}", 1)
	return map[string]string{
		"namespace/" + namespace: "apiVersion: v1\nkind: Namespace\nmetadata: {name: " + namespace + "}",
		"secret/old":             head("v1", "Secret", "") + "stringData: {rcon: a secret}",
		"pvc/old":                head("v1", "PersistentVolumeClaim", ", annotations: {volumeType: local}") + "spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 16Mi}}}",
		"service/old":            head("v1", "Service", "") + "spec: {type: NodePort, selector: {app: old}, ports: [{port: 25565}]}",
		"deployment/old":         head("apps/v1", "Deployment", "") + "spec:\n  replicas: 1\n" + pod + "      volumes: [{name: world, persistentVolumeClaim: {claimName: old}}]",
	}
}

// moveForGood moves in, back and in again, cleans up, lets the old tool act, and restarts the world. One player
// visits each time at the first address.
func (m *move) moveForGood(ctx context.Context, input string, disturb func()) {
	GinkgoHelper()
	kubectl(ctx, "rollout", "status", "deployment/old", "-n", m.namespace, timeoutArg)
	address := m.nodeAddress(ctx, "old")
	Expect(visit(ctx, address)).To(Equal(1))
	m.instructions = m.run(ctx, input+" -n "+m.namespace+" | kubectl spawnery convert - --only old --online-mode=false > spawnery.yaml")
	for i, title := range []string{"To move in", "To go back", "To move in", "To move in", "To stay"} {
		m.follow(ctx, title)
		Expect(visit(ctx, address)).To(Equal(2 + i))
	}
	disturb()
	kubectl(ctx, "delete", "pod", "old-0", "-n", m.namespace, timeoutArg)
	Expect(visit(ctx, address)).To(Equal(7))
	Expect(kubectl(ctx, "get", "deployment", "-n", m.namespace, "--ignore-not-found")).To(BeEmpty())
}

var _ = Describe("The steps of kubectl spawnery convert", Label("import", slowLabel), func() {
	It("move a Helm release that holds its Namespace", func(ctx SpecContext) {
		installProgram(ctx, "helm")
		m := newMove(ctx, "from-helm")
		m.write("chart/Chart.yaml", "apiVersion: v2\nname: home\nversion: 1.0.0")
		for name, object := range oldObjects(m.namespace) {
			m.write("chart/templates/"+name+".yaml", object)
		}
		m.run(ctx, "kubectl create namespace from-helm && helm install home chart -n from-helm --take-ownership")
		// Helm prunes the first record.
		const deploy = "helm upgrade --install home chart -n from-helm --history-max 2"
		m.run(ctx, deploy+" && "+deploy+" && ! kubectl get secret sh.helm.release.v1.home.v1 -n from-helm")
		m.moveForGood(ctx, "helm get manifest home", func() {
			Expect(m.run(ctx, "! helm upgrade home chart -n from-helm && ! helm uninstall home -n from-helm")).To(ContainSubstring("not found"))
			Expect(m.run(ctx, "! "+deploy+" --take-ownership --rollback-on-failure --timeout 10s")).To(ContainSubstring("already exists"))
		})
	})

	It("leave a Helm release as it was after a rollback", func(ctx SpecContext) {
		installProgram(ctx, "helm")
		m := newMove(ctx, "back-to-helm")
		m.write("chart/Chart.yaml", "apiVersion: v2\nname: home\nversion: 1.0.0")
		for name, object := range oldObjects(m.namespace) {
			m.write("chart/templates/"+name+".yaml", object)
		}
		m.run(ctx, "kubectl create namespace back-to-helm && helm install home chart -n back-to-helm --take-ownership --wait")
		const state = `kubectl get deployment/old service/old secret/old namespace/back-to-helm -n back-to-helm -o jsonpath='{range .items[*]}{.spec}` +
			`{.metadata.labels}{.metadata.annotations.spawnery\.cloud/rollback}{.metadata.annotations.kubectl\.kubernetes\.io/last-applied-configuration}` +
			`{.metadata.managedFields[?(@.manager!="kube-controller-manager")].fieldsV1}{"\n"}{end}'`
		before := m.run(ctx, state)
		m.instructions = m.run(ctx, "helm get manifest home -n back-to-helm | kubectl spawnery convert - --only old --online-mode=false > spawnery.yaml")
		m.follow(ctx, "To move in")
		m.follow(ctx, "To go back")
		Expect(strings.Split(m.run(ctx, state), "\n")).To(ConsistOf(strings.Split(before, "\n")))
		m.run(ctx, "sed -i 's/replicas: 1/replicas: 0/; s/port: 25565/&, targetPort: 25566/' chart/templates/*/old.yaml && helm upgrade home chart -n back-to-helm")
	})

	It("keep a Velocity in front", func(ctx SpecContext) {
		m := newMove(ctx, "from-velocity")
		old := oldObjects(m.namespace)
		old["deployment/old"] = strings.Replace(old["deployment/old"], "- {name: EULA", "- {name: TYPE, value: PAPER}\n        - {name: EULA", 1)
		m.write("old.yaml", strings.Join(slices.Collect(maps.Values(old)), "\n---\n"))
		m.run(ctx, "kubectl create namespace from-velocity && kubectl apply -f old.yaml")
		kubectl(ctx, "rollout", "status", "deployment/old", "-n", m.namespace, timeoutArg)
		// The bot acts like this Velocity.
		kubectl(ctx, "create", "deployment", "front", "--image=spawnery.test/velocity", "--replicas=0", "-n", m.namespace)
		m.instructions = m.run(ctx, "kubectl get deploy,svc,pvc -n from-velocity -o yaml | kubectl spawnery convert - --only old --online-mode=true > spawnery.yaml")
		m.follow(ctx, "To move in")

		secret := kubectl(ctx, "get", "secret", "old-upstream", "-n", m.namespace, "-o", "go-template={{.data.secret | base64decode}}")
		entry := kubectl(ctx, "get", "service", "old-edge-proxy", "-n", m.namespace, "-o", "jsonpath={.spec.clusterIP}:25601")
		Eventually(ctx, tryVelocityLogin).WithArguments(entry, secret).WithPolling(resyncPeriod).Should(Succeed())
		Expect(kubectl(ctx, "get", "pod", "-l", "app=old", "-n", m.namespace, "--ignore-not-found")).To(BeEmpty(), "the old Service must not find the game")
	})

	It("move a server that Flux applies and prunes", func(ctx SpecContext) {
		m := newMove(ctx, "from-flux")
		flux := newKustomization(ctx, m, oldObjects(m.namespace))
		flux.reconcile(ctx)
		m.commit = func(step string) {
			sentence, _, _ := strings.Cut(step, ". ")
			names := regexp.MustCompile(`\w+/[\w-]+|spawnery\.yaml`).FindAllString(sentence, -1)
			switch verb, _, _ := strings.Cut(step, " "); verb {
			case "add":
				flux.git[names[0]] = m.run(ctx, "cat "+names[0])
			case "remove":
				for _, name := range names {
					delete(flux.git, name)
				}
			case "revert":
				maps.Copy(flux.git, oldObjects(m.namespace))
			default:
				Fail("unknown step: " + step)
			}
			flux.reconcile(ctx)
		}
		m.moveForGood(ctx, "kubectl get deploy,sts,cronjob,svc,ing,netpol,pvc,cm --show-managed-fields -o yaml", func() {
			m.run(ctx, "kubectl label pvc old -n from-flux by-hand=yes")
			flux.reconcile(ctx)
			Expect(m.run(ctx, "kubectl get pvc old -n from-flux --show-labels")).To(SatisfyAll(ContainSubstring("world-of=old"), Not(ContainSubstring("by-hand"))))

			By("removing too much from Git")
			flux.git = map[string]string{"spawnery.yaml": flux.git["spawnery.yaml"]}
			flux.reconcile(ctx)
		})
	})
})
