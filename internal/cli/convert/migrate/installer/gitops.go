// SPDX-License-Identifier: Apache-2.0

package installer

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

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/manifest"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
)

// GitOps is Flux or Argo CD. Only the owner can change Git, so it says what to commit.
type GitOps struct {
	Cluster  *objects.Cluster
	Input    steps.Writer
	Manifest *manifest.Manifest
	// Committed confirms a change that the cluster does not show. With DryRun, the tasks go to Out and nothing changes.
	Committed, DryRun bool
	Out               io.Writer
}

// protect sets the annotation against pruning. Both tools read it from the object in the cluster (deleteObjects in
// fluxcd/kustomize-controller 186fb3b; pruneObject and shouldBeDeleted in argoproj/argo-cd 37ee009).
func (g GitOps) protect(ctx context.Context, old setup.Workload) error {
	refs := append(g.Input.Kept(), old.Ref())
	switch old.Installer.Tool {
	case setup.FluxKustomization, setup.FluxHelmRelease:
		return g.Cluster.Annotate(ctx, setup.KustomizePrefix+"prune", "disabled", refs...)
	case setup.ArgoCD:
		return g.Cluster.Annotate(ctx, setup.ArgoPrefix+"sync-options", "Prune=false,Delete=false", refs...)
	case setup.NoTool:
	}
	return nil
}

// readSource returns the Kustomization or the HelmRelease, in the version that the cluster prefers.
func readSource(ctx context.Context, c *objects.Cluster, in setup.Installer) (*unstructured.Unstructured, error) {
	kind := schema.GroupKind{Group: "kustomize.toolkit.fluxcd.io", Kind: "Kustomization"}
	if in.Tool == setup.FluxHelmRelease {
		kind = schema.GroupKind{Group: "helm.toolkit.fluxcd.io", Kind: "HelmRelease"}
	}
	source := &unstructured.Unstructured{}
	mapping, err := c.Client.RESTMapper().RESTMapping(kind)
	if err == nil {
		source.SetGroupVersionKind(mapping.GroupVersionKind)
		err = c.Client.Get(ctx, in.Source, source)
	}
	return source, sequence.Wrapf(err, "reading the %s %s", kind.Kind, in.Source)
}

func entriesOf(object *unstructured.Unstructured, path ...string) []objects.Fields {
	list, _, _ := unstructured.NestedSlice(object.Object, path...)
	entries := make([]objects.Fields, len(list))
	for i, item := range list {
		entries[i], _ = item.(objects.Fields)
	}
	return entries
}

// isApplied reports whether a tool would apply an object again. It fails if the cluster does not show that.
func (g GitOps) isApplied(ctx context.Context, in setup.Installer, object *unstructured.Unstructured) (bool, error) {
	if in.Tool == setup.ArgoCD {
		return g.isInApplication(ctx, object)
	}
	source, err := readSource(ctx, g.Cluster, in)
	if in.Tool == setup.FluxHelmRelease {
		suspended, _, _ := unstructured.NestedBool(source.Object, "spec", "suspend")
		return !suspended, err
	}
	id := strings.Join([]string{g.Input.Namespace, object.GetName(), object.GroupVersionKind().Group, object.GetKind()}, "_")
	return slices.ContainsFunc(entriesOf(source, "status", "inventory", "entries"), func(entry objects.Fields) bool { return entry["id"] == id }), err
}

// isInApplication also needs the status, because an Application that cannot load its sources wants to prune
// everything (argoproj/argo-cd 0070a14, CompareAppState in controller/state.go).
func (g GitOps) isInApplication(ctx context.Context, object *unstructured.Unstructured) (bool, error) {
	var applications unstructured.UnstructuredList
	applications.SetGroupVersionKind(schema.GroupVersionKind{Group: "argoproj.io", Version: "v1alpha1", Kind: "ApplicationList"})
	if err := g.Cluster.Client.List(ctx, &applications); err != nil {
		return false, fmt.Errorf("listing the Applications: %w", err)
	}
	for _, application := range applications.Items {
		server, _, _ := unstructured.NestedString(application.Object, "spec", "destination", "server")
		cluster, _, _ := unstructured.NestedString(application.Object, "spec", "destination", "name")
		for _, entry := range entriesOf(&application, "status", "resources") {
			if (server == "https://kubernetes.default.svc" || cluster == "in-cluster") &&
				entry["kind"] == object.GetKind() && entry["namespace"] == g.Input.Namespace && entry["name"] == object.GetName() {
				return entry["requiresPruning"] != true || entry["status"] != "OutOfSync", nil
			}
		}
	}
	return false, errors.New("no Application in this cluster lists " + object.GetName())
}

