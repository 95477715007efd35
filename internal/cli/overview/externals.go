// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"fmt"
	"slices"

	apimeta "k8s.io/apimachinery/pkg/api/meta"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

// ExternalServer is the state of a server outside the cluster.
type ExternalServer struct {
	Name    string `json:"name"`
	State   State  `json:"state"`
	Address string `json:"address"`
	Ready   bool   `json:"ready"`
	Players *int32 `json:"players"`
	Slots   int32  `json:"slots"`
	// Problem is the reason of the first problem.
	Problem string `json:"problem,omitempty"`
	// Maintenance is true while a JoinRule closes this server.
	Maintenance bool `json:"maintenance,omitempty"`
}

// External returns the ExternalServer with the name, or nil.
func (n *Network) External(name string) *ExternalServer {
	if i := slices.IndexFunc(n.ExternalServers, func(external *ExternalServer) bool { return external.Name == name }); i >= 0 {
		return n.ExternalServers[i]
	}
	return nil
}

// Describe returns the state of the server in a few words.
func (e *ExternalServer) Describe() string {
	return phrases(when(e.Ready, "Ready"), when(!e.Ready, "not ready"), e.Details())
}

// Details returns the description without the readiness.
func (e *ExternalServer) Details() string {
	var players string
	if e.Players != nil {
		players = fmt.Sprintf("%d/%d players", *e.Players, e.Slots)
	}
	return phrases(e.State.describe(), e.Problem, when(e.Maintenance, "under maintenance"), players, "address "+e.Address)
}

func (b *builder) addExternal(object *v1alpha1.ExternalServer) {
	conditions := object.Status.Conditions
	external := &ExternalServer{
		Name: object.Name, State: stateOf(object, object.Status.ObservedGeneration), Address: object.Spec.Address,
		Ready: apimeta.IsStatusConditionTrue(conditions, v1alpha1.ConditionReady), Players: object.Status.Players, Slots: object.Spec.MaxPlayers,
	}
	problems := b.assessed(object)
	if len(problems) > 0 {
		external.Problem = problems[0].Reason
	}
	network := b.network(object.Namespace, object.Spec.NetworkRef.Name)
	network.ExternalServers = append(network.ExternalServers, external)
	b.report(KindExternalServer, object, object.Name, append(ofState(external.State), problems...))
}
