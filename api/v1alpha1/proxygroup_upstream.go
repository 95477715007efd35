// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// Upstream describes a Velocity proxy that authenticates the players and forwards them to a
// ProxyGroup.
type Upstream struct {
	// secretRef names the Secret that holds Velocity's forwarding secret in the key "secret". It
	// must differ from the Network's forwarding secret, which every server knows. The value of the
	// optional key "previous" is accepted too. Edits take effect within about a minute. Changing
	// name replaces the proxies one at a time.
	//
	// +required
	SecretRef LocalReference `json:"secretRef,omitzero"`

	// trustedCIDRs are the IP address ranges that Velocity connects from. Logins and server list
	// requests from other addresses are refused. A change applies from the next connection.
	//
	// +required
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=43
	// +kubebuilder:validation:items:XValidation:rule="isCIDR(self)",message="trustedCIDRs must be ranges of addresses such as 10.0.0.0/8"
	TrustedCIDRs []string `json:"trustedCIDRs,omitempty"`
}
