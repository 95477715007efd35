// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package cli

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	plugin "github.com/spawnery/spawnery-operator/internal/cli"
)

const (
	snapshotID = "4f1c9a2e77aa88bb"
	succeeded  = `"phase":"Succeeded","snapshotID":"` + snapshotID + `","sizeBytes":3145728,"files":12`
)

// runState returns the fields of a status with a phase and the condition Succeeded.
func runState(phase v1alpha1.RunPhase, reason, message string) string {
	return fmt.Sprintf(`"phase":%q,"conditions":[{"type":"Succeeded","status":"Unknown","reason":%q,"message":%q,`+
		`"lastTransitionTime":"2026-01-01T00:00:00Z"}]`, phase, reason, message)
}

func setRunStatus(ctx context.Context, run client.Object, fields string) {
	GinkgoHelper()
	Expect(env.Client.Status().Patch(ctx, run, client.RawPatch(types.MergePatchType, []byte(`{"status":{`+fields+`}}`)))).To(Succeed())
}

func (n actionNetwork) patchSurvival(ctx context.Context, patch string) *v1alpha1.ServerGroup {
	GinkgoHelper()
	group := &v1alpha1.ServerGroup{ObjectMeta: n.meta("survival")}
	Expect(env.Client.Patch(ctx, group, client.RawPatch(types.MergePatchType, []byte(patch)))).To(Succeed())
	return group
}

func (n actionNetwork) backups(ctx context.Context) []v1alpha1.Backup {
	GinkgoHelper()
	var list v1alpha1.BackupList
	Expect(env.Client.List(ctx, &list, client.InNamespace(n.namespace))).To(Succeed())
	return list.Items
}

func (n actionNetwork) restores(ctx context.Context) []v1alpha1.Restore {
	GinkgoHelper()
	var list v1alpha1.RestoreList
	Expect(env.Client.List(ctx, &list, client.InNamespace(n.namespace))).To(Succeed())
	return list.Items
}

func (n actionNetwork) addBackup(ctx context.Context, name string, ordinal int32, status string) {
	GinkgoHelper()
	backup := &v1alpha1.Backup{ObjectMeta: n.meta(name)}
	backup.Spec.GroupRef.Name, backup.Spec.Ordinal = "survival", &ordinal
	Expect(env.Client.Create(ctx, backup)).To(Succeed())
	setRunStatus(ctx, backup, status)
}

// newBackupNetwork returns a network whose group survival has a repository.
func newBackupNetwork(ctx context.Context, namespace string) actionNetwork {
	GinkgoHelper()
	n := newActionNetwork(ctx, namespace)
	n.patchSurvival(ctx, `{"spec":{"backup":{"repository":{"secretRef":{"name":"backups"},"image":"own/restic"}}}}`)
	return n
}

