// SPDX-License-Identifier: Apache-2.0

package workload

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/discovery"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/old"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// variablesOf hides the values that the move reads from the cluster anyway. It names a source by its kind and its key.
func variablesOf(w translate.World, container corev1.Container) map[string]string {
	variables := map[string]string{}
	for _, variable := range container.Env {
		if variables[variable.Name] = variable.Value; variable.ValueFrom != nil {
			ref, key := translate.KeyOf(variable.ValueFrom)
			variables[variable.Name] = ref.String() + "/" + key
		}
	}
	for _, secret := range w.NewSecrets {
		for _, key := range secret.Keys {
			if _, isSet := variables[key.Variable.Name]; isSet && key.Container == container.Name {
				variables[key.Variable.Name] = ""
			}
		}
	}
	return variables
}

// Check compares the input with the workload, and with its pod, which may be of an older template.
func (s *Set) Check(ctx context.Context, w translate.World) error {
	workload, err := read(ctx, s.Cluster, w.Old.Ref())
	pod, podErr := runningPod(ctx, s.Cluster, w)
	if err := cmp.Or(err, podErr); err != nil {
		return err
	}
	game, template := *w.Old.Game(), workload.Spec.Template.Spec
	input, volume := variablesOf(w, game), dataOf(w.Old.Pod, game.Name, nil)
	otherVolume := func(other data) []string {
		if other.claim == volume.claim && other.subPath == volume.subPath {
			return nil
		}
		return []string{"the volume at " + setup.DataDir}
	}
	differences := slices.Concat(otherVolume(dataOf(template, game.Name, workload)), old.OtherVariables(input, variablesOf(w, containerOf(template, game.Name))))
	if image := containerOf(template, game.Name).Image; image != game.Image {
		differences = append(differences, "the image "+image)
	}
	if len(differences) > 0 {
		return s.Input.Incomplete(fmt.Sprintf("differs from %s in %s", w.Old.Ref(), strings.Join(differences, ", and in ")))
	} else if pod == nil {
		return nil
	}
	// A webhook may add variables to a pod, and rewrite its image.
	actual := variablesOf(w, containerOf(pod.Spec, game.Name))
	maps.DeleteFunc(actual, func(name, _ string) bool { _, isSet := input[name]; return !isSet })
	if differences = slices.Concat(otherVolume(dataOf(pod.Spec, game.Name, nil)), old.OtherVariables(input, actual)); len(differences) > 0 {
		return fmt.Errorf("the pod %s differs from %s in %s; finish or undo the rollout of that workload",
			pod.Name, w.Old.Ref(), strings.Join(differences, ", and in "))
	}
	return nil
}

// CheckInput asks the cluster for what a file or the output of Helm cannot show, and tries the stop.
func (s *Set) CheckInput(ctx context.Context) error {
	return sequence.Run(ctx, sequence.For(func(ctx context.Context, workload setup.Workload) error {
		object, err := s.Cluster.Read(ctx, workload.Ref())
		if err != nil {
			return err
		}
		tool, _ := setup.ToolOf(object)
		if in := workload.Installer; in.Tool == setup.NoTool && (tool != setup.NoTool || !in.InRelease && object.GetAnnotations()[setup.ReleaseAnnotation] != "") {
			return s.Input.Incomplete("does not show which tool manages " + workload.Ref().String())
		}
		stop := client.RawPatch(types.MergePatchType, []byte(setup.ToJSON(scaled(0, "true"))))
		return sequence.Wrapf(s.Cluster.Client.Patch(ctx, object, stop, objects.Editor, client.DryRunAll), "changing %s", workload.Ref())
	}, s.Input.Workloads()...), s.checkExposure)
}

// CheckExists keeps a rollback from leaving no server.
func (s *Set) CheckExists(ctx context.Context) error {
	return sequence.Each(s.Input.Workloads(), func(workload setup.Workload) error {
		_, err := s.Cluster.Read(ctx, workload.Ref())
		return err
	})
}

// exposingKinds returns the kinds that decide who reaches a server. Plugins such as Cilium have their own kinds of policies.
func exposingKinds(c *objects.Cluster) ([]schema.GroupVersionKind, error) {
	lists, err := discovery.ServerPreferredNamespacedResources(c.Client.Kube.Discovery())
	if err != nil && !discovery.IsGroupDiscoveryFailedError(err) {
		return nil, fmt.Errorf("listing the kinds of network policies: %w", err)
	}
	wanted := []schema.GroupVersionKind{objects.Kinds[setup.Service]}
	for _, list := range lists {
		for _, resource := range list.APIResources {
			if strings.Contains(resource.Name, "networkpolicies") {
				wanted = append(wanted, schema.FromAPIVersionAndKind(list.GroupVersion, resource.Kind))
			}
		}
	}
	return wanted, nil
}

// checkExposure looks for Services and policies that the input lacks.
func (s *Set) checkExposure(ctx context.Context) error {
	wanted, err := exposingKinds(s.Cluster)
	if err != nil {
		return err
	}
	var missing, policies []string
	for _, kind := range wanted {
		var list unstructured.UnstructuredList
		list.SetGroupVersionKind(kind.GroupVersion().WithKind(kind.Kind + "List"))
		if err := s.Cluster.Client.List(ctx, &list, client.InNamespace(s.Input.Namespace)); err != nil {
			return fmt.Errorf("listing each %s: %w", kind.Kind, err)
		}
		for _, item := range list.Items {
			ref := setup.Ref{Kind: strings.ToLower(kind.GroupKind().String()), Name: item.GetName()}
			if _, known := s.Input.Objects[ref]; known || slices.Contains(s.Input.PolicyNames, ref.String()) || item.GetLabels()[naming.LabelManagedBy] != "" {
				continue
			}
			if missing = append(missing, ref.String()); ref.Kind != setup.Service {
				policies = append(policies, ref.String())
			}
		}
	}
	if len(missing) > 0 {
		return s.Input.Incomplete("lacks "+strings.Join(missing, ", "), policies...)
	}
	return nil
}
