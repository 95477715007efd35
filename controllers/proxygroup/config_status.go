// SPDX-License-Identifier: Apache-2.0

package proxygroup

import (
	"fmt"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
	"github.com/spawnery/spawnery-operator/internal/channel/secretdigest"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/manager/sessions"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/players/messages"
)

const (
	// maxListedProblems is the maximum number of ConfigMap problems that a message lists.
	maxListedProblems = 5
	// maxProblemLength is the maximum length of one problem's description, in bytes.
	maxProblemLength = 600
)

// reportConfig sets the ConfigApplied condition. Any other problem takes precedence over the MOTD's tags.
func reportConfig(conditions *status.Conditions, group *v1alpha1.ProxyGroup, observed observation) {
	reportProxyConfig(conditions, group, observed)
	other, _ := conditions.Get(v1alpha1.ConditionConfigApplied)
	if problem := messages.MarkupProblem(group.Spec.Config.MOTD); problem != "" && other.Status != metav1.ConditionFalse {
		conditions.False(v1alpha1.ConditionConfigApplied, v1alpha1.ReasonUnsupportedTag, "spec.config.motd "+problem)
	}
}

// reportProxyConfig sets the condition from the proxies' reports, because only the proxies read the
// ConfigMaps. Their previous result is kept while no up-to-date proxy is reporting.
func reportProxyConfig(conditions *status.Conditions, group *v1alpha1.ProxyGroup, observed observation) {
	refs := referencedConfigMaps(group.Spec.Config)
	if observed.sharesUpstreamSecret() {
		conditions.False(v1alpha1.ConditionConfigApplied, v1alpha1.ReasonUpstreamSecretShared, "the Secret in spec.upstream.secretRef contains "+
			"the Network's current or previous forwarding secret. Game servers know that value and could forge logins, so the proxies refuse "+
			"logins that are signed with it. Set a new value in Velocity and in the Secret in spec.upstream.secretRef")
		return
	}
	if len(refs) == 0 {
		conditions.True(v1alpha1.ConditionConfigApplied, v1alpha1.ReasonConfigApplied, "spec.config does not reference a ConfigMap")
		return
	}
	problems, reporting := observed.configProblems(group)
	var lines []string
	for _, problem := range problems {
		if ref, ok := refs[problem.GetPart()]; ok {
			lines = append(lines, ref.describe(problem))
		}
	}
	slices.Sort(lines)
	lines = slices.Compact(lines)
	switch {
	case reporting == 0:
		if before, _ := conditions.Previous(v1alpha1.ConditionConfigApplied); before.Reason != v1alpha1.ReasonUnsupportedTag {
			conditions.Keep(v1alpha1.ConditionConfigApplied)
		}
	case len(lines) == 0:
		conditions.True(v1alpha1.ConditionConfigApplied, v1alpha1.ReasonConfigApplied, "the proxies have applied all ConfigMaps that spec.config references")
	default:
		message := strings.Join(lines[:min(len(lines), maxListedProblems)], ". ")
		if more := len(lines) - maxListedProblems; more > 0 {
			message += fmt.Sprintf(". And %d more", more)
		}
		conditions.False(v1alpha1.ConditionConfigApplied, v1alpha1.ReasonConfigMapInvalid, message)
	}
}

// sharesUpstreamSecret reports whether a proxy has found an upstream secret that servers know.
func (o observation) sharesUpstreamSecret() bool {
	return slices.ContainsFunc(o.pods, func(pod observedPod) bool {
		return slices.ContainsFunc(pod.state.Report.GetConfigProblems(), func(problem *agentv1alpha1.ConfigProblem) bool {
			return problem.GetPart() == agentv1alpha1.ConfigPart_CONFIG_PART_UNSPECIFIED && problem.GetKey() == secretdigest.SharedUpstreamKey
		})
	})
}

// configProblems returns the problems that up-to-date proxies report, and the number of such
// proxies with a fresh report.
func (o observation) configProblems(group *v1alpha1.ProxyGroup) ([]*agentv1alpha1.ConfigProblem, int) {
	if o.Network == nil {
		return nil, 0
	}
	desired := podspec.ProxyDigest(podspec.ResolveProxy(o.Network, group))
	var problems []*agentv1alpha1.ConfigProblem
	reporting := 0
	for _, pod := range o.pods {
		if pod.Annotations[naming.AnnotationPodHash] != desired || pod.state.Freshness != sessions.Fresh {
			continue
		}
		reporting++
		problems = append(problems, pod.state.Report.GetConfigProblems()...)
	}
	return problems, reporting
}

// configMapRef is a field of spec.config and the ConfigMap that it references.
type configMapRef struct{ field, configMap string }

func referencedConfigMaps(config v1alpha1.ProxyConfig) map[agentv1alpha1.ConfigPart]configMapRef {
	refs := map[agentv1alpha1.ConfigPart]configMapRef{}
	for part, ref := range map[agentv1alpha1.ConfigPart]configMapRef{
		agentv1alpha1.ConfigPart_CONFIG_PART_FAVICON:   {"config.favicon", config.Favicon.Name},
		agentv1alpha1.ConfigPart_CONFIG_PART_PROTOCOLS: {"config.protocols", config.Protocols.Name},
		agentv1alpha1.ConfigPart_CONFIG_PART_MESSAGES:  {"config.messages", config.Messages.Name},
	} {
		if ref.configMap != "" {
			refs[part] = ref
		}
	}
	return refs
}

// describe formats one problem with the ConfigMap, key and field that the user needs to fix it.
func (n configMapRef) describe(problem *agentv1alpha1.ConfigProblem) string {
	where := "ConfigMap " + n.configMap
	if key := problem.GetKey(); key != "" {
		where += ", key " + key
	}
	return shorten.Bytes(fmt.Sprintf("%s (%s): %s", where, n.field, problem.GetReason()), maxProblemLength)
}
