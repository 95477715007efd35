// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/loopback"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

// oldProperties is what itzg's image would write for the variables of the old servers.
const oldProperties = `online-mode=false\nwhite-list=false\nlevel-name=island\n`

// oldStatefulSet runs the double in place of itzg's image, and its init container does the work of
// the image's scripts. It deletes its claim when it is scaled down.
const oldStatefulSet = `
apiVersion: apps/v1
kind: StatefulSet
metadata: {name: old}
spec:
  persistentVolumeClaimRetentionPolicy: {whenDeleted: Delete, whenScaled: Delete}
  selector: {matchLabels: {app: old}}
  template:
    metadata: {labels: {app: old}}
    spec:
      securityContext: {runAsUser: 1234, runAsGroup: 3000, fsGroup: 2000}
      initContainers:
      - name: files
        image: spawnery.test/busybox:1
        command: [sh, -c, "cd /data; [ -e eula.txt ] || printf '` + oldProperties + `' > server.properties; echo eula=true > eula.txt"]
        volumeMounts: [{name: world, mountPath: /data, subPath: server}]
      containers:
      - name: game
        image: spawnery.test/double:dev
        env:
        - {name: EULA, value: "TRUE"}
        - {name: ONLINE_MODE, value: "false"}
        - {name: RCON_PASSWORD, value: a secret}
        volumeMounts: [{name: world, mountPath: /data, subPath: server}]
  volumeClaimTemplates:
  - metadata: {name: world, annotations: {volumeType: local}}
    spec:
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 16Mi}}
---
apiVersion: v1
kind: Service
metadata: {name: old}
spec:
  type: NodePort
  selector: {app: old}
  ports: [{port: 25565, nodePort: 30593}]
`

const oldComposeFile = `
services:
  old:
    image: spawnery.test/double:dev
    environment: {EULA: "TRUE", ONLINE_MODE: "false", SERVER_PORT: %s, UID: 1234}
    ports: ["25565:%[1]s"]
    volumes: ["./my world:/data", "./plugins:/plugins"]
`

// move is an owner's terminal during a move.
type move struct {
	folder, namespace string
	// instructions is what convert has printed on stderr.
	instructions string
	// commit carries out a task that begins with "In Git".
	commit func(step string)
}

// newMove builds the plugin, and puts it on the PATH beside kubectl and a docker that only records its arguments.
func newMove(ctx context.Context, namespace string) *move {
	GinkgoHelper()
	m := &move{folder: GinkgoT().TempDir(), namespace: namespace}
	buildPlugin(ctx, m.folder)
	m.write("docker", "#!/bin/sh\necho \"$*\" >> docker.log\n")
	DeferCleanup(func(ctx context.Context) {
		kubectl(ctx, "delete", "servergroup,proxygroup,network", "--all", "-n", namespace, "--cascade=foreground", timeoutArg)
		kubectl(ctx, "delete", "namespace", namespace, "--ignore-not-found", "--timeout=2m")
	})
	return m
}

func (m *move) write(name, content string) {
	GinkgoHelper()
	path := filepath.Join(m.folder, name)
	Expect(os.MkdirAll(filepath.Dir(path), 0o750)).To(Succeed())
	Expect(os.WriteFile(path, []byte(content), 0o750)).To(Succeed())
}

func (m *move) run(ctx context.Context, line string) string {
	GinkgoHelper()
	out, err := m.try(ctx, line)
	Expect(err).NotTo(HaveOccurred(), "%s\n%s", line, out)
	return out
}

func (m *move) command(ctx context.Context, line string) *exec.Cmd {
	GinkgoHelper()
	config, err := filepath.Abs(*kubeconfig)
	Expect(err).NotTo(HaveOccurred())
	programs, err := filepath.Abs(filepath.Dir(*kubectlPath))
	Expect(err).NotTo(HaveOccurred())
	command := exec.CommandContext(ctx, "sh", "-c", line)
	command.Dir = m.folder
	command.Env = append(os.Environ(), "KUBECONFIG="+config, "PATH="+m.folder+":"+programs+":"+filepath.Dir(programs)+":"+os.Getenv("PATH"))
	return command
}

