// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/hack/release/store"
)

// projectRoot is relative, because the specs are defined before the suite is set up.
const projectRoot = "../../.."

// releases returns the released versions, lowest first.
func releases() []string {
	numbers, err := store.Releases(projectRoot + "/bundles")
	Expect(err).NotTo(HaveOccurred())
	return numbers
}

// previousRelease returns the last release before the working tree.
func previousRelease() string {
	earlier := slices.DeleteFunc(releases(), func(number string) bool { return number == workingVersion() })
	return earlier[len(earlier)-1]
}

func workingVersion() string { return strings.TrimSpace(string(readFile(projectRoot + "/VERSION"))) }

// buildRelease runs a script that builds a release from the git history.
func buildRelease(ctx context.Context, script, number string) {
	GinkgoHelper()
	By("building " + number)
	command := exec.CommandContext(ctx, projectPath(script), number)
	command.Env = append(os.Environ(), "BIN="+*binDir)
	run(command)
}

// publishAsLaterPatch publishes the version in a folder under a higher patch number.
func publishAsLaterPatch(ctx context.Context, folder, number string) version {
	GinkgoHelper()
	later := number[:strings.LastIndex(number, ".")] + ".99"
	return publish(ctx, folder, func(csv []byte) []byte { return bytes.ReplaceAll(csv, []byte(number), []byte(later)) })
}
