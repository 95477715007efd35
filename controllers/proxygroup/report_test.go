// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"strings"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

func TestMissingRoutesListsGroupsAndFields(t *testing.T) {
	groups := map[string]bool{"hub": true, "duels": true}
	for name, row := range map[string]struct {
		routing v1alpha1.Routing
		want    string
	}{
		"all groups exist": {
			v1alpha1.Routing{FallbackGroups: []string{"hub"}, ForcedHosts: []v1alpha1.ForcedHost{{Host: "a.example", Groups: []string{"duels"}}}}, "",
		},
		"some groups are missing": {
			v1alpha1.Routing{FallbackGroups: []string{"hub", "limbo"}, ForcedHosts: []v1alpha1.ForcedHost{{Host: "a.example", Groups: []string{"duel"}}}},
			"; spec.routing references ServerGroups that are not in this Network, and the proxies skip them: " +
				"limbo (fallbackGroups), duel (forcedHosts a.example). Create them, or correct the names",
		},
		"many groups are missing": {
			v1alpha1.Routing{FallbackGroups: []string{"a", "b", "c", "d", "e", "f", "g"}},
			"; spec.routing references ServerGroups that are not in this Network, and the proxies skip them: a " +
				"(fallbackGroups), b (fallbackGroups), c (fallbackGroups), d (fallbackGroups), e (fallbackGroups) " +
				"and 2 more. Create them, or correct the names",
		},
	} {
		t.Run(name, func(t *testing.T) {
			if got := missingRoutes(&row.routing, groups); got != row.want {
				t.Errorf("got  %s\nwant %s", got, row.want)
			}
		})
	}
}

func TestSharedUpstreamSecretIsReported(t *testing.T) {
	for key, want := range map[string]metav1.ConditionStatus{secretdigest.SharedUpstreamKey: metav1.ConditionFalse, "": metav1.ConditionTrue} {
		var pod observedPod
		pod.state.Report = &agentv1alpha1.ProxyReport{ConfigProblems: []*agentv1alpha1.ConfigProblem{{Key: key}}}
		conditions := status.NewConditions(nil, 1, time.Unix(0, 0))
		reportConfig(conditions, &v1alpha1.ProxyGroup{}, observation{pods: []observedPod{pod}})
		got, _ := conditions.Get(v1alpha1.ConditionConfigApplied)
		if got.Status != want || strings.Contains(got.Message, "spec.upstream.secretRef") != (want == metav1.ConditionFalse) {
			t.Errorf("with the key %q, the condition is %+v, want %s", key, got, want)
		}
	}
}

func TestUnsupportedTagIsReportedUntilItIsRemoved(t *testing.T) {
	const condition = v1alpha1.ConditionConfigApplied
	icon := v1alpha1.FaviconSource{Name: "icon"}
	for name, row := range map[string]struct {
		config       v1alpha1.ProxyConfig
		before, want string
	}{
		"a gradient":                     {v1alpha1.ProxyConfig{MOTD: "<gradient:red:blue>A"}, v1alpha1.ReasonUnsupportedTag, v1alpha1.ReasonConfigApplied},
		"a typo":                         {v1alpha1.ProxyConfig{MOTD: "<glod>A"}, "", v1alpha1.ReasonUnsupportedTag},
		"a typo while no proxy reports":  {v1alpha1.ProxyConfig{MOTD: "<glod>A", Favicon: icon}, v1alpha1.ReasonUnsupportedTag, v1alpha1.ReasonUnsupportedTag},
		"removed while no proxy reports": {v1alpha1.ProxyConfig{Favicon: icon}, v1alpha1.ReasonUnsupportedTag, ""},
		"beside an invalid ConfigMap":    {v1alpha1.ProxyConfig{MOTD: "<glod>A", Favicon: icon}, v1alpha1.ReasonConfigMapInvalid, v1alpha1.ReasonConfigMapInvalid},
	} {
		conditions := status.NewConditions([]metav1.Condition{{Type: condition, Status: metav1.ConditionFalse, Reason: row.before}}, 1, time.Unix(0, 0))
		reportConfig(conditions, &v1alpha1.ProxyGroup{Spec: v1alpha1.ProxyGroupSpec{Config: row.config}}, observation{})
		got, _ := conditions.Get(condition)
		if got.Reason != row.want || strings.Contains(got.Message, `spec.config.motd has`) != (row.want == v1alpha1.ReasonUnsupportedTag) {
			t.Errorf("%s: the condition is %+v, want the reason %q", name, got, row.want)
		}
	}
}
