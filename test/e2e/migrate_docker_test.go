// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/procstat"
)

// startEngine runs a real Docker engine until the container of specs ends, and returns the path of its client.
func startEngine(ctx context.Context) string {
	GinkgoHelper()
	// The folder of a spec would be too long for a socket.
	folder, err := os.MkdirTemp("", "docker")
	Expect(err).NotTo(HaveOccurred())
	engine := exec.CommandContext(context.WithoutCancel(ctx), filepath.Join(repoRoot, "hack/docker-engine.sh"), folder)
	engine.Env, engine.Stdout, engine.Stderr = append(os.Environ(), "BIN=bin"), GinkgoWriter, GinkgoWriter
	Expect(engine.Start()).To(Succeed())
	DeferCleanup(func() {
		Expect(engine.Process.Signal(syscall.SIGTERM)).To(Succeed())
		_ = engine.Wait()
		Expect(os.RemoveAll(folder)).To(Succeed())
	})
	client := filepath.Join(folder, "docker")
	Eventually(ctx, func() error { return errorOf(os.Stat(client)) }).WithTimeout(5 * time.Minute).Should(Succeed())
	return client
}

// dockerHost is an owner's terminal beside a real engine. The Compose project has the name of the namespace.
type dockerHost struct {
	*move

	flags string
}

func newDockerHost(ctx context.Context, client, namespace string) dockerHost {
	GinkgoHelper()
	h := dockerHost{newMove(ctx, namespace), " compose.yaml -n " + namespace + " --online-mode=false --image spawnery.test/double:paper --size 64Mi"}
	h.write("docker", "#!/bin/sh\nexec "+client+` "$@"`)
	h.write(".env", "COMPOSE_PROJECT_NAME="+namespace)
	DeferCleanup(func(ctx context.Context) { h.run(ctx, "docker ps --all --quiet | xargs -r docker rm --force") })
	return h
}

func (h dockerHost) compose(mounts, more string) {
	h.write("compose.yaml", `{volumes: {data: {}}, services: {mc: {image: "itzg/minecraft-server:java21", network_mode: none, volumes: [`+mounts+`], `+
		`environment: {EULA: "true", ONLINE_MODE: "false", VERSION: 1.21.4, MEMORY: 64M, STOP_DURATION: "3"}, `+more+`}}}`)
}

// up writes a world into the folder data. With a volume, it copies the world there.
func (h dockerHost) up(ctx context.Context, compose string) {
	GinkgoHelper()
	world := map[string]string{"eula.txt": "eula=true", "server.properties": "online-mode=false", "world/house.txt": "one floor", "mods/old.txt": ""}
	for name, content := range world {
		h.write("data/"+name, content)
	}
	h.run(ctx, "chown -R 1000:1000 data && "+compose+" create && if grep -q '\\[data:' compose.yaml; then tar -c -C data . | "+compose+" cp - mc:/data; fi")
	h.run(ctx, compose+" start && timeout 60 sh -c 'until "+compose+" logs | grep -q Done..[0-9]; do sleep 0.5; done'")
	h.run(ctx, "kubectl spawnery convert"+h.flags+" > spawnery.yaml")
}

func (h dockerHost) migrate(flags string) string {
	return "kubectl spawnery migrate" + h.flags + " --yes --timeout 3m " + flags
}

// refuses also checks that the containers stay as they are.
func (h dockerHost) refuses(ctx context.Context, flags, want string) {
	GinkgoHelper()
	before := h.run(ctx, "docker ps --quiet")
	Expect(h.run(ctx, "! "+h.migrate(flags))).To(ContainSubstring(want))
	Expect(h.run(ctx, "docker ps --quiet")).To(Equal(before))
}

// oldFile needs a container that runs.
func (h dockerHost) oldFile(ctx context.Context, name string) string {
	GinkgoHelper()
	return h.run(ctx, "docker cp $(docker compose ps --quiet mc):/data/"+name+" - | tar -xO")
}