var _ = Describe("backup", func() {
	var n actionNetwork
	BeforeEach(func(ctx SpecContext) { n = newBackupNetwork(ctx, env.Namespace(GinkgoTB())) })

	It("backs up each world of a group, and fails with the cause if one fails", func(ctx SpecContext) {
		result := n.start(ctx, "backup", "survival")
		Eventually(n.backups, actionTimeout).WithArguments(ctx).Should(HaveLen(2))
		backups := n.backups(ctx)
		Expect(backups).To(HaveEach(And(HaveField("OwnerReferences", BeEmpty()), HaveField("Spec.Repository", BeZero()))))
		setRunStatus(ctx, &backups[1], succeeded+`,"addedBytes":2048`)
		setRunStatus(ctx, &backups[0], runState(v1alpha1.RunFailed, "WrongPassword", "correct RESTIC_PASSWORD"))
		Eventually(result, actionTimeout).Should(Receive(HaveSuffix(
			"Backed up survival-1 as snapshot 4f1c9a2e: 3.0 MiB in 12 files, 2.0 KiB added to the repository.\n"+
				"error: Backup %s failed: WrongPassword: correct RESTIC_PASSWORD", backups[0].Name)))
	})

	It("selects a server, a stopped ordinal, a claim and another repository", func(ctx SpecContext) {
		server := &v1alpha1.Server{ObjectMeta: n.meta("survival-1")}
		server.Spec.GroupRef.Name, server.Spec.NetworkRef.Name, server.Spec.Ordinal = "survival", "production", new(int32(1))
		claim := &corev1.PersistentVolumeClaim{ObjectMeta: n.meta("gone-3-data")}
		claim.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
		claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
		Expect(env.Client.Create(ctx, server)).To(Succeed())
		Expect(env.Client.Create(ctx, claim)).To(Succeed())

		Expect(n.refusal(ctx, "admin", "backup", "--claim", claim.Name)).To(ContainSubstring("ServerGroup gone does not exist"))
		for _, line := range []string{"--claim gone-3-data --secret other", "survival-1", "survival --ordinal 5 --secret other --repository-claim disk"} {
			Expect(n.as(ctx, "admin", strings.Fields("backup --wait=false "+line)...)).To(HavePrefix("Created Backup "))
		}
		other, survival := v1alpha1.LocalReference{Name: "other"}, v1alpha1.GroupReference{Name: "survival"}
		Expect(n.backups(ctx)).To(HaveExactElements(
			HaveField("Spec", v1alpha1.BackupSpec{GroupRef: v1alpha1.GroupReference{Name: "gone"}, ClaimName: claim.Name, Repository: v1alpha1.BackupRepository{SecretRef: other}}),
			HaveField("Spec", v1alpha1.BackupSpec{GroupRef: survival, Ordinal: new(int32(1))}),
			HaveField("Spec", v1alpha1.BackupSpec{
				GroupRef: survival, Ordinal: new(int32(5)), Repository: v1alpha1.BackupRepository{SecretRef: other, ClaimName: "disk", Image: "own/restic"},
			}),
		))
	})

	It("refuses bad input and a viewer, and creates nothing", func(ctx SpecContext) {
		n.addServer(ctx, "hub", "hub-a", 0)
		for line, want := range map[string]string{
			"":                              "GROUP or SERVER is missing",
			"hub":                           "hub is an Ephemeral group",
			"hub-a":                         "keeps no world",
			"survival --claim a":            "--claim selects the world",
			"--claim absent":                `"absent" not found`,
			"survival --ordinal 1000":       "from 0 to 999",
			"survival --repository-claim a": "need --secret",
			"survival --timeout -1s":        "use a positive duration",
		} {
			Expect(n.refusal(ctx, "admin", strings.Fields("backup "+line)...)).To(ContainSubstring(want))
		}
		Expect(n.refusal(ctx, "viewer", "backup", "survival")).To(MatchRegexp("cannot create.*ClusterRole spawnery-admin"))
		n.patchSurvival(ctx, `{"spec":{"replicas":0}}`)
		Expect(n.refusal(ctx, "admin", "backup", "survival")).To(ContainSubstring("select a stopped world with --ordinal"))
		n.patchSurvival(ctx, `{"spec":{"backup":null}}`)
		Expect(n.refusal(ctx, "admin", "backup", "survival")).To(ContainSubstring("set spec.backup.repository"))
		Expect(n.backups(ctx)).To(BeEmpty())
	})

	It("shows each wait, and leaves the backup running after Ctrl-C", func(ctx SpecContext) {
		interruptible, interrupt := context.WithCancel(ctx)
		defer interrupt()
		progress, result := gbytes.NewBuffer(), make(chan error, 1)
		go func() {
			args := []string{"backup", "survival", "--ordinal=0", "--kubeconfig", kubeconfig, "-n", n.namespace}
			result <- plugin.Run(interruptible, args, genericiooptions.IOStreams{Out: GinkgoWriter, ErrOut: progress})
		}()
		Eventually(n.backups, actionTimeout).WithArguments(ctx).Should(HaveLen(1))
		backup := &n.backups(ctx)[0]
		setRunStatus(ctx, backup, runState(v1alpha1.RunPending, "Waiting", "another backup runs"))
		Eventually(progress, actionTimeout).Should(gbytes.Say("^  Waiting: another backup runs\n"))
		interrupt()
		Eventually(result, actionTimeout).Should(Receive(MatchError(HavePrefix("stopped waiting, but Backup %s continues", backup.Name))))
		Expect(n.backups(ctx)).To(HaveLen(1))
	})

	It("says so if no manager reacts, or if the Backup is deleted", func(ctx SpecContext) {
		result := n.start(ctx, "backup", "survival", "--ordinal=0")
		Eventually(n.backups, actionTimeout).WithArguments(ctx).Should(HaveLen(1))
		Expect(env.Client.Delete(ctx, &n.backups(ctx)[0])).To(Succeed())
		Eventually(result, actionTimeout).Should(Receive(HaveSuffix("was deleted before it ended")))
		Expect(n.refusal(ctx, "admin", "backup", "survival", "--timeout=50ms")).To(HavePrefix("the manager has not reacted"))
	})
})

