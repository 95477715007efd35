// SPDX-License-Identifier: Apache-2.0

//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gexec"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"
)

// podMonitor has the fields of a PodMonitor that scrapeConfig translates. Any other field fails the
// spec, so that it cannot be ignored by mistake.
type podMonitor struct {
	metav1.TypeMeta   `json:",inline"`
	metav1.ObjectMeta `json:"metadata"`
	Spec              struct {
		NamespaceSelector   struct{ Any bool }
		Selector            struct{ MatchLabels map[string]string }
		PodMetricsEndpoints [1]struct {
			Port        string
			HonorLabels bool
			Relabelings []struct {
				SourceLabels []string
				TargetLabel  string
			}
		}
	}
}

var invalidInLabelName = regexp.MustCompile(`\W`)

// scrapeConfig selects and labels pods as generatePodMonitorConfig does in
// github.com/prometheus-operator/prometheus-operator v0.93.0, pkg/prometheus/promcfg.go.
func (m *podMonitor) scrapeConfig(kubeconfig string) map[string]any {
	const pod = "__meta_kubernetes_pod_"
	endpoint := m.Spec.PodMetricsEndpoints[0]
	var rules []map[string]any
	filter := func(action, label, regex string) {
		rules = append(rules, map[string]any{"action": action, "source_labels": []string{label}, "regex": regex})
	}
	copyTo := func(target string, sources ...string) {
		rules = append(rules, map[string]any{"source_labels": sources, "target_label": target})
	}
	filter("drop", pod+"phase", "(Failed|Succeeded)")
	for key, value := range m.Spec.Selector.MatchLabels {
		filter("keep", pod+"label_"+invalidInLabelName.ReplaceAllString(key, "_"), value)
	}
	filter("keep", pod+"container_port_name", endpoint.Port)
	copyTo("namespace", "__meta_kubernetes_namespace")
	copyTo("container", pod+"container_name")
	copyTo("pod", pod+"name")
	copyTo("endpoint", pod+"container_port_name")
	for _, rule := range endpoint.Relabelings {
		copyTo(rule.TargetLabel, rule.SourceLabels...)
	}
	discovery := map[string]any{"role": "pod", "kubeconfig_file": kubeconfig}
	if !m.Spec.NamespaceSelector.Any {
		discovery["namespaces"] = map[string]any{"names": []string{m.Namespace}}
	}
	return map[string]any{
		"job_name": m.Namespace + "/" + m.Name, "honor_labels": endpoint.HonorLabels,
		"kubernetes_sd_configs": []any{discovery}, "relabel_configs": rules,
	}
}

// writePrometheusConfig writes a configuration with the monitors and the rules of config/prometheus,
// and returns its path.
func writePrometheusConfig(folder, interval string) string {
	GinkgoHelper()
	read := func(name string) []byte {
		content, err := os.ReadFile(filepath.Join(repoRoot, "config/prometheus", name))
		Expect(err).NotTo(HaveOccurred())
		return content
	}
	write := func(name string, value any) string {
		content, err := yaml.Marshal(value)
		Expect(err).NotTo(HaveOccurred())
		Expect(os.WriteFile(filepath.Join(folder, name), content, 0o600)).To(Succeed())
		return filepath.Join(folder, name)
	}
	kubeconfigPath, err := filepath.Abs(*kubeconfig)
	Expect(err).NotTo(HaveOccurred())
	var jobs []any
	for document := range strings.SplitSeq(string(read("monitor.yaml")), "\n---\n") {
		var monitor podMonitor
		Expect(yaml.UnmarshalStrict([]byte(document), &monitor)).To(Succeed())
		jobs = append(jobs, monitor.scrapeConfig(kubeconfigPath))
	}
	var rule struct{ Spec any }
	Expect(yaml.Unmarshal(read("rules.yaml"), &rule)).To(Succeed())
	return write("prometheus.yaml", map[string]any{
		"global":         map[string]any{"scrape_interval": interval, "evaluation_interval": interval},
		"scrape_configs": jobs, "rule_files": []string{write("rules.yaml", rule.Spec)},
	})
}

// prometheusServer is the URL of a Prometheus that runs on this machine.
type prometheusServer string

// startPrometheus starts a Prometheus that scrapes the cluster's pods at an interval until the spec ends.
func startPrometheus(ctx context.Context, interval string) prometheusServer {
	GinkgoHelper()
	installProgram(ctx, "prometheus")
	folder, address := GinkgoT().TempDir(), fmt.Sprintf("127.0.0.1:%d", freePorts(ctx, "127.0.0.1", 1)[0])
	process, err := gexec.Start(exec.Command(filepath.Join(repoRoot, "bin/prometheus"), "--config.file="+writePrometheusConfig(folder, interval),
		"--storage.tsdb.path="+filepath.Join(folder, "data"), "--web.listen-address="+address, "--log.level=warn"), GinkgoWriter, GinkgoWriter)
	Expect(err).NotTo(HaveOccurred())
	DeferCleanup(func() { Eventually(process.Kill()).Should(gexec.Exit()) })
	server := prometheusServer("http://" + address)
	Eventually(ctx, func() error {
		if process.ExitCode() != -1 {
			return StopTrying("Prometheus has exited")
		}
		return errorOf(server.query(ctx, "up"))
	}).Should(Succeed())
	return server
}

// sample is one series in the result of a query.
type sample struct {
	Labels map[string]string
	Value  float64
}

// query evaluates an expression at the current time.
func (p prometheusServer) query(ctx context.Context, expr string) ([]sample, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, string(p)+"/api/v1/query?query="+url.QueryEscape(expr), nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var body struct {
		Error string
		Data  struct {
			Result []struct {
				Metric map[string]string
				Value  [2]any
			}
		}
	}
	if err := json.NewDecoder(response.Body).Decode(&body); err != nil {
		return nil, fmt.Errorf("reading the result of %s: %w", expr, err)
	}
	if body.Error != "" {
		return nil, fmt.Errorf("evaluating %s: %s", expr, body.Error)
	}
	var samples []sample
	for _, series := range body.Data.Result {
		value, err := strconv.ParseFloat(fmt.Sprint(series.Value[1]), 64)
		if err != nil {
			return nil, err
		}
		samples = append(samples, sample{series.Metric, value})
	}
	return samples, nil
}

// waitForValue waits until an expression returns one series with the given value.
func (p prometheusServer) waitForValue(ctx context.Context, expr string, want float64) {
	GinkgoHelper()
	Eventually(ctx, p.query).WithArguments(expr).Should(ConsistOf(HaveField("Value", want)), expr)
}