var _ = Describe("kubectl spawnery migrate with a real Docker engine", Label("docker", slowLabel), Ordered, ContinueOnFailure, func() {
	var client string
	BeforeAll(func(ctx SpecContext) { client = startEngine(ctx) })

	DescribeTable("returns a whole world to a mounted file and to", func(ctx SpecContext, namespace, data string) {
		h := newDockerHost(ctx, client, namespace)
		h.run(ctx, "printf [] > ops.json")
		h.compose(data+":/data, ./ops.json:/data/ops.json", "restart: always")
		h.up(ctx, "docker compose")
		h.run(ctx, h.migrate(""))
		h.write("new/world/house.txt", "three floors")
		h.write("new/ops.json", "[ ]")
		h.write("new/mods/new.txt", "")
		for _, command := range []string{"stop mc", "files put mc new/. /", "files rm mc mods/old.txt"} {
			h.run(ctx, "kubectl spawnery "+command+" -n "+namespace)
		}

		By("refusing what the stand-in of the unit tests refuses")
		Expect(h.run(ctx, "! tar -c -C new ops.json | docker compose cp - mc:/data")).To(ContainSubstring("device or resource busy"))
		h.write("other/mods", "")
		Expect(h.run(ctx, "! tar -c -C other mods | docker compose cp - mc:/data")).To(ContainSubstring("cannot overwrite directory"))

		for _, step := range []struct{ flags, house, ops, mod string }{{"", "three floors", "[ ]", "new"}, {"--keep mc=old", "one floor", "[]", "old"}} {
			h.run(ctx, h.migrate("--rollback "+step.flags))
			Expect(h.oldFile(ctx, "world/house.txt") + h.oldFile(ctx, "ops.json")).To(Equal(step.house + step.ops))
			Expect(strings.Fields(h.run(ctx, "docker cp $(docker compose ps --quiet mc):/data/mods - | tar -t"))).To(ConsistOf("mods/", "mods/"+step.mod+".txt"))
		}
		h.run(ctx, h.migrate("")+" && "+h.migrate("--finalize"))
		Expect(h.run(ctx, "docker ps --all --quiet; kubectl spawnery files cat mc world/house.txt -n "+namespace)).To(Equal("one floor"))
	}, Entry("a folder", "docker-folder", "./data"), Entry("a volume", "docker-volume", "data"))

	It("moves only what runs", func(ctx SpecContext) {
		h := newDockerHost(ctx, client, "docker-differs")
		h.compose("data:/data", "")
		h.up(ctx, "docker compose -p stack")
		h.refuses(ctx, "", "COMPOSE_PROJECT_NAME to stack")
		h.run(ctx, "docker compose -p stack stop && docker compose create")
		h.refuses(ctx, "", "contain no world")
		h.run(ctx, "docker compose down && docker compose -p stack down && cp -a data ssd")
		h.compose("./data:/data", "")
		for override, want := range map[string]string{"volumes: [./ssd:/data]": "the mount /data", "environment: {LEVEL: other}": "the variables LEVEL"} {
			h.write("prod.yaml", "services: {mc: {"+override+"}}")
			h.up(ctx, "docker compose -f compose.yaml -f prod.yaml")
			h.refuses(ctx, "", want)
		}
		By("following the advice")
		h.run(ctx, "docker compose -f compose.yaml -f prod.yaml config > merged.yaml && mv merged.yaml compose.yaml")
		h.run(ctx, "kubectl spawnery convert"+h.flags+" > spawnery.yaml && "+h.migrate("--dry-run"))
	})

	It("stops at a game that was killed while it saved, and at a converted world", func(ctx SpecContext) {
		h := newDockerHost(ctx, client, "docker-killed")
		h.compose("./data:/data", `entrypoint: [/double, -paper=saving=40s]`)
		h.up(ctx, "docker compose")
		h.compose("./data:/data", "")
		h.run(ctx, "kubectl spawnery convert"+h.flags+" > spawnery.yaml")
		Expect(h.run(ctx, "! "+h.migrate(""))).To(ContainSubstring("exit code 255"))
		h.run(ctx, "sed -i s/1.21.4/1.21.8/ spawnery.yaml && "+h.migrate("--keep mc=old"))
		h.refuses(ctx, "--rollback", "from Minecraft 1.21.8, but mc runs 1.21.4")
		h.run(ctx, "sed -i s/1.21.4/1.21.8/ compose.yaml")
		h.refuses(ctx, "--rollback", "docker compose -f compose.yaml create mc")
		h.run(ctx, "docker compose -f compose.yaml create mc && "+h.migrate("--rollback"))
		Expect(h.oldFile(ctx, "world/house.txt")).To(Equal("one floor"))
	})
})

