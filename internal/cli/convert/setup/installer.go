// SPDX-License-Identifier: Apache-2.0

package setup

import (
	"cmp"
	"maps"
	"regexp"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
)

// Tool is a program that applies objects from Git.
type Tool int

// The tools. NoTool means that the input shows none.
const (
	NoTool Tool = iota
	FluxKustomization
	FluxHelmRelease
	ArgoCD
)

// Installer says what has created an object, and would update or delete it.
type Installer struct {
	Tool Tool
	// Source is the Kustomization or the HelmRelease.
	Source types.NamespacedName
	// FromChart is true if a chart has rendered the object. InRelease is true if Helm also keeps a
	// record of it. Release names that record, if the input does.
	FromChart, InRelease bool
	Release              string
}

// MayInsertValues reports whether an object may have values that are not in the owner's files, such as
// those of helm --set, or of a Secret that a GitOps tool reads.
func (in Installer) MayInsertValues() bool { return in.FromChart || in.InRelease || in.Tool != NoTool }

// ReleaseAnnotation names an object's Helm release in a cluster.
const ReleaseAnnotation = "meta.helm.sh/release-name"

// The marks of fluxcd/kustomize-controller 186fb3b, fluxcd/helm-controller 0f61a86 and
// argoproj/argo-cd 37ee009. If Argo CD tracks by label, only its field manager gives it away.
const (
	KustomizePrefix = "kustomize.toolkit.fluxcd.io/"
	helmPrefix      = "helm.toolkit.fluxcd.io/"
	ArgoPrefix      = "argocd.argoproj.io/"
	argoManager     = "argocd-controller"
)

// installerOf reads an object's marks. In a cluster, only Helm's annotation proves a
// release, because a StatefulSet's claims and the objects of Argo CD have the chart's labels too.
func (r *objectReader) installerOf(object metav1.Object) Installer {
	set := object.GetLabels()
	in := Installer{Release: object.GetAnnotations()[ReleaseAnnotation]}
	in.Tool, in.Source = ToolOf(object)
	in.FromChart = r.rendered || in.Tool == FluxHelmRelease || slices.Contains([]string{set["heritage"], set["app.kubernetes.io/managed-by"]}, "Helm")
	in.InRelease = in.Release != ""
	if object.GetUID() == "" && in.FromChart && in.Tool != ArgoCD {
		// The labels are those of itzg's chart 5.1.2 and of app-template 4.1.1.
		in.InRelease, in.Release = true, cmp.Or(in.Release, set["release"], set["app.kubernetes.io/instance"])
	}
	return in
}

// ToolOf returns the tool that applies an object, and its Kustomization or HelmRelease.
func ToolOf(object metav1.Object) (Tool, types.NamespacedName) {
	set := object.GetLabels()
	source := func(prefix string) types.NamespacedName {
		return types.NamespacedName{Namespace: set[prefix+"namespace"], Name: set[prefix+"name"]}
	}
	keys := slices.Concat(FieldsOf(set), FieldsOf(object.GetAnnotations()))
	switch {
	case source(helmPrefix).Name != "":
		return FluxHelmRelease, source(helmPrefix)
	case source(KustomizePrefix).Name != "":
		return FluxKustomization, source(KustomizePrefix)
	case slices.ContainsFunc(keys, func(key string) bool { return strings.HasPrefix(key, ArgoPrefix) }),
		slices.ContainsFunc(object.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == argoManager }):
		return ArgoCD, types.NamespacedName{}
	}
	return NoTool, types.NamespacedName{}
}

var (
	// installerKey matches the labels and annotations that tools and controllers add for themselves.
	installerKey = regexp.MustCompile(`^(chart|heritage|app\.kubernetes\.io/managed-by)$|/ip-allocated-from-pool$|` +
		`^((meta\.)?helm\.sh|(kubectl|deployment)\.kubernetes\.io|checksum|argocd\.argoproj\.io|[a-z.]*fluxcd\.io)/`)
	// workloadKey matches the labels that only name a workload.
	workloadKey = regexp.MustCompile(`^(app|release)$|^app\.kubernetes\.io/`)
)

// OwnKeys returns the labels or annotations that no tool has added.
func OwnKeys(all map[string]string) map[string]string { return without(all, installerKey) }

func without(all map[string]string, keys *regexp.Regexp) map[string]string {
	rest := maps.Clone(all)
	maps.DeleteFunc(rest, func(key, _ string) bool { return keys.MatchString(key) })
	return rest
}
