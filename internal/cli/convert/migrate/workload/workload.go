// SPDX-License-Identifier: Apache-2.0

// Package workload is the old server of a move if a Deployment or a StatefulSet runs it.
package workload

import (
	"archive/tar"
	"cmp"
	"context"
	"encoding/base64"
	"fmt"
	"io"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/archive"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/manifest"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/objects"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/old"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/steps"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

// Set is the workloads of an input.
type Set struct {
	Cluster  *objects.Cluster
	Input    steps.Writer
	Manifest *manifest.Manifest
	Exec     podexec.Runner
	Note     func(string)
	// Log receives the errors of programs in the old pod.
	Log io.Writer
}

// Origin names the workload.
func (*Set) Origin(w translate.World) string { return w.Old.Ref().String() }

// read returns a Deployment as a StatefulSet, which has the same template.
func read(ctx context.Context, c *objects.Cluster, ref setup.Ref) (*appsv1.StatefulSet, error) {
	workload := &appsv1.StatefulSet{}
	object, err := c.Read(ctx, ref)
	if err == nil {
		err = runtime.DefaultUnstructuredConverter.FromUnstructured(object.Object, workload)
	}
	return workload, err
}

// podsOf leaves out the new pod and the pods of jobs, which may have the same labels.
func podsOf(namespace string, workload setup.Workload) ([]client.ListOption, error) {
	selector, err := labels.Parse(workload.Selector + ",!" + naming.LabelManagedBy + ",!" + batchv1.JobNameLabel)
	return []client.ListOption{client.InNamespace(namespace), client.MatchingLabelsSelector{Selector: selector}}, err
}

// listPods leaves out the pods that have ended, because an evicted pod outlasts the stop of its workload.
func listPods(ctx context.Context, c *objects.Cluster, workload setup.Workload) ([]corev1.Pod, error) {
	var pods corev1.PodList
	options, err := podsOf(c.Client.Namespace, workload)
	if err == nil {
		err = c.Client.List(ctx, &pods, options...)
	}
	left := slices.DeleteFunc(pods.Items, func(pod corev1.Pod) bool { return podstatus.Finished(&pod) })
	return left, sequence.Wrapf(err, "listing the pods of %s", workload.Ref())
}

// runningPod may return nil.
func runningPod(ctx context.Context, c *objects.Cluster, w translate.World) (*corev1.Pod, error) {
	pods, err := listPods(ctx, c, w.Old.Workload)
	for _, pod := range pods {
		if pod.Status.Phase == corev1.PodRunning && pod.DeletionTimestamp == nil {
			return &pod, nil
		}
	}
	return nil, err
}

func containerOf(pod corev1.PodSpec, name string) corev1.Container {
	for _, container := range slices.Concat(pod.Containers, pod.InitContainers) {
		if container.Name == name {
			return container
		}
	}
	return corev1.Container{}
}

// data is the volume of a game's data directory.
type data struct {
	claim, subPath string
	isEphemeral    bool
}

// dataOf also knows the claim that a StatefulSet gives its first pod. workload may be nil.
func dataOf(pod corev1.PodSpec, game string, workload *appsv1.StatefulSet) data {
	mounts := containerOf(pod, game).VolumeMounts
	at := slices.IndexFunc(mounts, func(mount corev1.VolumeMount) bool { return path.Clean(mount.MountPath) == setup.DataDir })
	if at < 0 {
		return data{isEphemeral: true}
	}
	found := data{subPath: mounts[at].SubPath}
	for _, volume := range pod.Volumes {
		if volume.Name == mounts[at].Name {
			found.claim = cmp.Or(volume.PersistentVolumeClaim, &corev1.PersistentVolumeClaimVolumeSource{}).ClaimName
			found.isEphemeral = volume.EmptyDir != nil || volume.Ephemeral != nil
		}
	}
	for _, template := range cmp.Or(workload, &appsv1.StatefulSet{}).Spec.VolumeClaimTemplates {
		if template.Name == mounts[at].Name {
			found.claim = fmt.Sprintf("%s-%s-%d", template.Name, workload.Name, cmp.Or(workload.Spec.Ordinals, &appsv1.StatefulSetOrdinals{}).Start)
		}
	}
	return found
}

// Observe accepts a workload that a finalization has deleted.
func (s *Set) Observe(ctx context.Context, w translate.World) (old.State, error) {
	workload, err := read(ctx, s.Cluster, w.Old.Ref())
	if client.IgnoreNotFound(err) != nil {
		return old.State{}, err
	}
	template := workload.Spec.Template.Spec
	volume := dataOf(template, w.Old.Game().Name, workload)
	state := old.State{
		Env: old.EnvOf(containerOf(template, w.Old.Game().Name).Env), Claim: volume.claim, IsEphemeral: volume.isEphemeral,
		IsFenced: template.NodeSelector[setup.Fence] != "" || apierrors.IsNotFound(err),
	}
	pod, err := runningPod(ctx, s.Cluster, w)
	if pod != nil {
		state.Runs, state.Run = true, string(pod.UID)
	}
	return state, err
}

// Ask runs a program in the game's container.
func (s *Set) Ask(ctx context.Context, w translate.World, stdout io.Writer, words ...string) error {
	pod, err := runningPod(ctx, s.Cluster, w)
	if pod == nil {
		return cmp.Or(err, fmt.Errorf("%s has no running pod", w.Old.Ref()))
	}
	err = s.Exec(ctx, podexec.Process{Pod: pod.Name, Container: w.Old.Game().Name, Command: words, Stdout: stdout, Stderr: s.Log})
	return sequence.Wrapf(err, "running %s in the pod %s", words[0], pod.Name)
}

// Export works only while the pod runs.
func (s *Set) Export(ctx context.Context, w translate.World, visit archive.Visitor) error {
	return archive.Pipe(func(out io.Writer) error { return s.Ask(ctx, w, out, "tar", "-cf", "-", "-C", setup.DataDir, ".") }, func(in io.Reader) error {
		return files.EachEntry(in, func(header *tar.Header, content io.Reader) error {
			if header.Typeflag == tar.TypeLink {
				header.Linkname = path.Clean(header.Linkname)
			}
			return visit(header, content)
		})
	})
}

// Password reads the cluster, because helm template can render another password than the release has.
func (s *Set) Password(ctx context.Context, w translate.World, key translate.SecretKey) ([]byte, error) {
	if key.Variable.ValueFrom != nil {
		return s.referencedValue(ctx, key.Variable.ValueFrom)
	}
	workload, err := read(ctx, s.Cluster, w.Old.Ref())
	for _, variable := range slices.Backward(containerOf(workload.Spec.Template.Spec, key.Container).Env) {
		if variable.Name == key.Variable.Name && variable.ValueFrom == nil {
			variable, _ = translate.WithoutReservedProperties(variable)
			// Kubernetes reads $$ as $ in a value, but not in a Secret.
			return []byte(strings.ReplaceAll(variable.Value, "$$", "$")), nil
		}
	}
	return nil, cmp.Or(err, fmt.Errorf("%s no longer has that value; save the input and run convert again", w.Old.Ref()))
}

func (s *Set) referencedValue(ctx context.Context, source *corev1.EnvVarSource) ([]byte, error) {
	ref, name := translate.KeyOf(source)
	object, err := s.Cluster.Read(ctx, ref)
	value, found, _ := unstructured.NestedString(object.Object, "data", name)
	if err == nil && !found {
		err = fmt.Errorf("%s has no key %s", ref, name)
	}
	if err != nil || ref.Kind != setup.Secret {
		return []byte(value), err
	}
	return base64.StdEncoding.DecodeString(value)
}

// HowToSet says how the next start gets another value of a variable.
func (s *Set) HowToSet(w translate.World, name, value string) string {
	return "run: " + s.Input.Kubectl("set", "env", w.Old.Ref().String(), "-c", w.Old.Game().Name, name+"="+value)
}
