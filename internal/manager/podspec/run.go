// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"encoding/json"
	"fmt"
	"maps"
	"net"
	"path"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/job"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// AnnotationRepository holds the RepositoryKey of the repository that a pod uses.
	AnnotationRepository = naming.Prefix + "repository"
	// AnnotationServerPod holds the UID of the server pod that ran when a backup's pod was created.
	AnnotationServerPod = naming.Prefix + "server-pod"

	// labelNoVelero keeps Velero from starting the pod again when it restores a namespace
	// (vmware-tanzu/velero, test/e2e/resource-filtering).
	labelNoVelero = "velero.io/exclude-from-backup"
)

// DefaultResticImage is Alpine with /usr/bin/restic and CA certificates. It sets no user
// (restic/restic, docker/Dockerfile.release).
const DefaultResticImage = "docker.io/restic/restic:0.20.0"

// RunDeadline is the longest time that the pod of a run may exist.
const RunDeadline = 12 * time.Hour

const (
	volumeWorld      = "world"
	volumeRepository = "repository"
	volumeScratch    = "scratch"
	volumeRules      = "join-rules"
)

// Run holds the inputs for the pod of a Backup or a Restore.
type Run struct {
	// Kind is KindBackup or KindRestore, and Owner is that object.
	Kind  Kind
	Owner metav1.Object
	// Drill is true for a Restore with spec.drill. Its pod has no Claim.
	Drill bool
	// Network and Group are nil if they do not exist.
	Network *v1alpha1.Network
	Group   *v1alpha1.ServerGroup
	// Server is the untrimmed pod of the server that runs on Claim, or nil.
	Server *corev1.Pod
	// SettlesImport lets the pod on a resting world finish an interrupted import, which needs a writable mount.
	SettlesImport bool

	Repository     v1alpha1.BackupRepository
	Claim, SubPath string
	OperatorImage  string
	// ResticImage replaces DefaultResticImage, unless it is empty.
	ResticImage string
	// Job lacks the fields that follow from the other inputs.
	Job job.Spec
}

// RunPodName returns the name of a run's pod. The suffix differs for a new object with the same
// name, and no server or proxy has one of its length. The name fits into a host name, by which
// restic identifies the holder of a lock.
func RunPodName(kind Kind, owner metav1.Object) string {
	const suffix, maxLength = 8, 63
	name := strings.ToLower(string(kind)) + "-" + owner.GetName()
	name = strings.TrimRight(name[:min(len(name), maxLength-suffix-1)], ".-")
	return name + "-" + shortHash(string(owner.GetUID()))[:suffix]
}

// RepositoryKey identifies a repository as far as that is possible without reading its Secret.
func RepositoryKey(repository v1alpha1.BackupRepository) string {
	if repository.ClaimName != "" {
		return "claim " + repository.ClaimName
	}
	return "Secret " + repository.SecretRef.Name
}

// RunClaim returns the claim that a pod backs up or restores, or "".
func RunClaim(pod *corev1.Pod) string {
	if !naming.IsRunPod(pod) {
		return ""
	}
	return claimOfVolume(pod, volumeWorld)
}

func runLabels(role, group string) map[string]string {
	return map[string]string{naming.LabelManagedBy: naming.ManagedBy, naming.LabelRole: role, v1alpha1.LabelWorldOf: group}
}

// Inputs returns the settings of the group and the Network, or the defaults where they do not exist.
func (r Run) Inputs() Inputs {
	return ResolveServer(cmp.Or(r.Network, &v1alpha1.Network{}), cmp.Or(r.Group, &v1alpha1.ServerGroup{}))
}

// BuildRunPod builds the pod of a run. group is the name in the run's groupRef.
func BuildRunPod(run Run, group string) (*corev1.Pod, error) {
	in := run.Inputs()
	run.Job.Name, run.Job.RepositoryOnClaim = run.Owner.GetName(), run.Repository.ClaimName != ""
	if run.Server != nil {
		run.SubPath = dataMount(run.Server).SubPath
	}
	if run.Kind == KindBackup {
		run.Job.DataDir, run.Job.OtherVolumes = run.dataLayout(in)
		if run.Server == nil {
			run.Job.Level, run.Job.LevelUnset = in.levelName(), run.levelUnset(in)
		} else {
			run.Job.Agent = agentOf(run.Server)
		}
	}
	document, err := json.Marshal(run.Job)
	if err != nil {
		return nil, fmt.Errorf("encode the job: %w", err)
	}
	pod := &corev1.Pod{ObjectMeta: run.meta(group), Spec: run.basePod(in)}
	run.customize(pod)
	pod.Spec.InitContainers = []corev1.Container{installContainer(run.OperatorImage, in)}
	pod.Spec.Containers, pod.Spec.Volumes = []corev1.Container{run.container(string(document))}, run.volumes()
	if run.Server != nil {
		placeBeside(pod, run.Server.DeepCopy())
		if run.Job.Stage {
			run.checkSELinux(pod)
		}
	} else if run.SettlesImport && run.Group != nil {
		run.settleImport(pod, in)
	}
	return pod, nil
}

