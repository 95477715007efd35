// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// The annotations against pruning. Both tools read them from the object in the cluster (deleteObjects in
// fluxcd/kustomize-controller 186fb3b; pruneObject and shouldBeDeleted in argoproj/argo-cd 37ee009).
const (
	fluxPrune   = setup.KustomizePrefix + "prune"
	argoOptions = setup.ArgoPrefix + "sync-options"
)

// protectionOf returns the annotation that keeps a tool from deleting an object, or "".
func protectionOf(tool setup.Tool) string {
	switch tool {
	case setup.FluxKustomization, setup.FluxHelmRelease:
		return fluxPrune + "=disabled"
	case setup.ArgoCD:
		return argoOptions + "=Prune=false,Delete=false"
	case setup.NoTool:
	}
	return ""
}

// gitWorkloads returns the old workloads that a tool applies.
func (w writer) gitWorkloads() []setup.Workload {
	return slices.DeleteFunc(w.workloads(), func(old setup.Workload) bool { return old.Installer.Tool == setup.NoTool })
}

func (w writer) usesGit() bool { return len(w.gitWorkloads()) > 0 }

// byHand completes a step in which the owner edits something that Flux or Argo CD may change back.
func (w writer) byHand(task string) string {
	if w.usesGit() {
		return task + " If that configuration is stored in Git, make the change there."
	}
	return task
}

func (w writer) annotate(refs []setup.Ref, annotation string) string {
	return w.kubectl(slices.Concat([]string{"annotate"}, namesOf(refs), []string{"--overwrite", naming.LastingEdit, annotation})...)
}

// onSource returns a command for the Kustomization or the HelmRelease of a workload.
func (w writer) onSource(in setup.Installer, verb string, words ...string) string {
	kind := "kustomization/"
	if in.Tool == setup.FluxHelmRelease {
		kind = "helmrelease/"
	}
	return w.anywhere(append([]string{verb, kind + in.Source.Name, "-n", in.Source.Namespace}, words...)...)
}

// leaving returns a workload and those of its Services that the manifest has.
func (w writer) leaving(old setup.Workload) []setup.Ref {
	return append([]setup.Ref{old.Ref()}, slices.DeleteFunc(w.serviceRefs(), func(ref setup.Ref) bool {
		return !slices.ContainsFunc(old.Services, func(service corev1.Service) bool { return service.Name == ref.Name })
	})...)
}

// addLeaveGit makes the tools let go of the old server, which keeps running.
func (w writer) addLeaveGit(l *List) {
	l.add("Protect the old server, and everything that the new server needs, against pruning. The commands below set an annotation on each object. "+
		"If an object's manifest in Git already sets that annotation, add the value from the command to the manifest too.",
		each(w.gitWorkloads(), func(old setup.Workload) []string {
			protection := protectionOf(old.Installer.Tool)
			return []string{w.annotate(w.neededRefs(), protection), w.annotate([]setup.Ref{old.Ref()}, protection)}
		})...)
	for _, old := range w.gitWorkloads() {
		in, refs := old.Installer, w.leaving(old)
		switch {
		case in.Tool == setup.FluxHelmRelease:
			l.ask(fmt.Sprintf("In Git, set spec.suspend: true in the HelmRelease %s, and remove nothing. Push, and wait for Flux.", in.Source.Name),
				w.onSource(in, "wait", "--for=jsonpath={.spec.suspend}=true", "--timeout=15m"))
			refs = slices.DeleteFunc(refs[1:], func(ref setup.Ref) bool { return w.Objects[ref].Installer.Tool != setup.FluxKustomization })
			if len(refs) > 0 {
				l.ask(removal(refs) + " Push, and wait for Flux.")
			}
		case in.Tool == setup.FluxKustomization:
			inventory := w.onSource(in, "get", "-o", `jsonpath={range .status.inventory.entries[*]}{.id}{"\n"}{end}`)
			l.ask(removal(refs)+" Push. The command below fails until Flux has applied your commit.",
				mustNotPrint(inventory, "-Fix", strings.Join([]string{w.Namespace, old.Name, "apps", old.Kind}, "_")))
		case in.FromChart:
			l.ask("In Git, turn off spec.syncPolicy.automated.prune in the Argo CD Application of " + old.Name + ", so that the chart's other objects stay. " +
				"Push, and wait until the Application has that setting. Do not delete the Application.")
			l.ask("In Git, remove the chart from the Argo CD Application. If the chart is a source of the Application, replace it with a folder of your repository. If it is a dependency of your own chart, " +
				"remove the dependency. Git must not define " + strings.Join(namesOf(refs), ", ") + " any more. " + argoWait(old))
		default:
			l.ask(removal(refs) + " " + argoWait(old))
		}
	}
}

func removal(refs []setup.Ref) string {
	return "In Git, remove " + strings.Join(namesOf(refs), ", ") + ", and the patches and health checks that name them. Remove nothing else."
}

func argoWait(old setup.Workload) string {
	return "Push, and continue when Argo CD shows that " + old.Ref().String() + " requires pruning."
}

func (w writer) addEnterGit(l *List) {
	if !w.usesGit() {
		return
	}
	text := "In Git, add " + manifestFile + " to one folder that your GitOps tool applies. List the file in the kustomization.yaml, or put it below templates/ in a chart. " +
		"Review the file before you commit it, because it has actual values in place of your GitOps variables. Keep everything else in Git, including the Namespace, the claims, " +
		"the Secrets and ConfigMaps, and whatever creates them or backs them up."
	if secrets := each(w.Worlds, func(world translate.World) []string {
		return each(world.NewSecrets, func(secret translate.NewSecret) []string { return []string{"secret/" + secret.Name} })
	}); len(secrets) > 0 {
		text += " Store the following Secrets in Git in the same way as your other Secrets: " + strings.Join(secrets, ", ") + "."
	}
	l.ask(text)
}

func (w writer) addReturnToGit(l *List) {
	if w.usesGit() {
		l.ask("In Git, revert the remaining commits that you made for the migration. The annotations that prevent pruning remain until you remove them.")
	}
}

func (w writer) addFinishGit(l *List) {
	const rest = " The chart's other objects, such as claims, Secrets and routes, stay in the cluster. If you still use any of these objects, add them to Git"
	for _, old := range w.gitWorkloads() {
		switch in := old.Installer; {
		case in.Tool == setup.FluxHelmRelease:
			// reconcileDelete in fluxcd/helm-controller 0f61a86.
			l.ask("In Git, remove the HelmRelease " + in.Source.Name + " and the health checks that name it, and nothing else. " +
				"Flux does not uninstall a suspended HelmRelease." + rest + ".")
		case in.Tool == setup.ArgoCD && in.FromChart:
			l.ask(strings.TrimSpace(rest) + ", and only then turn pruning on again.")
		}
	}
}
