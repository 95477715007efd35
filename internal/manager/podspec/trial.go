// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/sets"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// containerReferences is not a name that a user's container may have.
	containerReferences = "spawnery-references"
	// maxSharedPercent is the use of a node's disk above which a trial downloads nothing to it.
	maxSharedPercent = 80
	// closedPort makes a readiness probe fail, so that no Service sends players to a trial.
	closedPort = 1
)

// TrialName returns the name of the pod that tries a group's edits.
func TrialName(group *v1alpha1.ServerGroup) string { return RunPodName(Kind(naming.RoleTrial), group) }

// Trial holds the inputs for that pod.
type Trial struct {
	Inputs
	// Group has the settings that are in effect, and PodHash is their digest.
	Group   *v1alpha1.ServerGroup
	PodHash string
	// Server is a running world with an old spec, and Old is its untrimmed pod.
	Server        *v1alpha1.Server
	Old           *corev1.Pod
	OperatorImage string
}

// Build returns the world's next pod without its claims, its agent and its game. The kubelet pulls the images and resolves
// the references, and itzg's image installs the software. Build returns nil if the next pod needs nothing that the old one has not had.
func (t Trial) Build() (*corev1.Pod, error) {
	update := UpdateRequest(t.Group)
	// No agent runs, so the token opens nothing.
	runtime := Runtime{Server: t.Server, OperatorImage: t.OperatorImage, StopToken: "unused", PinnedImage: KeptSoftware(t.Group).Image}
	next, err := BuildServerPod(t.Inputs, runtime)
	if err != nil {
		return nil, err
	}
	installs := t.installs(next)
	pullsAgain := update > UpdateOf(t.Old) && t.pullsAlways()
	if installs == "" && !pullsAgain && needsOf(t.Old).IsSuperset(needsOf(next)) {
		return nil, nil
	}
	pod := &corev1.Pod{ObjectMeta: t.meta(installs), Spec: Run{Network: &v1alpha1.Network{}}.basePod(t.Inputs)}
	spec := &pod.Spec
	// The kubelet repeats what has failed, so a trial passes by itself once the cause is gone.
	spec.RestartPolicy, spec.ActiveDeadlineSeconds, spec.TerminationGracePeriodSeconds = corev1.RestartPolicyOnFailure, nil, new(int64(0))
	spec.ServiceAccountName, spec.Affinity = next.Spec.ServiceAccountName, preferNode(spec.Affinity, t.Old.Spec.NodeName)
	prepare, err := t.prepareWithoutWorld(next, newServerPod(t.Inputs, runtime).spec)
	spec.InitContainers, spec.Containers, spec.Volumes = []corev1.Container{prepare}, t.containers(next, installs), trialVolumes(next)
	spec.Volumes = mountedVolumes(pod)
	names := make([]string, len(spec.Containers))
	for i := range spec.Containers {
		names[i] = spec.Containers[i].Name
	}
	pod.Annotations[naming.AnnotationTrialContainers] = strings.Join(names, ",")
	return pod, err
}

// meta has the labels of the group and of its owner, so that their admission and egress policies apply.
func (t Trial) meta(installs string) metav1.ObjectMeta {
	meta := ownedMeta(KindServerGroup, t.Group, TrialName(t.Group))
	meta.Labels = groupLabels(naming.RoleTrial, t.Group.Spec.NetworkRef.Name, t.Group.Name)
	meta.Labels[labelNoVelero] = "true"
	meta.Annotations = naming.OccupancyAnnotations(naming.Vacant)
	if meta.Annotations[naming.AnnotationTrialOf] = t.PodHash; installs != "" {
		meta.Annotations[naming.AnnotationInstalls] = installs
	}
	t.metadata.addTo(&meta)
	return meta
}

// installs returns the value of naming.AnnotationInstalls. It is empty if the edit installs nothing, or if the installation
// could depend on a claim or an init container.
func (t Trial) installs(next *corev1.Pod) string {
	old, wanted, disk := SpecOf(t.Old), SpecOf(next), &t.Server.Status.Disk
	gains := func(entries func(itzg.Env) []string) bool {
		return !sets.New(entries(literalEnv(t.Old))...).HasAll(entries(literalEnv(next))...)
	}
	switch {
	case !itzg.IsImage(t.image), len(t.extension.Command) > 0, t.needsFiles(), ptr.Deref(disk.Shared, false) && disk.UsedPercent >= maxSharedPercent:
	case installsOther(old.Software, wanted.Software), gains(itzg.Env.Builds):
		return naming.TrialOfServer
	case old.Safeguard.Mods.Lacks(wanted.Safeguard.Mods), gains(itzg.Env.Plugins):
		return naming.TrialOfLists
	}
	return ""
}

func installsOther(old, wanted serverspec.Software) bool {
	version := wanted.Variables[itzg.VersionVariable]
	return !itzg.IsImage(old.Image) || itzg.ChangedVariable(old.Variables, wanted.Variables) != "" ||
		version != "" && version != old.Variables[itzg.VersionVariable]
}

// literalEnv returns the variables of a pod's game. One from a Secret or a ConfigMap is empty.
func literalEnv(pod *corev1.Pod) itzg.Env {
	env := itzg.Env{}
	for _, variable := range pod.Spec.Containers[0].Env {
		env[variable.Name] = itzg.Value{Text: variable.Value}
	}
	return env
}