// basePod returns a short-lived pod with the user and the nodes of the group's servers.
func (r Run) basePod(in Inputs) corev1.PodSpec {
	spec := corev1.PodSpec{
		AutomountServiceAccountToken: new(false),
		EnableServiceLinks:           new(false),
		RestartPolicy:                corev1.RestartPolicyNever,
		ActiveDeadlineSeconds:        new(int64(RunDeadline.Seconds())),
		SecurityContext:              in.securityContext(),
		ImagePullSecrets:             in.imagePullSecrets,
		NodeSelector:                 in.scheduling.NodeSelector,
		Tolerations:                  in.scheduling.Tolerations,
	}
	if r.Network != nil {
		// Pull secrets and OpenShift's constraints that a user gave the servers' account also apply here.
		spec.ServiceAccountName = naming.ServerServiceAccount
	}
	if affinity := in.scheduling.Affinity; affinity != nil && affinity.NodeAffinity != nil {
		spec.Affinity = &corev1.Affinity{NodeAffinity: affinity.NodeAffinity}
	}
	return spec
}

// task returns the pod's role, the label that names its run, and its command.
func (r Run) task() (string, string, string) {
	switch {
	case r.Drill:
		return naming.RunRoleDrill, naming.LabelDrill, job.CommandDrill
	case r.Kind == KindRestore:
		return naming.RunRoleRestore, naming.LabelRestore, job.CommandRestore
	}
	return naming.RunRoleBackup, naming.LabelBackup, job.CommandBackup
}

func (r Run) meta(group string) metav1.ObjectMeta {
	role, label, _ := r.task()
	meta := ownedMeta(r.Kind, r.Owner, RunPodName(r.Kind, r.Owner))
	meta.Labels = runLabels(role, group)
	maps.Copy(meta.Labels, map[string]string{label: r.Owner.GetName(), labelNoVelero: "true"})
	if !r.Drill {
		meta.Labels[LabelClaim] = ClaimLabelValue(r.Claim)
	}
	// An eviction fails the run, so node autoscalers are asked to wait.
	meta.Annotations = naming.OccupancyAnnotations(naming.Occupied)
	meta.Annotations[AnnotationRepository] = RepositoryKey(r.Repository)
	return meta
}

// container builds the main container. A key of the Secret cannot replace a variable that is set
// here, because env takes precedence over envFrom.
func (r Run) container(document string) corev1.Container {
	_, _, command := r.task()
	resources := cmp.Or(r.Repository.Resources, &corev1.ResourceRequirements{Requests: corev1.ResourceList{
		corev1.ResourceCPU: resource.MustParse("50m"), corev1.ResourceMemory: resource.MustParse("128Mi"),
	}})
	var mounts []corev1.VolumeMount
	if !r.Drill {
		mounts = append(mounts, corev1.VolumeMount{Name: volumeWorld, MountPath: job.WorldDir, SubPath: r.SubPath, ReadOnly: r.Kind == KindBackup})
	}
	mounts = append(mounts, readOnly(volumeProgram, serverspec.ProgramDir), writable(volumeScratch, job.ScratchDir))
	if r.Repository.ClaimName != "" {
		mounts = append(mounts, corev1.VolumeMount{Name: volumeRepository, MountPath: job.RepositoryDir, ReadOnly: r.Drill})
	}
	container := agentCommand(naming.ContainerRestic, cmp.Or(r.Repository.Image, r.ResticImage, DefaultResticImage), command, *resources.DeepCopy())
	container.Command = []string{path.Join(serverspec.ProgramDir, path.Base(agentProgram))}
	container.WorkingDir = job.ScratchDir
	container.Env = []corev1.EnvVar{
		{Name: job.Variable, Value: escapeEnvValue(document)}, {Name: "HOME", Value: job.ScratchDir}, {Name: "TMPDIR", Value: job.ScratchDir},
	}
	container.EnvFrom = []corev1.EnvFromSource{{SecretRef: &corev1.SecretEnvSource{
		Name: r.Repository.SecretRef.Name,
	}}}
	container.VolumeMounts = mounts
	if r.Kind == KindBackup {
		container.VolumeMounts = append(mounts, readOnly(volumeRules, job.RulesDir))
		container.ReadinessProbe = &corev1.Probe{
			Exec:          &corev1.ExecAction{Command: []string{container.Command[0], job.CommandProbe}},
			PeriodSeconds: 5, TimeoutSeconds: 5, FailureThreshold: 2,
		}
	}
	return container
}

