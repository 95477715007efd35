// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
)

// protect sets the annotation against pruning. Both tools read it from the object in the cluster (deleteObjects in
// fluxcd/kustomize-controller 186fb3b; pruneObject and shouldBeDeleted in argoproj/argo-cd 37ee009).
func (m *move) protect(ctx context.Context, old setup.Workload) error {
	refs := append(m.Kept(), old.Ref())
	switch old.Installer.Tool {
	case setup.FluxKustomization, setup.FluxHelmRelease:
		return m.annotate(ctx, setup.KustomizePrefix+"prune", "disabled", refs...)
	case setup.ArgoCD:
		return m.annotate(ctx, setup.ArgoPrefix+"sync-options", "Prune=false,Delete=false", refs...)
	case setup.NoTool:
	}
	return nil
}

// readSource returns the Kustomization or the HelmRelease, in the version that the cluster prefers.
func (m *move) readSource(ctx context.Context, in setup.Installer) (*unstructured.Unstructured, error) {
	kind := schema.GroupKind{Group: "kustomize.toolkit.fluxcd.io", Kind: "Kustomization"}
	if in.Tool == setup.FluxHelmRelease {
		kind = schema.GroupKind{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease"}
	}
	source := &unstructured.Unstructured{}
	mapping, err := m.client.RESTMapper().RESTMapping(kind)
	if err == nil {
		source.SetGroupVersionKind(mapping.GroupVersionKind)
		err = m.client.Get(ctx, in.Source, source)
	}
	return source, wrap(err, "reading the %s %s", kind.Kind, in.Source)
}

func entriesOf(object *unstructured.Unstructured, path ...string) []fields {
	list, _, _ := unstructured.NestedSlice(object.Object, path...)
	entries := make([]fields, len(list))
	for i, item := range list {
		entries[i], _ = item.(fields)
	}
	return entries
}

// isApplied reports whether a tool would apply an object again. It fails if the cluster does not show that.
func (m *move) isApplied(ctx context.Context, in setup.Installer, object *unstructured.Unstructured) (bool, error) {
	if in.Tool == setup.ArgoCD {
		return m.isInApplication(ctx, object)
	}
	source, err := m.readSource(ctx, in)
	if in.Tool == setup.FluxHelmRelease {
		suspended, _, _ := unstructured.NestedBool(source.Object, "spec", "suspend")
		return !suspended, err
	}
	id := strings.Join([]string{m.Namespace, object.GetName(), object.GroupVersionKind().Group, object.GetKind()}, "_")
	return slices.ContainsFunc(entriesOf(source, "status", "inventory", "entries"), func(entry fields) bool { return entry["id"] == id }), err
}

// isInApplication also needs the status, because an Application that cannot load its sources wants to prune
// everything (argoproj/argo-cd 0070a14, CompareAppState in controller/state.go).
func (m *move) isInApplication(ctx context.Context, object *unstructured.Unstructured) (bool, error) {
	var applications unstructured.UnstructuredList
	applications.SetGroupVersionKind(schema.GroupVersionKind{Group: "argoproj.io", Version: "v1alpha1", Kind: "ApplicationList"})
	if err := m.client.List(ctx, &applications); err != nil {
		return false, fmt.Errorf("listing the Applications: %w", err)
	}
	for _, application := range applications.Items {
		server, _, _ := unstructured.NestedString(application.Object, "spec", "destination", "server")
		cluster, _, _ := unstructured.NestedString(application.Object, "spec", "destination", "name")
		for _, entry := range entriesOf(&application, "status", "resources") {
			if (server == "https://kubernetes.default.svc" || cluster == "in-cluster") &&
				entry["kind"] == object.GetKind() && entry["namespace"] == m.Namespace && entry["name"] == object.GetName() {
				return entry["requiresPruning"] != true || entry["status"] != "OutOfSync", nil
			}
		}
	}
	return false, errors.New("no Application in this cluster lists " + object.GetName())
}

// require adds a task until the tool has let go of an object.
func (m *move) require(ctx context.Context, tasks *setup.Texts, in setup.Installer, object *unstructured.Unstructured, task string) {
	switch applied, err := m.isApplied(ctx, in, object); {
	case err != nil && !m.committed:
		tasks.Addf("%s Then add --committed, because migrate cannot check the result: %v.", task, err)
	case err == nil && applied:
		tasks.Addf("%s", task)
	}
}

// mustCommit does not fail a dry run, which has not protected anything against the commit yet.
func (m *move) mustCommit(tasks setup.Texts, advice string) error {
	if m.dryRun || len(tasks) == 0 {
		_, err := io.WriteString(m.out, steps.Bullets("Without --dry-run, migrate stops before the downtime and asks for this. Do not commit it earlier:", tasks))
		return err
	}
	return errors.New("a change in Git must come first. This run has not stopped a server." + steps.Bullets("Commit and push this, and wait until your GitOps tool has applied it:", tasks) + advice)
}

func (m *move) awaitRemovalFromGit(ctx context.Context) error {
	var tasks setup.Texts
	removal := func(refs ...setup.Ref) string {
		return "In Git, remove " + setup.Join(refs) + ", and the patches and health checks that name them. Remove nothing else."
	}
	for _, old := range m.Workloads() {
		in, workload := old.Installer, m.object(old.Ref())
		services := slices.DeleteFunc(m.ServiceRefs(), func(ref setup.Ref) bool { return !hasService(old, ref) })
		refs := append([]setup.Ref{old.Ref()}, services...)
		switch {
		case in.Tool == setup.NoTool:
		case in.Tool == setup.FluxHelmRelease:
			m.require(ctx, &tasks, in, workload, "In Git, set spec.suspend: true in the HelmRelease "+in.Source.Name+", and do not remove it.")
			for _, ref := range slices.DeleteFunc(services, func(ref setup.Ref) bool { return m.Objects[ref].Installer.Tool != setup.FluxKustomization }) {
				m.require(ctx, &tasks, m.Objects[ref].Installer, m.object(ref), removal(ref))
			}
		case in.Tool == setup.ArgoCD && in.FromChart:
			m.require(ctx, &tasks, in, workload, "In Git, turn off spec.syncPolicy.automated.prune in the Argo CD Application of "+old.Name+", so that the chart's other objects stay. "+
				"Push, and wait until the Application has that setting. In a second commit, remove the chart from the Application, but do not delete the Application. "+
				"If the chart is a source, replace it with a folder of your repository. If it is a dependency of your own chart, remove the dependency. Git must not define "+setup.Join(refs)+" any more.")
		default:
			m.require(ctx, &tasks, in, workload, removal(refs...))
		}
	}
	return m.mustCommit(tasks, "If a manifest in Git sets the annotation "+setup.KustomizePrefix+"prune or "+setup.ArgoPrefix+"sync-options, first add disabled or Prune=false,Delete=false to it.")
}

// awaitManifestLeavingGit keeps a tool from creating the deleted groups again.
func (m *move) awaitManifestLeavingGit(ctx context.Context) error {
	var tasks setup.Texts
	for _, object := range m.objectsOf("ServerGroup", "ProxyGroup") {
		group, err := m.reread(ctx, object)
		if client.IgnoreNotFound(err) != nil {
			return err
		}
		if tool, source := setup.ToolOf(group); tool != setup.NoTool {
			m.require(ctx, &tasks, setup.Installer{Tool: tool, Source: source}, group, "In Git, remove "+m.manifest+".")
		}
	}
	return m.mustCommit(tasks, "The downtime starts when the tool deletes the group. Keep "+m.manifest+" in this directory.")
}