var _ = Describe("backups", func() {
	It("lists the backups for a viewer", func(ctx SpecContext) {
		n := newBackupNetwork(ctx, env.Namespace(GinkgoTB()))
		Expect(n.as(ctx, "viewer", "backups", "-o", "json")).To(ContainSubstring(`"items": []`))
		n.addBackup(ctx, "first", 0, succeeded+fmt.Sprintf(`,"software":{"version":"1.21.4"},"snapshotTime":%q`, time.Now().Add(-20*time.Hour).Format(time.RFC3339)))
		n.addBackup(ctx, "second", 1, runState(v1alpha1.RunFailed, "RepositoryFull", "free\nspace"))
		n.addBackup(ctx, "third", 1, runState(v1alpha1.RunSucceeded, "Completed", "claim a.b is saved (1.0 MiB). Files kept changing."))

		Expect(n.as(ctx, "viewer", "backups", "survival")).To(MatchRegexp(`^NAME +WORLD +AGE +PHASE +SIZE +SNAPSHOT +VERSION +CAUSE\n` +
			`first +survival-0 +20h +Succeeded +3.0 MiB +4f1c9a2e +1.21.4 +-\n` +
			`second +survival-1 +\w+ +Failed +- +- +- +RepositoryFull: free space\n` +
			`third .* Succeeded .* Warning: Files kept changing.\n$`))
		Expect(n.as(ctx, "viewer", "backups", "survival-0", "-o", "yaml")).To(And(
			ContainSubstring("kind: Backup\n"), ContainSubstring(snapshotID), Not(ContainSubstring("second"))))
		Expect(n.as(ctx, "viewer", "backups", "hub")).To(BeEmpty())
		Expect(spawnery(ctx, "default", "backups", "-A")).To(MatchRegexp(n.namespace + " +first "))
		Expect(spawnery(ctx, n.namespace, "__complete", "restore", "s")).To(HavePrefix("second\nsurvival\n"))
	})
})