// volumes marks the world of a backup as read-only in the volume too, so that the kubelet does not
// change the group or the SELinux label of its files. A new label would lock out the running game.
func (r Run) volumes() []corev1.Volume {
	var volumes []corev1.Volume
	if !r.Drill {
		volumes = append(volumes, claimVolume(volumeWorld, claimSource{ClaimName: r.Claim, ReadOnly: r.Kind == KindBackup}))
	}
	volumes = append(volumes, emptyVolume(volumeProgram), emptyVolume(volumeScratch))
	if r.Repository.ClaimName != "" {
		volumes = append(volumes, claimVolume(volumeRepository, claimSource{ClaimName: r.Repository.ClaimName}))
	}
	if r.Kind == KindBackup {
		volumes = append(volumes, corev1.Volume{Name: volumeRules, ConfigMap: &corev1.ConfigMapVolumeSource{
			Name: naming.JoinRulesConfigMap, Optional: new(true),
		}})
	}
	return volumes
}

// placeBeside gives a run's pod the node and the user of a server's pod, which may have an older
// spec than its group.
func placeBeside(pod, server *corev1.Pod) {
	pod.Annotations[AnnotationServerPod] = string(server.UID)
	pod.Spec.SecurityContext = server.Spec.SecurityContext
	placeOnNodeOf(pod, server)
}

// placeOnNodeOf uses an affinity, because a claim that binds for its first pod needs the scheduler. The
// node may be cordoned.
func placeOnNodeOf(pod, other *corev1.Pod) {
	pod.Spec.NodeSelector = nil
	pod.Spec.Tolerations = slices.Concat(other.Spec.Tolerations, []corev1.Toleration{{
		Key: corev1.TaintNodeUnschedulable, Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule,
	}})
	pod.Spec.Affinity = &corev1.Affinity{NodeAffinity: &corev1.NodeAffinity{
		RequiredDuringSchedulingIgnoredDuringExecution: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
			MatchFields: []corev1.NodeSelectorRequirement{{
				Key: metav1.ObjectNameField, Operator: corev1.NodeSelectorOpIn, Values: []string{other.Spec.NodeName},
			}},
		}}},
	}}
}

func containerNamed(containers []corev1.Container, name string) corev1.Container {
	if at := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == name }); at >= 0 {
		return containers[at]
	}
	return corev1.Container{}
}

// dataMount returns the mount of a server's data directory. It reads a container of the operator,
// because users can add mounts to the game's.
func dataMount(server *corev1.Pod) corev1.VolumeMount {
	for _, mount := range containerNamed(server.Spec.InitContainers, naming.ContainerPrepare).VolumeMounts {
		if mount.Name == volumeData {
			return mount
		}
	}
	return corev1.VolumeMount{}
}

// dataLayout returns the game's data directory, and the paths in it at which the game sees
// other volumes than its claim. The files of Secrets and ConfigMaps are not data of the world. A
// running server may have an older spec than its group.
func (r Run) dataLayout(in Inputs) (string, []string) {
	dataDir, mounts, volumes := in.dataDir, in.extension.VolumeMounts, in.extension.Volumes
	if r.Server != nil {
		dataDir, volumes = dataMount(r.Server).MountPath, r.Server.Spec.Volumes
		mounts = containerNamed(r.Server.Spec.Containers, naming.ContainerServer).VolumeMounts
	}
	dataDir = path.Clean(dataDir)
	var others []string
	for _, mount := range mounts {
		holdsData := func(v corev1.Volume) bool { return v.Name == mount.Name && v.Secret == nil && v.ConfigMap == nil }
		below, inside := strings.CutPrefix(path.Clean(mount.MountPath), dataDir+"/")
		if inside && mount.Name != volumeData && slices.ContainsFunc(volumes, holdsData) {
			others = append(others, below)
		}
	}
	return dataDir, others
}

// agentOf returns the address of a server's agent, and a token that is derived from the stop token
// in the pod's preStop hook.
func agentOf(server *corev1.Pod) *job.Agent {
	agent := &job.Agent{Address: net.JoinHostPort(server.Status.PodIP, strconv.Itoa(serverspec.Port))}
	hooks := containerNamed(server.Spec.Containers, naming.ContainerServer).Lifecycle
	if hooks == nil || hooks.PreStop == nil || hooks.PreStop.HTTPGet == nil {
		return agent
	}
	for _, header := range hooks.PreStop.HTTPGet.HTTPHeaders {
		if header.Name == serverspec.StopHeader {
			agent.Token = job.AgentToken(header.Value)
		}
	}
	return agent
}
