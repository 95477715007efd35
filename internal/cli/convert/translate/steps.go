// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Step is one instruction. Each of its commands is one line for a POSIX shell.
type Step struct {
	Text     string
	Commands []string
}

// steps collects a list of steps.
type steps []Step

// add leaves out a step that has nothing to run.
func (s *steps) add(text string, commands ...string) {
	if len(commands) > 0 {
		*s = append(*s, Step{text, commands})
	}
}

func (t *translation) kubectl(words ...string) string {
	at := slices.Index(words, "--")
	if at < 0 {
		at = len(words)
	}
	return terminal.Shell(slices.Concat([]string{"kubectl"}, words[:at], []string{"-n", t.namespace}, words[at:])...)
}

func (t *translation) compose(words ...string) string {
	return t.Compose + " " + terminal.Shell(words...)
}

// each joins the commands of all groups, without repeats.
func (t *translation) each(commands func(*group) []string) []string {
	var all []string
	for _, g := range t.groups {
		for _, command := range commands(g) {
			if !slices.Contains(all, command) {
				all = append(all, command)
			}
		}
	}
	return all
}

func (t *translation) move() []Step {
	var s steps
	s.add("Check the online mode while the old server runs. This must print online-mode=true. If it does not, run convert again with --online-mode, or players get other UUIDs.",
		t.each((*group).checkOnlineMode)...)
	s.add("Look for variables that envFrom must not set. If this prints a name, add the object to the input and run convert again.",
		t.each((*group).checkUnreadSources)...)
	t.addCheck(&s)
	if t.Compose == "" {
		s = append(s, Step{Text: "Back up the world. If Flux or Argo CD applies the old objects, turn off its pruning of the claims, " +
			"and suspend it until they are gone from Git. Otherwise it starts a second game on the world."})
	}
	t.addKeepClaims(&s)
	s.add("Copy the Secrets and ConfigMaps that helm uninstall would delete.", t.copyObjects()...)
	s.add("Put the passwords into Secrets. These commands read them from the old setup.", t.each((*group).createSecrets)...)
	s.add("Create a claim for the world.", t.each((*group).createClaims)...)
	s.add("The world is not on a claim, and may be lost when its pod stops. Ask the players to leave, run save-off and save-all flush "+
		"in the game's console, and pack the world. Go on only if tar succeeds.", t.each((*group).packRunningWorld)...)
	s.add("Stop the old server. It is down from here on.", t.stopOld()...)
	s.add("Pack the world. Keep the archive as your backup. Go on only if tar succeeds; it may need sudo.", t.each((*group).packFolder)...)
	s.add("Save and delete the old Services, to free their addresses.", t.freeServices()...)
	t.addStart(&s)
	s.add("Wait for it, and look up its address. If it does not start, the second command says why.",
		t.kubectl(slices.Concat([]string{"wait"}, t.groupNames(), []string{"--for=jsonpath={.status.phase}=Ready", "--timeout=15m"})...),
		t.kubectl("spawnery", "status"))
	return s
}

// addStart applies the manifest before a copy, because the group gives the copy its user and its node.
func (t *translation) addStart(s *steps) {
	apply, start := terminal.Shell("kubectl", "apply", "-f", ManifestFile), t.each((*group).handOver)
	if fill := t.each((*group).fillClaim); len(fill) > 0 {
		s.add("Apply the manifest, and copy the world onto the claim. The new server waits for the next step. "+
			"Go on only if each copy succeeds. A claim that was handed over before gets no copy.", append([]string{apply}, fill...)...)
	} else {
		start = append(start, apply)
	}
	s.add("Hand the claim over, and start the new server.", start...)
}

func (t *translation) addCheck(s *steps) {
	text := "Save the manifest as " + ManifestFile + ", and check that the cluster accepts it."
	if t.options.Network == "" {
		text += " If the namespace has a Network already, run convert again with --network."
	}
	var commands []string
	if t.Compose != "" {
		commands = []string{terminal.Shell("kubectl", "create", "namespace", t.namespace, "--dry-run=client", "-o", "yaml") + " | kubectl apply --server-side -f -"}
	}
	s.add(text, append(commands, terminal.Shell("kubectl", "apply", "--dry-run=server", "-f", ManifestFile))...)
}

func (t *translation) groupNames() []string {
	return t.each(func(g *group) []string { return []string{"servergroup/" + g.name} })
}

func (g *group) checkOnlineMode() []string {
	grep := []string{"grep", "^online-mode=", setup.DataDir + "/server.properties"}
	switch {
	case !g.assumesOnline:
		return nil
	case g.Compose != "":
		return []string{g.compose(append([]string{"exec", "-T", g.old.Name}, grep...)...)}
	}
	return []string{g.inOldPod(grep...)}
}

func (g *group) inOldPod(words ...string) string {
	return g.kubectl(append([]string{"exec", g.old.Kind + "/" + g.old.Name, "-c", g.old.Game().Name, "--"}, words...)...)
}

// workloads returns what stops for the move. The front is first, because mc-router starts servers.
func (t *translation) workloads() []setup.Workload {
	var all []setup.Workload
	if t.Front != nil {
		all = append(all, *t.Front)
	}
	for _, g := range t.groups {
		for _, name := range g.old.Companions {
			if !slices.ContainsFunc(all, func(w setup.Workload) bool { return w.Name == name }) {
				all = append(all, setup.Workload{Name: name})
			}
		}
	}
	for _, g := range t.groups {
		all = append(all, g.old.Workload)
	}
	return all
}

