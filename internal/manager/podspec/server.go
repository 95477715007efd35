// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// agentFailureThreshold tolerates ten seconds of failed probes. The threshold is high, because a
// server fails when it loses readiness three times.
const agentFailureThreshold = 5

// Runtime holds the values for a server pod that do not come from user settings.
type Runtime struct {
	// Server owns the pod, and the pod gets the Server's name. If the Server has an ordinal, the
	// pod mounts the claim of that ordinal.
	Server *v1alpha1.Server
	// ExistingClaim is the ordinal's entry of storage.existingClaims. It is zero if there is none.
	ExistingClaim v1alpha1.ExistingClaim
	// Title is the title of a private world, or empty.
	Title string
	// Install and PinnedImage are not in the digest, because they only keep what the spec has left open.
	Install serverspec.Install
	// PinnedImage is an earlier result of PinnedImageOf. It counts only while the spec has the same image.
	PinnedImage string
	// Safeguard is completed from the user's settings.
	Safeguard serverspec.Safeguard
	// OperatorImage is the image that contains the agent.
	OperatorImage string
	// StopToken authorizes requests to the agent to stop the game. It is random and unique to the
	// pod.
	StopToken string
}

// serverPod holds the data for building a server pod.
type serverPod struct {
	Inputs
	Runtime

	configMaps []followedConfigMap

	spec serverspec.Spec
	// document is the spec field above, encoded and escaped for use in an environment variable.
	document string
}

// BuildServerPod builds the pod of a server. It fails only for settings that API validation
// rejects.
func BuildServerPod(in Inputs, runtime Runtime) (*corev1.Pod, error) {
	if err := validateServiceAccount(in.serviceAccount); err != nil {
		return nil, err
	}
	pod := newServerPod(in, runtime)
	pod.configMaps = pod.followedConfigMaps()
	pod.spec.ConfigMaps = agentConfigMaps(pod.configMaps)
	document, err := pod.spec.Encode()
	if err != nil {
		return nil, err
	}
	pod.document = escapeEnvValue(document)
	return pod.render(), nil
}

func newServerPod(in Inputs, runtime Runtime) serverPod {
	pod := serverPod{Inputs: in, Runtime: runtime, spec: agentSpec(in, runtime)}
	pod.spec.EnvFrom = in.envFromCheck(pod.spec)
	pod.spec.Itzg = in.gameConfigInput().Setup()
	pod.spec.PropertyVariables = gameconfig.PropertyVariables(in.gameConfigInput())
	pod.spec.MountPoints, pod.spec.SidecarPoints = pod.mountPoints()
	pod.spec.PaperFileFromImage = pod.paperFileFromImage()
	if runtime.Server.Spec.Ordinal != nil {
		pod.describeWorld()
	} else {
		pod.spec.SidecarPoints = nil
	}
	return pod
}

// agentSpec returns the configuration that the pod passes to the agent.
func agentSpec(in Inputs, runtime Runtime) serverspec.Spec {
	server := runtime.Server
	return serverspec.Spec{
		Server:       server.Name,
		Group:        server.Spec.GroupRef.Name,
		Ordinal:      server.Spec.Ordinal,
		Title:        runtime.Title,
		Flavor:       serverspec.Flavor(in.flavor),
		DataDir:      in.dataDir,
		DataVolume:   describeData(runtime),
		Port:         in.port,
		MaxPlayers:   in.maxPlayers,
		Forwarding:   serverspec.Forwarding(in.forwarding),
		OnlineMode:   in.onlineMode,
		AcceptEULA:   in.acceptEULA,
		Properties:   in.properties,
		Overlay:      overlayFiles(in.overlay),
		OverlayEnv:   in.overlayEnv,
		GraceSeconds: in.graceSeconds,
		StopToken:    runtime.StopToken,
		Install:      runtime.Install,
		Layers:       agentLayers(in.template),
		MemoryBytes:  omitDefault(agentMemoryLimit(in), serverspec.DefaultMemoryBytes),

		ManagementDisabled: in.managementServer == v1alpha1.ManagementServerDisabled,
		ReadinessGates:     in.readinessGates,
	}
}

// describeData describes the data volume for the agent's error messages, so that users know which
// object to check.
func describeData(runtime Runtime) string {
	if runtime.Server.Spec.Ordinal == nil {
		return "an emptyDir of the pod " + runtime.Server.Name
	}
	return "the claim " + runtime.claimName()
}

