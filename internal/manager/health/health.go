// SPDX-License-Identifier: Apache-2.0

// Package health decides what is wrong with a network: whether players can join, whether the worlds are
// backed up, whether the status is current, and what the conditions report. The plugin, the console, the
// notifier and the metrics all take their Errors from here.
//
// It reads only objects that the spawnery-viewer role can list.
package health

import (
	"slices"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
	"github.com/spawnery/spawnery-operator/internal/objects/heartbeat"
)

// Objects holds the objects of any number of namespaces. Assess does not modify them.
type Objects struct {
	Networks     []v1alpha1.Network
	ProxyGroups  []v1alpha1.ProxyGroup
	ServerGroups []v1alpha1.ServerGroup
	Servers      []v1alpha1.Server
	Externals    []v1alpha1.ExternalServer
	JoinRules    []v1alpha1.JoinRule
}

// Problem is something about one object that needs attention.
type Problem struct {
	Severity catalogue.Severity
	// Condition is the type of the condition that reports the problem, if there is one.
	Condition       string
	Reason, Message string
	// Headline says what has happened in one sentence, which quotes nothing. Every Error has one.
	Headline string
	// Posted marks a Warning that the notifier posts.
	Posted bool
	// Repeated marks a Server's problem that its group also reports.
	Repeated bool

	// explains is the rank of the condition's entry in the catalogue.
	explains int
}

// Report holds the problems of each object. Its keys point into the slices of Objects.
type Report map[metav1.Object][]Problem

// key names an object in a namespace.
type key struct{ namespace, name string }

// network holds the members of one Network, which may not exist.
type network struct {
	// now stops at the last heartbeat of a silent manager, so that a stale status does not age into an outage.
	now     time.Time
	silent  bool
	proxies int
	// destinations has the names of the ServerGroups and ExternalServers.
	destinations map[string]bool
	// needsProxy is true if a server runs that players can reach only through a proxy.
	needsProxy bool
	// maintenance has the names of the closed groups. The empty name stands for the whole network.
	maintenance map[string]bool
}

// Assess returns the problems of all objects.
func Assess(objects Objects, now time.Time) Report {
	report, networkOf, servers := Report{}, indexNetworks(objects, now), map[key][]*v1alpha1.Server{}
	for i := range objects.Servers {
		server := &objects.Servers[i]
		group := key{server.Namespace, server.Spec.GroupRef.Name}
		servers[group] = append(servers[group], server)
		report[server] = ofServer(server, now)
	}
	for i := range objects.ServerGroups {
		group := &objects.ServerGroups[i]
		n := networkOf(group, group.Spec.NetworkRef.Name)
		members := serverGroup{ServerGroup: group, servers: servers[key{group.Namespace, group.Name}], now: n.now}
		report[group] = n.excuse(group, members.assess(report))
	}
	for i := range objects.ProxyGroups {
		group := &objects.ProxyGroups[i]
		n := networkOf(group, group.Spec.NetworkRef.Name)
		report[group] = n.excuse(group, n.ofProxyGroup(group))
	}
	for i := range objects.Externals {
		external := &objects.Externals[i]
		n := networkOf(external, external.Spec.NetworkRef.Name)
		report[external] = n.excuse(external, ofExternal(external, n.now))
	}
	for i := range objects.Networks {
		object := &objects.Networks[i]
		n := networkOf(object, object.Name)
		report[object] = n.excuse(object, n.ofNetwork(object))
	}
	return report
}

// indexNetworks returns a function that finds a network by its name in an object's namespace.
func indexNetworks(objects Objects, now time.Time) func(metav1.Object, string) *network {
	networks := map[key]*network{}
	networkOf := func(member metav1.Object, name string) *network {
		id := key{member.GetNamespace(), name}
		if networks[id] == nil {
			networks[id] = &network{now: now, destinations: map[string]bool{}, maintenance: map[string]bool{}}
		}
		return networks[id]
	}
	for i := range objects.Networks {
		if object := &objects.Networks[i]; heartbeat.IsSilent(object, now) {
			n := networkOf(object, object.Name)
			n.silent, n.now = true, object.Status.LastHeartbeatTime.Time
		}
	}
	for i := range objects.ServerGroups {
		group := &objects.ServerGroups[i]
		n := networkOf(group, group.Spec.NetworkRef.Name)
		n.destinations[group.Name], n.needsProxy = true, n.needsProxy || needsProxy(group, now)
	}
	for i := range objects.Externals {
		external := &objects.Externals[i]
		networkOf(external, external.Spec.NetworkRef.Name).destinations[external.Name] = true
	}
	for i := range objects.ProxyGroups {
		networkOf(&objects.ProxyGroups[i], objects.ProxyGroups[i].Spec.NetworkRef.Name).proxies++
	}
	for i := range objects.JoinRules {
		if rule := &objects.JoinRules[i]; rule.Spec.Type == v1alpha1.JoinRuleMaintenance && rule.InEffect(now) {
			networkOf(rule, rule.Spec.NetworkRef.Name).maintenance[rule.Spec.GroupRef.Name] = true
		}
	}
	return networkOf
}

func ofCondition(condition metav1.Condition) Problem {
	entry := catalogue.Lookup(condition)
	return Problem{
		Severity: entry.Severity, Condition: condition.Type, Reason: condition.Reason, Message: condition.Message,
		Headline: entry.Headline, Posted: entry.Posted, explains: entry.Explains,
	}
}

// ofConditions leaves out a condition that a later one quotes, and the one that Backups reports.
func ofConditions(conditions []metav1.Condition) []Problem {
	var problems []Problem
	for _, condition := range conditions {
		if problem := ofCondition(condition); problem.Severity != catalogue.None && condition.Type != v1alpha1.ConditionBackedUp {
			problems = append(slices.DeleteFunc(problems, problem.quotes), problem)
		}
	}
	return problems
}

// quotes reports whether p contains the other problem's message, and is at least as severe.
func (p Problem) quotes(other Problem) bool {
	return p.Severity >= other.Severity && strings.Contains(p.Message, strings.TrimSuffix(other.Message, "."))
}

// IsError reports whether the problem is an Error, which includes an outage.
func (p Problem) IsError() bool { return p.Severity >= catalogue.Error }

// IsOutage reports whether the problem keeps players from joining.
func (p Problem) IsOutage() bool { return p.Severity == catalogue.Outage }

// find returns the problem that a type of condition reports, or nil.
func find(problems []Problem, conditionType string) *Problem {
	if at := slices.IndexFunc(problems, func(p Problem) bool { return p.Condition == conditionType }); at >= 0 {
		return &problems[at]
	}
	return nil
}
