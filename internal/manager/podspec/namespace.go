// SPDX-License-Identifier: Apache-2.0

package podspec

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Channel holds the settings that agents and proxies need to connect to the manager.
type Channel struct {
	// Endpoint is a host:port. Agents dial every address that the host resolves to.
	Endpoint string
	// CA is a PEM bundle. It holds two certificates during a rotation.
	CA []byte
	// Image is the image that contains the agent.
	Image string
}

// BuildServiceAccounts builds the ServiceAccounts of servers and proxies. They have no RBAC
// permissions. Their tokens are used only to identify a pod to the manager.
func BuildServiceAccounts(namespace string) []*corev1.ServiceAccount {
	accounts := make([]*corev1.ServiceAccount, 0, 2)
	for _, name := range []string{naming.ServerServiceAccount, naming.ProxyServiceAccount} {
		accounts = append(accounts, &corev1.ServiceAccount{
			ObjectMeta:                   unownedMeta(namespace, name, naming.ManagedLabels()),
			AutomountServiceAccountToken: new(false),
		})
	}
	return accounts
}

// BuildChannelConfig builds the channel ConfigMap. Agents and proxies read it before every dial, so
// a new endpoint or CA needs no restart.
func BuildChannelConfig(namespace string, channel Channel) *corev1.ConfigMap {
	return &corev1.ConfigMap{
		ObjectMeta: unownedMeta(namespace, naming.ChannelConfigMap, naming.ManagedLabels()),
		Data: map[string]string{
			naming.ChannelEndpointKey: channel.Endpoint,
			naming.ChannelCAKey:       string(channel.CA),
			naming.ChannelImageKey:    channel.Image,
		},
	}
}

// BuildForwardingSecret builds the default forwarding Secret of a Network. It has no owner, so that
// a recreated Network reuses it and existing worlds keep working.
func BuildForwardingSecret(namespace, network string, secret []byte) *corev1.Secret {
	return networkSecret(namespace, network, naming.ForwardingSecretName(network), naming.ForwardingSecretKey, secret)
}

func networkSecret(namespace, network, name, key string, value []byte) *corev1.Secret {
	labels := naming.ManagedLabels()
	labels[naming.LabelNetwork] = network
	return &corev1.Secret{
		ObjectMeta: unownedMeta(namespace, name, labels),
		Type:       corev1.SecretTypeOpaque,
		Data:       map[string][]byte{key: value},
	}
}

func unownedMeta(namespace, name string, labels map[string]string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: labels}
}
