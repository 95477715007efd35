// SPDX-License-Identifier: Apache-2.0

//go:build e2eolm

package e2eolm

import (
	"context"
	"encoding/json"
	"os"
	"path/filepath"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	scorecard "github.com/operator-framework/api/pkg/apis/scorecard/v1alpha3"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/testing/imageregistry"
	"github.com/spawnery/spawnery-operator/test/scorecard/broken"
)

const inScorecard = "--namespace=scorecard"

// prepareScorecard pushes the images that a bundle's scorecard names, and creates the namespace for
// its pods. It returns a copy of the bundle's configuration in which the live test runs the double.
func prepareScorecard(ctx context.Context, bundleDir string) string {
	GinkgoHelper()
	kubectl(ctx, "create", "namespace", "scorecard")
	kubectl(ctx, "label", "namespace", "scorecard", "pod-security.kubernetes.io/enforce=restricted")
	kubectl(ctx, "apply", inScorecard, "-f", projectPath("config/scorecard/rbac.yaml"))

	builtIn := buildImage(ctx, inBin("scorecard-test")+"=/bin/scorecard-test")
	custom := imageregistry.Read(ctx, GinkgoTB(), inBin("scorecard", "image.tar"))
	var config scorecard.Configuration
	Expect(yaml.Unmarshal(readFile(filepath.Join(bundleDir, "tests/scorecard/config.yaml")), &config)).To(Succeed())
	for _, stage := range config.Stages {
		for i, test := range stage.Tests {
			image := builtIn
			if test.Labels["suite"] == "custom" {
				image = custom
			}
			registry.Push(ctx, test.Image, image)
			if test.Labels["test"] == "live" {
				stage.Tests[i].Entrypoint = append(stage.Tests[i].Entrypoint, doubleImage)
			}
		}
	}
	content, err := yaml.Marshal(config)
	Expect(err).NotTo(HaveOccurred())
	file := filepath.Join(newDir(), "config.yaml")
	Expect(os.WriteFile(file, content, 0o644)).To(Succeed())
	return file
}

func expectScorecardPasses(ctx context.Context, bundleDir, config string) {
	GinkgoHelper()
	results, err := runScorecard(ctx, bundleDir, "--config", config)
	var report strings.Builder
	for _, result := range results {
		report.WriteString("\n" + result.Name + ": " + string(result.State))
	}
	AddReportEntry("scorecard", report.String())
	Expect(results).To(HaveEach(HaveField("State", scorecard.PassState)))
	Expect(results).To(HaveLen(6+len(broken.Bundles)), "the built-in and the custom tests")
	Expect(err).NotTo(HaveOccurred())
}

// runScorecard returns the results of the tests, and an error if the scorecard's exit code is not 0.
func runScorecard(ctx context.Context, bundleDir string, args ...string) ([]scorecard.TestResult, error) {
	GinkgoHelper()
	command := newCommand(ctx, inBin("operator-sdk"), append([]string{
		"scorecard", bundleDir, inScorecard, "--service-account=spawnery-scorecard", "--pod-security=restricted",
		"--untar-image=" + shellImage, "--wait-time=" + timeout.String(), "--output=json",
	}, args...)...)
	command.Stderr = GinkgoWriter
	out, err := command.Output()
	var list scorecard.TestList
	Expect(json.Unmarshal(out, &list)).To(Succeed(), "output: %s", out)
	results := make([]scorecard.TestResult, 0, len(list.Items))
	for _, test := range list.Items {
		results = append(results, test.Status.Results...)
	}
	return results, err
}
