// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// backupSpecs starts the text of every backup spec.
const backupSpecs = "Backups of worlds"

var _ = Describe(backupSpecs+" on a claim", Label("backup"), orderBackups, func() {
	JustAfterEach(printRunsOnFailure)

	It("bring back a world that was backed up under players and then damaged", Label(smokeLabel), func(ctx SpecContext) {
		createBackedUpGroup(ctx, persistentGroup{name: "on-claim", replicas: 1}, createRepositoryClaim(ctx, "repository"))
		restoreDamagedWorld(ctx, "on-claim")
	})

	It("give an offline player's inventory back without a restart", func(ctx SpecContext) {
		const group, server = "robbed", "robbed-0"
		// The double has no inventories, so the spec writes the file that a game would.
		file := "world/playerdata/" + protocol.OfflineUUID("Ada").String() + ".dat"
		withRCON := map[string]string{"enable-rcon": "true", "rcon.password": "not-a-secret"}
		createBackedUpGroup(ctx, persistentGroup{name: group, replicas: 1, properties: withRCON}, createRepositoryClaim(ctx, "robbed-repository"))
		players := startScenario(ctx)
		joinWorld(ctx, players, "Ada", group)
		joinWorld(ctx, players, "Ben", group)
		inWorld(ctx, framework.Namespace, server, "mkdir -p world/playerdata && echo diamonds >"+file)
		runToEnd(ctx, "backup", server)
		inWorld(ctx, framework.Namespace, server, "echo dirt >"+file)
		pod := podUID(ctx, server)

		By("refusing while the player is online")
		_, err := spawnery(ctx, "restore", group, "--player", "Ada", timeoutArg)
		Expect(err).To(MatchError(ContainSubstring("Ada is online")))

		By("restoring after the player has left")
		players.Leave("Ada")
		Eventually(ctx, spawnery).WithArguments("exec", server, "--", "list").Should(ContainSubstring("There are 1 of"))
		undo := findIn(runToEnd(ctx, "restore", group, "--player", "Ada"), printedRestore)
		Expect(inWorld(ctx, framework.Namespace, server, "cat "+file)).To(ContainSubstring("diamonds"))

		By("running the printed undo")
		runToEnd(ctx, strings.Fields(undo)...)
		Expect(inWorld(ctx, framework.Namespace, server, "cat "+file)).To(ContainSubstring("dirt"))
		Expect(podUID(ctx, server)).To(Equal(pod))
		Expect(players.On(server)).To(ConsistOf("Ben"))
	})

	It("give one file back, and undo an update", Label(slowLabel), func(ctx SpecContext) {
		const group, server, file = "undone", "undone-0", "world/notes.txt"
		createBackedUpGroup(ctx, persistentGroup{name: group, replicas: 1}, createRepositoryClaim(ctx, "undone-repository"))
		inWorld(ctx, framework.Namespace, server, "echo old >"+file)
		pod := podUID(ctx, server)
		// The double reports the newest release, so an update needs a confirmation.
		patchGroup(ctx, group, `{"metadata":{"annotations":{"spawnery.cloud/confirm-version":"99.1"}},`+
			`"spec":{"backup":{"beforeImageChange":true},"env":[{"name":"VERSION","value":"99.1"}]}}`)
		waitForNewPod(ctx, server, pod)
		inWorld(ctx, framework.Namespace, server, "echo converted >"+file)

		By("fetching one file of the backup before the update")
		local := GinkgoT().TempDir()
		putBack := findIn(runToEnd(ctx, "restore", group, "--file", file, "--to", local), printedRestore)
		Expect(os.ReadFile(filepath.Join(local, file))).To(BeEquivalentTo("old\n"))
		pod = podUID(ctx, server)
		runToEnd(ctx, strings.Fields(putBack)...)
		waitForNewPod(ctx, server, pod)
		Expect(inWorld(ctx, framework.Namespace, server, "cat "+file+" && echo converted >"+file)).To(ContainSubstring("old"))

		By("running the printed edit")
		pod = podUID(ctx, server)
		kubectl(ctx, "patch", "servergroup", group, inNetwork, "--type=json", "-p", findIn(runToEnd(ctx, "restore", group), printedPatch))
		waitForNewPod(ctx, server, pod)
		Expect(inWorld(ctx, framework.Namespace, server, "echo $(cat "+file+") ${VERSION:-unset}")).To(ContainSubstring("old unset"))
	})

	It("name a world on a second claim, and have a drill that finds a damaged repository", Label(slowLabel), func(ctx SpecContext) {
		const group, server, second = "drilled", "drilled-0", "second-world"
		createSharedClaim(ctx, second)
		repository := createRepositoryClaim(ctx, "drilled-repository")
		createBackedUpGroup(ctx, persistentGroup{name: group, replicas: 1, secondClaim: second}, repository)

		By("backing up a server that has another world on a second claim")
		inWorld(ctx, framework.Namespace, server, "echo level >"+second+"/level.dat")
		runToEnd(ctx, "backup", server)
		Expect(spawnery(ctx, "backups", group)).To(MatchRegexp(`Succeeded .* Warning: The snapshot lacks the files of other volumes.*: ` + second))

		By("making that world the main one")
		inWorld(ctx, framework.Namespace, server, "echo level-name="+second+" >>server.properties")
		_, err := spawnery(ctx, "backup", server, timeoutArg)
		Expect(err).To(MatchError(ContainSubstring("failed: WorldUnreadable: The world would not be in the snapshot, because %q is another volume", second)))

		By("drilling the intact repository")
		Expect(runToEnd(ctx, "drill", group)).To(ContainSubstring("The drill of " + server + " passed"))
		eventuallyGroup(ctx, group).Should(haveCondition(v1alpha1.ConditionRestorable, v1alpha1.ReasonDrillPassed))

		By("changing a byte in the repository")
		Expect(onClaim(ctx, framework.Namespace, repository.ClaimName, changeByte, false)).To(ContainSubstring("changed"))
		_, err = spawnery(ctx, "drill", group, timeoutArg)
		Expect(err).To(MatchError(MatchRegexp(`failed: RepositoryDamaged: .*world/region/r\.1\.0\.mca`)))
		Eventually(ctx, spawnery).WithArguments("status", group).Should(MatchRegexp(server + `: failed \w+ ago with RepositoryDamaged`))
	})
})

