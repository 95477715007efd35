// SPDX-License-Identifier: Apache-2.0

package operator

import (
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

const (
	getHub      = "kubectl get servergroup hub -n minecraft"
	getSurvival = "kubectl get servergroup survival -n minecraft"
)

// repeatDelay is the pause before a command is repeated. Polling with kubectl would otherwise keep
// a core busy.
const repeatDelay = 400 * time.Millisecond

// startDocsCluster starts the cluster that the manual assumes. It has a manager, the namespace
// minecraft and a shell with kubectl. The options are applied before the manager starts.
func startDocsCluster(options ...func(*cluster)) *cluster {
	GinkgoHelper()
	c := startCluster(sampleNamespace)
	for _, option := range options {
		option(c)
	}
	c.startManager()
	c.workDir, c.pages = GinkgoTB().TempDir(), map[string]*page{}
	c.prepareShell()
	return c
}

// sampleNamespace returns the name of the namespace in config/samples, which BeforeSuite creates.
func sampleNamespace(*testenv.Env, testing.TB) string { return "minecraft" }

// prepareShell gives the shell kubectl and an administrator's kubeconfig.
func (c *cluster) prepareShell() {
	GinkgoHelper()
	assets := testenv.Assets(GinkgoTB())
	Expect(filepath.Join(assets, "kubectl")).To(BeAnExistingFile(), "run make kube-api-binaries")
	c.shellEnv = append(os.Environ(), "KUBECONFIG="+testenv.Kubeconfig(GinkgoTB(), c.Config), "KUBECACHEDIR="+kubectlCache,
		"PATH="+assets+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// run runs a shell command that must succeed, and returns its standard output.
func (c *cluster) run(command string) string {
	GinkgoHelper()
	stdout, stderr := c.tryRun(command)
	Expect(stderr).To(BeEmpty(), "running %s", command)
	return stdout
}

// tryRun runs a shell command and returns its standard output. If the command fails, the second
// result contains its standard error and exit status. Otherwise the second result is empty.
func (c *cluster) tryRun(command string) (string, string) {
	if c.lastCommand.Swap(command) == command {
		time.Sleep(repeatDelay)
	}
	shell := exec.CommandContext(ctx, "sh", "-c", command)
	shell.Dir, shell.Env = c.workDir, c.shellEnv
	var stdout, stderr strings.Builder
	shell.Stdout, shell.Stderr = &stdout, &stderr
	if err := shell.Run(); err != nil {
		fmt.Fprintf(&stderr, "%s: %v", command, err)
		return stdout.String(), stderr.String()
	}
	return stdout.String(), ""
}

// writeFile writes a file into the shell's working directory.
func (c *cluster) writeFile(name, content string) {
	GinkgoHelper()
	Expect(os.WriteFile(filepath.Join(c.workDir, name), []byte(content), 0o600)).To(Succeed())
}

// apply writes a manifest to a file and applies it.
func (c *cluster) apply(name, content string) {
	GinkgoHelper()
	c.writeFile(name, content)
	c.run("kubectl apply -f " + name)
}

// applySamples applies files from config/samples.
func (c *cluster) applySamples(files ...string) {
	GinkgoHelper()
	for _, file := range files {
		c.run("kubectl apply -f " + testenv.Path(GinkgoTB(), "config/samples", file))
	}
}

// installPlugin builds the kubectl plugin and adds it to the shell's PATH.
func (c *cluster) installPlugin() {
	GinkgoHelper()
	folder := filepath.Dir(testenv.Build(GinkgoTB(), "kubectl-spawnery", "./cmd/kubectl-spawnery"))
	c.shellEnv = append(c.shellEnv, "PATH="+folder+string(os.PathListSeparator)+testenv.Assets(GinkgoTB())+string(os.PathListSeparator)+os.Getenv("PATH"))
}

// row holds the cells of a table row by column name.
type row map[string]string

// waitForRow repeats a command until its table has a row with the given cells.
func (c *cluster) waitForRow(command string, cells row) {
	GinkgoHelper()
	Eventually(func() []row { return parseTable(c.run(command)) }).
		Should(ContainElement(SatisfyAll(hasCells(cells)...)), command)
}

func hasCells(cells row) []OmegaMatcher {
	var matchers []OmegaMatcher
	for column, cell := range cells {
		matchers = append(matchers, HaveKeyWithValue(column, cell))
	}
	return matchers
}

// parseTable parses a table that kubectl prints. The header line defines the columns.
func parseTable(output string) []row {
	lines := strings.Split(strings.TrimRight(output, "\n"), "\n")
	const gap = "   "
	offsets := map[string]int{}
	for offset, header := 0, lines[0]; header != ""; {
		column, tail, _ := strings.Cut(header, gap)
		offsets[column] = offset
		tail = strings.TrimLeft(tail, " ")
		offset, header = offset+len(header)-len(tail), tail
	}
	var rows []row
	for _, line := range lines[1:] {
		cells := row{}
		for column, offset := range offsets {
			if offset < len(line) {
				cells[column], _, _ = strings.Cut(line[offset:], gap)
			}
		}
		rows = append(rows, cells)
	}
	return rows
}

// fromNow returns the current time plus d, in RFC 3339 format.
func fromNow(d time.Duration) string { return time.Now().Add(d).UTC().Format(time.RFC3339) }
