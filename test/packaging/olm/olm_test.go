// SPDX-License-Identifier: Apache-2.0

//go:build olm

package olm

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"

	"github.com/spawnery/spawnery-operator/internal/rbacaudit"
)

const (
	// longerThanResync is long enough for the manager to reconcile every group again.
	longerThanResync = 6 * time.Second
	// maxTimeWithoutLeader is how long the Lease may have no holder during an upgrade. It is
	// shorter than the 15 seconds after which the Lease would expire. A waiting manager tries to
	// acquire the Lease every 2 to 4.5 seconds.
	maxTimeWithoutLeader = 8 * time.Second
	// maxTimeToFirstWrite is how long a new leader may take to write to the game namespace.
	maxTimeToFirstWrite = 10 * time.Second

	// blockedByOldCSV is part of the Subscription's ResolutionFailed message while the
	// ClusterServiceVersion of a replaced version still exists.
	blockedByOldCSV = "exists and is not referenced by a subscription"
)

// The specs follow one cluster from the installation to the removal. Each spec starts from the
// state that the previous spec left. Comments about OLM describe
// operator-framework/operator-lifecycle-manager v0.46.0.
var _ = Describe("The operator under OLM", Ordered, Label("olm"), func() {
	var (
		// released is the last release. It is nil if its commit is not in this clone.
		released *bundle
		// current is the version of this source tree.
		current bundle
		// installed is the version whose manager is working.
		installed bundle
		// original holds the objects that existed before the first upgrade.
		original map[string]identity
		// removals are the periods in which a spec removed the manager.
		removals []period
	)

	BeforeAll(func() {
		startCluster()
		startOLM()

		current = readBundle(projectPath("bundle"))
		if os.Getenv("SPAWNERY_TEST_NO_RELEASE") == "" {
			dir := os.Getenv("SPAWNERY_TEST_RELEASED")
			released = new(readBundle(filepath.Join(dir, "bundle")))
			released.managerBinary = filepath.Join(dir, "manager")
			if released.version == current.version {
				// Between releases, the source tree has the version number of the last release.
				current = current.withVersion(current.nextPatch())
			}
		}
	})

	JustAfterEach(func() {
		if CurrentSpecReport().Failed() {
			printDiagnostics()
		}
	})

	It("is installed by the Subscription from the manual", Label("install"), func() {
		installed = current
		if released != nil {
			installed = *released
		}
		catalog.publish(installed)

		var kinds []string
		for _, object := range installManifests() {
			kinds = append(kinds, object.GetKind())
			if object.GetKind() == "CatalogSource" {
				// The catalog is a local process instead of a pod.
				object.Object["spec"] = map[string]any{"sourceType": "grpc", "address": catalogAddress}
			}
			create(object)
		}
		Expect(kinds).To(Equal([]string{"Namespace", "CatalogSource", "OperatorGroup", subscriptionKind}))
		waitUntilInstalled(installed)
	})

	It("creates a network from the examples in its bundle", Label("install"), func() {
		create(readManifest(projectPath("config/samples/namespace.yaml")))
		for _, example := range installed.examples() {
			unstructured.RemoveNestedField(example.Object, "status")
			switch example.GetKind() {
			case "Server":
				// Only the manager creates Servers.
				continue
			case "Backup", "Restore":
				// The example group has no repository.
				continue
			case "ExternalServer":
				// A later spec creates it.
				continue
			case "ServerGroup":
				// The pods stay Pending, and must not reach the startup deadline.
				setField(example.Object, int64(100_000), "spec", "startupDeadlineSeconds")
			}
			create(example)
		}
		Eventually(checkNetworkComplete).Should(Succeed())
		Expect(listNames("Server")).To(ContainElements("survival-0", "survival-1"))
		Expect(listNames("PersistentVolumeClaim")).To(ContainElements("survival-0-data", "survival-1-data"))
		Expect(listNames("ScaleBoost")).NotTo(BeEmpty())
		Expect(listNames("Service")).To(ContainElement("edge-proxy"))
		Expect(listNames("Secret")).To(ContainElement("production-forwarding"))

		original = networkObjects()
		Consistently(networkObjects, longerThanResync).Should(Equal(original))
	})

	It("upgrades from the last release without changing the network, and hands over the lease quickly", Label("upgrade"), func() {
		if released == nil {
			Skip(os.Getenv("SPAWNERY_TEST_NO_RELEASE"))
		}
		oldPod := listManagers()[0].Pod
		Expect(networkObjects()).To(Equal(original))
		leaseHistory := watchLease()

		By("publishing the current version")
		catalog.publish(current)
		installed = current
		waitUntilInstalled(installed)
		Expect(networkObjects()).To(Equal(original), "the upgrade must not recreate an object or change a spec")

		By("waiting for the lease to move to the new manager")
		var releasedAt, acquiredAt time.Time
		Eventually(func() time.Time {
			releasedAt, acquiredAt = findHandover(leaseHistory())
			return acquiredAt
		}).ShouldNot(BeZero())

		By("checking that each manager wrote only while it held the lease")
		expectManagerReconciles()
		Expect(writesBy(oldPod)).NotTo(ContainElement(HaveField("At", BeTemporally(">", releasedAt))))
		writes := writesBy(listManagers()[0].Pod)
		Expect(writes).To(HaveEach(HaveField("At", BeTemporally(">=", acquiredAt))))

		withoutLeader, toFirstWrite := acquiredAt.Sub(releasedAt), writes[0].At.Sub(acquiredAt)
		AddReportEntry("time without a leader", withoutLeader)
		AddReportEntry("time to the new leader's first write", toFirstWrite)
		Expect(withoutLeader).To(BeNumerically("<", maxTimeWithoutLeader))
		Expect(toFirstWrite).To(BeNumerically("<", maxTimeToFirstWrite))
	})

	It("serves the example ExternalServer after the upgrade", Label("upgrade"), func() {
		examples := current.examples()
		external := examples[slices.IndexFunc(examples, func(example *unstructured.Unstructured) bool { return example.GetKind() == "ExternalServer" })]
		unstructured.RemoveNestedField(external.Object, "status")
		create(external)
		// The pod stays Pending, so nothing looks up the example's address.
		Eventually(listNames).WithArguments("Pod").Should(ContainElement("modded-external"))
		Expect(env.Client.Delete(ctx, external)).To(Succeed())
		Eventually(listNames).WithArguments("Pod").ShouldNot(ContainElement("modded-external"))
	})

	// For an operator that watches all namespaces, OLM turns every Role into a ClusterRole. A rule
	// meant for the operator's namespace therefore applies everywhere, and only its resourceNames
	// limit it.
	Context("with the ServiceAccount that OLM created", Label("rbac"), func() {
		It("has every required permission", func() {
			for _, grant := range rbacaudit.Grants(rbacaudit.Required()) {
				resource, subresource, _ := strings.Cut(grant.Resource, "/")
				request := access{
					Namespace: gameNamespace, Group: grant.Group, Resource: resource, Subresource: subresource, Name: grant.Name, Verb: grant.Verb,
				}
				if grant.Scope == rbacaudit.OwnNamespace {
					request.Namespace = operatorNamespace
				}
				Expect(isAllowed(request)).To(BeTrue(), "missing permission: %s", grant)
			}
		})

		DescribeTable("has no other permissions:",
			func(target access, want []string) {
				Expect(allowedVerbs(target)).To(Equal(want))
			},
			Entry("it creates, reads and patches claims, but cannot delete them",
				access{Namespace: gameNamespace, Resource: "persistentvolumeclaims"},
				[]string{"get", "list", "watch", "create", "patch"}),
			Entry("it creates Secrets in a game namespace, but cannot read them",
				access{Namespace: gameNamespace, Resource: "secrets"},
				[]string{"create"}),
			Entry("it cannot read the forwarding secret",
				access{Namespace: gameNamespace, Resource: "secrets", Name: "production-forwarding"},
				[]string{"create"}),
			Entry("it reads and updates the Secret with its certificate",
				access{Namespace: operatorNamespace, Resource: "secrets", Name: "spawnery-manager-tls"},
				[]string{"get", "create", "update", "patch"}),
			Entry("it cannot read other Secrets in its namespace",
				access{Namespace: operatorNamespace, Resource: "secrets", Name: "unrelated"},
				[]string{"create"}),
			Entry("it cannot read or change unrelated Leases",
				access{Namespace: operatorNamespace, Group: "coordination.k8s.io", Resource: "leases", Name: "unrelated"},
				[]string{"create"}),
			Entry("it cannot read unrelated ConfigMaps",
				access{Namespace: gameNamespace, Resource: "configmaps", Name: "unrelated"},
				[]string{"create"}),
			Entry("it reads ServerGroups, but cannot change them",
				access{Namespace: gameNamespace, Group: "spawnery.cloud", Resource: "servergroups"},
				[]string{"get", "list", "watch"}),
			Entry("it has no access to ClusterRoles",
				access{Group: "rbac.authorization.k8s.io", Resource: "clusterroles"}, nil),
			Entry("it has no access to CRDs",
				access{Group: "apiextensions.k8s.io", Resource: "customresourcedefinitions"}, nil),
		)
	})

	Context("when a new version never becomes ready", Label("recovery"), func() {
		It("keeps the old manager working", func() {
			broken := current.withVersion(catalog.latest().nextPatch())
			broken.edit(csvFile, func(csv *unstructured.Unstructured) {
				container := managerContainer(csv)
				container["args"] = append(container["args"].([]any), "--health-probe-bind-address=0")
			})
			oldPod := listManagers()[0].Pod
			catalog.publish(broken)

			// The test does not wait for OLM's timeout. After five minutes, OLM would mark the
			// ClusterServiceVersion as Failed and retry it, with the same status message.
			Eventually(csvPhases).Should(Equal(map[string]string{installed.csvName(): "Replacing", broken.csvName(): "Installing"}))
			Eventually(listManagers).Should(ContainElement(HaveField("Image", broken.managerImage)))
			Eventually(csvMessage).WithArguments(broken).Should(ContainSubstring("waiting for deployment spawnery-manager to become ready"))
			expectManagerReconciles()
			Expect(listManagers()).To(ContainElement(manager{Pod: oldPod, Image: installed.managerImage, Ready: true}))
		})

		It("can be reinstalled after the catalog has a fixed version", func() {
			before := networkObjects()
			fixed := current.withVersion(catalog.latest().nextPatch())
			catalog.publish(fixed)
			Eventually(resolutionFailure).Should(And(ContainSubstring(blockedByOldCSV), ContainSubstring(fixed.csvName())),
				"OLM should find the fixed version, but be unable to upgrade to it")

			removals = append(removals, uninstall())
			subscribeTo(fixed)
			expectRecovery(fixed, before)
			installed = fixed
		})
	})

	Context("when a new version drops the stored version of a CRD", Label("recovery"), func() {
		It("is not upgraded", func() {
			const newAPIVersion = "v1beta1"
			broken := current.withVersion(catalog.latest().nextMinor())
			broken.edit("manifests/spawnery.cloud_scaleboosts.yaml", func(crd *unstructured.Unstructured) {
				onlyVersion(crd)["name"] = newAPIVersion
			})
			broken.edit(csvFile, func(csv *unstructured.Unstructured) {
				for _, owned := range nestedMaps(csv.Object, "spec", "customresourcedefinitions", "owned") {
					if owned["kind"] == "ScaleBoost" {
						owned["version"] = newAPIVersion
					}
				}
			})
			expectUpgradeRefused(installed, broken,
				`risk of data loss updating "scaleboosts.spawnery.cloud": new CRD removes version v1alpha1 that is listed as a stored version on the existing CRD`)
		})

		// OLM chooses versions from its cached copy of the catalog until its connection to the new
		// catalog is ready (syncSourceState in OLM). So a user may subscribe while OLM still sees
		// the broken version as the latest.
		It("can be reinstalled before the catalog has a fixed version", func() {
			before := networkObjects()
			fixed := current.withVersion(catalog.latest().nextPatch())
			Eventually(resolutionFailure).Should(ContainSubstring(blockedByOldCSV))

			removals = append(removals, uninstall())
			subscribeTo(fixed)
			Eventually(resolutionFailure).Should(ContainSubstring("no operators found with name " + fixed.csvName()))
			Expect(listOLM(installPlanKind)).To(BeEmpty(), "OLM must not install the broken version again")

			catalog.publish(fixed)
			expectRecovery(fixed, before)
			installed = fixed
		})
	})

	Context("when the schema of a new version rejects existing objects", Label("upgrade"), func() {
		It("waits for manual approval, and is then not upgraded", func() {
			mergePatch(new(getSubscription()), `{"spec": {"installPlanApproval": "Manual"}}`)
			broken := current.withVersion(catalog.latest().nextMinor())
			broken.edit("manifests/spawnery.cloud_servergroups.yaml", func(crd *unstructured.Unstructured) {
				setField(onlyVersion(crd), int64(10), "schema", "openAPIV3Schema", "properties", "spec", "properties", "maxPlayers", "maximum")
			})
			expectUpgradeRefused(installed, broken,
				"error validating existing CRs against new CRD's schema", "spec.maxPlayers", "should be less than or equal to 10")
		})
	})

	It("leaves networks and worlds in place when it is uninstalled", Label("uninstall"), func() {
		before := networkObjects()
		removals = append(removals, uninstall())
		Eventually(listNames).WithArguments(csvKind).Should(BeEmpty(), "OLM should delete its copies of the ClusterServiceVersion")

		after := networkObjects()
		Expect(after).To(Equal(before))
		for name, object := range original {
			Expect(after).To(HaveKeyWithValue(name, HaveField("UID", object.UID)), "objects from before the upgrades must still exist")
		}
	})

	It("had no forbidden request and no crash in any version", Label("rbac"), func() {
		calls := env.Calls(GinkgoTB(), accountUser)
		Expect(calls).NotTo(BeEmpty())
		for _, call := range calls {
			// During a removal, OLM may delete the roles before the manager stops.
			if !slices.ContainsFunc(removals, func(removal period) bool { return removal.contains(call.At) }) {
				Expect(call.Forbidden).To(BeFalse(), "forbidden request: %+v", call)
			}
		}
		Expect(node.crashedContainers()).To(BeEmpty())
	})
})
