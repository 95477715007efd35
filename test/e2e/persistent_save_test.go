// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	slowSaveGroupName = "slow-save"
	slowSaveServer    = slowSaveGroupName + "-0"
	levelFile         = "/data/world/level.dat"

	// defaultGracePeriod is Kubernetes' default for terminationGracePeriodSeconds.
	defaultGracePeriod = 30 * time.Second

	// terminationFormat is a JSONPath template. It prints a pod's UID, deletion deadline and grace
	// period, and the time and code of the game's exit.
	terminationFormat = `{.metadata.uid} {.metadata.deletionTimestamp} {.metadata.deletionGracePeriodSeconds} ` +
		`{.status.containerStatuses[?(@.name=="server")].state.terminated.finishedAt} ` +
		`{.status.containerStatuses[?(@.name=="server")].state.terminated.exitCode}{"\n"}`
)

// slowSaveGracePeriod returns the termination grace period of the slow-save group, which is 1.8
// times the duration of the save.
func slowSaveGracePeriod() time.Duration { return *saveDuration * 9 / 5 }

// slowSaveGroup returns a group whose game saves slowly. The first process of its image is a shell
// that ignores SIGTERM.
func slowSaveGroup() persistentGroup {
	return persistentGroup{
		name: slowSaveGroupName, replicas: 1, imageTag: "shell",
		graceSeconds: int(slowSaveGracePeriod().Seconds()),
		env:          []corev1.EnvVar{{Name: "SAVE_TAKES", Value: saveDuration.String()}},
	}
}

// slowSave watches the termination of a pod that saves its world while other specs run.
type slowSave struct {
	podUID string
	claim  *corev1.PersistentVolumeClaim

	// stopWatching ends two background kubectl commands. gameLog and podUpdates then each deliver
	// the output of one command.
	stopWatching        context.CancelFunc
	gameLog, podUpdates <-chan string
}

// startSlowSave lets a player join, so that the world has an unsaved change, and then deletes the
// server's pod.
func startSlowSave(ctx context.Context) *slowSave {
	GinkgoHelper()
	players := startScenario(ctx)
	joinGroup(ctx, players, "Wilma", slowSaveGroupName)
	players.Leave("Wilma")
	level, err := execInGame(ctx, slowSaveServer, "cat", levelFile)
	Expect(err).To(HaveOccurred(), "the world was already saved: %s", level)

	save := &slowSave{podUID: podUID(ctx, slowSaveServer), claim: getClaim(ctx, slowSaveServer)}
	// Detach the watches from ctx, because a later spec reads their output.
	watchCtx, cancel := context.WithCancel(context.WithoutCancel(ctx))
	save.stopWatching = cancel
	save.gameLog = kubectlInBackground(watchCtx, "logs", "-f", slowSaveServer, inNetwork, "-c", naming.ContainerServer, "--timestamps")
	save.podUpdates = kubectlInBackground(watchCtx, "get", "pod", slowSaveServer, inNetwork, "--watch", "-o", "jsonpath="+terminationFormat)
	kubectl(ctx, "delete", "pod", slowSaveServer, inNetwork, "--wait=false")
	return save
}

// kubectlInBackground runs kubectl until it exits or ctx ends, and then sends its output.
func kubectlInBackground(ctx context.Context, args ...string) <-chan string {
	output := make(chan string, 1)
	go func() {
		out, _ := cluster.Kubectl(ctx, "", args...)
		output <- out
	}()
	return output
}

// expectFinished waits for the server's next pod. It checks that the old game exited in time and
// saved its world.
func (s *slowSave) expectFinished(ctx context.Context) {
	GinkgoHelper()
	waitForNewPod(ctx, slowSaveServer, s.podUID)
	s.stopWatching()
	gameLog, podUpdates := <-s.gameLog, <-s.podUpdates
	DeferCleanup(func() {
		if CurrentSpecReport().Failed() {
			GinkgoWriter.Printf("Log of the game:\n%s\nUpdates of its pod:\n%s\n", lastLines(gameLog), lastLines(podUpdates))
		}
	})

	elapsed, exitCode := s.parseTermination(podUpdates)
	GinkgoWriter.Printf("the game exited with code %d, %.0f s after its pod was deleted\n", exitCode, elapsed.Seconds())
	Expect(elapsed).To(SatisfyAll(
		BeNumerically(">=", *saveDuration),
		BeNumerically(">", defaultGracePeriod),
		BeNumerically("<", slowSaveGracePeriod()),
	))
	Expect(exitCode).To(BeZero(), "exit code of the game")
	Expect(gameLog).To(ContainSubstring("Saved the game"))

	content, err := execInGame(ctx, slowSaveServer, "cat", levelFile)
	Expect(err).NotTo(HaveOccurred())
	var level struct{ Joins int }
	Expect(json.Unmarshal([]byte(content), &level)).To(Succeed())
	Expect(level.Joins).To(Equal(1), "join count in %s", content)
	expectSameClaim(ctx, s.claim)
}

// parseTermination returns the time from the pod's deletion to the game's exit, and the exit code.
func (s *slowSave) parseTermination(podUpdates string) (time.Duration, int) {
	GinkgoHelper()
	for line := range strings.Lines(podUpdates) {
		var uid, deadlineText, finishedText string
		var graceSeconds, exitCode int
		if _, err := fmt.Sscan(line, &uid, &deadlineText, &graceSeconds, &finishedText, &exitCode); err != nil || uid != s.podUID {
			continue
		}
		deadline, err := time.Parse(time.RFC3339, deadlineText)
		Expect(err).NotTo(HaveOccurred())
		finished, err := time.Parse(time.RFC3339, finishedText)
		Expect(err).NotTo(HaveOccurred())
		deleted := deadline.Add(-time.Duration(graceSeconds) * time.Second)
		return finished.Sub(deleted), exitCode
	}
	Fail("no update of the pod shows the game's exit:\n" + podUpdates)
	return 0, 0
}
