// SPDX-License-Identifier: Apache-2.0

//go:build e2e

// Package e2e tests a whole network on a real cluster. `make e2e` starts the cluster and runs
// the suite.
package e2e

import (
	"flag"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/internal/testing/suite"
	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

var (
	kubeconfig   = flag.String("kubeconfig", "", "path of the cluster's kubeconfig")
	kubectlPath  = flag.String("kubectl", "", "path of the kubectl binary")
	auditLogs    = flag.String("audit-logs", "", "paths of the API servers' audit logs, separated by colons")
	saveDuration = flag.Duration("save", 50*time.Second, "duration of the slow save; the pod's grace period is 1.8 times as long")
	selection    = flag.String("selection", "", "run only the specs with this label, or whose text matches this regular expression")
	labelFilter  = flag.String("labels", "", "run only the specs that match this label filter, including slow ones without their own target")
	raceCount    = flag.Int("races", 200, "number of races in the long spec of logins against a stopping world")
	raceSeed     = flag.Uint64("seed", 0, "seed of those races; 0 picks a random seed")
	wakeRounds   = flag.Int("rounds", 10, "number of rounds in the benchmark of waking a world")
	lane         = flag.String("lane", "", "run only this part of the default or smoke specs: 1, 2 or audit")
	installed    = flag.Bool("installed", false, "use the cluster's operator, and create no network; only for specs with their own namespace")
	gameImage    = flag.String("game-image", "", "itzg's image, to run instead of its double in the spec of installed software")
)

const (
	repoRoot = "../.."

	// The groups of the network in test/demo/base.
	edge     = "edge"
	hub      = "hub"
	npm      = "npm"
	survival = "survival"

	// survivalServer is the only server of the survival group.
	survivalServer = survival + "-0"
	// minLobbies is the minReplicas of the hub group.
	minLobbies = 2
	// seatsPerServer is the maxPlayers of the hub group and of the groups from
	// createPersistentGroups.
	seatsPerServer = 4

	// resyncPeriod is how long the manager may take to react to a shortage of seats.
	resyncPeriod = 5 * time.Second
	// timeout is the default limit for a wait. It is long enough for any successful operation, even
	// on a machine with two busy CPU cores.
	timeout = 2 * time.Minute
)

// auditLabel marks the specs that check the manager's API calls. They always run, even if another
// label is selected.
const auditLabel = "audit"

// slowLabel marks the specs that take too long for every run. They run only if this label or a
// regular expression selects them.
const slowLabel = "slow"

// smokeLabel marks the short form that CI runs: about one spec for each main feature.
const smokeLabel = "smoke"

// ownTargetLabel marks the slow specs that have a make target. The label slow does not select them.
const ownTargetLabel = "own-target"

// secondLane selects about half of the default specs, by their duration. These specs mostly wait.
// Specs that need much CPU, such as those with a JVM or hundreds of players, must stay in the first
// lane, so that they never overlap. The sleeping worlds are the exception: their JVMs open the second
// lane, while the first runs the light specs of the kubectl plugin.
const secondLane = "(sleep || sizing || persistent || backup)"

// secondSmokeLane selects about half of the smoke specs, by their duration.
const secondSmokeLane = "(sleep || backup || authentication || files)"

// lanes has the label filter of each lane, for the default specs and for the smoke specs. hack/e2e.sh
// runs the numbered lanes side by side. Each has its own cluster, because many specs kill the manager
// or drain a node. The audit checks follow, and read the logs of both clusters.
var lanes = map[string]map[string]string{
	"":         splitIntoLanes("!"+auditLabel, secondLane),
	smokeLabel: splitIntoLanes(smokeLabel, secondSmokeLane),
}

func splitIntoLanes(specs, second string) map[string]string {
	return map[string]string{"1": specs + " && !" + second, "2": specs + " && " + second, auditLabel: auditLabel}
}

// Ginkgo shuffles top-level containers that have the same priority. The specs of a lane share a
// cluster, so these priorities give them a reproducible order. A container without a priority runs
// first. The removal of the operator and the audit checks must stay last.
const (
	orderSleep SpecPriority = -1 - iota
	orderContent
	orderActions
	orderBackups
	orderDrains
	orderProxyRollout
	orderGames
	orderHandover
	orderJoins
	orderManager
	orderMinigame
	orderNodes
	orderPersistent
	orderPlugins
	orderProxies
	orderRollout
	orderScaling
	orderSizing
	orderConsole
	orderCommands
	orderTransfers
	orderUninstall
	orderAudit
)

// cluster is shared by all specs of a lane.
var cluster *framework.Cluster

func TestE2E(t *testing.T) {
	const description = "End-to-end"
	var labels []string
	for _, spec := range PreviewSpecs(description).SpecReports.WithLeafNodeType(types.NodeTypeIt) {
		if len(spec.Labels()) == 0 {
			t.Fatalf("%s: the spec has no label; add a label so that `make e2e RUN=label` runs it", spec.LeafNodeLocation)
		}
		labels = append(labels, spec.Labels()...)
	}
	slices.Sort(labels)

	if *labelFilter != "" {
		config, _ := GinkgoConfiguration()
		config.LabelFilter = *labelFilter
		if PreviewSpecs(description, config).PreRunStats.SpecsThatWillRun == 0 {
			t.Fatalf("LABELS=%s selects no spec; the labels are %s", *labelFilter, strings.Join(slices.Compact(labels), ", "))
		}
	}
	config := selectSpecs(t, labels)
	if PreviewSpecs(description, config).PreRunStats.SpecsThatWillRun == 0 {
		t.Fatalf("RUN=%s selects no spec; use a regular expression that matches the text of a spec, or one of the labels %s",
			*selection, strings.Join(slices.Compact(labels), ", "))
	}
	suite.Run(t, description, config)
}

// selectSpecs returns the configuration that the flags ask for.
func selectSpecs(t *testing.T, labels []string) types.SuiteConfig {
	t.Helper()
	config, _ := GinkgoConfiguration()
	switch {
	case *lane != "":
		filter := lanes[*selection][*lane]
		if filter == "" {
			t.Fatalf("-lane=%s is invalid; use 1, 2 or audit, and no -selection other than %s", *lane, smokeLabel)
		}
		config.LabelFilter = filter + " && !" + slowLabel
	case *labelFilter != "":
		if *selection != "" {
			t.Fatal("set RUN or LABELS, not both")
		}
		config.LabelFilter = "((" + *labelFilter + ") && !" + ownTargetLabel + ") || " + auditLabel
	case *selection == "":
		config.LabelFilter = "!" + slowLabel
	case *selection == slowLabel:
		config.LabelFilter = "(" + slowLabel + " && !" + ownTargetLabel + ") || " + auditLabel
	case slices.Contains(labels, *selection):
		config.LabelFilter = "(" + *selection + " && !" + slowLabel + ") || " + auditLabel
	default:
		if _, err := regexp.Compile(*selection); err != nil {
			t.Fatalf("RUN=%s is neither a label nor a regular expression: %v", *selection, err)
		}
		config.FocusStrings = []string{*selection}
	}
	return config
}

var _ = BeforeSuite(func(ctx SpecContext) {
	log.SetLogger(GinkgoLogr)
	EnforceDefaultTimeoutsWhenUsingContexts()
	SetDefaultEventuallyTimeout(timeout)
	SetDefaultEventuallyPollingInterval(100 * time.Millisecond)
	SetDefaultConsistentlyPollingInterval(250 * time.Millisecond)

	Expect(*kubeconfig).NotTo(BeEmpty(), "the suite needs a cluster; run it with `make e2e`")
	var err error
	cluster, err = framework.Open(*kubeconfig, *kubectlPath)
	Expect(err).NotTo(HaveOccurred())
	// The audit checks inspect the installation that the first lane has left.
	if *lane != auditLabel && !*installed {
		installOperator(ctx)
	}
})

var _ = ReportAfterSuite("print the cluster's state after a failure", func(ctx SpecContext, report Report) {
	if !report.SuiteSucceeded && cluster != nil {
		dumpState(ctx, framework.Namespace)
	}
})