func (m *move) try(ctx context.Context, line string) (string, error) {
	GinkgoHelper()
	out, err := m.command(ctx, line).CombinedOutput()
	GinkgoWriter.Printf("$ %s\n%s", line, out)
	return string(out), err
}

// follow runs the printed commands below a title, and makes the commits that they ask for. A spec waits less long.
func (m *move) follow(ctx context.Context, title string) {
	GinkgoHelper()
	By("following the steps: " + title)
	_, part, found := strings.Cut(m.instructions, title)
	Expect(found).To(BeTrue(), m.instructions)
	part, _, _ = strings.Cut(part, "\n\n")
	for line := range strings.Lines(strings.ReplaceAll(part, " --yes -n", " --yes --timeout=3m -n")) {
		command, isCommand := strings.CutPrefix(line, "     ")
		if !isCommand {
			continue
		}
		out, err := m.try(ctx, command)
		if err != nil {
			Expect(m.commitAll(out)).To(BeTrue(), "%s\n%s", command, out)
			out = m.run(ctx, command)
		}
		m.commitAll(out)
	}
}

// commitAll reports whether migrate has asked for a commit.
func (m *move) commitAll(out string) bool {
	tasks := regexp.MustCompile(`(?m)^  - In Git, (.*)`).FindAllStringSubmatch(out, -1)
	for _, task := range tasks {
		m.commit(task[1])
	}
	return len(tasks) > 0
}

// nodeAddress returns the address of a node port on the node of the game.
func (m *move) nodeAddress(ctx context.Context, service string) string {
	GinkgoHelper()
	return net.JoinHostPort(
		kubectl(ctx, "get", "pod", "--field-selector=status.phase=Running", "-n", m.namespace, "-o", "jsonpath={.items[0].status.hostIP}"),
		kubectl(ctx, "get", "service", service, "-n", m.namespace, "-o", "jsonpath={.spec.ports[0].nodePort}"))
}

// visit joins a server as soon as it answers, leaves again, and returns the world's join count.
func visit(ctx context.Context, address string) int {
	GinkgoHelper()
	players := newPlayers(address)
	defer players.Leave()
	// The game throttles logins, and each refused attempt starts the wait again.
	Eventually(ctx, func() error { return players.JoinBots(ctx, timeout, "Ida") }).WithTimeout(timeout).WithPolling(5 * time.Second).Should(Succeed())
	ctx, cancel := context.WithTimeout(ctx, timeout)
	defer cancel()
	joins := 0
	Expect(errorOf(players.Bot("Ida").WaitLine(ctx, func(line string) bool {
		_, err := fmt.Sscanf(line, framework.JoinCountFormat, &joins)
		return err == nil
	}))).To(Succeed())
	return joins
}

// visitFolder runs the double on a folder for one visit, as Docker would.
func visitFolder(ctx context.Context, folder, address string) int {
	GinkgoHelper()
	running, stop := context.WithCancel(ctx)
	stopped := make(chan error, 1)
	go func() {
		stopped <- mctest.Program{Directory: folder, Getenv: os.Getenv, Name: "old", Console: strings.NewReader(""), Log: GinkgoWriter}.Run(running)
	}()
	defer func() {
		stop()
		Expect(<-stopped).To(Succeed())
	}()
	return visit(ctx, address)
}

