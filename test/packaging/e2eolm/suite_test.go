// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"flag"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
	"github.com/spawnery/spawnery-operator/internal/testing/suite"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// timeout is the default limit for a wait. An installation takes about a quarter of it.
const timeout = 3 * time.Minute

var binDir = flag.String("bin", "", "absolute path of the folder with the built programs")

// tempDir exists until the suite ends.
var tempDir string

func TestOLMOnNode(t *testing.T) {
	suite.Run(t, "OLM on a node")
}

var _ = BeforeSuite(func() {
	Expect(*binDir).NotTo(BeEmpty(), "run this suite with `make e2e-olm`")
	EnforceDefaultTimeoutsWhenUsingContexts()
	SetDefaultEventuallyTimeout(timeout)
	SetDefaultEventuallyPollingInterval(250 * time.Millisecond)
	SetDefaultConsistentlyPollingInterval(250 * time.Millisecond)
	log.SetLogger(GinkgoLogr)
	tempDir = GinkgoTB().TempDir()
})

var _ = JustAfterEach(func(ctx SpecContext) {
	if CurrentSpecReport().Failed() && cluster != nil {
		printDiagnostics(ctx)
	}
})

// inBin returns the path of a built program or file.
func inBin(elements ...string) string {
	return filepath.Join(*binDir, filepath.Join(elements...))
}

func projectPath(path string) string {
	GinkgoHelper()
	return testenv.Path(GinkgoTB(), path)
}

// newDir creates a directory that exists until the suite ends.
func newDir() string {
	GinkgoHelper()
	dir, err := os.MkdirTemp(tempDir, "")
	Expect(err).NotTo(HaveOccurred())
	return dir
}

// newCommand returns a command that uses the test cluster and trusts the test registry.
func newCommand(ctx context.Context, program string, args ...string) *exec.Cmd {
	command := exec.CommandContext(ctx, program, args...)
	// operator-sdk keeps caches in its working directory, and kubectl in HOME.
	command.Dir = tempDir
	command.Env = []string{
		"PATH=" + strings.Join([]string{inBin("kube"), *binDir, os.Getenv("PATH")}, string(filepath.ListSeparator)),
		"HOME=" + tempDir,
		"KUBECONFIG=" + inCluster("kubeconfig"),
		"SSL_CERT_FILE=" + inCluster(imageregistry.CAFile),
	}
	return command
}

// run expects a command to succeed, and returns its output.
func run(command *exec.Cmd) string {
	GinkgoHelper()
	out, err := command.CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), "%s\n%s", command, out)
	return string(out)
}

func readFile(path string) []byte {
	GinkgoHelper()
	content, err := os.ReadFile(path)
	Expect(err).NotTo(HaveOccurred())
	return content
}
