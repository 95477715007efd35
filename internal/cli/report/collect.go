// SPDX-License-Identifier: Apache-2.0

package report

import (
	"context"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/doctor"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/cli/version"
	"github.com/spawnery/spawnery-operator/internal/objects/leaderversion"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// collection holds what was read. Nothing in it is redacted before files is called.
type collection struct {
	*options
	client *cluster.Client
	facts  *doctor.Facts
	// objects and logs have the paths of their files as keys.
	objects map[string][]map[string]any
	logs    map[string]string
	// collected holds the namespace, kind and name of each object.
	collected map[[3]string]bool
	leftOut   []string
}

func collect(ctx context.Context, c *cluster.Client, o *options) (*collection, error) {
	facts, err := doctor.Gather(ctx, c, o.allNamespaces)
	if err != nil {
		return nil, err
	}
	all := &collection{
		options: o, client: c, facts: facts,
		objects: map[string][]map[string]any{}, logs: map[string]string{}, collected: map[[3]string]bool{},
	}
	all.leaveOut("some managers", string(facts.Gap))
	all.leaveOut("the networks", string(facts.NamespacesGap))
	var pods []corev1.Pod
	var namespaces []string
	for _, manager := range facts.Selected {
		all.read(ctx, manager.Namespace, schema.FromAPIVersionAndKind("apps/v1", "Deployment"), installation.ManagerLabels())
		all.read(ctx, manager.Namespace, core("Pod"), installation.ManagerLabels())
		all.read(ctx, manager.Namespace, core("Service"), client.MatchingFields{"metadata.name": installation.ChannelService})
		all.read(ctx, manager.Namespace, schema.FromAPIVersionAndKind("coordination.k8s.io/v1", "Lease"),
			client.MatchingFields{"metadata.name": leaderversion.LeaseName})
		pods, namespaces = append(pods, manager.Pods.Items...), append(namespaces, manager.Namespace)
	}
	for _, namespace := range facts.Namespaces {
		for _, kind := range []string{"Network", "ProxyGroup", "ServerGroup", "Server", "ExternalServer", "ScaleBoost", "JoinRule", "WorldAssignment", "Backup", "Restore"} {
			all.read(ctx, namespace.Name, v1alpha1.GroupVersion.WithKind(kind))
		}
		for _, kind := range []string{"Pod", "PersistentVolumeClaim", "Service"} {
			all.read(ctx, namespace.Name, core(kind), client.MatchingLabels(naming.ManagedLabels()))
		}
		pods, namespaces = append(pods, namespace.Pods.Items...), append(namespaces, namespace.Name)
	}
	slices.Sort(namespaces)
	for _, namespace := range slices.Compact(namespaces) {
		all.read(ctx, namespace, core("Event"))
	}
	all.readLogs(ctx, pods)
	return all, ctx.Err()
}

func core(kind string) schema.GroupVersionKind { return corev1.SchemeGroupVersion.WithKind(kind) }

// leaveOut notes something that the archive lacks, unless there is no reason.
func (c *collection) leaveOut(what, why string) {
	if why != "" {
		c.leftOut = append(c.leftOut, what+", because "+why)
	}
}

func (c *collection) read(ctx context.Context, namespace string, kind schema.GroupVersionKind, options ...client.ListOption) {
	resource := strings.ToLower(kind.Kind) + "s"
	file := path.Join(namespace, resource+".yaml")
	list := &unstructured.UnstructuredList{}
	list.SetGroupVersionKind(kind)
	err := c.client.List(ctx, list, append(options, client.InNamespace(namespace))...)
	c.leaveOut(file, string(installation.GapOf(err, "list "+resource, namespace)))
	for _, item := range list.Items {
		if kind.Kind != "Event" || c.concernsUs(&item) {
			c.objects[file] = append(c.objects[file], item.Object)
			c.collected[[3]string{namespace, kind.Kind, item.GetName()}] = true
		}
	}
}

// concernsUs leaves out the events of other applications in the same namespace.
func (c *collection) concernsUs(event *unstructured.Unstructured) bool {
	subject, _, _ := unstructured.NestedStringMap(event.Object, "involvedObject")
	return strings.HasPrefix(subject["apiVersion"], v1alpha1.GroupName+"/") || c.collected[[3]string{event.GetNamespace(), subject["kind"], subject["name"]}]
}

// files redacts everything, and returns the content of the archive by path.
func (c *collection) files() (map[string]string, error) {
	scrubber := newScrubber()
	for _, objects := range c.objects {
		for _, object := range objects {
			scrubber.learnObject(object)
		}
	}
	for _, log := range c.logs {
		scrubber.learnLog(log)
	}

	versions := version.Of(c.facts.Installation)
	// Other tenants' managers are not part of this report.
	versions.Operators = slices.DeleteFunc(versions.Operators, func(operator version.Operator) bool {
		return !slices.ContainsFunc(c.facts.Selected, func(manager *doctor.Manager) bool { return manager.Namespace == operator.Namespace })
	})
	content, err := yaml.Marshal(versions)
	if err != nil {
		return nil, fmt.Errorf("encoding the versions: %w", err)
	}
	files := map[string]string{
		"versions.yaml": scrubber.scrubLines(string(content)),
		"doctor.txt":    scrubber.scrubLines(doctor.Diagnose(c.facts).Text(terminal.Colours{})),
		leftOutFile:     scrubber.scrubLines(strings.Join(c.leftOut, "\n") + "\n"),
	}
	for _, file := range slices.Sorted(maps.Keys(c.objects)) {
		for _, object := range c.objects[file] {
			scrubber.redactObject(object)
		}
		if content, err = yaml.Marshal(map[string]any{"apiVersion": "v1", "kind": "List", "items": c.objects[file]}); err != nil {
			return nil, fmt.Errorf("encoding %s: %w", file, err)
		}
		files[file] = string(content)
	}
	for _, file := range slices.Sorted(maps.Keys(c.logs)) {
		files[file] = terminal.CleanLines(scrubber.redactLog(c.logs[file]))
	}
	return files, nil
}
