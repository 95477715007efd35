// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"bytes"
	"context"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	semantic "k8s.io/apimachinery/pkg/util/version"

	"github.com/spawnery/spawnery-operator/hack/release/store"
)

// projectRoot is relative, because the specs are defined before the suite is set up.
const projectRoot = "../../.."

// origin is a version that an upgrade starts from.
type origin struct {
	// name is the number of a stored release, or a commit that counts as a release.
	name string
	// number is the version under which the test publishes it.
	number string
	// ownNumber is the version in a commit's bundle. It is that of the next release, so OLM would
	// never upgrade the commit to that release.
	ownNumber string
}

var (
	commit615ca04 = origin{name: "615ca04", number: "0.1.1", ownNumber: "0.2.0"}
	commit12d35fd = origin{name: "12d35fd", number: "0.2.1", ownNumber: "0.3.0"}
)

// listOrigins returns the two commits and the releases before the working tree, lowest first.
func listOrigins() []origin {
	numbers, err := store.Versions(projectRoot + "/bundles")
	Expect(err).NotTo(HaveOccurred())
	origins := []origin{commit615ca04, commit12d35fd}
	for _, number := range numbers {
		if release := (origin{name: number, number: number}); before(workingVersion())(release) {
			origins = append(origins, release)
		}
	}
	slices.SortFunc(origins, func(a, b origin) int { return a.compare(b.number) })
	return origins
}

func workingVersion() string { return strings.TrimSpace(string(readFile(projectRoot + "/VERSION"))) }

// lastOfEarlierMinor returns the highest origin with a lower major or minor version than newest.
func lastOfEarlierMinor(origins []origin, newest origin) origin {
	firstOfMinor := semantic.MustParseSemantic(newest.number).WithPatch(0).String()
	return origins[slices.IndexFunc(origins, since(firstOfMinor))-1]
}

func (o origin) compare(number string) int {
	order, err := semantic.MustParseSemantic(o.number).Compare(number)
	Expect(err).NotTo(HaveOccurred())
	return order
}

func since(number string) func(origin) bool {
	return func(o origin) bool { return o.compare(number) >= 0 }
}

func before(number string) func(origin) bool {
	return func(o origin) bool { return o.compare(number) < 0 }
}

func only(number string) func(origin) bool {
	return func(o origin) bool { return o.number == number }
}

// build builds the image and the bundle from the git history, and the kubectl plugin if a step uses it.
func (o origin) build(ctx context.Context) {
	GinkgoHelper()
	By("building " + o.name)
	command := exec.CommandContext(ctx, projectPath("hack/e2e-olm-origin.sh"), o.name)
	command.Env = append(os.Environ(), "BIN="+*binDir)
	if since(firstWithFiles)(o) {
		command.Args = append(command.Args, "plugin")
	}
	run(command)
}

func (o origin) publish(ctx context.Context) version {
	GinkgoHelper()
	if o.ownNumber == "" {
		return publish(ctx, inBin("released", o.name), nil)
	}
	folder := inBin("e2e-olm", o.name)
	if o == commit615ca04 {
		folder = withoutCostlyRule(folder)
	}
	return publish(ctx, folder, func(csv []byte) []byte {
		return bytes.ReplaceAll(csv, []byte(o.ownNumber), []byte(o.number))
	})
}

// withoutCostlyRule returns a copy of a version whose ServerGroup CRD lacks one validation rule. Kubernetes 1.34
// estimates that rule's cost above its budget, and refuses the CRD. The rule does not affect what is stored.
func withoutCostlyRule(folder string) string {
	GinkgoHelper()
	folder = copyDir(folder)
	file := filepath.Join(folder, "bundle", "manifests", "spawnery.cloud_servergroups.yaml")
	content := readFile(file)
	rule := regexp.MustCompile(`(?s) *- message: a layer must not be a claim of the group's own worlds\n.*?-data\$'\)\)\n`)
	Expect(rule.FindAll(content, -1)).To(HaveLen(1))
	Expect(os.WriteFile(file, rule.ReplaceAll(content, nil), 0o644)).To(Succeed())
	return folder
}