var _ = Describe("status of a group with backups", func() {
	It("shows the age of the last good backup, and a failed one", func(ctx SpecContext) {
		n := newBackupNetwork(ctx, env.Namespace(GinkgoTB()))
		group := n.patchSurvival(ctx, "{}")
		setRunStatus(ctx, group, `"observedGeneration":2,"backup":{"nextScheduleTime":"2030-01-01T04:00:00Z"}`)
		Expect(n.as(ctx, "viewer", "status")).To(ContainSubstring("backups: at least one world has no backup yet, next at 2030-01-01T04:00:00Z\n"))

		last := time.Now().Add(-20 * time.Hour).UTC().Format(time.RFC3339)
		setRunStatus(ctx, group, `"backup":{"lastSuccessfulTime":"`+last+`"}`)
		Expect(n.as(ctx, "viewer", "status")).To(ContainSubstring("backups: last good one 20h ago, next at"))
		Expect(n.as(ctx, "viewer", "status", "-o", "json")).To(ContainSubstring(`"lastSuccessfulTime": %q`, last))
		Expect(n.as(ctx, "viewer", "status", "hub")).NotTo(ContainSubstring("backups"))
		setRunStatus(ctx, group, `"worlds":[{"ordinal":0,"state":"Asleep"}]`)
		Expect(n.as(ctx, "viewer", "status")).To(ContainSubstring("T04:00:00Z for the worlds that have run since their last backup\n"))

		setRunStatus(ctx, group, `"conditions":[{"type":"BackedUp","status":"False","reason":"BackupFailed","message":"the repository is full",`+
			`"lastTransitionTime":"2026-01-01T00:00:00Z"}]`)
		Expect(n.as(ctx, "viewer", "status")).To(ContainSubstring(
			"Warning: ServerGroup survival: BackupFailed\n  the repository is full\n  Run: kubectl spawnery backups survival -n "))
	})
})

