// SPDX-License-Identifier: Apache-2.0

// Command scorecard runs one of Spawnery's custom tests for operator-sdk scorecard.
//
//	/spawnery-scorecard descriptors|related-images|permissions|upgrade-edges
//	/spawnery-scorecard live [GAME_IMAGE]
//
// The scorecard mounts the bundle at /bundle, sets SCORECARD_NAMESPACE, and parses the pod's whole
// log as one TestStatus (operator-sdk v1.42.3, internal/scorecard). The program therefore prints
// nothing else. The scorecard ignores the exit code.
package main

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"syscall"

	"github.com/go-logr/logr"
	scorecard "github.com/operator-framework/api/pkg/apis/scorecard/v1alpha3"
	"github.com/operator-framework/api/pkg/manifests"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"k8s.io/klog/v2"

	"github.com/spawnery/spawnery-operator/test/scorecard/checks"
	"github.com/spawnery/spawnery-operator/test/scorecard/live"
)

const (
	bundleDir  = "/bundle"
	catalogDir = "/catalog"
	usage      = "the arguments must be descriptors, related-images, permissions, upgrade-edges, or live and an optional game image"
)

func main() {
	// client-go would log the API server's warnings.
	klog.SetLogger(logr.Discard())
	// The scorecard deletes the pod when its --wait-time ends. The live test then still cleans up.
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM, os.Interrupt)
	result := run(ctx, os.Args[1:])
	stop()
	if err := json.NewEncoder(os.Stdout).Encode(scorecard.TestStatus{Results: []scorecard.TestResult{result}}); err != nil {
		os.Exit(1)
	}
}

// run runs the test that the arguments name.
func run(ctx context.Context, args []string) scorecard.TestResult {
	result := scorecard.TestResult{State: scorecard.PassState, CreationTimestamp: metav1.Now()}
	if len(args) > 0 {
		result.Name = args[0]
	}
	bundle, err := manifests.GetBundleFromDir(bundleDir)
	switch {
	case err != nil:
		result.Errors = []string{fmt.Sprintf("read the bundle: %v", err)}
	case result.Name == "live" && len(args) <= 2:
		if result.Log, err = runLive(ctx, bundle, args[1:]); err != nil {
			result.Errors = []string{err.Error()}
		}
	case len(args) == 1:
		result.Errors = runStatic(result.Name, bundle)
	default:
		result.Errors = []string{usage}
	}
	if len(result.Errors) > 0 {
		result.State = scorecard.FailState
	}
	return result
}

// runStatic runs a test that needs no cluster, and returns the problems that it finds.
func runStatic(name string, bundle *manifests.Bundle) []string {
	switch name {
	case "descriptors":
		return checks.Descriptors(bundle)
	case "related-images":
		return checks.RelatedImages(bundle)
	case "permissions":
		return checks.Permissions(bundle)
	case "upgrade-edges":
		catalog, err := checks.ReadCatalog(catalogDir)
		if err != nil {
			return []string{err.Error()}
		}
		return checks.UpgradeEdges(bundle, catalog)
	}
	return []string{usage}
}

// runLive runs the live test with the pod's ServiceAccount, and returns its log.
func runLive(ctx context.Context, bundle *manifests.Bundle, args []string) (string, error) {
	test := live.Test{Namespace: os.Getenv("SCORECARD_NAMESPACE")}
	if test.Namespace == "" {
		return "", errors.New("SCORECARD_NAMESPACE is not set; run this test with operator-sdk scorecard")
	}
	if len(args) > 0 {
		test.GameImage = args[0]
	}
	var err error
	if test.Config, err = rest.InClusterConfig(); err != nil {
		return "", fmt.Errorf("read the pod's credentials: %w", err)
	}
	return test.Run(ctx, bundle)
}