// require adds a task until the tool has let go of an object.
func (g GitOps) require(ctx context.Context, tasks *setup.Texts, in setup.Installer, object *unstructured.Unstructured, task string) {
	switch applied, err := g.isApplied(ctx, in, object); {
	case err != nil && !g.Committed:
		tasks.Addf("%s Then add --committed, because migrate cannot check the result: %v.", task, err)
	case err == nil && applied:
		tasks.Addf("%s", task)
	}
}

// mustCommit does not fail a dry run, which has not protected anything against the commit yet.
func (g GitOps) mustCommit(tasks setup.Texts, advice string) error {
	if g.DryRun || len(tasks) == 0 {
		const title = "Without --dry-run, migrate stops before the downtime and asks for this. Do not commit it earlier:"
		_, err := io.WriteString(g.Out, steps.Bullets(title, tasks))
		return err
	}
	return errors.New("a change in Git must come first. This run has not stopped a server." +
		steps.Bullets("Commit and push this, and wait until your GitOps tool has applied it:", tasks) + advice)
}

// Detach protects the objects against pruning, and then fails until Git no longer has the old server.
func (g GitOps) Detach(ctx context.Context) error {
	if !g.DryRun {
		if err := sequence.For(g.protect, g.Input.Workloads()...)(ctx); err != nil {
			return err
		}
	}
	var tasks setup.Texts
	removal := func(refs ...setup.Ref) string {
		return "In Git, remove " + setup.Join(refs) + ", and the patches and health checks that name them. Remove nothing else."
	}
	for _, old := range g.Input.Workloads() {
		in, workload := old.Installer, g.Cluster.Object(old.Ref())
		services := slices.DeleteFunc(g.Input.ServiceRefs(), func(ref setup.Ref) bool { return !old.HasService(ref) })
		refs := append([]setup.Ref{old.Ref()}, services...)
		switch {
		case in.Tool == setup.NoTool:
		case in.Tool == setup.FluxHelmRelease:
			g.require(ctx, &tasks, in, workload, "In Git, set spec.suspend: true in the HelmRelease "+in.Source.Name+", and do not remove it.")
			for _, ref := range slices.DeleteFunc(services, func(ref setup.Ref) bool { return g.Input.Objects[ref].Installer.Tool != setup.FluxKustomization }) {
				g.require(ctx, &tasks, g.Input.Objects[ref].Installer, g.Cluster.Object(ref), removal(ref))
			}
		case in.Tool == setup.ArgoCD && in.FromChart:
			g.require(ctx, &tasks, in, workload, "In Git, turn off spec.syncPolicy.automated.prune in the Argo CD Application of "+old.Name+
				", so that the chart's other objects stay. Push, and wait until the Application has that setting. "+
				"In a second commit, remove the chart from the Application, but do not delete the Application. "+
				"If the chart is a source, replace it with a folder of your repository. If it is a dependency of your own chart, remove the dependency. "+
				"Git must not define "+setup.Join(refs)+" any more.")
		default:
			g.require(ctx, &tasks, in, workload, removal(refs...))
		}
	}
	return g.mustCommit(tasks, "If a manifest in Git sets the annotation "+setup.KustomizePrefix+"prune or "+
		setup.ArgoPrefix+"sync-options, first add disabled or Prune=false,Delete=false to it.")
}

// Reattach fails until Git no longer has the manifest, because a tool would create the deleted groups again.
// The protection stays, since Git does not have the old server yet.
func (g GitOps) Reattach(ctx context.Context) error {
	var tasks setup.Texts
	for _, object := range g.Manifest.Groups() {
		group, err := g.Cluster.Reread(ctx, object)
		if client.IgnoreNotFound(err) != nil {
			return err
		}
		if tool, source := setup.ToolOf(group); tool != setup.NoTool {
			g.require(ctx, &tasks, setup.Installer{Tool: tool, Source: source}, group, "In Git, remove "+g.Manifest.File+".")
		}
	}
	return g.mustCommit(tasks, "The downtime starts when the tool deletes the group. Keep "+g.Manifest.File+" in this directory.")
}