var _ = Describe("The steps of kubectl spawnery convert", Label("import", slowLabel), func() {
	It("move a StatefulSet in and back out, also when they are repeated", func(ctx SpecContext) {
		m := newMove(ctx, "from-statefulset")
		m.write("old.yaml", oldStatefulSet)
		m.run(ctx, "kubectl create namespace from-statefulset && kubectl apply -n from-statefulset -f old.yaml")
		kubectl(ctx, "rollout", "status", "statefulset/old", "-n", m.namespace, timeoutArg)
		address := m.nodeAddress(ctx, "old")
		Expect(visit(ctx, address)).To(Equal(1))

		const convert = "kubectl get statefulset,service,netpol,pvc -n from-statefulset -o yaml | " +
			"kubectl spawnery convert - --only old --online-mode=false > spawnery.yaml"
		m.instructions = m.run(ctx, convert)
		m.follow(ctx, "To move in")
		Expect(visit(ctx, address)).To(Equal(2))
		Expect(kubectl(ctx, "get", "pod", "old-0", "-n", m.namespace, "-o",
			"jsonpath={.metadata.ownerReferences[0].kind} {.spec.securityContext.runAsUser}")).To(Equal("Server 1234"))
		Expect(m.run(ctx, "tar -tf old-backup.*.tar")).To(ContainSubstring("island/"))

		By("converting again, which replaces the steps")
		manifest := m.run(ctx, "cat spawnery.yaml")
		m.instructions = m.run(ctx, convert)
		Expect(m.run(ctx, "cat spawnery.yaml")).To(Equal(manifest))
		m.follow(ctx, "To move in")
		m.follow(ctx, "To go back")
		m.follow(ctx, "To go back")
		Expect(visit(ctx, address)).To(Equal(3))
	})

	It("move a Compose file and a folder in and back out, also when they are repeated", func(ctx SpecContext) {
		m := newMove(ctx, "from-compose")
		folder, address := filepath.Join(m.folder, "my world"), loopback.Address()
		host, port, err := net.SplitHostPort(address)
		Expect(err).NotTo(HaveOccurred())
		m.write("compose.yaml", fmt.Sprintf(oldComposeFile, port))
		m.write("disk/shop.txt", "prices")
		m.run(ctx, "ln -s disk plugins")
		m.write("my world/eula.txt", "eula=true\n")
		m.run(ctx, "printf '"+oldProperties+"' > 'my world/server.properties'")
		m.run(ctx, fmt.Sprintf(`printf '\nserver-ip=%s\nserver-port=%s\nmanagement-server-enabled=false\n' >> 'my world/server.properties'`, host, port))
		Expect(visitFolder(ctx, folder, address)).To(Equal(1))

		m.instructions = m.run(ctx, "kubectl spawnery convert compose.yaml -n from-compose --only old --online-mode=false "+
			"--expose NodePort --size 16Mi > spawnery.yaml")
		By("giving up before the new server starts, and changing the old server's files")
		m.write("my world/island/removed.txt", "")
		m.write("my world/arena/level.dat", "")
		const migrate = "kubectl spawnery migrate compose.yaml -n from-compose --only old --online-mode=false --expose NodePort --size 16Mi --yes"
		Expect(m.run(ctx, "sed s/double:dev/double:missing/ spawnery.yaml > broken.yaml && ! "+migrate+" -f broken.yaml --timeout 15s")).
			To(SatisfyAll(ContainSubstring("stopped waiting for servergroup/old"), ContainSubstring("To go back: ")))
		m.run(ctx, "rm 'my world/island/removed.txt'")

		m.follow(ctx, "To move in")
		Expect(visit(ctx, m.nodeAddress(ctx, "old-game"))).To(Equal(2))

		m.follow(ctx, "To move in")
		m.follow(ctx, "To go back")
		m.follow(ctx, "To go back")
		Expect(filepath.Join(folder, "island/removed.txt")).NotTo(BeAnExistingFile())
		Expect(visitFolder(ctx, folder, address)).To(Equal(3))
		Expect(m.run(ctx, "tail -n 1 docker.log && cat 'my world/.mounts/plugins/shop.txt'")).To(Equal("compose -f compose.yaml start old\nprices"))

		By("moving in again")
		m.follow(ctx, "To move in")
		Expect(visit(ctx, m.nodeAddress(ctx, "old-game"))).To(Equal(4))

		By("refusing to choose between two worlds")
		m.write("my world/island/house.txt", "")
		Expect(m.run(ctx, "! "+migrate+" && ! "+migrate+" --rollback")).To(ContainSubstring("--keep old=new"))
	})
})