func (t Trial) needsFiles() bool {
	namesData := func(variable corev1.EnvVar) bool {
		selects := itzg.ChoosesSoftware(variable.Name) || itzg.ListsMods(variable.Name) || variable.Name == itzg.EnvFileVariable
		return selects && strings.Contains(variable.Value, t.dataDir+"/")
	}
	isClaim := func(volume corev1.Volume) bool { return volume.PersistentVolumeClaim != nil }
	return len(t.extension.InitContainers) > 0 || slices.ContainsFunc(t.env, namesData) || slices.ContainsFunc(t.extension.Volumes, isClaim)
}

// prepareWithoutWorld returns the prepare container of a server that has no claim, and keeps the world's version of Minecraft.
func (t Trial) prepareWithoutWorld(next *corev1.Pod, spec serverspec.Spec) (corev1.Container, error) {
	spec.Ordinal, spec.Software, spec.Safeguard, spec.DataVolume = nil, serverspec.Software{}, serverspec.Safeguard{}, "an emptyDir of the trial"
	spec.Install.Version = t.Server.Status.Software.Version
	document, err := spec.Encode()
	prepare := containerNamed(next.Spec.InitContainers, naming.ContainerPrepare)
	prepare.Env[0].Value = escapeEnvValue(document)
	return prepare, err
}

// containers has one for each image. They run side by side, and all but the installation end at once.
func (t Trial) containers(next *corev1.Pod, installs string) []corev1.Container {
	game := *next.Spec.Containers[0].DeepCopy()
	game.Ports, game.Lifecycle, game.Stdin = nil, nil, false
	if t.pullsAlways() && !strings.Contains(game.Image, "@") {
		game.ImagePullPolicy = corev1.PullAlways
	}
	if installs == "" {
		game = t.idle(game, next)
	} else {
		// itzg/docker-minecraft-server 2026.12.2 then exits in place of starting the game, and fetches no world (scripts/start-finalExec).
		game.Env = append(slices.DeleteFunc(game.Env, func(v corev1.EnvVar) bool { return v.Name == "SETUP_ONLY" || v.Name == "WORLD" }),
			corev1.EnvVar{Name: "SETUP_ONLY", Value: "true"}, corev1.EnvVar{Name: "WORLD"})
		game.Resources = t.agentResources()
		game.Resources.Requests[corev1.ResourceMemory], game.Resources.Limits[corev1.ResourceMemory] = resource.MustParse("256Mi"), resource.MustParse("2Gi")
	}
	// The kubelet names a missing volume only in an event, but a missing source of variables in the pod's status.
	references := t.idle(agentCommand(containerReferences, t.OperatorImage, "", corev1.ResourceRequirements{}), next)
	references.EnvFrom, references.ReadinessProbe = mountedSources(next), readinessProbe("/", closedPort, 1)
	for i := range references.EnvFrom {
		references.EnvFrom[i].Prefix = "MOUNTED_"
	}
	containers := []corev1.Container{game, references}
	for _, container := range next.Spec.InitContainers {
		if isUsers(next, container.Name) || container.Name == naming.ContainerTemplate {
			containers = append(containers, t.idle(container, next))
		}
	}
	return containers
}

// idle lets a container run no program of its image. Of its mounts, it keeps the images.
func (t Trial) idle(container corev1.Container, next *corev1.Pod) corev1.Container {
	container.Command, container.Args = []string{path.Join(serverspec.ProgramDir, path.Base(agentProgram))}, []string{serverspec.IdleCommand}
	container.WorkingDir, container.RestartPolicy, container.Resources = "/", nil, t.agentResources()
	container.VolumeMounts = append(slices.DeleteFunc(slices.Clone(container.VolumeMounts), func(mount corev1.VolumeMount) bool {
		return !slices.ContainsFunc(next.Spec.Volumes, func(volume corev1.Volume) bool { return volume.Name == mount.Name && volume.Image != nil })
	}), readOnly(volumeProgram, serverspec.ProgramDir))
	return container
}

// trialVolumes replaces each claim with an empty folder, and lets no missing object keep the pod from starting.
func trialVolumes(next *corev1.Pod) []corev1.Volume {
	volumes := next.DeepCopy().Spec.Volumes
	for i := range volumes {
		switch volume := &volumes[i]; {
		case volume.PersistentVolumeClaim != nil:
			*volume = emptyVolume(volume.Name)
			// The kubelet ends a trial that is larger, and that holds no edit.
			volume.EmptyDir.SizeLimit = new(resource.MustParse("2Gi"))
		case volume.Secret != nil:
			volume.Secret.Optional = new(true)
		case volume.ConfigMap != nil:
			volume.ConfigMap.Optional = new(true)
		}
	}
	return volumes
}

// preferNode asks for the node of the world, so that its images are there before the downtime.
func preferNode(affinity *corev1.Affinity, node string) *corev1.Affinity {
	preferred := &corev1.NodeAffinity{PreferredDuringSchedulingIgnoredDuringExecution: []corev1.PreferredSchedulingTerm{{
		Weight: 100, Preference: corev1.NodeSelectorTerm{MatchFields: []corev1.NodeSelectorRequirement{{
			Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{node},
		}}},
	}}}
	if affinity != nil {
		preferred.RequiredDuringSchedulingIgnoredDuringExecution = affinity.NodeAffinity.RequiredDuringSchedulingIgnoredDuringExecution
	}
	return &corev1.Affinity{NodeAffinity: preferred}
}
