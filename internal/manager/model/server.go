// SPDX-License-Identifier: Apache-2.0

// Package model defines the types that the manager's decision packages share. They describe the
// state of a server at one point in time, its players and seats, and the actions that a plan can
// contain.
package model

import (
	"time"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// NoOrdinal is the ordinal of a server outside a persistent group.
const NoOrdinal = -1

// Deletion indicates whether the deletion of a server was requested.
type Deletion uint8

const (
	// DeletionNone means that no deletion was requested.
	DeletionNone Deletion = iota
	// DeletionRequested means that the Server has a deletion timestamp, or that the manager has
	// deleted the Server and the cache does not show this yet.
	DeletionRequested
)

// SpecState is the result of comparing a server's podHash with that of its group.
type SpecState uint8

const (
	// SpecCurrent means that the server's pod matches the group's current spec.
	SpecCurrent SpecState = iota
	// SpecOld means that the group's spec has changed in a way that affects the pod.
	SpecOld
)

// ConfigChange describes an edit of ConfigMaps that makes a server's spec old. It is zero if there is none.
type ConfigChange struct {
	// Note names the ConfigMaps.
	Note      string
	NoticedAt time.Time
}

// PodState is the state of a server's pod according to the pod cache.
type PodState uint8

const (
	// PodNone means that the pod has not been created yet.
	PodNone PodState = iota
	// PodNotObserved means that the status names a pod that is not in the cache.
	PodNotObserved
	// PodObserved means that the pod is in the cache.
	PodObserved
	// PodNameInUse means that the pod cannot be created yet because another pod uses its name.
	PodNameInUse
	// PodClaimUnavailable means that the pod cannot be created yet because its claim cannot be mounted.
	PodClaimUnavailable
	// PodAwaitsBackup means that the pod cannot be created until its world is backed up. Unlike
	// the wait for a claim, this one is short, so a rollout stops no other world meanwhile.
	PodAwaitsBackup
)

// PodReadiness indicates whether a server's pod is known to be unready.
type PodReadiness uint8

const (
	// PodReadyOrAbsent means that the pod is ready, or is not in the cache.
	PodReadyOrAbsent PodReadiness = iota
	// PodNotReady means that the pod is not ready, or is being deleted.
	PodNotReady
)

// Resize indicates whether a server's file system is smaller than its volume.
type Resize uint8

const (
	// ResizeNone means that no resize is pending.
	ResizeNone Resize = iota
	// ResizePending means that the volume was expanded. The file system grows the next time a pod
	// mounts it.
	ResizePending
)

// ClaimState indicates whether a server's claim remains after its pod is deleted.
type ClaimState uint8

const (
	// ClaimRetained means that the claim remains when the pod is deleted.
	ClaimRetained ClaimState = iota
	// ClaimTerminating means that the claim is being deleted. It disappears together with the pod that
	// mounts it.
	ClaimTerminating
)

// NodeState indicates whether a server's node is about to leave the cluster.
type NodeState uint8

const (
	// NodeStaying means that the server does not have to move.
	NodeStaying NodeState = iota
	// NodeDeparting means that the node is leaving and another node can run the server.
	NodeDeparting
	// NodeDepartingVolumeBound means that the node is leaving, but no remaining node can run the
	// server with its volume. A recreated pod would wait for the same node.
	NodeDepartingVolumeBound
)

// Outage indicates whether a server waits for a node that is down.
type Outage uint8

const (
	// OutageNone means that the server waits for no node.
	OutageNone Outage = iota
	// OutageWaiting means that the server's pod or its volume is on a node that is down. The server
	// waits for that node without a deadline.
	OutageWaiting
)

// GameState says whether deleting a server that is not Ready could interrupt its game.
type GameState uint8

const (
	// GameMayRun means that the game may be loading or converting its world.
	GameMayRun GameState = iota
	// GameNotStarted means that the game's container has never run, although the pod exists or the
	// server has failed.
	GameNotStarted
	// GameMisconfigured means that the game has loaded, but cannot take players from the proxies.
	GameMisconfigured
	// GameFailedToStart means that the game has exited during a start, and has not been Ready since.
	GameFailedToStart
	// GameCrashed means that the game has crashed after it was Ready, and has not been Ready since.
	GameCrashed
)

// Disk describes the file system of a world. v1alpha1.DiskUsage explains the fields.
type Disk struct {
	UsedPercent int32
	Shared      bool
	// OffClaim is true if the game runs, and its pod has the only copy of its world.
	OffClaim bool
}

// ChannelHealth is the overall health of the connections from the agents to the manager.
type ChannelHealth uint8

const (
	// ChannelHealthy means that unreachable agents, if any, are isolated cases.
	ChannelHealthy ChannelHealth = iota
	// ChannelDegraded means that most agents became unreachable at the same time, which suggests a
	// fault in the channel. No server is created, deleted or retired in this state.
	ChannelDegraded
)

// Clocks holds the lifecycle timestamps from a server's status. A zero time means that the timer is
// not running.
type Clocks struct {
	// StartedAt is the time from which the startup deadline is measured. It is set when the server
	// is accepted. It is set again when the server loses readiness, or when its pod can be created
	// after a wait.
	StartedAt time.Time
	// ReadySince is the time at which the server last became Ready. A readiness loss does not clear
	// it.
	ReadySince time.Time
	// RetiringSince is the time from which the retirement deadline is measured.
	RetiringSince time.Time
	// DrainStartedAt is the time from which the drain deadline is measured.
	DrainStartedAt time.Time
	// FailedAt is the time from which the retention of a failed server is measured. It also
	// identifies the failure, so that the failure is counted only once.
	FailedAt time.Time
}

// Server is a snapshot of one server of a group.
type Server struct {
	Name string
	// Ordinal is the server's number in a persistent group, or NoOrdinal.
	Ordinal   int
	Phase     v1alpha1.ServerPhase
	Deletion  Deletion
	Retire    v1alpha1.RetireReason
	Spec      SpecState
	Pod       PodState
	Readiness PodReadiness
	Node      NodeState
	Door      Door
	Resize    Resize
	Claim     ClaimState
	Outage    Outage
	Game      GameState
	Disk      Disk
	LastRun   LastRun

	ConfigChange ConfigChange

	Seats
	Presence
	Clocks

	CreatedAt time.Time
	// EmptySince is the start of the current period without players.
	EmptySince time.Time
	// RoundEndedAt is the time at which a plugin reported the end of the round.
	RoundEndedAt time.Time
	// ServedAt is the time at which the first player joined the server.
	ServedAt time.Time
	// AwakeUntil is the time until which a plugin keeps the server's world awake.
	AwakeUntil time.Time
	// Losses is the number of times that the server has recently lost readiness.
	Losses int
	// MissedStartup is true if the server is Failed only because its first start takes too long.
	MissedStartup bool
	// Dead is true if the game has crashed, and its process still runs.
	Dead bool
	// Writing is true if the game is not ready, because it saves or upgrades its world.
	Writing bool
	// Upgrading is true if the game upgrades its world. An interruption can leave the world half converted.
	Upgrading bool
	// StartHeld is true if its pod does not start the game, because that could damage its world.
	StartHeld bool
}

// Alive reports whether the server counts towards its group's size. A server does not count if it
// is leaving, has failed, or must move off its node.
func (s *Server) Alive() bool {
	return !s.Leaving() && s.Phase != v1alpha1.ServerFailed && s.Node != NodeDeparting
}

// Leaving reports whether the server is being retired or deleted.
func (s *Server) Leaving() bool {
	if s.Deletion == DeletionRequested || s.Retire != v1alpha1.RetireNone {
		return true
	}
	switch s.Phase {
	case v1alpha1.ServerRetiring, v1alpha1.ServerDraining, v1alpha1.ServerTerminating:
		return true
	case v1alpha1.ServerPending, v1alpha1.ServerStarting, v1alpha1.ServerReady, v1alpha1.ServerFailed:
	}
	return false
}

// Current reports whether the server has its group's current spec. A server without a pod is
// current, because its pod will be created from the latest spec.
func (s *Server) Current() bool {
	noPod := s.Pod == PodNone || s.Pod == PodNameInUse || s.Pod == PodClaimUnavailable || s.Pod == PodAwaitsBackup
	return s.Spec == SpecCurrent || (s.Phase == v1alpha1.ServerPending && noPod)
}

// FirstStart reports whether the server is starting and has never been Ready.
func (s *Server) FirstStart() bool {
	return s.ReadySince.IsZero() &&
		(s.Phase == v1alpha1.ServerPending || s.Phase == v1alpha1.ServerStarting)
}

// Joinable reports whether proxies may choose the server for a player. It must be Ready and
// registered, with a fresh player count and an open door.
func (s *Server) Joinable() bool {
	return s.Phase == v1alpha1.ServerReady && s.Registration == Registered &&
		s.Counts.state == CountsFresh && s.Door == DoorOpen
}

// FreeSeats returns the number of seats that players can take now.
func (s *Server) FreeSeats() int {
	if !s.Joinable() {
		return 0
	}
	return s.Free(s.Counts.players)
}

// MayHavePlayers is a more cautious form of Occupied for choosing a server to delete. It is also
// true for a Ready server whose first registration may be in progress, unless that server is known
// to be empty.
func (s *Server) MayHavePlayers(now time.Time) bool {
	if s.Occupied(now) {
		return true
	}
	return s.Phase == v1alpha1.ServerReady && !s.Registration.Ever() && !s.Counts.KnownEmpty()
}

// Any reports whether a server matches. Unlike slices.ContainsFunc, it does not copy each Server.
func Any(servers []Server, matches func(*Server) bool) bool {
	for i := range servers {
		if matches(&servers[i]) {
			return true
		}
	}
	return false
}
