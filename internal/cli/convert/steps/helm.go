// SPDX-License-Identifier: Apache-2.0

package steps

import (
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

// helm uninstall deletes all that the chart has rendered, which may include the claim and the namespace. It
// ignores annotations that kubectl has set. So the steps hide the release instead: Helm finds its records by
// the label owner=helm (helm/helm e9b85e4, pkg/storage/storage.go).
const (
	shownOwner  = "helm"
	hiddenOwner = "helm-before-spawnery"
	// keepPolicy protects an object from helm upgrade (pkg/kube/client.go), and the manager demands it of a claim.
	keepPolicy = "helm.sh/resource-policy"
)

func (w writer) releasedWorkloads() []setup.Workload {
	return slices.DeleteFunc(w.workloads(), func(old setup.Workload) bool { return !old.Installer.InRelease })
}

// forReleases returns a command for each release. It passes the name and the namespace of the records as words of the shell.
func (w writer) forReleases(command func(name, namespace string) string) []string {
	return each(w.releasedWorkloads(), func(old setup.Workload) []string {
		name, namespace := terminal.Shell(old.Installer.Release), w.Namespace
		if old.Installer.Release == "" {
			name = `"$(` + w.kubectl("get", old.Ref().String(), "-o", "jsonpath={.metadata.annotations."+strings.ReplaceAll(setup.ReleaseAnnotation, ".", `\.`)+"}") + `)"`
		}
		if old.Installer.Tool == setup.FluxHelmRelease {
			namespace = `"$(` + w.onSource(old.Installer, "get", "-o", "jsonpath={.status.storageNamespace}") + `)"`
		}
		return []string{command(name, namespace)}
	})
}

// relabel gives the records of a release an owner, and fails if there are none.
func (w writer) relabel(owner string) []string {
	return w.forReleases(func(name, namespace string) string {
		return w.anywhere("label", "secret", "--overwrite", "owner="+owner, "--field-selector", "type=helm.sh/release.v1", "-o", "name") +
			" -l name=" + name + " -n " + namespace + " | grep secret/"
	})
}

func firstRecord(name, namespace string) string {
	return "sh.helm.release.v1." + name + ".v1 -n " + namespace
}

// blockInstall keeps the name of the first record taken, which Helm prunes in time. A new installation would adopt
// the claim, and delete it after a failure. Helm stops before that if it cannot create this record, even with
// --take-ownership (pkg/action/install.go).
func (w writer) blockInstall(name, namespace string) string {
	record := " " + firstRecord(name, namespace)
	return w.anywhere("get", "secret", "--ignore-not-found", "-o", "name") + record + " | grep secret/ || " + w.anywhere("create", "secret", "generic") + record
}

// allowInstall keeps a real record, which has another type.
func (w writer) allowInstall(name, namespace string) string {
	return w.anywhere("delete", "secret") + " --field-selector type=Opaque,metadata.name=" + firstRecord(name, namespace)
}

// keptFromHelm returns the needed objects that a hidden release may have.
func (w writer) keptFromHelm() []setup.Ref {
	return slices.DeleteFunc(w.neededRefs(), func(ref setup.Ref) bool {
		object := w.Objects[ref]
		return object.Annotations[keepPolicy] != "" || !slices.ContainsFunc(w.releasedWorkloads(), func(old setup.Workload) bool {
			release := object.Annotations[setup.ReleaseAnnotation]
			return object.Installer.InRelease && (release == "" || release == old.Installer.Release)
		})
	})
}

func (w writer) annotateForHelm(annotation string) []string {
	if len(w.keptFromHelm()) == 0 {
		return nil
	}
	return []string{w.annotate(w.keptFromHelm(), annotation)}
}

func (w writer) addHideReleases(l *List) {
	if slices.ContainsFunc(w.releasedWorkloads(), func(old setup.Workload) bool { return old.Installer.Tool == setup.NoTool }) {
		l.ask("Stop whatever deploys the Helm release, such as a CI pipeline, helmfile or Terraform. After the next step, that tool is expected to fail with \"already exists\", " +
			"which protects the world. Do not delete the release's Secrets to fix that error.")
	}
	l.add("Hide the release from Helm, so that no install, upgrade or uninstall can delete the claim or the namespace. All objects of the release stay, and Helm no longer updates them.",
		slices.Concat(w.forReleases(w.blockInstall), w.relabel(hiddenOwner), w.annotateForHelm(keepPolicy+"=keep"))...)
	for _, world := range w.Worlds {
		ref := setup.Ref{Kind: setup.Claim, Name: world.Claim}
		if claim := w.Objects[ref]; claim.Installer.InRelease && claim.Annotations[keepPolicy] != "keep" && !slices.Contains(w.keptFromHelm(), ref) {
			l.ask("Configure the chart of the release "+claim.Installer.Release+" so that "+ref.String()+" has the annotation "+keepPolicy+"=keep. Without that annotation, the new server does not start.",
				w.kubectl("get", ref.String(), "-o", "yaml")+" | "+terminal.Shell("grep", keepPolicy+": keep"))
		}
	}
}

func (w writer) addShowReleases(l *List) {
	l.add("Return the release to Helm.", slices.Concat(w.annotateForHelm(keepPolicy+"-"), w.relabel(shownOwner), w.forReleases(w.allowInstall))...)
}
