// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	"cmp"
	"encoding/json"
	"fmt"
	"path"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	// ExternalDrainSeconds is the grace period of that pod, in which the proxies move its players.
	ExternalDrainSeconds = 60

	volumeExternalSecret = "spawnery-external"
)

// externalInputs returns the Network's settings that apply to the pod of an ExternalServer.
func externalInputs(network *v1alpha1.Network) shared {
	resources := overrideResources(defaultAgentResources(), *cmp.Or(defaultsOf(network).AgentResources, &corev1.ResourceRequirements{}))
	return resolveShared(network, &resources, nil, nil)
}

// ExternalDigest covers the settings whose change replaces the pod of an ExternalServer. Neither the
// operator's image nor its default resources are among them, so an upgrade moves no player.
func ExternalDigest(network *v1alpha1.Network, external *v1alpha1.ExternalServer) string {
	in := externalInputs(network)
	in.resources, in.onlineMode = *cmp.Or(defaultsOf(network).AgentResources, &corev1.ResourceRequirements{}).DeepCopy(), true
	document := newSharedDigest(in)
	document.RestartedAt = external.Annotations[v1alpha1.AnnotationRestartedAt]
	return shortHash(document.sum() + " " + external.Spec.Address + " " + external.Spec.ForwardingSecretRef.Name)
}

// BuildExternalPod builds the pod of an ExternalServer, which runs only the agent.
func BuildExternalPod(network *v1alpha1.Network, external *v1alpha1.ExternalServer, operatorImage string) (*corev1.Pod, error) {
	in, meta := externalInputs(network), externalMeta(external)
	document, err := json.Marshal(serverspec.External{
		Server: meta.Name, Address: external.Spec.Address, MaxPlayers: external.Spec.MaxPlayers,
		Forwarding: serverspec.Forwarding(cmp.Or(external.Spec.Forwarding, v1alpha1.ForwardingVelocity)),
	})
	if err != nil {
		return nil, fmt.Errorf("encode the agent's settings: %w", err)
	}
	meta.Annotations = naming.OccupancyAnnotations(naming.Vacant)
	meta.Annotations[naming.AnnotationPodHash] = ExternalDigest(network, external)

	agent := agentCommand(naming.ContainerAgent, operatorImage, serverspec.ExternalCommand, in.resources)
	agent.Env = []corev1.EnvVar{{Name: serverspec.Variable, Value: escapeEnvValue(string(document))}}
	agent.Ports = []corev1.ContainerPort{tcpPort(gamePortName, serverspec.RelayPort), tcpPort("agent", serverspec.Port)}
	agent.ReadinessProbe = readinessProbe(serverspec.ReadyPath, serverspec.Port, 1)
	agent.VolumeMounts = []corev1.VolumeMount{
		readOnly(volumeForwarding, serverspec.ForwardingDir),
		readOnly(volumeChannel, serverspec.ChannelDir),
		readOnly(volumeToken, path.Dir(serverspec.TokenFile)),
	}
	volumes := []corev1.Volume{
		secretVolume(volumeForwarding, cmp.Or(in.forwardingSecret, naming.ForwardingSecretName(network.Name))),
		configVolume(volumeChannel, naming.ChannelConfigMap),
		tokenVolume(),
	}
	if name := external.Spec.ForwardingSecretRef.Name; name != "" {
		volumes = append(volumes, externalSecretVolume(name))
		agent.VolumeMounts = append(agent.VolumeMounts, readOnly(volumeExternalSecret, serverspec.ExternalSecretDir))
	}
	pod := &corev1.Pod{ObjectMeta: meta, Spec: corev1.PodSpec{
		ServiceAccountName:            naming.ServerServiceAccount,
		AutomountServiceAccountToken:  new(false),
		EnableServiceLinks:            new(false),
		RestartPolicy:                 corev1.RestartPolicyAlways,
		TerminationGracePeriodSeconds: new(int64(ExternalDrainSeconds)),
		SecurityContext:               podSecurityContext(),
		ImagePullSecrets:              in.imagePullSecrets,
		Containers:                    []corev1.Container{agent},
		Volumes:                       volumes,
	}}
	applyScheduling(&pod.Spec, in.scheduling)
	return pod, nil
}

// externalSecretVolume mounts only the one key, so naming the Secret of the ticket key exposes nothing.
// It is optional, so that the agent starts and can report that it is missing.
func externalSecretVolume(secret string) corev1.Volume {
	volume := secretVolume(volumeExternalSecret, secret)
	volume.Secret.Optional, volume.Secret.Items = new(true), []corev1.KeyToPath{{Key: naming.ForwardingSecretKey, Path: serverspec.ForwardingKey}}
	return volume
}

// BuildExternalPolicy builds the NetworkPolicy that admits only the Network's proxies to the pod of an
// ExternalServer. It does not limit egress, because a host name has no fixed address.
func BuildExternalPolicy(external *v1alpha1.ExternalServer) *networkingv1.NetworkPolicy {
	return &networkingv1.NetworkPolicy{ObjectMeta: externalMeta(external), Spec: networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: naming.GroupPods(naming.RoleExternal, external.Name)},
		PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
		Ingress:     []networkingv1.NetworkPolicyIngressRule{proxyIngress(external.Spec.NetworkRef.Name, policyPort(corev1.ProtocolTCP, serverspec.RelayPort))},
	}}
}

// BuildExternalBudget builds the PodDisruptionBudget for the pod of an ExternalServer.
func BuildExternalBudget(external *v1alpha1.ExternalServer, occupied int32) *policyv1.PodDisruptionBudget {
	return buildBudget(externalMeta(external), naming.GroupPods(naming.RoleExternal, external.Name), occupied)
}

func externalMeta(external *v1alpha1.ExternalServer) metav1.ObjectMeta {
	meta := ownedMeta(KindExternalServer, external, naming.ExternalName(external.Name))
	meta.Labels = groupLabels(naming.RoleExternal, external.Spec.NetworkRef.Name, external.Name)
	return meta
}