// render builds the pod. It overrides the command and arguments of the game image only if the group
// sets them.
func (p serverPod) render() *corev1.Pod {
	server := p.Server
	meta := ownedMeta(KindServer, server, server.Name)
	meta.Labels = groupLabels(naming.RoleServer, server.Spec.NetworkRef.Name, server.Spec.GroupRef.Name)
	meta.Labels[naming.LabelServer] = server.Name
	p.extension.addWriterLabels(meta.Labels)
	meta.Annotations = naming.OccupancyAnnotations(naming.Vacant)
	listContainers(meta.Annotations, naming.AnnotationInitContainers, p.extension.InitContainers)
	listContainers(meta.Annotations, naming.AnnotationSidecars, p.extension.Sidecars)
	if server.Spec.Ordinal != nil {
		// Any start may upgrade the world, and a label that followed the agent's report would come too late.
		maps.Copy(meta.Labels, naming.OccupancyLabels(naming.Occupied))
		maps.Copy(meta.Annotations, naming.OccupancyAnnotations(naming.Occupied))
		meta.Annotations[naming.AnnotationCreatedFor] = string(server.UID)
	}
	if p.isPinned() {
		meta.Annotations[naming.AnnotationUnpinnedImage] = p.image
	}
	if request := p.Install.Update; request != 0 {
		meta.Annotations[naming.AnnotationUpdate] = strconv.FormatInt(request, 10)
	}
	p.metadata.addTo(&meta)

	volumes, mounts := userVolumes(p.mounts)
	pod := &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{
		ServiceAccountName:            naming.ServerServiceAccount,
		AutomountServiceAccountToken:  new(false),
		EnableServiceLinks:            new(false),
		RestartPolicy:                 p.restartPolicy(),
		TerminationGracePeriodSeconds: new(int64(p.spec.GraceSeconds)),
		SecurityContext:               p.securityContext(),
		ImagePullSecrets:              p.imagePullSecrets,
		InitContainers:                p.initContainers(),
		Containers:                    []corev1.Container{p.withGameImage(p.gameContainer(append(mounts, p.extension.VolumeMounts...)))},
		Volumes:                       slices.Concat(p.volumes(), p.layerVolumes(), overlayVolumes(p.overlay), volumes, p.extension.Volumes),
	}}
	applyScheduling(&pod.Spec, p.scheduling)
	p.applyExistingClaim(pod)
	p.followConfigMaps(pod)
	p.useServiceAccount(&pod.Spec)
	p.markIfGameAuthenticates(pod)
	return pod
}

// restartPolicy lets the kubelet restart a persistent server after /stop or a crash. An ephemeral
// server that exits is replaced instead.
func (p serverPod) restartPolicy() corev1.RestartPolicy {
	if p.Server.Spec.Ordinal == nil {
		return corev1.RestartPolicyNever
	}
	return corev1.RestartPolicyAlways
}

// volumes returns the volumes that every server pod has. Their Secrets and ConfigMaps are mounted
// without a subPath, because the kubelet does not update subPath mounts.
func (p serverPod) volumes() []corev1.Volume {
	data := emptyVolume(volumeData)
	if p.Server.Spec.Ordinal != nil {
		data = claimVolume(volumeData, claimSource{ClaimName: p.claimName()})
	}
	secret := cmp.Or(p.forwardingSecret, naming.ForwardingSecretName(p.Server.Spec.NetworkRef.Name))
	return []corev1.Volume{
		data,
		emptyVolume(volumeTemp),
		emptyVolume(volumeProgram),
		runVolume(),
		secretVolume(volumeForwarding, secret),
		configVolume(volumeChannel, naming.ChannelConfigMap),
		tokenVolume(),
	}
}

// prepareContainer builds the init container that writes the game's files. The container needs no
// ServiceAccount token. It mounts the data volume at the same path as the game container, so that
// its errors show the paths that users expect.
func (p serverPod) prepareContainer() corev1.Container {
	container := agentCommand(naming.ContainerPrepare, p.OperatorImage, "prepare", p.agentResources())
	container.Env = append([]corev1.EnvVar{{Name: serverspec.Variable, Value: p.document}}, p.overlayEnvironment()...)
	container.Env = append(container.Env, p.softwareSources()...)
	container.EnvFrom = p.envFromToCheck()
	container.VolumeMounts = append([]corev1.VolumeMount{
		writable(volumeData, p.dataDir),
		writable(volumeRun, serverspec.RunDir),
		readOnly(volumeForwarding, serverspec.ForwardingDir),
		writable(volumeProgram, serverspec.ProgramDir),
	}, overlayMounts(p.overlay)...)
	return container
}

