// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"strings"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gbytes"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/cli-runtime/pkg/genericiooptions"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// frozenBackup is a backup of a running world whose restic is stopped with SIGSTOP while it copies.
type frozenBackup struct {
	namespace, server string
	// hasLock reports whether restic has locked the repository. If it is set, restic is stopped only then.
	hasLock func(context.Context) bool

	name, podUID string
	restic       int
	// result gets the error of the plugin's command.
	result chan error
}

// start runs the plugin's backup until restic is frozen and autosave is off. restic copies for
// less than a second, so a busy machine can miss it. The backup is then repeated.
func (b *frozenBackup) start(ctx context.Context) {
	GinkgoHelper()
	for range 10 {
		out, progress, result := gbytes.NewBuffer(), gbytes.NewBuffer(), make(chan error, 1)
		go func() {
			args := []string{"backup", b.server, "-n", b.namespace, "--kubeconfig", *kubeconfig, "--timeout=5m"}
			result <- cli.Run(ctx, args, genericiooptions.IOStreams{Out: out, ErrOut: progress})
		}()
		DeferCleanup(func() {
			GinkgoWriter.Printf("$ kubectl spawnery backup %s\n%s%s", b.server, out.Contents(), progress.Contents())
		})
		Eventually(ctx, out).Should(gbytes.Say(createdBackup.String()))
		b.name, b.podUID, b.restic, b.result = findIn(string(out.Contents()), createdBackup), "", 0, result
		Eventually(ctx, func() bool { return len(result) > 0 || b.freeze(ctx) }).WithPolling(20*time.Millisecond).Should(BeTrue(), "restic copies")
		if b.restic != 0 {
			DeferCleanup(b.thaw)
			Expect(autosaveIsOff(ctx, b.namespace, b.server)).To(BeTrue())
			Eventually(ctx, progress).Should(gbytes.Say("Copying the world"))
			return
		}
		Expect(<-result).To(Succeed())
	}
	Fail("no backup could be stopped during its copy")
}

// freeze stops restic if it is copying the world.
func (b *frozenBackup) freeze(ctx context.Context) bool {
	if b.podUID == "" {
		var pods corev1.PodList
		if cluster.List(ctx, &pods, client.InNamespace(b.namespace), client.MatchingLabels{naming.LabelBackup: b.name}) != nil || len(pods.Items) == 0 {
			return false
		}
		b.podUID = string(pods.Items[0].UID)
	}
	pid, err := framework.FindProcess(b.podUID, "restic")
	copying := func() bool { return framework.ResticCopies(pid) }
	if err != nil || !copying() || (b.hasLock != nil && !b.hasLock(ctx)) || syscall.Kill(pid, syscall.SIGSTOP) != nil {
		return false
	}
	Eventually(ctx, func() bool { return !copying() || strings.Contains(readProc(pid, "stat"), ") T ") }).Should(BeTrue(), "restic stops or exits")
	if copying() {
		b.restic = pid
	}
	return b.restic != 0
}

// readProc returns "" for a process that has exited.
func readProc(pid int, file string) string {
	content, _ := os.ReadFile(fmt.Sprintf("/proc/%d/%s", pid, file))
	return string(content)
}

func (b *frozenBackup) thaw() {
	if pid, err := framework.FindProcess(b.podUID, "restic"); err == nil {
		_ = syscall.Kill(pid, syscall.SIGCONT)
	}
}

// finish lets restic go on, and returns the plugin's error.
func (b *frozenBackup) finish(ctx context.Context) error {
	GinkgoHelper()
	b.thaw()
	Eventually(ctx, b.result).Should(HaveLen(1), "the plugin's command ends")
	return <-b.result
}

// backUpAndList backs up a running world. It returns the Backup, and the output of listFiles during the copy.
func backUpAndList(ctx context.Context, namespace, server string) (string, string) {
	GinkgoHelper()
	backup := frozenBackup{namespace: namespace, server: server}
	backup.start(ctx)
	files := inWorld(ctx, namespace, server, listFiles)
	Expect(backup.finish(ctx)).To(Succeed())
	Expect(autosaveIsOff(ctx, namespace, server)).To(BeFalse())
	return backup.name, files
}

// autosaveIsOff reads the double's log, which has a line for each change of autosave.
func autosaveIsOff(ctx context.Context, namespace, server string) bool {
	GinkgoHelper()
	log := kubectl(ctx, "logs", server, "-n", namespace, "-c", naming.ContainerServer)
	return strings.LastIndex(log, "Autosave is off") > strings.LastIndex(log, "Autosave is on")
}

// backupFault kills a program during a backup, and checks how that backup ends.
type backupFault func(ctx context.Context, backup *frozenBackup)

// interruptBackup injects a fault while autosave is off and a player is on the only world of a group.
func interruptBackup(ctx context.Context, group string, hasLock func(context.Context) bool, fault backupFault) {
	GinkgoHelper()
	players := startScenario(ctx)
	server := joinGroup(ctx, players, "Ada", group)
	pod := podUID(ctx, server)
	backup := &frozenBackup{namespace: framework.Namespace, server: server, hasLock: hasLock}
	backup.start(ctx)
	fault(ctx, backup)

	By("checking that the game writes its world again")
	waitForAutosave(ctx, server)
	readRegion := func() string { return inWorld(ctx, framework.Namespace, server, "cat world/"+mctest.RegionFile) }
	Eventually(ctx, readRegion).ShouldNot(Equal(readRegion()))

	By("making the next backup")
	runToEnd(ctx, "backup", server)
	Expect(autosaveIsOff(ctx, framework.Namespace, server)).To(BeFalse())
	Expect(players.ServerOf("Ada")).To(Equal(server))
	Expect(podUID(ctx, server)).To(Equal(pod))
}

func waitForAutosave(ctx context.Context, server string) {
	GinkgoHelper()
	Eventually(ctx, autosaveIsOff).WithArguments(framework.Namespace, server).WithPolling(time.Second).Should(BeFalse(), "autosave is off")
}

// killManagerDuringBackup expects the next manager to record the backup's success.
func killManagerDuringBackup(ctx context.Context, backup *frozenBackup) {
	killManager(ctx)
	Expect(autosaveIsOff(ctx, backup.namespace, backup.server)).To(BeTrue())
	Expect(backup.finish(ctx)).To(Succeed())
}

// killAgentDuringBackup expects the next agent to turn autosave on, so the copy must not count.
func killAgentDuringBackup(ctx context.Context, backup *frozenBackup) {
	killProcess(podUID(ctx, backup.server), "agent")
	waitForAutosave(ctx, backup.server)
	Expect(backup.finish(ctx)).To(MatchError(ContainSubstring("failed: AutosaveNotPaused: ")))
}

// killPodDuringBackup kills the pod's first process, which ends restic too. Nothing tells the agent,
// and restic's lock stays in the repository.
func killPodDuringBackup(ctx context.Context, backup *frozenBackup) {
	killProcess(backup.podUID, "agent")
	Expect(backup.finish(ctx)).To(MatchError(ContainSubstring("failed: Interrupted: ")))
}