// changeByte replaces one byte in the largest pack of a repository. The region file of buildWorld fills most of that pack.
const changeByte = `pack=$(ls -S data/*/* | head -n 1) && chmod u+w $pack && old=$(sha256sum $pack) && for byte in a b; do
printf $byte | dd of=$pack bs=1 seek=500000 conv=notrunc && [ "$(sha256sum $pack)" != "$old" ] && echo changed && break; done`

// restoreDamagedWorld backs up the only world of a group under two players, damages it, restores it,
// and switches the ordinal with the patch that the plugin prints.
func restoreDamagedWorld(ctx context.Context, group string) {
	GinkgoHelper()
	server := naming.PersistentServerName(group, 0)
	players := startScenario(ctx)
	Expect(joinWorld(ctx, players, "Ada", group)).To(Equal(1))
	Expect(joinWorld(ctx, players, "Ben", group)).To(Equal(2))
	pod, oldClaim := podUID(ctx, server), getClaim(ctx, server)

	By("backing the world up")
	backup, atBackup := backUpAndList(ctx, framework.Namespace, server)
	Expect(players.On(server)).To(ConsistOf("Ada", "Ben"))
	Expect(spawnery(ctx, "backups", group)).To(MatchRegexp(backup + ` +` + server + ` +\w+ +Succeeded +1\.\d MiB +[0-9a-f]{8} `))

	By("damaging the world")
	Expect(joinWorld(ctx, players, "Griefer", group)).To(Equal(3))
	inWorld(ctx, framework.Namespace, server, "echo broken >world/region/r.1.0.mca && rm -r plugins && : >world/griefed")

	By("restoring the backup to a new claim")
	out := runToEnd(ctx, "restore", backup)
	expectSameFiles(filesOnClaim(ctx, framework.Namespace, findIn(out, restoredClaim)), atBackup)
	Expect(podUID(ctx, server)).To(Equal(pod))
	Expect(players.On(server)).To(HaveLen(3))
	Eventually(ctx, spawnery).WithArguments("status", group).Should(MatchRegexp(`backups: last good one \w+ ago`))

	By("pointing the ordinal at the new claim")
	patchGroup(ctx, group, findIn(out, printedPatch))
	waitForNewPod(ctx, server, pod)
	// The two joins before the backup were only in the game's memory until the backup saved them.
	Expect(joinWorld(ctx, players, "Cleo", group)).To(Equal(3))
	Expect(inWorld(ctx, framework.Namespace, server, "touch world/region/r.1.0.mca world/new && ls world")).NotTo(ContainSubstring("griefed"))
	expectSameClaim(ctx, oldClaim)
	Expect(spawnery(ctx, "orphans", "-o", "name")).To(ContainSubstring("/" + oldClaim.Name + "\n"))
}