// timeDowntime runs a move. It returns the time from the stop until the new server is ready, and the peak memory.
func (h dockerHost) timeDowntime(ctx context.Context) copyCost {
	GinkgoHelper()
	command := h.command(ctx, "exec kubectl-spawnery"+strings.TrimPrefix(h.migrate(""), "kubectl spawnery"))
	out, err := command.StdoutPipe()
	Expect(err).NotTo(HaveOccurred())
	command.Stderr = GinkgoWriter
	Expect(command.Start()).To(Succeed())
	ended := make(chan float64, 1)
	go func() {
		var stopped, ready time.Time
		for lines := bufio.NewScanner(out); lines.Scan(); GinkgoWriter.Println(time.Now().Format("04:05.0"), lines.Text()) {
			if strings.Contains(lines.Text(), "The downtime starts here") {
				stopped = time.Now()
			} else if lines.Text() == "The new server is ready." {
				ready = time.Now()
			}
		}
		ended <- ready.Sub(stopped).Seconds()
	}()
	for cost := (copyCost{}); ; {
		select {
		case cost.seconds = <-ended:
			Expect(command.Wait()).To(Succeed())
			return cost
		case <-time.After(250 * time.Millisecond):
			usage, _ := procstat.Read(command.Process.Pid)
			cost.local, cost.remote = max(cost.local, usage.PeakResident), max(cost.remote, fileServerMemory())
		}
	}
}

var _ = Describe("The downtime of a move", Label("docker", slowLabel, ownTargetLabel), func() {
	It("is compared with tar, kubectl exec and one start", func(ctx SpecContext) {
		client := startEngine(ctx)
		var table strings.Builder
		table.WriteString("\n| world | tar and exec | one start | migrate | ratio | plugin | in the pod |\n|---|--:|--:|--:|--:|--:|--:|\n")
		for _, mebibytes := range []int{160, 1638} {
			h := newDockerHost(ctx, client, fmt.Sprint("downtime-", mebibytes))
			h.flags = strings.NewReplacer("double:paper", "double:shell", "64Mi", "4Gi").Replace(h.flags)
			h.compose("./data:/data", "")
			h.run(ctx, "mkdir -p data/world/region")
			h.run(ctx, fmt.Sprintf("head -c %dM /dev/urandom | split -b 4M -d -a 3 --additional-suffix .0.mca - data/world/region/r.1", mebibytes))
			h.up(ctx, "docker compose")
			timed := func(line string) float64 {
				syscall.Sync()
				began := time.Now()
				h.run(ctx, line)
				return time.Since(began).Seconds()
			}
			syscall.Sync()
			ours, in := h.timeDowntime(ctx), " -n "+h.namespace
			copying := timed("tar -c data | kubectl exec -i mc-0 -c server" + in + " -- /bin/busybox tar -x -C /data")
			h.run(ctx, "kubectl spawnery stop mc"+in)
			starting := timed("kubectl spawnery start mc" + in + " && kubectl wait server/mc-0 --for=condition=Ready --timeout 3m" + in)
			fmt.Fprintf(&table, "| %d MiB | %.1f s | %.1f s | %.1f s | %.2f | %.0f MiB | %.0f MiB |\n",
				mebibytes, copying, starting, ours.seconds, ours.seconds/(copying+starting), procstat.MiB(ours.local), procstat.MiB(ours.remote))
		}
		AddReportEntry("the downtime of a move", table.String())
	})
})
