// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/testing/procstat"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var _ = Describe(backupSpecs+" in place", Label("backup"), orderBackups, func() {
	JustAfterEach(printRunsOnFailure)

	It("are restored with one command that keeps the current bans and can be undone", func(ctx SpecContext) {
		const group, server, show = "in-place", "in-place-0", "cat world/notes.txt banned-ips.json"
		createBackedUpGroup(ctx, persistentGroup{name: group, replicas: 1}, createRepositoryClaim(ctx, "in-place-repository"))
		inWorld(ctx, framework.Namespace, server, "echo castle >world/notes.txt && echo [] >banned-ips.json")
		runToEnd(ctx, "backup", server, "--keep", "season-1")
		inWorld(ctx, framework.Namespace, server, `echo crater >world/notes.txt && echo '[{"ip":"192.0.2.1"}]' >banned-ips.json`)
		runToEnd(ctx, "backup", server)
		kubectl(ctx, "delete", "mcbackup", "--all", inNetwork)
		Expect(spawnery(ctx, "backups", group)).To(MatchRegexp(`<none> +` + server + ` .* Kept as season-1`))

		undo := findIn(runToEnd(ctx, "restore", group, "--snapshot", "season-1", "--restart"), printedRestore)
		Expect(inWorld(ctx, framework.Namespace, server, show)).To(And(ContainSubstring("castle"), ContainSubstring("192.0.2.1")))
		Expect(spawnery(ctx, "backups", group)).To(MatchRegexp(`replaced-worlds/\S+ +` + server + ` .* OnClaim`))
		runToEnd(ctx, strings.Fields(undo)...)
		Expect(inWorld(ctx, framework.Namespace, server, show)).To(ContainSubstring("crater"))
	})
})

// plainRestore writes the newest snapshot over a claim, and does not verify it.
const plainRestore = `
apiVersion: v1
kind: Pod
metadata: {name: plain-restore, namespace: %s}
spec:
  restartPolicy: Never
  securityContext: {runAsUser: 1000, runAsGroup: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
  containers:
  - name: restic
    image: %s
    command: [restic, restore, latest, --tag=spawnery, --no-cache, --repo=/repository, --target=/world]
    envFrom: [{secretRef: {name: %s}}]
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    volumeMounts: [{name: world, mountPath: /world}, {name: repository, mountPath: /repository}]
  volumes: [{name: world, persistentVolumeClaim: {claimName: %s-data}}, {name: repository, persistentVolumeClaim: {claimName: %[3]s}}]
`

// The spec asserts no time.
var _ = Describe("The downtime of a restore", Label("backup", slowLabel, ownTargetLabel), func() {
	JustAfterEach(printRunsOnFailure)

	DescribeTable("is compared with stopping the game for restic", func(ctx SpecContext, gibibytes int) {
		group := fmt.Sprint("large", gibibytes)
		server, repository := group+"-0", createRepositoryClaim(ctx, group+"-repository")
		createBackedUpGroup(ctx, persistentGroup{name: group, replicas: 1}, repository)
		// Each region has 8 MiB that cannot be compressed, and players change one in sixteen.
		write := `i=0; while [ $i -lt %d ]; do head -c 8388608 /dev/urandom >world/region/r.$i.9.mca; i=$((i+%d)); done`
		play := func() { inWorld(ctx, framework.Namespace, server, fmt.Sprintf(write, 128*gibibytes, 16)) }
		// restic 0.14 does not overwrite a link.
		inWorld(ctx, framework.Namespace, server, "rm latest; "+fmt.Sprintf(write, 128*gibibytes, 1))
		mustRun := func(args ...string) string {
			out, err := spawnery(ctx, args...)
			Expect(err).NotTo(HaveOccurred())
			return out
		}
		mustRun("backup", server)

		play()
		theirs := measureOutage(ctx, server, func() {
			mustRun("stop", server)
			apply(ctx, fmt.Sprintf(plainRestore, framework.Namespace, resticImage, repository.ClaimName, server))
			kubectl(ctx, "wait", "pod/plain-restore", inNetwork, "--for=jsonpath={.status.containerStatuses[0].state.terminated}", "--timeout=10m")
			Expect(kubectl(ctx, "get", "pod/plain-restore", inNetwork, "-o=jsonpath={.status.containerStatuses[0].state.terminated.exitCode}")).To(Equal("0"))
			kubectl(ctx, "delete", "pod", "plain-restore", inNetwork, "--wait=false")
			mustRun("start", server)
		})
		play()
		ours := measureOutage(ctx, server, func() { mustRun("restore", server, "--restart") })
		AddReportEntry(fmt.Sprintf("%d GiB", gibibytes), fmt.Sprintf("restic: %v; restore --restart: %v; ratio %.2f", theirs, ours,
			ours.down.Seconds()/theirs.down.Seconds()))
	}, Entry("for 1 GiB", 1, SpecTimeout(10*time.Minute)), Entry("for 10 GiB", 10, SpecTimeout(30*time.Minute)))
})

// outage is what a command has cost. agent and restic are the most memory that one such process has had.
type outage struct {
	down, total   time.Duration
	agent, restic uint64
}

func (o outage) String() string {
	return fmt.Sprintf("down %.1f s of %.1f s, agent %.0f MiB, restic %.0f MiB", o.down.Seconds(), o.total.Seconds(), procstat.MiB(o.agent),
		procstat.MiB(o.restic))
}

// measureOutage returns the time during an action in which a world has no Server that is Ready.
func measureOutage(ctx context.Context, name string, action func()) outage {
	syscall.Sync()
	var cost outage
	began, done := time.Now(), make(chan struct{})
	go func() {
		defer GinkgoRecover()
		defer close(done)
		action()
	}()
	for last := began; ; last = time.Now() {
		select {
		case <-done:
			cost.total = time.Since(began)
			return cost
		case <-time.After(100 * time.Millisecond):
		}
		server, err := cluster.Server(ctx, name)
		cost.agent, cost.restic = max(cost.agent, fileServerMemory(), peakMemory("agent\x00restore\x00")), max(cost.restic, peakMemory("restic\x00"))
		if err != nil || server == nil || server.Status.Phase != v1alpha1.ServerReady || server.DeletionTimestamp != nil {
			cost.down += time.Since(last)
		}
	}
}

// peakMemory returns the most memory of a process whose command line has a text.
func peakMemory(text string) uint64 {
	var most uint64
	names, _ := filepath.Glob("/proc/[0-9]*")
	for _, name := range names {
		var pid int
		if line, _ := os.ReadFile(name + "/cmdline"); strings.Contains(string(line), text) && errorOf(fmt.Sscanf(name, "/proc/%d", &pid)) == nil {
			usage, _ := procstat.Read(pid)
			most = max(most, usage.PeakResident)
		}
	}
	return most
}

func fileServerMemory() uint64 { return peakMemory("/agent\x00files\x00") }