// The later specs build on the world that the first one restores, so select that one too.
var _ = Describe(backupSpecs+" in S3", Label("backup", slowLabel), orderBackups, Ordered, ContinueOnFailure, func() {
	const group, server, second = "in-s3", "in-s3-0", "in-s3-1"
	var (
		s3        s3Server
		variables map[string]string
	)
	BeforeAll(func(ctx SpecContext) {
		s3 = startS3(ctx)
		variables = s3.variables("worlds")
		createBackedUpGroup(ctx, persistentGroup{name: group, replicas: 1}, createRepositorySecret(ctx, framework.Namespace, "s3", variables))
	})
	JustAfterEach(printRunsOnFailure)

	It("bring back a world that was backed up under players and then damaged", func(ctx SpecContext) {
		restoreDamagedWorld(ctx, group)
		Expect(filesOnClaim(ctx, framework.Namespace, naming.DataClaimName(server))).To(ContainSubstring("world/griefed"), "the old claim")
	})

	It("survive the deletion of their namespace", func(ctx SpecContext) {
		recoverNamespace(ctx, s3.variables("disaster"))
	})

	It("bring ten private worlds to an empty namespace with one command", func(ctx SpecContext) {
		recoverPool(ctx, s3.variables("pool"))
	})

	DescribeTable("leave autosave on, and succeed the next time,", func(ctx SpecContext, fault backupFault) {
		interruptBackup(ctx, group, func(ctx context.Context) bool { return s3.hasLock(ctx, "worlds") }, fault)
	},
		Entry("after the manager is killed", backupFault(killManagerDuringBackup)),
		Entry("after the agent is killed", backupFault(killAgentDuringBackup)),
		Entry("after the backup's pod is killed", backupFault(killPodDuringBackup)),
	)

	DescribeTable("name the cause of", func(ctx SpecContext, key string, value func() string, reason string) {
		wrong := maps.Clone(variables)
		wrong[key] = value()
		createRepositorySecret(ctx, framework.Namespace, "wrong", wrong)
		_, err := spawnery(ctx, "backup", server, "--secret=wrong", timeoutArg)
		Expect(err).To(MatchError(ContainSubstring("failed: " + reason + ": ")))
		Expect(autosaveIsOff(ctx, framework.Namespace, server)).To(BeFalse())

		visible := kubectl(ctx, "get", "mcbackup,events", inNetwork, "-o", "yaml")
		for _, secret := range []string{"RESTIC_PASSWORD", "AWS_SECRET_ACCESS_KEY"} {
			Expect(strings.Contains(visible, wrong[secret])).To(BeFalse(), "%s is in a status or an event", secret)
		}
	},
		Entry("a wrong password", "RESTIC_PASSWORD", func() string { return "not-the-password" }, v1alpha1.ReasonWrongPassword),
		Entry("a wrong key", "AWS_SECRET_ACCESS_KEY", func() string { return "not-the-key" }, v1alpha1.ReasonRepositoryAccessDenied),
		Entry("an unreachable repository", "RESTIC_REPOSITORY", func() string { return fmt.Sprintf("s3:http://%s:%d/worlds", s3.host, s3.unusedPort) },
			v1alpha1.ReasonRepositoryUnreachable),
	)

	It("refuse a claim that is too small, and a claim that exists", func(ctx SpecContext) {
		_, err := spawnery(ctx, "restore", group, "--ordinal=0", "--size=64Ki", timeoutArg)
		Expect(err).To(MatchError(ContainSubstring("failed: ClaimTooSmall: ")))

		claim := &corev1.PersistentVolumeClaim{}
		Expect(cluster.Get(ctx, networkKey(getServer(ctx, server).Spec.ClaimName), claim)).To(Succeed())
		_, err = spawnery(ctx, "restore", group, "--ordinal=0", "--new-claim="+claim.Name, timeoutArg)
		Expect(err).To(MatchError(ContainSubstring("failed: ClaimExists: ")))
		expectSameClaim(ctx, claim)
	})

	It("cover a stopped ordinal, and a claim that its ordinal has left", func(ctx SpecContext) {
		scaleGroup(ctx, group, 2)
		inWorld(ctx, framework.Namespace, second, buildWorld)
		scaleGroup(ctx, group, 1)
		kubectl(ctx, "wait", "--for=delete", "pod", second, inNetwork, timeoutArg)
		runToEnd(ctx, "backup", group, "--ordinal=1")
		orphan := findIn(runToEnd(ctx, "backup", "--claim", naming.DataClaimName(server)), createdBackup)

		for original, args := range map[string][]string{second: {"restore", group, "--ordinal=1"}, server: {"restore", orphan}} {
			restored := findIn(runToEnd(ctx, args...), restoredClaim)
			expectSameFiles(filesOnClaim(ctx, framework.Namespace, restored), filesOnClaim(ctx, framework.Namespace, naming.DataClaimName(original)))
		}

		By("checking that the orphan's snapshot is not taken for the ordinal's newest")
		restored := findIn(runToEnd(ctx, "restore", group, "--ordinal=0"), restoredClaim)
		Expect(filesOnClaim(ctx, framework.Namespace, restored)).NotTo(ContainSubstring("griefed"))
	})

	It("are made before a new image starts", func(ctx SpecContext) {
		patchGroup(ctx, group, `{"spec":{"backup":{"beforeImageChange":true}}}`)
		eventuallyGroup(ctx, group).Should(HaveField("Status.Backup.Worlds", ContainElement(HaveField("Image", doubleImage))))
		pod := podUID(ctx, server)
		setImage(ctx, group, nextImage)
		waitForNewPod(ctx, server, pod)
		Expect(podImages(ctx, group)).To(ConsistOf(nextImage))
		Expect(backupsBy(ctx, v1alpha1.TriggerImageChange)).To(ContainElement(And(
			HaveField("Spec.Ordinal", pointTo(0)), HaveField("Status.Phase", v1alpha1.RunSucceeded),
			HaveField("Status.CompletedAt.Time", BeTemporally("<=", getServer(ctx, server).CreationTimestamp.Time)),
		)))
	})

	It("are made on schedule", func(ctx SpecContext) {
		patchGroup(ctx, group, `{"spec":{"backup":{"schedule":"* * * * *","timeZone":"Europe/Berlin"}}}`)
		Eventually(ctx, backupsBy).WithArguments(v1alpha1.TriggerSchedule).WithTimeout(2 * timeout).
			Should(ContainElement(HaveField("Status.Phase", v1alpha1.RunSucceeded)))
		eventuallyGroup(ctx, group).Should(And(
			haveCondition(v1alpha1.ConditionBackedUp, v1alpha1.ReasonBackedUp), HaveField("Status.Backup.NextScheduleTime", Not(BeNil()))))
	})
})

// backupsBy returns the Backups that the operator has created for a reason.
func backupsBy(ctx context.Context, trigger v1alpha1.BackupTrigger) ([]v1alpha1.Backup, error) {
	var list v1alpha1.BackupList
	err := cluster.List(ctx, &list, client.InNamespace(framework.Namespace), client.MatchingLabels{v1alpha1.LabelBackupTrigger: string(trigger)})
	return list.Items, err
}
