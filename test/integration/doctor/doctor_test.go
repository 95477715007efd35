// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package doctor

import (
	"context"
	"encoding/json"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/doctor"
	"github.com/spawnery/spawnery-operator/internal/cli/version"
	"github.com/spawnery/spawnery-operator/internal/objects/leaderversion"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// expectFindings waits until doctor has exactly these findings beside the passed checks. Each is a
// regular expression for "result check object: message". The API server's caches need the wait.
func expectFindings(ctx context.Context, args string, want ...string) {
	GinkgoHelper()
	matchers := make([]any, len(want))
	for i := range want {
		matchers[i] = MatchRegexp("^" + want[i])
	}
	Eventually(ctx, func(g Gomega) {
		out, err := spawnery(ctx, strings.Fields("doctor -o json "+args)...)
		var diagnosis doctor.Diagnosis
		g.Expect(json.Unmarshal([]byte(out), &diagnosis)).To(Succeed(), "%v", err)
		var found []string
		for _, f := range diagnosis.Findings {
			if f.Result != doctor.Passed {
				found = append(found, fmt.Sprintf("%s %s %s: %s", f.Result, f.Check, f.Object, f.Message))
			}
			if f.Result == doctor.Failed || f.Result == doctor.Warning {
				g.Expect(f.Remedy).NotTo(BeEmpty(), "the remedy of %v", f)
			}
		}
		g.Expect(found).To(ConsistOf(matchers...))
		g.Expect(err != nil).To(Equal(slices.ContainsFunc(found, func(f string) bool { return strings.HasPrefix(f, "failed") })), "the error: %v", err)
	}).Should(Succeed())
}

func addQuota(ctx context.Context, resource, hard, used string) {
	GinkgoHelper()
	add(ctx, fmt.Sprintf(`{apiVersion: v1, kind: ResourceQuota, metadata: {name: budget, namespace: minecraft}, spec: {hard: {%s: "%s"}}}`, resource, hard))
	setStatus(ctx, core("ResourceQuota", "budget"), fmt.Sprintf(`{"hard":{%q:%q},"used":{%[1]q:%[3]q}}`, resource, hard, used))
}

// addRestoredClaim adds the claim of a Restore of a group. labels holds further labels, as YAML.
func addRestoredClaim(ctx context.Context, group, labels string) {
	GinkgoHelper()
	add(ctx, fmt.Sprintf(`{apiVersion: v1, kind: PersistentVolumeClaim, metadata: {name: world-0-restored, namespace: minecraft,
  annotations: {%s: "1"}, labels: {%s: %s, %s: %s, %s}}, spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}}`,
		v1alpha1.AnnotationRestoreUID, naming.LabelManagedBy, naming.ManagedBy, v1alpha1.LabelWorldOf, group, labels))
}

func condition(conditionType, status, reason, message string) string {
	return fmt.Sprintf(`{"conditions":[{"type":%q,"status":%q,"reason":%q,"message":%q,"lastTransitionTime":"2026-01-01T00:00:00Z"}]}`,
		conditionType, status, reason, message)
}

// downgradeProxyGroups installs a CRD that lacks a field until the spec ends.
func downgradeProxyGroups(ctx context.Context) {
	GinkgoHelper()
	file := testenv.Path(GinkgoTB(), "config/crd/bases/spawnery.cloud_proxygroups.yaml")
	older := testenv.ReadManifests(GinkgoTB(), file)[0]
	served := older.Object["spec"].(map[string]any)["versions"].([]any)[0].(map[string]any)
	unstructured.RemoveNestedField(served, "schema", "openAPIV3Schema", "properties", "spec", "properties", "podMetadata")
	applyObject(ctx, older)
	DeferCleanup(applyObject, testenv.ReadManifests(GinkgoTB(), file)[0])
}

func useBackupSecret(ctx context.Context) {
	GinkgoHelper()
	DeferCleanup(patch, ours("ServerGroup", "world"), `{"spec":{"backup":null}}`)
	patch(ctx, ours("ServerGroup", "world"), `{"spec":{"backup":{"repository":{"secretRef":{"name":"restic"}}}}}`)
}

func runImage(ctx context.Context, image string) {
	GinkgoHelper()
	apply(ctx, strings.ReplaceAll(manifests(ctx, "manager", system), operatorImage, image))
}

var _ = Describe("doctor", func() {
	BeforeEach(func(ctx SpecContext) { install(ctx) })

	const manager, account = "Deployment spawnery-system/spawnery-manager", "ServiceAccount spawnery-system/spawnery-manager"

	DescribeTable("names what is broken, and nothing else",
		func(ctx SpecContext, damage func(context.Context), want ...string) {
			damage(ctx)
			expectFindings(ctx, "-n minecraft", want...)
		},
		Entry("a missing CRD", func(ctx context.Context) { remove(ctx, crd("scaleboosts")) },
			"failed crds CustomResourceDefinition scaleboosts.spawnery.cloud: It is missing"),
		Entry("a CRD of the previous release", downgradeProxyGroups,
			"failed crds CustomResourceDefinition proxygroups.spawnery.cloud: The CRD is older than the manager .* lacks .*spec"),
		Entry("a missing RoleBinding", func(ctx context.Context) {
			remove(ctx, ref("rbac.authorization.k8s.io/v1", "RoleBinding", system, "spawnery-manager"))
		}, "failed roles "+account+": The manager is not allowed to get secrets spawnery-manager-tls in namespace spawnery-system"),
		Entry("a manager that may delete claims", func(ctx context.Context) {
			add(ctx, `{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: cleaner},
  rules: [{apiGroups: [""], resources: [persistentvolumeclaims], verbs: [delete]}]}`)
			grant(ctx, testenv.ServiceAccountUser(system, "spawnery-manager"), "cleaner", minecraft)
		}, "failed roles "+account+": The manager is allowed to delete persistentvolumeclaims in namespace minecraft"),
		Entry("no manager", func(ctx context.Context) { remove(ctx, deployment(system)) },
			"failed manager "+manager+": No namespace has a manager", "skipped roles .*no manager is installed", "skipped versions .*no manager is installed"),
		Entry("a manager that is scaled to zero", func(ctx context.Context) { patch(ctx, deployment(system), `{"spec":{"replicas":0}}`) },
			"failed manager "+manager+": The manager is scaled to zero"),
		Entry("a manager that runs out of memory", func(ctx context.Context) {
			setStatus(ctx, deployment(system), `{"readyReplicas":0}`)
			createManagerPod(ctx, `"lastState":{"terminated":{"exitCode":137,"reason":"OOMKilled"}}`)
		}, "failed manager "+manager+": No pod is ready. Pod manager-a ran out of memory"),
		Entry("an upgrade whose image cannot be pulled", func(ctx context.Context) {
			createManagerPod(ctx, `"state":{"waiting":{"reason":"ImagePullBackOff"}}`)
		}, "warning manager "+manager+": .* cannot pull image example.test/operator"),
		Entry("an abandoned Lease", func(ctx context.Context) {
			patch(ctx, lease(system), `{"spec":{"renewTime":"2020-01-01T00:00:00.000000Z"}}`)
		}, "failed manager Lease spawnery-system/spawnery-manager: .*manager-a has not renewed"),
		Entry("a missing Service of the manager", func(ctx context.Context) { remove(ctx, ref("v1", "Service", system, "spawnery-agent")) },
			"failed manager Service spawnery-system/spawnery-agent: The Service is missing"),
		Entry("two managers for one namespace", func(ctx context.Context) { installTenant(ctx, "team-a", minecraft) },
			"failed manager Namespace minecraft: Several managers watch this namespace"),
		Entry("a namespace that no manager watches", func(ctx context.Context) {
			remove(ctx, deployment(system))
			installTenant(ctx, "team-a", "default")
		}, "failed manager Namespace minecraft: No manager watches it"),
		Entry("an expired CA", func(ctx context.Context) {
			setCA(ctx, core("ConfigMap", "spawnery-channel"), time.Now().Add(-time.Hour))
		},
			"failed certificates ConfigMap minecraft/spawnery-channel: The CA certificate expired"),
		Entry("a misspelt image", func(ctx context.Context) {
			DeferCleanup(remove, core("Pod", "world-0"))
			setStatus(ctx, core("Pod", "world-0"), `{"containerStatuses":[{"name":"server","image":"gmae","state":{"waiting":{"reason":"ErrImagePull"}}}]}`)
		}, "failed images ServerGroup minecraft/world: Pod world-0 cannot pull image gmae"),
		Entry("a missing Secret of a backup", func(ctx context.Context) { useBackupSecret(ctx) },
			"failed references ServerGroup minecraft/world: spec.backup.repository.secretRef names Secret restic, which does not exist"),
		Entry("a name that refers to no group", func(ctx context.Context) {
			DeferCleanup(remove, ours("Network", "production"))
			setStatus(ctx, ours("Network", "production"), condition("ReferencesResolved", "False", "GroupNotFound", "mods inherits nothing from helpers"))
		}, "warning references Network minecraft/production: .*mods inherits nothing from helpers"),
		Entry("a missing StorageClass", func(ctx context.Context) {
			remove(ctx, ref("storage.k8s.io/v1", "StorageClass", "", "standard"))
			setStatus(ctx, claim(), `{"phase":"Pending"}`)
		}, "failed storage PersistentVolumeClaim minecraft/world-0-data: It cannot get a volume"),
		Entry("a restored world that its group does not use", func(ctx context.Context) { addRestoredClaim(ctx, "world", "") },
			"warning storage PersistentVolumeClaim minecraft/world-0-restored: .*ServerGroup world does not use"),
		Entry("a quota that demands CPU limits", func(ctx context.Context) { addQuota(ctx, "limits.cpu", "8", "0") },
			"failed quotas ServerGroup minecraft/world: .*budget: must specify limits.cpu", "failed quotas ProxyGroup minecraft/edge: .*must specify limits.cpu"),
		Entry("a quota that is used up", func(ctx context.Context) {
			addQuota(ctx, "pods", "1", "1")
			setStatus(ctx, ours("ServerGroup", "world"), condition("StartBlocked", "True", "QuotaExceeded", "exceeded quota: budget"))
		}, "failed quotas ServerGroup minecraft/world: .*exceeded quota: budget", "warning quotas ProxyGroup minecraft/edge: It cannot add a pod: exceeded quota: budget"),
		Entry("a host port under Pod Security", func(ctx context.Context) {
			DeferCleanup(patch, ours("ProxyGroup", "edge"), `{"spec":{"expose":{"type":"LoadBalancer","hostPort":null}}}`)
			patch(ctx, ours("ProxyGroup", "edge"), `{"spec":{"expose":{"type":"HostPort","hostPort":{"port":25565}}}}`)
		}, "failed pod-security ProxyGroup minecraft/edge: Its next pod violates PodSecurity .*hostPort"),
		Entry("a namespace without a Pod Security level", func(ctx context.Context) {
			namespace := ref("v1", "Namespace", "", minecraft)
			DeferCleanup(patch, namespace, `{"metadata":{"labels":{"pod-security.kubernetes.io/enforce":"restricted"}}}`)
			patch(ctx, namespace, `{"metadata":{"labels":{"pod-security.kubernetes.io/enforce":null}}}`)
		}, "warning pod-security Namespace minecraft: The namespace has no Pod Security level"),
		Entry("a load balancer without an address", func(ctx context.Context) {
			setStatus(ctx, core("Service", naming.ProxyServiceName("edge")), `{"loadBalancer":{"ingress":null}}`)
		}, "failed addresses Service minecraft/edge.*: The Service's load balancer has no address"),
		Entry("a server outside the cluster that is down", func(ctx context.Context) {
			addExternal(ctx, condition("Reachable", "False", "Unreachable", "it does not answer pings"))
		}, "failed addresses ExternalServer minecraft/modded: .*does not answer pings"),
		Entry("an ExternalServer that the manager may not read", func(ctx context.Context) { addExternal(ctx, `{"players":0}`) },
			"warning addresses ExternalServer minecraft/modded: No manager has processed it"),
		Entry("outdated proxies", func(ctx context.Context) {
			setStatus(ctx, ours("ProxyGroup", "edge"), condition("Progressing", "False", "AgentOutdated", "older versions run in edge-a"))
		}, "failed versions ProxyGroup minecraft/edge: .*older versions run in edge-a"),
		Entry("proxies without the ticket key", func(ctx context.Context) {
			DeferCleanup(remove, ours("Network", "production"))
			setStatus(ctx, ours("Network", "production"), condition("TicketKeyEnforced", "False", "ProxiesOutdated", "edge-a lacks the key"))
		}, "warning versions Network minecraft/production: .*edge-a lacks the key"),
		Entry("a plugin that is newer than a healthy installation", func(ctx context.Context) {
			downgradeProxyGroups(ctx)
			runImage(ctx, "example.test/operator:v0.2.0")
		}, "warning versions "+manager+": The manager has version 0.2.0", "skipped crds .*older than this kubectl-spawnery plugin"),
	)

	DescribeTable("gives no false alarm",
		func(ctx SpecContext, change func(context.Context)) {
			change(ctx)
			expectFindings(ctx, "-n minecraft")
		},
		Entry("for the default installation with a quota that has room", func(ctx context.Context) { addQuota(ctx, "pods", "10", "1") }),
		Entry("for a backup's Secret that exists", func(ctx context.Context) {
			useBackupSecret(ctx)
			add(ctx, `{apiVersion: v1, kind: Secret, metadata: {name: restic, namespace: minecraft}}`)
		}),
		Entry("for a standby", func(ctx context.Context) {
			patch(ctx, deployment(system), `{"spec":{"replicas":2}}`)
			setStatus(ctx, deployment(system), `{"replicas":2,"readyReplicas":2}`)
		}),
		Entry("for a volume without a StorageClass", func(ctx context.Context) { remove(ctx, ref("storage.k8s.io/v1", "StorageClass", "", "standard")) }),
		Entry("for a restored world that is in use", func(ctx context.Context) {
			addRestoredClaim(ctx, "world", "")
			DeferCleanup(remove, ours("ServerGroup", "world"))
			patch(ctx, ours("ServerGroup", "world"), `{"spec":{"storage":{"existingClaims":[{"ordinal":0,"name":"world-0-restored"}]}}}`)
		}),
		Entry("for a Restore that still runs", func(ctx context.Context) { addRestoredClaim(ctx, "world", v1alpha1.LabelRestoring+": again") }),
		Entry("for a restored world of a deleted group", func(ctx context.Context) { addRestoredClaim(ctx, "deleted", "") }),
		Entry("for a namespaced manager beside another tenant's broken one", func(ctx context.Context) {
			remove(ctx, deployment(system))
			installTenant(ctx, "team-a", minecraft)
			installTenant(ctx, "team-b", "default")
			remove(ctx, lease("team-b"))
		}),
		Entry("for the manager and the permissions of the OLM bundle", func(ctx context.Context) {
			remove(ctx, deployment(system))
			installBundle(ctx, "operators")
		}),
		Entry("for an image that is named by its digest", func(ctx context.Context) {
			runImage(ctx, "example.test/operator@sha256:"+strings.Repeat("0", 64))
			DeferCleanup(remove, lease(system))
			labels, err := json.Marshal(leaderversion.Labels(version.Client(), "manager-a"))
			Expect(err).NotTo(HaveOccurred())
			patch(ctx, lease(system), `{"metadata":{"labels":`+string(labels)+`}}`)
		}),
	)

	It("skips what the caller may not read, and passes only what it could read", func(ctx SpecContext) {
		grant(ctx, "viewer", "spawnery-viewer", minecraft)
		useBackupSecret(ctx)
		out, err := spawnery(ctx, "doctor", "-n", minecraft, "--as", "viewer")
		Expect(err).NotTo(HaveOccurred())
		// These checks read only Spawnery's objects, which a viewer may list.
		Expect(regexp.MustCompile(`(?m)^(ok|failed|warning) +\S+`).FindAllString(out, -1)).To(ConsistOf(MatchRegexp(`^ok +backups$`), MatchRegexp(`^ok +games$`), MatchRegexp(`^ok +health$`)))
		for _, permission := range []string{
			"get customresourcedefinitions", "list deployments in all namespaces", "get configmaps in namespace minecraft",
			"list pods in", "list persistentvolumeclaims in", "create pods (as a dry run) in", "list services in", "get secrets in",
		} {
			Expect(out).To(ContainSubstring("you are not allowed to " + permission))
		}
	})

	It("refuses a namespace that does not exist", func(ctx SpecContext) {
		Expect(errorOf(spawnery(ctx, "doctor", "-n", "minecarft"))).To(MatchError(ContainSubstring("namespace minecarft does not exist")))
	})

	It("finds the manager without a list of all namespaces", func(ctx SpecContext) {
		add(ctx, `{apiVersion: rbac.authorization.k8s.io/v1, kind: ClusterRole, metadata: {name: reader}, rules: [{apiGroups: ["*"], resources: ["*"], verbs: [get, list]}]}`)
		grant(ctx, "owner", "reader", minecraft)
		grant(ctx, "owner", "reader", system)
		Expect(spawnery(ctx, "doctor", "-n", minecraft, "--as", "owner")).To(And(
			MatchRegexp(`ok +manager`), MatchRegexp(`skipped +roles .*you are not allowed to create subjectaccessreviews`)))
	})

	It("requests no Secret that no spec names, and writes nothing", func(ctx SpecContext) {
		Expect(spawnery(ctx, "doctor", "-A", "--as", "audited", "--as-group", "system:masters")).To(ContainSubstring("Failed: 0, warnings: 0, skipped: 0."))
		Eventually(ctx, env.Calls).WithArguments(GinkgoTB(), "audited").Should(And(
			ContainElement(HaveField("Resource", "subjectaccessreviews")),
			Not(ContainElement(HaveField("Resource", "secrets"))),
			HaveEach(Or(HaveField("Verb", BeElementOf("get", "list")), HaveField("Resource", "subjectaccessreviews"), HaveField("URI", ContainSubstring("dryRun=All")))),
		))
	})
})

var _ = Describe("version", func() {
	It("prints the versions of the plugin, the operator and Kubernetes", func(ctx SpecContext) {
		install(ctx)
		Expect(spawnery(ctx, "version")).To(HavePrefix(fmt.Sprintf(
			"Client:     %s\nOperator:   %[1]s in namespace spawnery-system (%s)\nKubernetes: v1.", version.Client(), operatorImage)))
		Expect(spawnery(ctx, "version", "--as", "stranger")).To(ContainSubstring("you are not allowed to list deployments"))
	})

	It("prints the plugin's version without a cluster", func(ctx SpecContext) {
		Expect(spawnery(ctx, "version", "--client", "-o", "yaml", "--kubeconfig", "missing")).To(Equal("client: " + version.Client() + "\n"))
		out, err := spawnery(ctx, "version", "--kubeconfig", "missing")
		Expect(out).To(HavePrefix("Client: "))
		Expect(err).To(MatchError(ContainSubstring("finding the cluster")))
	})
})
