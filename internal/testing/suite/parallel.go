// SPDX-License-Identifier: Apache-2.0

package suite

import (
	"encoding/json"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/onsi/ginkgo/v2"
	"github.com/onsi/ginkgo/v2/types"
	"github.com/onsi/gomega"
	"k8s.io/utils/clock"
)

const (
	// folderVariable is set in the processes that RunInParallel starts. It names the folder in which
	// they lock containers.
	folderVariable = "SPAWNERY_SUITE_FOLDER"
	// runsElsewhere is the reason for which a process skips the specs of another process.
	runsElsewhere = "another process runs this spec"
)

// RunInParallel is like Run, for a suite that takes long. Ginkgo's own parallel mode does not work
// with go test. RunInParallel therefore starts the test binary several times. Each process runs
// BeforeSuite, and then every top-level container that no other process has begun.
//
// With any flag of Ginkgo or of the suite, such as -ginkgo.focus, it runs all specs in this process.
// The cache of go test does not notice the files that the other processes read.
//
// It returns the results of all specs, for a check of the whole suite. It returns nil in the started
// processes, and if there is such a flag.
func RunInParallel(t *testing.T, description string, processes int) types.SpecReports {
	t.Helper()
	if folder := os.Getenv(folderVariable); folder != "" {
		runFreeContainers(t, description, folder)
		return nil
	}
	if hasSuiteFlags() {
		Run(t, description)
		return nil
	}
	folder := t.TempDir()
	results := make([]types.SpecReports, processes)
	var running sync.WaitGroup
	for i := range results {
		running.Go(func() { results[i] = runProcess(t, folder, filepath.Join(folder, strconv.Itoa(i)+".json")) })
	}
	running.Wait()
	specs := slices.DeleteFunc(slices.Concat(results...), func(spec types.SpecReport) bool {
		return filteredOut(spec) || spec.Failure.Message == runsElsewhere
	})
	for _, spec := range specs {
		t.Run(spec.FullText(), func(t *testing.T) {
			t.Log("the spec took", spec.RunTime.Round(time.Millisecond))
			repeatResult(t, spec)
		})
	}
	return specs
}

func hasSuiteFlags() bool {
	found := false
	flag.Visit(func(set *flag.Flag) { found = found || !strings.HasPrefix(set.Name, "test.") })
	return found
}

// runProcess runs the current test in a new process, and returns the results of its specs.
func runProcess(t *testing.T, folder, reportFile string) types.SpecReports {
	command := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^"+t.Name()+"$",
		"-ginkgo.json-report="+reportFile, "-ginkgo.silence-skips", "-ginkgo.no-color")
	if deadline, ok := t.Deadline(); ok {
		// The process needs time to report its timeout and to stop what it has started.
		command.Args = append(command.Args, fmt.Sprint("-ginkgo.timeout=", deadline.Sub(clock.RealClock{}.Now())*9/10))
	}
	command.Env = append(os.Environ(), folderVariable+"="+folder)
	if output, err := command.CombinedOutput(); err != nil {
		t.Errorf("a process of the suite failed: %v\n%s", err, output)
	}
	var reports []types.Report
	content, err := os.ReadFile(reportFile)
	if err == nil {
		err = json.Unmarshal(content, &reports)
	}
	if err != nil || len(reports) != 1 {
		t.Errorf("reading the report of a process: %d reports, error %v", len(reports), err)
		return nil
	}
	return reports[0].SpecReports.WithLeafNodeType(types.NodeTypeIt)
}

// runFreeContainers runs the top-level containers whose lock this process is the first to create.
func runFreeContainers(t *testing.T, description, folder string) {
	locked := map[string]bool{}
	ginkgo.BeforeEach(func() {
		spec := ginkgo.CurrentSpecReport()
		container := append(spec.ContainerHierarchyLocations, spec.LeafNodeLocation)[0]
		name := fmt.Sprint(filepath.Base(container.FileName), "-", container.LineNumber)
		if locked[name] {
			return
		}
		err := os.Mkdir(filepath.Join(folder, name), 0o700)
		if errors.Is(err, fs.ErrExist) {
			ginkgo.Skip(runsElsewhere)
		}
		gomega.Expect(err).NotTo(gomega.HaveOccurred())
		locked[name] = true
	})
	gomega.RegisterFailHandler(ginkgo.Fail)
	ginkgo.RunSpecs(t, description)
}
