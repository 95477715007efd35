// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package scale

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"

	"github.com/google/pprof/profile"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"

	"github.com/spawnery/spawnery-operator/internal/testing/procstat"
	"github.com/spawnery/spawnery-operator/test/scale/results"
)

// managerMetrics holds the metrics that help to explain a result.
type managerMetrics struct {
	reconciles            map[string]int
	heapBytes, goroutines float64
}

func (m *manager) scrape(ctx context.Context) (managerMetrics, error) {
	text, err := httpGet(ctx, m.leader.Load().metricsAddress+"/metrics")
	if err != nil {
		return managerMetrics{}, fmt.Errorf("reading the manager's metrics: %w", err)
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	families, err := parser.TextToMetricFamilies(bytes.NewReader(text))
	if err != nil {
		return managerMetrics{}, fmt.Errorf("parsing the manager's metrics: %w", err)
	}
	gauge := func(name string) float64 {
		for _, metric := range families[name].GetMetric() {
			return metric.GetGauge().GetValue()
		}
		return 0
	}
	metrics := managerMetrics{reconciles: map[string]int{}, heapBytes: gauge("go_memstats_heap_alloc_bytes"), goroutines: gauge("go_goroutines")}
	for _, metric := range families["controller_runtime_reconcile_total"].GetMetric() {
		for _, label := range metric.GetLabel() {
			if label.GetName() == "controller" {
				metrics.reconciles[label.GetValue()] += int(metric.GetCounter().GetValue())
			}
		}
	}
	return metrics, nil
}

func (m managerMetrics) subtract(before managerMetrics, into *results.Phase) {
	into.HeapMiB, into.Goroutines, into.Reconciles = procstat.MiB(uint64(m.heapBytes)), m.goroutines, map[string]int{}
	for controller, count := range m.reconciles {
		if count > before.reconciles[controller] {
			into.Reconciles[controller] = count - before.reconciles[controller]
		}
	}
}

// profileIfWanted is like startProfiles, but does nothing without PROFILE.
func (b *testbed) profileIfWanted(ctx context.Context, phase string) func() error {
	if !b.manager.profile {
		return func() error { return nil }
	}
	return b.manager.startProfiles(ctx, strings.ReplaceAll(phase, " ", "-"))
}

// startProfiles starts a CPU profile. The returned function ends it, and saves it together with a
// heap profile. The manager needs a profile's duration in advance, so short profiles are merged.
func (m *manager) startProfiles(ctx context.Context, phase string) func() error {
	var (
		parts   []*profile.Profile
		err     error
		running sync.WaitGroup
	)
	untilStopped, stop := context.WithCancel(ctx)
	running.Go(func() {
		for err == nil && untilStopped.Err() == nil {
			var part *profile.Profile
			if part, err = m.fetchProfile(ctx, "profile?seconds=5"); err == nil {
				parts = append(parts, part)
			}
		}
	})
	return func() error {
		stop()
		running.Wait()
		heap, heapErr := m.fetchProfile(ctx, "heap?gc=1")
		if heapErr == nil {
			heapErr = m.saveProfile(phase+".heap.pprof", heap)
		}
		return errors.Join(err, heapErr, m.saveProfile(phase+".cpu.pprof", parts...))
	}
}

func (m *manager) fetchProfile(ctx context.Context, query string) (*profile.Profile, error) {
	content, err := httpGet(ctx, m.leader.Load().pprofAddress+"/debug/pprof/"+query)
	if err != nil {
		return nil, fmt.Errorf("reading a profile: %w", err)
	}
	return profile.ParseData(content)
}

func (m *manager) saveProfile(name string, parts ...*profile.Profile) error {
	var content bytes.Buffer
	merged, err := profile.Merge(parts)
	if err == nil {
		err = merged.Write(&content)
	}
	if err != nil {
		return fmt.Errorf("encoding %s: %w", name, err)
	}
	return os.WriteFile(filepath.Join(m.folder, name), content.Bytes(), 0o644)
}

func httpGet(ctx context.Context, target string) ([]byte, error) {
	ctx, cancel := context.WithTimeout(ctx, stepTimeout)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, "http://"+target, nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("%s responded with %s", target, response.Status)
	}
	return io.ReadAll(response.Body)
}
