// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"time"

	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
)

// maxAwake limits one request, so that a plugin that forgets to end it costs a day at most.
const maxAwake = 24 * time.Hour

// KeepAwake is the body of PUT /v1/awake.
type KeepAwake struct {
	// For is a duration from 1s to 24h, such as 30m. It is counted from the request.
	For string `json:"for"`
}

// Awake is the response of the routes of /v1/awake.
type Awake struct {
	// Until is the time before which the server does not sleep. It is unset without a current request.
	Until time.Time `json:"until,omitzero"`
}

func serveAwake(c call) (any, error) {
	self, _ := c.agent.Self()
	if until := self.Overrides.AwakeUntil; until.After(c.clock.Now()) {
		return Awake{until}, nil
	}
	return Awake{}, nil
}

func serveKeepAwake(c call) (any, error) {
	var body KeepAwake
	if err := c.readBody(&body, maxBodyBytes); err != nil {
		return nil, err
	}
	length, valid := requestrules.ParseDuration(body.For)
	if !valid || length > maxAwake {
		return nil, badRequest(`"for" is %q but must be a duration from 1s to 24h, such as 30m; repeat the request to stay awake longer`, body.For)
	}
	if err := c.agent.CanStayAwake(); err != nil {
		return nil, err
	}
	// Rounding up gives the plugin at least the time that it asked for.
	return c.setAwake(c.clock.Now().Add(length + time.Second - 1).UTC().Truncate(time.Second))
}

func serveAllowSleep(c call) (any, error) { return c.setAwake(time.Time{}) }

func (c call) setAwake(until time.Time) (any, error) {
	return Awake{until}, c.agent.UpdateOverrides(func(overrides *Overrides) { overrides.AwakeUntil = until })
}
