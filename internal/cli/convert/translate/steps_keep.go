// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// The suffixes of the Secrets that the steps create.
const (
	passwordsSuffix  = "-passwords"
	repositorySuffix = "-restic"
)

// secretKey is a key of a new Secret, and the command that prints its value.
type secretKey struct{ key, print string }

// charts says how the known charts annotate the claim of a volume for Helm to keep it:
// itzg/minecraft-server-charts cd3d710, and bjw-s-labs/helm-charts dfaf83d.
var charts = map[string]struct {
	repository string
	keep       func(volume string) string
}{
	"minecraft": {setup.ChartRepository, func(volume string) string {
		const annotation = `persistence.annotations.helm\.sh/resource-policy=keep`
		return map[string]string{"datadir": annotation, "backupdir": "mcbackup." + annotation}[volume]
	}},
	"app-template": {"https://bjw-s-labs.github.io/helm-charts", func(volume string) string { return "persistence." + volume + ".retain=true" }},
}

func (t *translation) addKeepClaims(s *steps) {
	for _, g := range t.groups {
		if claims, commands := g.keepInRelease(); len(claims) > 0 {
			s.add(fmt.Sprintf("Make Helm keep %s. The chart itself must set the annotation helm.sh/resource-policy=keep; kubectl annotate is not enough. "+
				"Go on only if the last command prints it for each claim.", strings.Join(claims, " and ")), commands...)
		}
	}
	s.add("Make the StatefulSet keep its claims. Without this, stopping it can delete the world.", t.each((*group).keepInStatefulSet)...)
}

// keepInRelease returns the claims that helm uninstall would delete, and the commands against that.
func (g *group) keepInRelease() ([]string, []string) {
	release := g.old.Release
	chart, isKnown := charts[release.Chart]
	var claims, values []string
	for _, volume := range g.old.Pod.Volumes {
		if volume.PersistentVolumeClaim == nil {
			continue
		}
		name := volume.PersistentVolumeClaim.ClaimName
		if claim, known := g.Objects[setup.Ref{Kind: setup.Claim, Name: name}]; claim.OfRelease || !known && g.mayOwn(name) {
			if claims = append(claims, "the claim "+name); isKnown && chart.keep(volume.Name) != "" {
				values = append(values, "--set", chart.keep(volume.Name))
			}
		}
	}
	name := cmp.Or(release.Name, "RELEASE")
	commands := []string{terminal.Shell("helm", "get", "manifest", name, "-n", g.namespace) + " | grep resource-policy"}
	if len(values) > 0 {
		upgrade := []string{"helm", "upgrade", name, release.Chart, "--repo", chart.repository, "--version", release.Version, "-n", g.namespace, "--reuse-values"}
		commands = slices.Insert(commands, 0, terminal.Shell(append(upgrade, values...)...))
	}
	return claims, commands
}

func (g *group) keepInStatefulSet() []string {
	if !g.old.DeletesClaims {
		return nil
	}
	commands := []string{g.kubectl("patch", "statefulset/"+g.old.Name, "--type", "merge", "-p",
		`{"spec":{"persistentVolumeClaimRetentionPolicy":{"whenDeleted":"Retain","whenScaled":"Retain"}}}`)}
	if !g.world.isCopied {
		commands = append(commands, g.kubectl("patch", "pvc", g.world.claim, "--type", "merge", "-p", `{"metadata":{"ownerReferences":null}}`))
	}
	return commands
}

// copyObjects gives each copy new metadata, so that Helm does not take it for its own.
func (t *translation) copyObjects() []string {
	var commands []string
	for _, ref := range slices.SortedFunc(maps.Keys(t.copies), func(a, b setup.Ref) int { return cmp.Compare(a.Kind+a.Name, b.Kind+b.Name) }) {
		patch := fmt.Sprintf(`[{"op":"replace","path":"/metadata","value":{"name":%q}}]`, t.copies[ref])
		commands = append(commands, strings.Join([]string{
			t.kubectl("get", ref.Kind+"/"+ref.Name, "-o", "json"),
			terminal.Shell("kubectl", "patch", "--local", "-f", "-", "--type", "json", "-p", patch, "-o", "json"),
			t.kubectl("apply", "--server-side", "-f", "-"),
		}, " | "))
	}
	return commands
}

// printVariable returns a command that prints the value of a variable in the old setup.
func (g *group) printVariable(container corev1.Container, variable corev1.EnvVar) string {
	if g.Compose != "" {
		return g.compose("run", "--rm", "--no-deps", "-T", "--entrypoint", "printenv", container.Name, variable.Name)
	}
	if variable.ValueFrom != nil {
		ref, key := keyOf(variable.ValueFrom)
		decode := map[string]string{setup.Secret: " | base64decode"}[ref.Kind]
		return g.kubectl("get", ref.Kind+"/"+ref.Name, "-o", fmt.Sprintf("go-template={{index .data %q%s}}", key, decode))
	}
	list := "containers"
	if slices.ContainsFunc(g.old.Pod.InitContainers, func(c corev1.Container) bool { return c.Name == container.Name }) {
		list = "initContainers"
	}
	command := g.kubectl("get", g.old.Kind+"/"+g.old.Name, "-o",
		fmt.Sprintf(`jsonpath={.spec.template.spec.%s[?(@.name==%q)].env[?(@.name==%q)].value}`, list, container.Name, variable.Name))
	if strings.Contains(variable.Value, "$$") {
		// Kubernetes reads $$ as $ in a value, but not in a Secret.
		command += ` | sed 's/\$\$/$/g'`
	}
	return command
}

func (g *group) printFile(file setup.Folder) string {
	if file.Path != "" {
		return terminal.Shell("cat", file.Path)
	}
	return g.compose("run", "--rm", "--no-deps", "-T", "--entrypoint", "cat", g.old.Name, file.Target)
}

// createSecrets creates no Secret if a value cannot be read.
func (g *group) createSecrets() []string {
	var commands []string
	create := func(name string, keys []secretKey) {
		var reads, literals []string
		for i, key := range keys {
			reads = append(reads, fmt.Sprintf("v%d=$(%s) &&", i+1, key.print))
			literals = append(literals, fmt.Sprintf(`%s"$v%d"`, terminal.Shell("--from-literal="+key.key+"="), i+1))
		}
		if len(keys) > 0 {
			commands = append(commands, strings.Join(slices.Concat(reads, []string{g.kubectl("create", "secret", "generic", name)}, literals), " "))
		}
	}
	create(g.name+passwordsSuffix, g.passwords)
	create(g.name+repositorySuffix, g.repository)
	return commands
}