var _ = Describe("restore", func() {
	var n actionNetwork
	BeforeEach(func(ctx SpecContext) { n = newBackupNetwork(ctx, env.Namespace(GinkgoTB())) })

	It("restores a Backup, and prints a change that the API server accepts, but does not make it", func(ctx SpecContext) {
		n.addBackup(ctx, "nightly", 1, succeeded)
		result := n.start(ctx, "restore", "nightly")
		Eventually(n.restores, actionTimeout).WithArguments(ctx).Should(HaveLen(1))
		restore := &n.restores(ctx)[0]
		Expect(restore.Spec).To(Equal(v1alpha1.RestoreSpec{
			GroupRef: v1alpha1.GroupReference{Name: "survival"}, Source: v1alpha1.RestoreSource{SnapshotID: snapshotID},
		}))
		before := n.patchSurvival(ctx, `{"spec":{"storage":{"existingClaims":[{"ordinal":0,"name":"2026","subPath":"data"}]}}}`)
		setRunStatus(ctx, restore, succeeded+`,"claimName":"`+restore.Name+`"`)
		var out string
		Eventually(result, actionTimeout).Should(Receive(&out))
		Expect(out).To(ContainSubstring("Restored snapshot 4f1c9a2e to claim %s: 3.0 MiB in 12 files.", restore.Name))
		Expect(n.patchSurvival(ctx, "{}").Generation).To(Equal(before.Generation))

		paragraphs := strings.Split(out, "\n\n")
		Expect(paragraphs).To(HaveLen(6), out)
		patch := strings.Split(paragraphs[4], "'")[1]
		Expect(yaml.YAMLToJSON([]byte(paragraphs[2]))).To(MatchJSON(patch))
		Expect(n.patchSurvival(ctx, patch).Spec.Storage.ExistingClaims).To(Equal([]v1alpha1.ExistingClaim{
			before.Spec.Storage.ExistingClaims[0], {Ordinal: new(int32(1)), Name: restore.Name},
		}))
	})

	const oldRepository = `{secretRef: {name: old}, claimName: disk, image: own/restic}`
	DescribeTable("chooses the repository after the group has changed its own", func(ctx SpecContext, line, currentID, want string) {
		n.addBackup(ctx, "nightly", 1, succeeded+`,"repository":"old/disk","repositoryID":"`+strings.Repeat("a", 64)+`"`)
		setRunStatus(ctx, n.patchSurvival(ctx, "{}"), `"backup":{"repositoryID":"`+strings.Repeat(currentID, 64)+`"}`)
		Expect(n.as(ctx, "admin", strings.Fields("restore --wait=false "+line)...)).To(ContainSubstring("Created Restore "))
		Expect(yaml.Marshal(n.restores(ctx)[0].Spec.Repository)).To(MatchYAML(want))
	},
		Entry("the old one for an old Backup", "nightly", "b", oldRepository),
		Entry("the old one for its snapshot", "survival --snapshot 4f1c9a2e", "b", oldRepository),
		Entry("the group's for the newest snapshot", "survival-1", "b", "{}"),
		Entry("the group's if it is a copy of the old one", "nightly", "a", "{}"),
		Entry("the one that the user names", "nightly --secret other", "b", `{secretRef: {name: other}, image: own/restic}`),
	)

	It("works without the group, and fails with the cause", func(ctx SpecContext) {
		result := n.start(ctx, strings.Fields("restore lost --ordinal 2 --before 2026-10-09T15:00:00Z --source-namespace old --source-group smp "+
			"--secret s3 --restic-image my/restic --size 5Gi --storage-class fast --new-claim world")...)
		Eventually(n.restores, actionTimeout).WithArguments(ctx).Should(HaveLen(1))
		restore := &n.restores(ctx)[0]
		Expect(yaml.Marshal(restore.Spec)).To(MatchYAML(`{groupRef: {name: lost}, claimName: world, size: 5Gi, storageClassName: fast,
			source: {ordinal: 2, before: "2026-10-09T15:00:00Z", group: smp, namespace: old}, repository: {secretRef: {name: s3}, image: my/restic}}`))
		setRunStatus(ctx, restore, runState(v1alpha1.RunFailed, "ClaimTooSmall", "raise size"))
		Eventually(result, actionTimeout).Should(Receive(HaveSuffix("error: Restore %s failed: ClaimTooSmall: raise size", restore.Name)))
	})

	It("refuses bad input and a viewer, and creates nothing", func(ctx SpecContext) {
		n.addBackup(ctx, "broken", 0, runState(v1alpha1.RunFailed, "WrongPassword", "no"))
		n.addBackup(ctx, "old", 0, runState(v1alpha1.RunSucceeded, v1alpha1.ReasonSnapshotRemoved, "by keep")+`,"snapshotID":"`+snapshotID+`"`)
		for line, want := range map[string]string{
			"old":                                       "cannot be restored; choose a Backup that is listed as Succeeded: kubectl spawnery backups survival -n ",
			"survival":                                  "name a group with --ordinal or --snapshot",
			"broken":                                    "is Failed, so it has no snapshot",
			"broken --before 1d":                        "require --ordinal",
			"hub --ordinal 0":                           "hub is an Ephemeral group",
			"survival --snapshot latest":                "use 8 to 64 hexadecimal digits",
			"survival --ordinal 0 --before noon":        `--before is "noon"`,
			"survival --ordinal 0 --size big":           `--size is "big"`,
			"survival --ordinal 0 --new-claim A":        "claimName must be the name of a PersistentVolumeClaim",
			"lost-0":                                    "no Backup, group or world",
			"survival-0 --file ../a":                    "inside the data directory",
			"survival-0 --file a --size 1Gi":            "or --file, the command does not create a claim",
			"survival-0 --player Ada --wait=false":      "always waits for the files",
			"survival-0 --restart":                      "To restore to a new claim, omit --restart",
			"survival-0 --yes":                          "need --restart",
			"survival-0 --restart --new-claim a":        "does not create a claim",
			"replaced-worlds/a --restart":               "add --undo replaced-worlds/a",
			"survival --undo a --ordinal 1":             "--undo reads no snapshot",
			"survival --snapshot 4f1c9a2e --player Ada": "belongs to no current world",
			"survival-0 --to a":                         "--to needs --file",
			"lost --ordinal 0":                          "name its Secret with --secret",
			"lost --ordinal 0 --secret s3":              "set --size",
		} {
			Expect(n.refusal(ctx, "admin", strings.Fields("restore "+line)...)).To(ContainSubstring(want))
		}
		Expect(n.refusal(ctx, "viewer", "restore", "survival", "--ordinal=0")).To(MatchRegexp("cannot create.*ClusterRole spawnery-admin"))
		Expect(n.restores(ctx)).To(BeEmpty())
	})
})
