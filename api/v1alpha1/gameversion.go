// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// GameVersion describes the Minecraft version that games report.
//
// +kubebuilder:validation:MinProperties=1
type GameVersion struct {
	// version is the Minecraft version, such as 26.1.2. It is unset if the game does not report a
	// version.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Version string `json:"version,omitempty"`

	// protocols are the protocol numbers of the clients that may join. With ViaVersion, a game has
	// more than one. The field is unset while they are unknown.
	//
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:Minimum=1
	Protocols []int32 `json:"protocols,omitempty"`
}

// These are the limits of GameVersion and AllowedVersion.
const (
	MaxGameVersionLength = 64
	MaxGameProtocols     = 64
)

// GameStart has the settings with which a game's container started.
type GameStart struct {
	// version is the value of the VERSION variable. It is unset if spec.env did not specify a value.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Version string `json:"version,omitempty"`

	// authentication is Proxy or Game.
	//
	// +required
	Authentication Authentication `json:"authentication,omitempty"`
}

// AllowedVersion records the value of the variable VERSION with which worlds may start.
type AllowedVersion struct {
	// value is the last value of VERSION that the operator allowed. It is unset if spec.env did not
	// specify a value. A version that requires server.authentication: Game is recorded only after a game
	// has started with it.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Value string `json:"value,omitempty"`

	// previous is the version that ran before status.lastStart.version, if it ran with
	// server.authentication: Proxy. A rollback to this version skips the check for proxy support, but
	// can still be held as a downgrade.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Previous string `json:"previous,omitempty"`

	// specHash is a digest of the group's pod settings with the allowed version.
	//
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	SpecHash string `json:"specHash,omitempty"`

	// held is the VERSION in spec.env that the operator is not applying, because no proxy supports that
	// version.
	//
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Held string `json:"held,omitempty"`
}
