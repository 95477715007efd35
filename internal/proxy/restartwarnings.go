// SPDX-License-Identifier: Apache-2.0

package proxy

import "time"

// restartHorizon is longer than any warning time, because the manager decides when warnings start.
const restartHorizon = time.Hour

// restartReminders are the remaining times at which the warning of a scheduled restart is repeated.
var restartReminders = append([]time.Duration{15 * time.Minute, 10 * time.Minute, 5 * time.Minute, 2 * time.Minute}, reminders...)

// restartDeadlines returns the times of the announced restarts, by server name. It leaves out a time
// that has passed, which would hide the warnings of the proxy's own drain.
func (p *Proxy) restartDeadlines(now time.Time) map[string]deadline {
	deadlines := map[string]deadline{}
	for _, group := range p.store.View().Groups() {
		if server := group.GetRestartingServer(); server != "" && group.GetRestartTime().AsTime().After(now) {
			deadlines[server] = deadline{at: group.GetRestartTime().AsTime(), server: server, horizon: restartHorizon, restart: true}
		}
	}
	return deadlines
}
