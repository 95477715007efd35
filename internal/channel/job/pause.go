// SPDX-License-Identifier: Apache-2.0

package job

import "time"

// PausePath is the agent's endpoint that pauses the game's autosave. It is followed by an ID that
// the caller chooses. Each request has the header "Authorization: Bearer" with the AgentToken. POST
// begins the pause, PUT renews it, and DELETE ends it. The body of an error is plain text.
//
//	204  autosave has been off since the pause began
//	403  the token is wrong
//	404  the agent is too old
//	409  another pause is active
//	410  the pause is broken, and a copy made during it may be inconsistent; with Retry-After, a new pause may hold
//	503  the game did not confirm the request; the caller may repeat it
const PausePath = "/v1/autosave-pauses/"

const (
	// PauseLease is the time after which the agent ends a pause that was not renewed.
	PauseLease = 30 * time.Second
	// MaxPause is the time after which the agent ends any pause.
	MaxPause = time.Hour
	// PauseBeginTimeout limits the saves at the beginning of a pause.
	PauseBeginTimeout = 5 * time.Minute
)
