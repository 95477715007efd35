// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Files holds the inputs for the pod of "kubectl spawnery files". Of the Run, it uses the Network, the
// Group, the Server, the claim and the operator's image.
type Files struct {
	Run

	Namespace string
	Writes    bool
	// WithoutSELinux is true if the Server's agent has passed files.CommandSELinux.
	WithoutSELinux bool
	// Neighbour is a pod that has the claim on its node, or nil. It counts only without a Server.
	Neighbour *corev1.Pod
	// After is a server pod that is about to stop, or nil. It excludes a Server.
	After *corev1.Pod
}

// BuildFilesPod builds a pod that has the game's user and claim, and no port, token or Secret.
func BuildFilesPod(f Files) *corev1.Pod {
	in := f.Inputs()
	container := agentCommand(naming.ContainerFiles, f.OperatorImage, files.CommandWait, serverPod{Inputs: in}.templateResources())
	container.VolumeMounts = []corev1.VolumeMount{{Name: volumeWorld, MountPath: files.ClaimDir, ReadOnly: !f.Writes}}
	pod := &corev1.Pod{
		Spec:      f.basePod(in),
		Namespace: f.Namespace, GenerateName: "spawnery-files-", Annotations: naming.OccupancyAnnotations(naming.Occupied),
		Labels: runLabels(naming.RoleFiles, cmp.Or(f.Group, &v1alpha1.ServerGroup{}).Name),
	}
	pod.Labels[LabelClaim], pod.Labels[labelNoVelero] = ClaimLabelValue(f.Claim), "true"
	f.customize(pod)
	pod.Spec.Containers = []corev1.Container{container}
	pod.Spec.Volumes = []corev1.Volume{claimVolume(volumeWorld, claimSource{ClaimName: f.Claim, ReadOnly: !f.Writes})}
	if f.Server != nil {
		pod.Annotations[AnnotationServerPod] = string(f.Server.UID)
		f.mountOverlays(pod)
	}
	if f.After != nil && f.After.Spec.NodeName != "" {
		startAfter(pod, f.After)
	} else if other := cmp.Or(f.Server, f.Neighbour); other != nil && other.Spec.NodeName != "" {
		f.shareWith(pod, other.DeepCopy())
	}
	return pod
}

// startAfter keeps the pod unscheduled until a server has ended, so that it neither relabels the volume nor
// competes for it. A terminating pod counts for anti-affinity (kubernetes/kubernetes v1.37.2, newPodInformer
// in pkg/scheduler/scheduler.go, and the interpodaffinity plugin).
func startAfter(pod, server *corev1.Pod) {
	placeOnNodeOf(pod, server)
	pod.Spec.Affinity.PodAntiAffinity = &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{{
		TopologyKey:   corev1.LabelHostname,
		LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{naming.LabelRole: string(naming.RoleServer), naming.LabelServer: server.Name}},
	}}}
	if pod.Spec.PriorityClassName != "" || server.Spec.Priority != nil && *server.Spec.Priority < 0 {
		// With a higher priority, the pod would preempt the game during its drain.
		pod.Spec.PriorityClassName = server.Spec.PriorityClassName
	}
}

// shareWith lets the pod mount a claim that another pod has.
func (f Files) shareWith(pod, other *corev1.Pod) {
	placeOnNodeOf(pod, other)
	if other.Labels[naming.LabelManagedBy] == naming.ManagedBy && other.Spec.SecurityContext != nil {
		pod.Spec.SecurityContext = other.Spec.SecurityContext
	}
	if f.Writes && !f.WithoutSELinux && !naming.IsFilesPod(other) {
		f.checkSELinux(pod)
	}
}

// checkSELinux is for a pod that writes beside another. The kubelet relabels a writable volume for the first container
// that mounts it (kubernetes/kubernetes v1.34, makeMounts in pkg/kubelet/kubelet_pods.go). So a container without
// the mount checks first that this would not lock the other pod out.
func (r Run) checkSELinux(pod *corev1.Pod) {
	if cmp.Or(pod.Spec.SecurityContext.SELinuxOptions, &corev1.SELinuxOptions{}).Level == "" {
		pod.Spec.InitContainers = append(pod.Spec.InitContainers, agentCommand("selinux", r.OperatorImage, files.CommandSELinux, pod.Spec.Containers[0].Resources))
	}
}

// Place describes the directory as the pod sees it.
func (f Files) Place() files.Place {
	in := f.Inputs()
	place := files.Place{Mount: files.ClaimDir, SubPath: f.SubPath, Level: in.levelName(), LevelUnset: f.levelUnset(in)}
	_, place.OtherVolumes = f.dataLayout(in)
	place.LacksBukkit = in.lacksBukkit()
	if f.Server != nil {
		place.SubPath, place.Agent = dataMount(f.Server).SubPath, agentOf(f.Server)
		place.Prepared = f.prepared()
	}
	return place
}

// DataDir returns the path at which the game and its agent see the directory.
func (f Files) DataDir() string {
	dataDir, _ := f.dataLayout(f.Inputs())
	return dataDir
}

// FilesClaim returns the claim of a files pod, or "" for any other pod.
func FilesClaim(pod *corev1.Pod) string {
	if !naming.IsFilesPod(pod) {
		return ""
	}
	return claimOfVolume(pod, volumeWorld)
}

// WritesFiles reports whether a pod is a files pod that can write.
func WritesFiles(pod *corev1.Pod) bool {
	return naming.IsFilesPod(pod) && slices.ContainsFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool {
		return volume.PersistentVolumeClaim != nil && !volume.PersistentVolumeClaim.ReadOnly
	})
}

// settleImport lets the pod of a run finish an interrupted import first. In a backup, only that container can write.
func (r Run) settleImport(pod *corev1.Pod, in Inputs) {
	container := agentCommand("settle-import", r.OperatorImage, files.CommandSettle, in.agentResources())
	container.VolumeMounts = []corev1.VolumeMount{{Name: volumeWorld, MountPath: job.WorldDir, SubPath: r.SubPath}}
	pod.Spec.InitContainers = append(pod.Spec.InitContainers, container)
	at := slices.IndexFunc(pod.Spec.Volumes, func(volume corev1.Volume) bool { return volume.Name == volumeWorld })
	pod.Spec.Volumes[at].PersistentVolumeClaim.ReadOnly = false
}

// levelUnset reports whether there is a group, and its spec chooses no main world.
func (r Run) levelUnset(in Inputs) bool { return r.Group != nil && in.levelName() == "" }

// levelName returns the main world that the spec chooses, or "".
func (in Inputs) levelName() string {
	return cmp.Or(in.levelVariable(), in.properties["level-name"])
}

func (in Inputs) levelVariable() string { return in.gameConfigInput().Env[itzg.LevelVariable].Text }

// lacksBukkit reports whether the spec names a game that is known not to be based on Bukkit.
func (in Inputs) lacksBukkit() bool {
	game := itzg.TypeOf(in.gameConfigInput().Env.Type())
	return game.LacksBukkit() || !game.Bukkit && (in.flavor == v1alpha1.FlavorVanilla || in.flavor == v1alpha1.FlavorFabric)
}
