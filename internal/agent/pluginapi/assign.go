// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"fmt"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
)

// NewWorld is the body of POST /v1/worlds.
type NewWorld struct {
	// Group is the name of a ServerGroup with private worlds.
	Group string `json:"group"`
	Title string `json:"title"`
	// Players are the names or UUIDs of the members, if the title is new.
	Players []string `json:"players"`
}

func (*NewWorld) example() string { return `{"group": "islands", "title": "ada", "players": ["Ada"]}` }

// PrivateWorld is the response of POST /v1/worlds.
type PrivateWorld struct {
	// Name is the name that its Server has while it runs.
	Name string `json:"name"`
	// Target is GROUP/TITLE, for POST /v1/connect.
	Target  string   `json:"target"`
	Players []string `json:"players"`
	// Created is false if the title already had a world. Players are then that world's members.
	Created bool `json:"created"`
}

func serveAssignWorld(c call) (any, error) {
	var body NewWorld
	if err := c.readBody(&body, maxBodyBytes); err != nil {
		return nil, err
	}
	if err := requestrules.CheckAssignment(body.Group, body.Title, body.Players); err != nil {
		return nil, badRequest("%v", err)
	}
	response, err := c.callManager(&agentv1alpha1.PluginRequest{Request: &agentv1alpha1.PluginRequest_AssignWorld{
		AssignWorld: &agentv1alpha1.AssignWorld{Group: body.Group, Title: body.Title, Players: body.Players},
	}})
	world := response.GetWorld()
	return PrivateWorld{Name: world.GetName(), Target: world.Target(), Players: world.GetPlayers(), Created: response.GetCreated()}, err
}

// fakeWorlds holds the private worlds of a FakeAgent, by target. Any group has them.
type fakeWorlds map[string]*agentv1alpha1.PrivateWorld

func (w fakeWorlds) assign(response *agentv1alpha1.PluginResponse, request *agentv1alpha1.AssignWorld) {
	world := &agentv1alpha1.PrivateWorld{
		Name: fmt.Sprintf("%s-%d", request.GetGroup(), len(w)), Group: request.GetGroup(), Title: request.GetTitle(), Players: request.GetPlayers(),
	}
	if response.Created = w[world.Target()] == nil; response.GetCreated() {
		w[world.Target()] = world
	}
	response.World = w[world.Target()]
}
