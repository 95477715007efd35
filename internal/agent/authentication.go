// SPDX-License-Identifier: Apache-2.0

package agent

import (
	"net/http"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/seatrequest"
	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
)

// authenticationProblem explains why a game that must be in online mode is not known to be. It returns ""
// if it is.
func (s *state) authenticationProblem() string {
	switch probed := s.probed(); {
	case s.verified():
		return ""
	case probed == agentv1alpha1.ForwardingState_FORWARDING_STATE_ACTIVE:
		return "the game starts its login with a plugin request instead of authentication: remove proxy forwarding from the game, for example the " +
			"mod FabricProxy-Lite, or set spec.server.authentication to Proxy"
	case probed == agentv1alpha1.ForwardingState_FORWARDING_STATE_NOT_ACTIVE:
		return "the game lets players in without authentication, so no players are sent to it: configure the image to keep online-mode=true in " +
			"server.properties, and remove any plugin that skips the authentication"
	case s.forwarding.probeError != "":
		return "the probe login could not verify online mode: " + s.forwarding.probeError
	}
	return "waiting for a probe login to verify that the game is in online mode"
}

// serveStarted serves the startup probe of a game in online mode. The kubelet repeats that probe for each
// new container (kubernetes/kubernetes 008b365, pkg/kubelet/prober/worker.go), and the agent can miss a
// quick restart. So it logs in again, instead of trusting its last result.
func (a *Agent) serveStarted(w http.ResponseWriter, r *http.Request) {
	s := a.holdKubelet(r)
	status := s.gameStatus()
	if status.ready() && a.probeOnce(r.Context(), s) == 0 && r.Context().Err() == nil {
		writeText(w, http.StatusOK, "the game demands authentication")
		return
	}
	s, _ = a.snapshot()
	writeText(w, http.StatusServiceUnavailable, "the game is not verified: "+s.gameStatus().detail)
}

// passedWay returns the way in which proxies ask for the seats of a game that logs its players in, or "".
func passedWay(spec serverspec.Spec) seatrequest.Way {
	if spec.Forwarding != serverspec.ForwardingGame {
		return ""
	}
	return seatrequest.PassedWay[spec.OnlineMode]
}