func (t *translation) serviceNames() []string {
	var names []string
	for _, workload := range t.workloads() {
		names = append(names, workload.Name)
	}
	return names
}

func (t *translation) stopOld() []string {
	if t.Compose != "" {
		// Docker kills a container after ten seconds, which is too short for a large world.
		return []string{t.compose(append([]string{"stop", "--timeout", "300"}, t.serviceNames()...)...)}
	}
	var commands []string
	for _, workload := range t.workloads() {
		commands = append(commands, t.kubectl("scale", workload.Kind+"/"+workload.Name, "--replicas=0"))
	}
	return append(commands, t.each(func(g *group) []string {
		return []string{g.kubectl("wait", "--for=delete", "pod", "-l", g.old.Selector, "--timeout=10m")}
	})...)
}

// oldServices returns the Services that hold an address or a name, or let mc-router start the old server.
func (t *translation) oldServices() []string {
	var names []string
	for _, workload := range t.workloads() {
		for _, service := range workload.Services {
			isRouted := slices.ContainsFunc(setup.FieldsOf(service.Annotations), func(key string) bool { return strings.HasPrefix(key, setup.RouterPrefix) })
			clashes := slices.ContainsFunc(t.groups, func(g *group) bool {
				return slices.Contains([]string{naming.ExposedName(g.name), naming.ProxyServiceName(g.name + proxySuffix), naming.ServerServiceName(g.name)}, service.Name)
			})
			if t.Compose == "" && (reach(&service) > 0 || isRouted || clashes) && !slices.Contains(names, service.Name) {
				names = append(names, service.Name)
			}
		}
	}
	return names
}

func savedService(name string) string { return name + ".service.yaml" }

func (t *translation) freeServices() []string {
	var commands []string
	for _, name := range t.oldServices() {
		// A second run must not empty the saved file.
		commands = append(commands, fmt.Sprintf(`saved=$(%s) && printf '%%s\n' "$saved" > %s && %s`,
			t.kubectl("get", "service", name, "-o", "yaml"), terminal.Shell(savedService(name)), t.kubectl("delete", "service", name)))
	}
	return commands
}

func (g *group) handOver() []string {
	return []string{g.kubectl("label", "pvc", g.world.claim, "--overwrite", naming.LabelManagedBy+"="+naming.ManagedBy, v1alpha1.LabelWorldOf+"="+g.name)}
}

func (t *translation) back() []Step {
	names := t.groupNames()
	for _, proxy := range t.proxies {
		names = append(names, "proxygroup/"+proxy.Name)
	}
	var s steps
	pack := "Stop the game, and pack the world. If the new server never ran, neither pack the world nor copy it back."
	if t.Compose == "" {
		pack += " Unpack this archive into the old volume, or give the old server the claim."
	}
	s.add(pack, t.each((*group).packClaim)...)
	s.add("Stop the new server. This keeps the claim.", append(
		[]string{t.kubectl(slices.Concat([]string{"delete"}, names, []string{"--cascade=foreground", "--ignore-not-found"})...)},
		t.each(func(g *group) []string {
			return []string{g.kubectl("label", "pvc", g.world.claim, naming.LabelManagedBy+"-", v1alpha1.LabelWorldOf+"-")}
		})...)...)
	if t.Compose != "" {
		s.add("Copy the world back. Without this step, the old server has the world as it was before the move.", t.each((*group).copyBack)...)
	}
	text := "Start the old server."
	if slices.ContainsFunc(t.groups, func(g *group) bool { return g.spec.Server.Authentication == "" }) {
		text += " Spawnery has replaced the forwarding secret in its files, so put the old proxy's secret back first."
	}
	s.add(text, t.startOld()...)
	return s
}

func (t *translation) startOld() []string {
	if t.Compose != "" {
		return []string{t.compose(append([]string{"start"}, t.serviceNames()...)...)}
	}
	var commands []string
	for _, name := range t.oldServices() {
		commands = append(commands, t.kubectl("create", "-f", savedService(name)))
	}
	for _, workload := range t.workloads() {
		commands = append(commands, t.kubectl("scale", workload.Kind+"/"+workload.Name, "--replicas="+strconv.Itoa(int(workload.Replicas))))
	}
	return commands
}

func (t *translation) finish() []Step {
	var s steps
	if t.Compose != "" {
		s.add("Remove the old containers, and take them out of the Compose file.", t.compose(append([]string{"rm", "--force"}, t.serviceNames()...)...))
		return s
	}
	s.add("Uninstall the release, which deletes all its objects. Do so only if Helm keeps the claims, and if you need nothing else of the release.",
		t.each(func(g *group) []string {
			if g.old.Release.Name == "" {
				return nil
			}
			return []string{terminal.Shell("helm", "uninstall", g.old.Release.Name, "-n", t.namespace)}
		})...)
	s.add("Delete the old workload. Keep its claims, Secrets and ConfigMaps, because the group uses them.", t.each(func(g *group) []string {
		if g.old.Release.Name != "" {
			return nil
		}
		return []string{t.kubectl("delete", g.old.Kind+"/"+g.old.Name)}
	})...)
	return s
}
