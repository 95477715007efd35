// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"cmp"
	"context"
	"fmt"
	"os/exec"
	"slices"
	"strings"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/testing/procstat"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// copyCost is the time of one command, and the most memory that it and a file server in a pod have had.
type copyCost struct {
	seconds       float64
	local, remote uint64
}

func measureCopy(ctx context.Context, line ...string) copyCost {
	GinkgoHelper()
	syscall.Sync()
	command := exec.CommandContext(ctx, line[0], append(line[1:], inNetwork, "--kubeconfig", *kubeconfig)...)
	command.Stderr = GinkgoWriter
	began, ended := time.Now(), make(chan error, 1)
	Expect(command.Start()).To(Succeed())
	go func() { ended <- command.Wait() }()
	for cost := (copyCost{}); ; {
		select {
		case err := <-ended:
			Expect(err).NotTo(HaveOccurred())
			cost.seconds = time.Since(began).Seconds()
			return cost
		case <-time.After(250 * time.Millisecond):
			usage, _ := procstat.Read(command.Process.Pid)
			cost.local, cost.remote = max(cost.local, usage.PeakResident), max(cost.remote, fileServerMemory())
		}
	}
}

var _ = Describe("The speed of files", Label("files", slowLabel, ownTargetLabel), orderContent, func() {
	It("is compared with kubectl cp", func(ctx SpecContext) {
		const server = "copied-0"
		createPersistentGroups(ctx, persistentGroup{name: "copied", replicas: 1, imageTag: "shell", env: []corev1.EnvVar{{Name: "PATH", Value: "/tmp:/bin"}}})
		// kubectl cp needs these programs in the game's container.
		inWorld(ctx, framework.Namespace, server, "ln -s /bin/busybox /tmp/tar && ln -s /bin/busybox /tmp/test")
		local := GinkgoT().TempDir()
		plugin := buildPlugin(ctx, local)
		lines := [][]string{
			{*kubectlPath, "cp", "-c", naming.ContainerServer, local + "/source", server + ":/data/theirs"},
			{plugin, "files", "put", server, local + "/source", "ours"},
			{*kubectlPath, "cp", "-c", naming.ContainerServer, server + ":/data/theirs", local + "/theirs"},
			{plugin, "files", "get", server, "ours", local + "/ours"},
		}
		var table strings.Builder
		table.WriteString("\n| files | direction | kubectl cp | files | ratio | plugin | in the pod |\n|---|---|--:|--:|--:|--:|--:|\n")
		for _, load := range []struct{ files, kibibytes, rounds int }{{10_000, 4, 3}, {128, 8 << 10, 1}, {1, 1 << 20, 1}} {
			runIn(ctx, local, fmt.Sprintf("rm -rf source; mkdir source; head -c %dK /dev/urandom | split -a 5 -b %dK - source/r.", load.files*load.kibibytes, load.kibibytes))
			costs := make([][]copyCost, len(lines))
			for range load.rounds {
				for i, line := range lines {
					costs[i] = append(costs[i], measureCopy(ctx, line...))
				}
				runIn(ctx, local, "diff -r source ours; rm -r ours theirs")
				inWorld(ctx, framework.Namespace, server, "rm -r ours theirs")
			}
			for i, direction := range []string{"up", "down"} {
				theirs, ours := medianCost(costs[2*i]), medianCost(costs[2*i+1])
				fmt.Fprintf(&table, "| %d of %d KiB | %s | %.1f s | %.1f s | %.2f | %.0f MiB | %.0f MiB |\n", load.files, load.kibibytes, direction,
					theirs.seconds, ours.seconds, ours.seconds/theirs.seconds, procstat.MiB(ours.local), procstat.MiB(ours.remote))
			}
		}
		AddReportEntry("copies beside a running game", table.String())
	})
})

func medianCost(costs []copyCost) copyCost {
	slices.SortFunc(costs, func(a, b copyCost) int { return cmp.Compare(a.seconds, b.seconds) })
	return costs[len(costs)/2]
}
