// SPDX-License-Identifier: Apache-2.0

package record

import (
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"
)

// Phase says what the claim holds. docs/development/migrate.md has the transitions.
type Phase string

const (
	// New means that nothing has been copied. The claim may not exist.
	New Phase = ""
	// Copying means that the claim has a copy that no server has used, and that may be incomplete.
	Copying Phase = "Copying"
	// HandedOver means that the new server may run on the claim.
	HandedOver Phase = "HandedOver"
	// Returning means that the claim has the newest world, and the old server does not have it yet.
	Returning Phase = "Returning"
	// Returned means that a server has used the claim, but that the old server's world continues.
	Returned Phase = "Returned"
)

// HasOwnWorld reports whether the claim may have progress that the old server lacks.
func (p Phase) HasOwnWorld() bool { return p == HandedOver || p == Returning }

// WasUsed reports whether a server may have run on what the claim holds.
func (p Phase) WasUsed() bool { return p != New && p != Copying }

// Content says what the old server's data directory holds.
type Content string

const (
	// OwnFiles are those that the old server has written itself.
	OwnFiles Content = ""
	// ReturnedFiles came from the claim. The old server may have run on them since.
	ReturnedFiles Content = "Returned"
	// Partial is a mixture of two worlds, on which no server may start.
	Partial Content = "Partial"
	// Nothing means that the files may have ended with their pod.
	Nothing Content = "Nothing"
)

// World is the move of one server.
type World struct {
	// Origin tells old servers of the same name apart.
	Origin string `json:"-"`
	// Claim and SubPath are where the group has its world. A restore changes them.
	Claim   string `json:"claim"`
	SubPath string `json:"subPath,omitempty"`
	Phase   Phase  `json:"phase,omitempty"`
	// CopiedFor is the group that got a new copy. Only that group's status shows whether a game has used it.
	CopiedFor types.UID `json:"copiedFor,omitempty"`
	// KeptOld is true if the copy follows from --keep GROUP=old, so that the same command does not copy again.
	KeptOld bool `json:"keptOld,omitempty"`
	// Replaced names the archive of the world that the unfinished copy has replaced on the claim.
	Replaced string `json:"replaced,omitempty"`
	// Version is the Minecraft version of the claim's world at the rollback.
	Version string `json:"version,omitempty"`

	// Original has the old server's own files.
	Original Archive `json:"original,omitzero"`
	OldHolds Content `json:"oldHolds,omitempty"`
	// OldDigest identifies the old server's files at the hand-over. While they are Partial, OldRun names its last run instead.
	OldDigest string `json:"oldDigest,omitempty"`
	OldRun    string `json:"oldRun,omitempty"`
	// Unclean says how the old game has ended, if it may not have saved.
	Unclean string `json:"unclean,omitempty"`
	// Answers holds what only the running old game can tell.
	Answers map[string]string `json:"answers,omitempty"`
	// DownSince is the start of the downtime, until the new server is ready.
	DownSince time.Time `json:"downSince,omitzero"`
}

// The keys of Answers.
const (
	JavaRelease = "java-release"
	OnlineMode  = "online-mode"
)

// Archive is a file in the directory of the move.
type Archive struct {
	Name   string `json:"name"`
	Digest string `json:"digest,omitempty"`
	// Run is the pod that was archived.
	Run string `json:"run,omitempty"`
	// Version is the Minecraft version of its world, if that is known.
	Version string `json:"version,omitempty"`
}

func (w *World) isValid() bool {
	return slices.Contains([]Phase{New, Copying, HandedOver, Returning, Returned}, w.Phase) &&
		slices.Contains([]Content{OwnFiles, ReturnedFiles, Partial, Nothing}, w.OldHolds)
}
