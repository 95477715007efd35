// SPDX-License-Identifier: Apache-2.0

//go:build worlds

package worlds

import (
	"cmp"
	"context"
	"fmt"
	"math/rand/v2"
	"strings"
	"sync"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/spawnery/spawnery-operator/internal/testing/auditlog"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

const (
	// concurrentTrials is higher than the number of cores, because a trial mostly waits.
	concurrentTrials = 6
	// concurrentCrashes lets the whole short form run at once.
	concurrentCrashes = 7
	// concurrentOwners is higher still, because an owner waits at the real speed.
	concurrentOwners = 12
	// trialsPerCRDDeletion is the number of regular trials for each extra trial that deletes the
	// CRDs.
	trialsPerCRDDeletion = 25
	// trialsForFullCoverage is the number of trials from which the suite requires every counter to
	// be above zero.
	trialsForFullCoverage = 50
	// ownersForFullCoverage is the same for the owners' counters.
	ownersForFullCoverage = 30
	// firstOwnerSeed applies to owner and crash trials without -seed. The short form then takes
	// the same steps for every change.
	firstOwnerSeed = 1001
)

// Ginkgo runs specs one after another, which would be too slow. The trials therefore run in the
// background, and each trial's spec only waits for its result. Use -seed, -trials, -owners, -careless and -crashes to choose
// which trials run. A Ginkgo filter only chooses which results are checked.
var _ = Describe("The operator", Ordered, ContinueOnFailure, Label("worlds"), func() {
	seed := cmp.Or(*firstSeed, rand.Uint64N(1e9)+1)
	var trials []*trial
	for i := range *ownerCount {
		trials = append(trials, newOwnerTrial(cmp.Or(*firstSeed, firstOwnerSeed)+uint64(i)))
	}
	for i := range *carelessCount {
		trials = append(trials, newCarelessTrial(cmp.Or(*firstSeed, firstOwnerSeed)+uint64(i)))
	}
	for i := range *crashCount {
		trials = append(trials, newCrashTrial(cmp.Or(*firstSeed, firstOwnerSeed)+uint64(i)))
	}
	for i := range *trialCount {
		trials = append(trials, newTrial(seed+uint64(i), false))
	}
	for i := range (*trialCount + trialsPerCRDDeletion - 1) / trialsPerCRDDeletion {
		trials = append(trials, newTrial(seed+uint64(i), true))
	}
	allDone := make(chan struct{})

	BeforeAll(func() {
		ctx, cancel := context.WithCancel(context.Background())
		for _, t := range trials {
			t.assign(ctx, testCluster, testCluster.Namespace(GinkgoTB()), GinkgoTB().TempDir())
		}
		go func() {
			defer close(allDone)
			runTrials(trials)
		}()
		DeferCleanup(func() {
			cancel()
			<-allDone
		})
	})

	for _, t := range trials {
		text, label := fmt.Sprintf("loses no world with seed %d", t.seed), Label("trial")
		if t.deletesCRDs {
			text, label = fmt.Sprintf("loses no world when the CRDs are deleted, with seed %d", t.seed), Label("trial", "crds")
		}
		counts := "TRIALS=1 OWNERS=0 CARELESS=0 CRASHES=0"
		if t.hasOwner() {
			text, label, counts = fmt.Sprintf("keeps its promises to an owner with seed %d", t.seed), Label("trial", "owner"), "TRIALS=0 OWNERS=1 CARELESS=0 CRASHES=0"
		}
		if t.careless != nil {
			text, label = fmt.Sprintf("loses no world of a careless owner with seed %d", t.seed), Label("trial", "careless")
			counts = "TRIALS=0 OWNERS=0 CARELESS=1 CRASHES=0"
		}
		if t.games != nil {
			text, label, counts = fmt.Sprintf("brings crashed worlds back with seed %d", t.seed), Label("trial", "crash"), "TRIALS=0 OWNERS=0 CARELESS=0 CRASHES=1"
		}
		It(text, label, func() {
			<-t.done
			if len(t.failures) > 0 {
				GinkgoWriter.Printf("History:\n%s\nLast lines of the managers' logs:\n%s\n", t.monitor.history(), t.logs.tail())
				Fail(fmt.Sprintf("%s\nRepeat this trial with: make test-worlds SEED=%d %s", strings.Join(t.failures, "\n"), t.seed, counts))
			}
		})
	}

	Context("over all trials", Label("summary"), func() {
		BeforeEach(func() { <-allDone })

		It("is exposed to every kind of event and fault", func() {
			AddReportEntry("events", testCluster.counters.String())
			if *trialCount < trialsForFullCoverage {
				Skip(fmt.Sprintf("this check needs at least %d trials", trialsForFullCoverage))
			}
			for _, name := range allCounters {
				Expect(testCluster.counters.get(name)).To(BeNumerically(">", 0), "number of %s in %d trials", name, *trialCount)
			}
		})

		It("is exposed to each check of the owners", func() {
			if *ownerCount < ownersForFullCoverage {
				Skip(fmt.Sprintf("this check needs at least %d owners", ownersForFullCoverage))
			}
			for _, name := range ownerCounters {
				Expect(testCluster.counters.get(name)).To(BeNumerically(">", 0), "number of %s", name)
			}
		})

		It("is exposed to each step of the careless owners", func() {
			if *carelessCount < ownersForFullCoverage {
				Skip(fmt.Sprintf("this check needs at least %d careless owners", ownersForFullCoverage))
			}
			for _, step := range carelessSteps() {
				Expect(testCluster.counters.get(carelessCounter(step))).To(BeNumerically(">", 0), "number of %s steps", step.name)
			}
		})

		It("only creates and patches claims, according to the audit log", func() {
			var writes []auditlog.Call
			Expect(testCluster.AllCalls(GinkgoTB())).To(ContainElement(HaveField("Resource", "persistentvolumeclaims"), &writes))
			for _, write := range writes {
				Expect(isAllowedWrite(write)).To(BeTrue(), "unexpected write to a claim: %+v", write)
			}
		})
	})
})

// runTrials runs the trials in order, several at a time. A trial that deletes the CRDs runs alone,
// because all trials share the CRDs. Such trials must be last in the list.
func runTrials(trials []*trial) {
	var running sync.WaitGroup
	faultSlots, ownerSlots := make(chan struct{}, concurrentTrials), make(chan struct{}, concurrentOwners)
	crashSlots := make(chan struct{}, concurrentCrashes)
	for _, t := range trials {
		slots := faultSlots
		if t.hasOwner() {
			slots = ownerSlots
		} else if t.games != nil {
			slots = crashSlots
		}
		if t.deletesCRDs {
			running.Wait()
		}
		slots <- struct{}{}
		if t.ctx.Err() != nil {
			break
		}
		running.Go(func() {
			defer func() { <-slots }()
			t.run()
		})
	}
	running.Wait()
}

// isAllowedWrite reports whether a write to a claim is allowed. Users may do anything. The manager
// may only create and patch. Kubernetes' controllers may only write in an operator's namespace,
// which holds no worlds and is deleted by an uninstallation.
func isAllowedWrite(call auditlog.Call) bool {
	switch {
	case call.User == "admin":
		return true
	case strings.HasPrefix(call.User, "system:serviceaccount:") && strings.HasSuffix(call.User, ":"+managerAccount):
		return call.Subresource == "" && (call.Verb == "create" || call.Verb == "patch")
	}
	return call.User == testenv.ControllersUser && strings.HasSuffix(call.Namespace, operatorSuffix)
}
