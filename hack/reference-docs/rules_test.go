// SPDX-License-Identifier: Apache-2.0

package main

import (
	"os"
	"path"
	"regexp"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/manager/metrics"
	"github.com/spawnery/spawnery-operator/internal/proxy"
)

// rule is an alerting rule in config/prometheus.
type rule struct {
	Alert       string            `json:"alert"`
	Expr        string            `json:"expr"`
	Annotations map[string]string `json:"annotations"`
}

func shippedRules(t *testing.T) []rule {
	t.Helper()
	content, err := os.ReadFile("../../config/prometheus/rules.yaml")
	if err != nil {
		t.Fatal(err)
	}
	var shipped struct {
		Spec struct {
			Groups []struct {
				Rules []rule `json:"rules"`
			} `json:"groups"`
		} `json:"spec"`
	}
	if err := yaml.Unmarshal(content, &shipped); err != nil {
		t.Fatal(err)
	}
	var rules []rule
	for _, group := range shipped.Spec.Groups {
		rules = append(rules, group.Rules...)
	}
	if len(rules) == 0 {
		t.Fatal("found no alerting rules")
	}
	return rules
}

var (
	selector = regexp.MustCompile(`(spawnery_[a-z_]+)(?:\{([^}]*)\})?`)
	matcher  = regexp.MustCompile(`([a-z_]+)\s*[!=]`)
	grouping = regexp.MustCompile(`\b(?:by|on|without|ignoring) \(([^)]*)\)`)
)

// labelsByMetric returns the label names of each metric. Proxy metrics include the labels that the
// PodMonitor adds.
func labelsByMetric(t *testing.T) map[string][]string {
	t.Helper()
	labels := map[string][]string{}
	for _, metric := range metrics.All() {
		labels[metric.Name] = metric.LabelNames()
	}
	registry, err := proxy.ReferenceMetrics()
	if err != nil {
		t.Fatal(err)
	}
	families, err := registry.Gather()
	if err != nil {
		t.Fatal(err)
	}
	for _, family := range families {
		names := []string{"namespace", "pod", "group"}
		for _, label := range family.GetMetric()[0].GetLabel() {
			names = append(names, label.GetName())
		}
		labels[family.GetName()] = names
	}
	return labels
}

func TestAlertsUseExistingMetricsAndLabels(t *testing.T) {
	labels := labelsByMetric(t)
	var all []string
	for _, names := range labels {
		all = append(all, names...)
	}
	for _, rule := range shippedRules(t) {
		found := selector.FindAllStringSubmatch(rule.Expr, -1)
		if len(found) == 0 {
			t.Errorf("%s uses no metric", rule.Alert)
		}
		for _, match := range found {
			if labels[match[1]] == nil {
				t.Errorf("%s uses the unknown metric %s", rule.Alert, match[1])
			}
			for _, label := range matcher.FindAllStringSubmatch(match[2], -1) {
				if !slices.Contains(labels[match[1]], label[1]) {
					t.Errorf("%s uses the label %s, which %s does not have", rule.Alert, label[1], match[1])
				}
			}
		}
		for _, by := range grouping.FindAllStringSubmatch(rule.Expr, -1) {
			for label := range strings.SplitSeq(by[1], ",") {
				if !slices.Contains(all, strings.TrimSpace(label)) {
					t.Errorf("%s groups by %q, which no metric has", rule.Alert, label)
				}
			}
		}
	}
}

func TestEveryAlertHasRunbookSection(t *testing.T) {
	for _, rule := range shippedRules(t) {
		link, anchor, _ := strings.Cut(rule.Annotations["runbook_url"], "#")
		if anchor != strings.ToLower(rule.Alert) {
			t.Errorf("%s: runbook_url = %q, want the alert's name as its anchor", rule.Alert, rule.Annotations["runbook_url"])
		}
		page, err := os.ReadFile("../../docs/operations/" + path.Base(link))
		if err != nil {
			t.Fatal(err)
		}
		_, section, found := strings.Cut(string(page), "\n## "+rule.Alert+"\n")
		section, _, _ = strings.Cut(section, "\n## ")
		if !found || !strings.Contains(section, "```\nkubectl ") {
			t.Errorf("%s: %s has no section with a kubectl command", rule.Alert, link)
		}
	}
}
