// SPDX-License-Identifier: Apache-2.0

package v1alpha1

// ServerPhase is a stage in the lifecycle of a server.
//
// +kubebuilder:validation:Enum=Pending;Starting;Ready;Retiring;Draining;Terminating;Failed
type ServerPhase string

const (
	// ServerPending means that the server is waiting for its PersistentVolumeClaim, for its pod
	// name to become free, or for its pod to run.
	ServerPending ServerPhase = "Pending"
	// ServerStarting means that the pod is running, but the game does not accept players yet.
	ServerStarting ServerPhase = "Starting"
	// ServerReady means that the server accepts players and is registered with the proxies.
	ServerReady ServerPhase = "Ready"
	// ServerRetiring means that the server accepts no new players. Its players stay until they
	// leave.
	ServerRetiring ServerPhase = "Retiring"
	// ServerDraining means that players are being moved to other servers, until the drain deadline.
	ServerDraining ServerPhase = "Draining"
	// ServerTerminating means that the server is waiting for its pod to be deleted.
	ServerTerminating ServerPhase = "Terminating"
	// ServerFailed means that the server has failed. It is kept for failedRetentionSeconds, so that
	// users can diagnose the failure.
	ServerFailed ServerPhase = "Failed"
)

// RetireReason is the reason why a server stopped accepting new players. It is empty unless the
// server is retired.
//
// +kubebuilder:validation:Enum=Changeover;Pin;Consolidation;Requested;NodeDraining;Sleep
type RetireReason string

const (
	// RetireNone means that the server is not retired.
	RetireNone RetireReason = ""
	// RetireChangeover means that a rollout is replacing the server.
	RetireChangeover RetireReason = "Changeover"
	// RetirePin means that an Exact boost has pinned the group to a smaller size.
	RetirePin RetireReason = "Pin"
	// RetireConsolidation means that the server has few players, and the other servers have room
	// for them.
	RetireConsolidation RetireReason = "Consolidation"
	// RetireRequested means that a user or a plugin requested the retirement.
	RetireRequested RetireReason = "Requested"
	// RetireNodeDraining means that the server's node is being drained.
	RetireNodeDraining RetireReason = "NodeDraining"
	// RetireSleep means that the server's world is about to fall asleep. The group cancels the
	// retirement if a player was on the way.
	RetireSleep RetireReason = "Sleep"
)