// agentContainer builds the agent sidecar. The sidecar must not have a startup probe. The kubelet
// would not start the game until that probe passed, but the agent becomes ready only after the game
// is ready.
func (p serverPod) agentContainer() corev1.Container {
	return corev1.Container{
		Name:                     naming.ContainerAgent,
		Image:                    p.OperatorImage,
		Command:                  []string{agentProgram},
		Args:                     []string{"run"},
		Env:                      []corev1.EnvVar{{Name: serverspec.Variable, Value: p.document}},
		Ports:                    []corev1.ContainerPort{tcpPort("agent", serverspec.Port)},
		RestartPolicy:            new(corev1.ContainerRestartPolicyAlways),
		ReadinessProbe:           readinessProbe(serverspec.ReadyPath, serverspec.Port, agentFailureThreshold),
		Resources:                p.agentResources(),
		SecurityContext:          operatorSecurityContext(),
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
		VolumeMounts: []corev1.VolumeMount{
			writable(volumeRun, serverspec.RunDir),
			readOnly(volumeForwarding, serverspec.ForwardingDir),
			readOnly(volumeChannel, serverspec.ChannelDir),
			readOnly(volumeToken, path.Dir(serverspec.TokenFile)),
			// "agent rcon" reads the RCON password from server.properties. The agent of a world also removes expired copies.
			{Name: volumeData, MountPath: p.dataDir, ReadOnly: p.Server.Spec.Ordinal == nil},
		},
	}
}

// gameContainer builds the game container, which has a writable root file system. Stdin stays open so that
// kubectl attach works as the console. The preStop hook runs before any signal is sent, and uses
// HTTP so that it needs no program in the image.
func (p serverPod) gameContainer(mounts []corev1.VolumeMount) corev1.Container {
	return corev1.Container{
		Name:                     naming.ContainerServer,
		Command:                  p.extension.Command,
		Args:                     p.extension.Args,
		Env:                      p.withEnvFile(p.environment()),
		EnvFrom:                  p.extension.EnvFrom,
		Ports:                    p.gamePorts(),
		Resources:                *p.resources.DeepCopy(),
		SecurityContext:          containerSecurityContext(),
		Stdin:                    true,
		TerminationMessagePolicy: corev1.TerminationMessageFallbackToLogsOnError,
		Lifecycle: &corev1.Lifecycle{PreStop: &corev1.LifecycleHandler{HTTPGet: &corev1.HTTPGetAction{
			Path:        serverspec.StopPath,
			Port:        intstr.FromInt32(serverspec.Port),
			HTTPHeaders: []corev1.HTTPHeader{{Name: serverspec.StopHeader, Value: p.StopToken}},
		}}},
		VolumeMounts: append([]corev1.VolumeMount{
			writable(volumeData, p.dataDir),
			writable(volumeTemp, tempDir),
			readOnly(volumeProgram, serverspec.ProgramDir),
		}, mounts...),
	}
}

// environment returns the game's variables. The operator's variables come first, so that user
// variables can refer to them, as in $(SPAWNERY_GROUP).
func (p serverPod) environment() []corev1.EnvVar {
	result := p.identity()
	for _, variable := range gameconfig.Variables(p.spec, p.gameConfigInput()) {
		result = append(result, corev1.EnvVar{Name: variable.Name, Value: escapeEnvValue(variable.Value)})
	}
	return append(result, p.env...)
}

// identity returns the variables that tell a container which server it belongs to.
func (p serverPod) identity() []corev1.EnvVar {
	server := p.Server
	result := []corev1.EnvVar{
		{Name: "SPAWNERY_NETWORK", Value: server.Spec.NetworkRef.Name},
		{Name: "SPAWNERY_GROUP", Value: server.Spec.GroupRef.Name},
		{Name: "SPAWNERY_SERVER", Value: server.Name},
	}
	if server.Spec.Ordinal != nil {
		result = append(result, corev1.EnvVar{Name: "SPAWNERY_ORDINAL", Value: strconv.Itoa(int(*server.Spec.Ordinal))})
	}
	return result
}

// overlayEnvironment returns the variables that the prepare container needs for overlays. These are
// the user's variables that are listed in overlayEnv, and the operator's variables, because the
// user's variables may refer to them.
func (p serverPod) overlayEnvironment() []corev1.EnvVar {
	if len(p.overlayEnv) == 0 {
		return nil
	}
	return slices.DeleteFunc(p.environment(), func(variable corev1.EnvVar) bool {
		return hasVariable(p.env, variable.Name) && !slices.Contains(p.overlayEnv, variable.Name)
	})
}

// escapeEnvValue escapes a variable's value, because the kubelet expands $(NAME) and reads $$ as $.
func escapeEnvValue(value string) string { return strings.ReplaceAll(value, "$", "$$") }
