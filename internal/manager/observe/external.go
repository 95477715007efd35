// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"cmp"
	"strconv"
	"strings"

	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Neighbours are the objects of a Network that can have the name of an ExternalServer or of its server.
type Neighbours struct {
	Groups    []v1alpha1.ServerGroup
	Externals []v1alpha1.ExternalServer
	// Server is the Server with the ExternalServer's name, or nil.
	Server *v1alpha1.Server
}

// NameRival is an object that has the name of an ExternalServer or of its server. The zero value is none.
type NameRival struct {
	Description string
	// Holds is false while the ExternalServer keeps the name.
	Holds bool
}

// RivalOf decides who has the name of an ExternalServer. One that has had its name keeps it until the rival
// can take players. It does not get the name back while a rival exists, because players would otherwise
// return to an old copy of the world at each restart. Its condition Accepted records this.
func (n Neighbours) RivalOf(external *v1alpha1.ExternalServer) NameRival {
	accepted := apimeta.FindStatusCondition(external.Status.Conditions, v1alpha1.ConditionAccepted)
	hasName := accepted != nil && accepted.Reason != v1alpha1.ReasonNameTaken
	var found NameRival
	for _, rival := range n.rivals(external.Name) {
		if rival.Holds || !hasName {
			return NameRival{Description: rival.Description, Holds: true}
		}
		found = cmp.Or(found, rival)
	}
	return found
}

// rivals lists each object that has the name. Holds is true if it can take players.
func (n Neighbours) rivals(name string) []NameRival {
	var rivals []NameRival
	for i := range n.Groups {
		if group := &n.Groups[i]; group.Name == name || group.Name == naming.ExternalName(name) {
			rivals = append(rivals, NameRival{"ServerGroup " + group.Name, TakesPlayers(group)})
		} else if isWorldOf(group, name) {
			rivals = append(rivals, NameRival{"a world of ServerGroup " + group.Name, TakesPlayers(n.Server)})
		}
	}
	for i := range n.Externals {
		if other := &n.Externals[i]; naming.ExternalName(other.Name) == name {
			rivals = append(rivals, NameRival{"the server of ExternalServer " + other.Name, TakesPlayers(other)})
		}
	}
	if n.Server != nil {
		rivals = append(rivals, NameRival{"Server " + name, TakesPlayers(n.Server)})
	}
	return rivals
}

// TakesPlayers reports whether the status of a ServerGroup, a Server or an ExternalServer shows that players
// can join it.
func TakesPlayers(object client.Object) bool {
	switch typed := object.(type) {
	case *v1alpha1.ServerGroup:
		return ptr.Deref(typed.Status.ReadyReplicas, 0) > 0 && !apimeta.IsStatusConditionFalse(typed.Status.Conditions, v1alpha1.ConditionJoinable)
	case *v1alpha1.Server:
		return typed != nil && typed.Status.Phase == v1alpha1.ServerReady
	case *v1alpha1.ExternalServer:
		return apimeta.IsStatusConditionTrue(typed.Status.Conditions, v1alpha1.ConditionReady) &&
			!apimeta.IsStatusConditionFalse(typed.Status.Conditions, v1alpha1.ConditionJoinable)
	}
	return false
}

// isWorldOf does not depend on replicas, so that scaling a group takes no name away.
func isWorldOf(group *v1alpha1.ServerGroup, name string) bool {
	suffix, found := strings.CutPrefix(name, group.Name+"-")
	ordinal, err := strconv.ParseInt(suffix, 10, 32)
	return found && err == nil && group.Spec.Type == v1alpha1.GroupPersistent && naming.PersistentServerName(group.Name, int32(ordinal)) == name
}
