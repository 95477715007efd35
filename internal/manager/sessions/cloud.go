// SPDX-License-Identifier: Apache-2.0

package sessions

import (
	"cmp"
	"fmt"
	"math"
	"slices"
	"time"

	"github.com/google/uuid"
	"golang.org/x/time/rate"
	"k8s.io/apimachinery/pkg/types"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/players/staff"
)

const (
	// cloudInterval and cloudBurst limit the rate of /cloud requests from one proxy.
	cloudInterval = 500 * time.Millisecond
	cloudBurst    = 30
	// maxNameLength limits the name of a server or group. maxPlayerNameLength limits the name of a
	// player.
	maxNameLength, maxPlayerNameLength = 253, 64
	// maxListedPlayers limits the number of players in one response.
	maxListedPlayers = 1000
)

// cloudRequests holds the /cloud requests of one proxy.
type cloudRequests struct {
	proxy   *proxy
	log     requestLog[agentv1alpha1.CommandResponse]
	limiter *rate.Limiter
}

// handle queues a /cloud request. A repeated request gets the same response again.
func (r *cloudRequests) handle(request Request, queue *requestQueue, players *index, now time.Time) error {
	id := request.Cloud.GetId()
	if err := requestrules.ValidateID("request", id, maxRequestIDLength); err != nil {
		return err
	}
	if i := r.log.index(id); i >= 0 {
		r.log[i].sent = false
		return nil
	}
	response := cmp.Or(validateCloudRequest(request.Cloud), r.proxy.scope().refuseCloud(request.Cloud))
	switch {
	case response != nil:
	case r.log.pending() >= maxPendingRequests || !r.limiter.AllowN(now, 1):
		response = cloudResponse(request.Cloud, agentv1alpha1.Result_RESULT_TOO_OFTEN, "this proxy has sent too many requests; try again in a moment")
	default:
		request.Rule = players.ruleContext(request.Proxy.network(), request.Cloud.GetAddRule())
		request.MemberIDs = players.memberIDs(request.Proxy.network(), request.Cloud.GetAssignWorld().GetPlayers())
		queue.add(request)
	}
	r.log.add(id, response)
	return nil
}

// memberIDs returns the UUIDs of the named players who are online.
func (x *index) memberIDs(network types.NamespacedName, names []string) map[string]string {
	if len(names) == 0 || len(names) > requestrules.MaxMembers {
		return nil
	}
	ids := map[string]string{}
	for _, name := range names {
		if id, err := uuid.FromBytes(x.findOnline(network, name).GetUuid()); err == nil {
			ids[name] = id.String()
		}
	}
	return ids
}

func cloudResponse(request *agentv1alpha1.CommandRequest, verdict agentv1alpha1.Result, detail string) *agentv1alpha1.CommandResponse {
	return &agentv1alpha1.CommandResponse{Id: request.GetId(), Result: verdict, Detail: detail}
}

// validateCloudRequest returns an error response if a name in the request is too long, and nil
// otherwise. The check is needed because players type these names.
func validateCloudRequest(request *agentv1alpha1.CommandRequest) *agentv1alpha1.CommandResponse {
	move := request.GetMovePlayers()
	for _, name := range []string{cloudTarget(request), move.GetTo(), move.GetServer(), request.GetAddRule().GetGroup(), request.GetRemoveRule().GetGroup()} {
		if len(name) > maxNameLength {
			return cloudResponse(request, agentv1alpha1.Result_RESULT_MALFORMED, fmt.Sprintf("the group or server name is too long (%d bytes)", len(name)))
		}
	}
	_, subject, _ := staff.FromChannel(request)
	for _, player := range []*agentv1alpha1.Player{request.GetBy(), move.GetPlayer(), subject, request.GetFindPlayer().GetPlayer()} {
		if len(player.GetName()) > maxPlayerNameLength {
			return cloudResponse(request, agentv1alpha1.Result_RESULT_MALFORMED, fmt.Sprintf("the player name is too long (%d bytes)", len(player.GetName())))
		}
	}
	return nil
}

// RespondCloud sets the response to a /cloud request that NextRequest returned.
func (s *Store) RespondCloud(request Request, response *agentv1alpha1.CommandResponse) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.requests.release(request)
	if from, ok := s.proxies[request.Proxy.UID]; ok && from.cloud.log.respond(request.Cloud.GetId(), response) {
		response.Id = request.Cloud.GetId()
		from.notify()
	}
}

// cloudTarget returns the group or server that a /cloud request changes, if any. Requests with the
// same target are handled one at a time.
func cloudTarget(request *agentv1alpha1.CommandRequest) string {
	switch body := request.GetRequest().(type) {
	case *agentv1alpha1.CommandRequest_ScaleGroup:
		return body.ScaleGroup.GetGroup()
	case *agentv1alpha1.CommandRequest_StartServers:
		return body.StartServers.GetGroup()
	case *agentv1alpha1.CommandRequest_ResetGroup:
		return body.ResetGroup.GetGroup()
	case *agentv1alpha1.CommandRequest_StopBoosts:
		return body.StopBoosts.GetGroup()
	case *agentv1alpha1.CommandRequest_AssignWorld:
		return body.AssignWorld.GetGroup()
	case *agentv1alpha1.CommandRequest_RetireServer:
		return "server/" + body.RetireServer.GetServer()
	case *agentv1alpha1.CommandRequest_UnretireServer:
		return "server/" + body.UnretireServer.GetServer()
	case *agentv1alpha1.CommandRequest_AddRule, *agentv1alpha1.CommandRequest_RemoveRule, *agentv1alpha1.CommandRequest_IdentifyBan:
		return "network/rules"
	}
	return ""
}

// ListPlayers lists the players of the requester's network and their servers.
func (s *Store) ListPlayers(request Request) *agentv1alpha1.CommandResponse {
	response := &agentv1alpha1.CommandResponse{Result: agentv1alpha1.Result_RESULT_DONE}
	s.mu.RLock()
	proxies := slices.Collect(s.index.connectedProxies(request.Proxy.network()))
	allowed := s.scopeOf(request.Proxy)
	s.mu.RUnlock()
	for _, p := range proxies {
		limit := maxListedPlayers + 1 - len(response.Players)
		if allowed.limited() {
			limit = math.MaxInt
		}
		for _, entry := range allowed.filterPlayers(p.roster.list(limit)) {
			if len(response.Players) == maxListedPlayers {
				response.Detail = fmt.Sprintf("only the first %d players are listed", maxListedPlayers)
				return response
			}
			response.Players = append(response.Players, &agentv1alpha1.RosterEntry{Player: entry.GetPlayer(), Server: entry.GetServer()})
		}
	}
	return response
}
