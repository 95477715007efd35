// SPDX-License-Identifier: Apache-2.0

package catalogue

import (
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// Blocker says what keeps a Server from getting its pod.
type Blocker int

const (
	// NoHold means that the Server does not wait for a name, a claim or a backup.
	NoHold Blocker = iota
	// ForName means that another pod has the Server's name.
	ForName
	// ForClaim means that the claim must not be mounted.
	ForClaim
	// ForBackup means that the claim may be mounted when a backup has ended.
	ForBackup
)

// Wait classifies a reason of a Server's Accepted condition.
type Wait struct {
	Hold Blocker
	// PollsFast is true if the cause often ends soon, and no watch reports that.
	PollsFast bool
	// HoldsStart is true if the reason can also keep an existing pod from starting its game.
	HoldsStart bool
}

// serverWaits has a row for each reason with which a Server is not accepted.
var serverWaits = map[string]Wait{
	v1alpha1.ReasonGroupNotFound:        {},
	v1alpha1.ReasonNetworkNotFound:      {},
	v1alpha1.ReasonDuplicateOrdinal:     {},
	v1alpha1.ReasonNamespaceNotPrepared: {},
	v1alpha1.ReasonNamespaceTerminating: {},
	v1alpha1.ReasonPodRefused:           {},
	v1alpha1.ReasonPodEvicted:           {},
	v1alpha1.ReasonQuotaExceeded:        {},
	v1alpha1.ReasonPermissionDenied:     {},
	v1alpha1.ReasonDiskFull:             {HoldsStart: true},
	v1alpha1.ReasonAuthenticationHeld:   {HoldsStart: true},

	v1alpha1.ReasonPodNameTerminating: {Hold: ForName},
	v1alpha1.ReasonPodNameConflict:    {Hold: ForName},

	v1alpha1.ReasonClaimNotOurs:              {Hold: ForClaim},
	v1alpha1.ReasonClaimOfAnotherWorld:       {Hold: ForClaim},
	v1alpha1.ReasonWorldNotAssigned:          {Hold: ForClaim},
	v1alpha1.ReasonClaimTerminating:          {Hold: ForClaim},
	v1alpha1.ReasonClaimNotFound:             {Hold: ForClaim},
	v1alpha1.ReasonClaimNotRetained:          {Hold: ForClaim},
	v1alpha1.ReasonClaimNotUsable:            {Hold: ForClaim},
	v1alpha1.ReasonClaimNotRestored:          {Hold: ForClaim},
	v1alpha1.ReasonAuthenticationUnsupported: {Hold: ForClaim},
	v1alpha1.ReasonClaimInUse:                {Hold: ForClaim, PollsFast: true},
	v1alpha1.ReasonEarlierWorldExists:        {Hold: ForClaim, PollsFast: true},
	v1alpha1.ReasonRepositoryUnreadable:      {Hold: ForClaim, PollsFast: true},
	v1alpha1.ReasonNewerWorldExists:          {Hold: ForClaim, PollsFast: true},
	v1alpha1.ReasonVersionHeld:               {Hold: ForClaim, PollsFast: true, HoldsStart: true},

	v1alpha1.ReasonClaimBeingBackedUp: {Hold: ForBackup, PollsFast: true},
	v1alpha1.ReasonCheckingRepository: {Hold: ForBackup, PollsFast: true},
	v1alpha1.ReasonImageAwaitsBackup:  {Hold: ForBackup, PollsFast: true},
}

// WaitOf returns the zero value for a reason that is no wait.
func WaitOf(reason string) Wait { return serverWaits[reason] }

// IsOnClaim reports whether the Server's claim must not be mounted now.
func (h Blocker) IsOnClaim() bool { return h == ForClaim || h == ForBackup }
