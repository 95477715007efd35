// SPDX-License-Identifier: Apache-2.0

package status

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/xlab/treeprint"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// maxServers is the number of servers that a group lists without --all-servers.
const maxServers = 10

// printer turns an overview into text for people.
type printer struct {
	colours    terminal.Colours
	allServers bool
	// now is zero for a watch. The text then has no ages, so that it changes only when the network does.
	now time.Time
}

func (p printer) text(view overview.Overview) string {
	parts := []string{p.problems(view.Problems)}
	for _, network := range view.Networks {
		parts = append(parts, p.network(network))
	}
	return strings.Join(parts, "\n")
}

// problems prints only the first of the problems that are alike, and counts the others.
func (p printer) problems(problems []overview.Problem) string {
	if len(problems) == 0 {
		return p.colours.Green("No problems.") + "\n"
	}
	var text strings.Builder
	for _, problem := range overview.Fold(problems) {
		text.WriteString(problem.Title(p.colours))
		if problem.More > 0 {
			fmt.Fprintf(&text, " (and %d more like it)", problem.More)
		}
		fmt.Fprintf(&text, "\n  %s\n  Run: %s\n", terminal.Clean(problem.Message), terminal.Clean(problem.Command))
	}
	return text.String()
}

func (p printer) network(network *overview.Network) string {
	tree := treeprint.NewWithRoot(p.line("Network "+network.Name+" in namespace "+network.Namespace, network.Describe()))
	for _, group := range network.ProxyGroups {
		p.addProxyGroup(tree, group)
	}
	for _, group := range network.ServerGroups {
		p.addServerGroup(tree, group)
	}
	for _, external := range network.ExternalServers {
		tree.AddNode(p.line("ExternalServer "+external.Name, external.Describe()))
	}
	return tree.String()
}

func (p printer) addServerGroup(tree treeprint.Tree, group *overview.ServerGroup) {
	branch := tree.AddBranch(p.line("ServerGroup "+group.Name, group.Describe()))
	if group.Software != nil {
		branch.AddNode(terminal.Clean("software: " + group.Software.Describe(p.now)))
	}
	for _, boost := range group.Boosts {
		branch.AddNode(terminal.Clean(boost.Label() + ": " + boost.Describe()))
	}
	for i := range group.Schedules {
		branch.AddNode(terminal.Clean("schedule " + group.Schedules[i].Name + ": " + group.Schedules[i].Describe()))
	}
	if group.Backups != nil {
		branch.AddNode("backups: " + group.Backups.Describe(p.now))
	}
	if group.Drills != nil {
		p.addDrills(branch.AddBranch("drills: "+group.Drills.Describe()), group.Drills.Worlds)
	}
	shown, folded := p.fold(group.Servers)
	for i := range shown {
		p.addServer(branch, &shown[i])
	}
	if len(folded) > 0 {
		branch.AddNode(terminal.Clean(describeFolded(folded)))
	}
	p.addWorlds(branch, group)
}

// addProxyGroup lists at most maxServers proxies, those that are changing first.
func (p printer) addProxyGroup(tree treeprint.Tree, group *overview.ProxyGroup) {
	branch := tree.AddBranch(p.line("ProxyGroup "+group.Name, group.Describe()))
	if group.Scaling != nil {
		branch.AddNode(terminal.Clean("scaling: " + group.Scaling.Describe()))
	}
	shown := slices.Clone(group.Proxies)
	if !p.allServers && len(shown) > maxServers {
		slices.SortStableFunc(shown, func(a, b overview.Proxy) int { return int(a.Health() - b.Health()) })
		shown = shown[:maxServers]
	}
	for i := range shown {
		branch.AddNode(terminal.Clean(shown[i].Name) + ": " + p.paint(shown[i].Health(), shown[i].Describe()))
	}
	if more := len(group.Proxies) - len(shown); more > 0 {
		branch.AddNode(english.Plural(more, "proxy", "") + " not listed (--all-servers lists them)")
	}
}

// addDrills lists the worlds. A large group lists only the first ones whose drill has not passed.
func (p printer) addDrills(branch treeprint.Tree, worlds []overview.Drill) {
	shown := worlds
	if !p.allServers && len(worlds) > maxServers {
		shown = slices.DeleteFunc(slices.Clone(worlds), func(d overview.Drill) bool { return d.Result == v1alpha1.DrillPassed })
		shown = shown[:min(len(shown), maxServers)]
	}
	for i := range shown {
		branch.AddNode(terminal.Clean(shown[i].World + ": " + shown[i].Describe(p.now)))
	}
	if more := len(worlds) - len(shown); more > 0 {
		branch.AddNode(fmt.Sprintf("%d of %d worlds are not listed", more, len(worlds)))
	}
}

func (p printer) line(name, description string) string {
	return p.colours.Bold(terminal.Clean(name)) + ": " + terminal.Clean(description)
}

func (p printer) addServer(group treeprint.Tree, server *overview.Server) {
	branch := group.AddBranch(p.server(server))
	if server.Template != "" {
		branch.AddNode(p.paint(overview.Changing, "template: "+server.Template))
	}
}

func (p printer) server(server *overview.Server) string {
	return terminal.Clean(server.Name) + ": " + p.paint(server.Health(), server.Describe())
}

func (p printer) paint(health overview.Health, text string) string {
	paints := [...]func(string) string{overview.Troubled: p.colours.Red, overview.Changing: p.colours.Yellow, overview.Healthy: p.colours.Green}
	return paints[health](terminal.Clean(text))
}

// fold splits the servers into those to list and those to count. A large group lists no healthy server,
// and at most maxServers others, those with a problem first.
func (p printer) fold(servers []overview.Server) ([]overview.Server, []overview.Server) {
	if p.allServers || len(servers) <= maxServers {
		return servers, nil
	}
	sorted := slices.Clone(servers)
	slices.SortStableFunc(sorted, func(a, b overview.Server) int { return int(a.Health() - b.Health()) })
	shown := 0
	for shown < maxServers && sorted[shown].Health() != overview.Healthy {
		shown++
	}
	return sorted[:shown], sorted[shown:]
}

func describeFolded(servers []overview.Server) string {
	counts := map[v1alpha1.ServerPhase]int{}
	outdated := 0
	for i := range servers {
		counts[servers[i].Phase]++
		if servers[i].Outdated {
			outdated++
		}
	}
	phases := make([]string, 0, len(counts))
	for _, phase := range slices.Sorted(maps.Keys(counts)) {
		phases = append(phases, fmt.Sprintf("%d %s", counts[phase], phase))
	}
	if outdated > 0 {
		phases = append(phases, fmt.Sprintf("%d of them outdated", outdated))
	}
	return fmt.Sprintf("%s not listed: %s (--all-servers lists them)", english.Plural(len(servers), "server", ""), strings.Join(phases, ", "))
}
