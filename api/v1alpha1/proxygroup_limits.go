// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// ProxyProtocol says who speaks for players by the PROXY protocol.
type ProxyProtocol struct {
	// trustedCIDRs are the addresses of load balancers in front of the proxies, as
	// ranges. Connections from there must begin with a header of version 1 or 2,
	// whose address is the player's; a connection from anywhere else that begins
	// with one is closed.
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

// RateLimits bound how often one address may log in or ask for the server list
// at one proxy. One address is an IPv4 address or an IPv6 /64. An IPv4 /24 and an
// IPv6 /48 get ten times as much together.
//
// +kubebuilder:validation:MinProperties=1
type RateLimits struct {
	// loginsPerSecond is how many logins an address gets back each second, after
	// loginBurst of them. Further ones are refused with a message that says when
	// to try again; nobody who is in is affected. Default: 1.
	//
	// +optional
	// +default=1
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	LoginsPerSecond int32 `json:"loginsPerSecond,omitempty"`

	// loginBurst is how many logins of an address are taken at once. Default: 20.
	//
	// +optional
	// +default=20
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	LoginBurst int32 `json:"loginBurst,omitempty"`

	// statusPerSecond is how many requests of the server list an address gets back
	// each second, after statusBurst of them. Further ones are closed unanswered.
	// Default: 10.
	//
	// +optional
	// +default=10
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	StatusPerSecond int32 `json:"statusPerSecond,omitempty"`

	// statusBurst is how many requests of the server list an address may make at
	// once. Default: 50.
	//
	// +optional
	// +default=50
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	StatusBurst int32 `json:"statusBurst,omitempty"`

	// exemptCIDRs are ranges of addresses that no rate holds for, such as those of
	// a school, a LAN party, a monitor or bots of a test. Default: none.
	//
	// +optional
	// +listType=set
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MinLength=1
	// +kubebuilder:validation:items:MaxLength=43
	// +kubebuilder:validation:items:XValidation:rule="isCIDR(self)",message="exemptCIDRs must be ranges of addresses such as 10.0.0.0/8"
	ExemptCIDRs []string `json:"exemptCIDRs,omitempty"`
}

// SessionServerLimits ration how often one proxy asks the session server who a
// player is. Logins beyond them wait for up to 30 seconds, and are told to try
// again if that is not enough.
//
// +kubebuilder:validation:MinProperties=1
type SessionServerLimits struct {
	// requestsPerMinute is how many requests a proxy gets back each minute, after
	// burst of them. Default: 60.
	//
	// +optional
	// +default=60
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	RequestsPerMinute int32 `json:"requestsPerMinute,omitempty"`

	// burst is how many requests a proxy may make at once. Default: 60.
	//
	// +optional
	// +default=60
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=100000
	Burst int32 `json:"burst,omitempty"`
}
