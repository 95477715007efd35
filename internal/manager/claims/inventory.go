// SPDX-License-Identifier: Apache-2.0

// Package claims gives each PersistentVolumeClaim of a Persistent group a state, such as InService,
// Waiting or Orphaned, and decides whether a server may mount a claim. It changes nothing: only a
// user deletes a claim.
package claims

import (
	"cmp"
	"fmt"
	"slices"
	"sync"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Input holds the objects of one or more namespaces. The caller must list the claims before the
// other objects. Otherwise a new claim could appear without its group and be classified as
// orphaned.
type Input struct {
	// Claims may include claims that the operator does not manage. Those are ignored.
	Claims  []corev1.PersistentVolumeClaim
	Servers []v1alpha1.Server
	Groups  []v1alpha1.ServerGroup
}

// State is the classification of a claim.
type State string

const (
	// InService means that a Server, in any phase, mounts the claim or is to mount it, that its world
	// sleeps or is stopped, or that a ServerGroup copies files from the claim or has it in volumes. It
	// is also the state of a claim that no usable claim has replaced.
	InService State = "InService"
	// Waiting means that the group needs the claim's ordinal, but the ordinal has no Server. The
	// Server has not been created yet, or it failed to start.
	Waiting State = "Waiting"
	// Orphaned means that the claim has no Server, and that no required ordinal has the claim.
	Orphaned State = "Orphaned"
	// BeingDeleted means that the claim has a deletion timestamp. Kubernetes removes the claim when
	// no pod uses it.
	BeingDeleted State = "BeingDeleted"
	// Unrelated means that the claim has the operator's label, but belongs to no group by its
	// name or its labels, and no group names it. The operator did not create the claim.
	Unrelated State = "Unrelated"
)

// Ordinal identifies one world of a Persistent group.
type Ordinal struct {
	Namespace string `json:"namespace"`
	Group     string `json:"group"`
	Ordinal   int32  `json:"ordinal"`
}

// Claim describes a PersistentVolumeClaim that has the operator's label.
type Claim struct {
	Namespace string `json:"namespace"`
	Name      string `json:"claim"`
	// Group and Ordinal identify the world that the claim holds or held. Ordinal is -1 if it is not
	// known. For an Unrelated claim, Group is empty too.
	Group   string `json:"group,omitempty"`
	Ordinal int32  `json:"ordinal"`
	State   State  `json:"state"`
	// Message explains the state to a user.
	Message string `json:"why"`
	// Requested is the requested size, and Capacity is the provisioned size. Capacity is zero until
	// the claim is bound.
	Requested resource.Quantity `json:"requested"`
	Capacity  resource.Quantity `json:"capacity"`
	Created   metav1.Time       `json:"created"`
	Usage     Usage             `json:"use"`
	// Restored is true if a Restore has filled the claim, and no ordinal uses it.
	Restored bool `json:"restored,omitempty"`
}

// WaitingOrdinal is an ordinal that its group needs but that has no Server.
type WaitingOrdinal struct {
	Ordinal `json:",inline"`
	// Claim is the name of the ordinal's claim. It is empty if the claim does not exist yet.
	Claim  string     `json:"claim,omitempty"`
	Reason WaitReason `json:"reason"`
	// Message explains the reason to a user.
	Message string `json:"why"`
}

// Inventory lists the claims and waiting ordinals of a namespace or a cluster.
type Inventory struct {
	// Claims are the claims with the operator's label, sorted by namespace, group, ordinal and
	// name.
	Claims []Claim
	// Waiting are the required ordinals that have no Server, sorted like Claims. They include
	// ordinals without a claim.
	Waiting []WaitingOrdinal
}

// InState returns the claims that are in the given state.
func (i *Inventory) InState(state State) []Claim {
	var found []Claim
	for _, claim := range i.Claims {
		if claim.State == state {
			found = append(found, claim)
		}
	}
	return found
}

// index holds the groups and servers of an Input for lookup.
type index struct {
	groups      map[objectKey]*v1alpha1.ServerGroup
	serverNames map[Ordinal]string
	// otherUses maps a claim to a description of a group that names it in server.template or volumes.
	otherUses map[objectKey]string
	// namedBy maps a claim to the ordinals that name it in storage.existingClaims.
	namedBy map[objectKey][]Ordinal
	// mountedBy maps a claim to a Server whose pod mounts it, or will.
	mountedBy map[objectKey]*v1alpha1.Server
	// worlds returns the worlds of a group. Only a group with an unused claim needs them.
	worlds map[objectKey]func() []World
}

type objectKey struct{ namespace, name string }

func newIndex(in Input) index {
	idx := index{
		groups: map[objectKey]*v1alpha1.ServerGroup{}, serverNames: map[Ordinal]string{}, otherUses: map[objectKey]string{},
		namedBy: map[objectKey][]Ordinal{}, mountedBy: map[objectKey]*v1alpha1.Server{}, worlds: map[objectKey]func() []World{},
	}
	for i := range in.Groups {
		group := &in.Groups[i]
		idx.groups[objectKey{group.Namespace, group.Name}] = group
		idx.worlds[objectKey{group.Namespace, group.Name}] = sync.OnceValue(func() []World { return worldsOf(group, in.Claims) })
		for _, layer := range group.Spec.Server.Template {
			idx.otherUses[objectKey{group.Namespace, layer.PersistentVolumeClaim.Name}] = "ServerGroup " + group.Name + " copies files from it"
		}
		for _, volume := range group.Spec.Volumes {
			idx.otherUses[objectKey{group.Namespace, volume.PersistentVolumeClaim.ClaimName}] = "ServerGroup " + group.Name + " has it in volumes"
		}
		for _, entry := range group.Spec.Storage.ExistingClaims {
			key := objectKey{group.Namespace, entry.Name}
			idx.namedBy[key] = append(idx.namedBy[key], Ordinal{group.Namespace, group.Name, ptr.Deref(entry.Ordinal, 0)})
			slices.SortFunc(idx.namedBy[key], compareOrdinals)
		}
	}
	for i := range in.Servers {
		if server := &in.Servers[i]; server.Spec.Ordinal != nil {
			ordinal := Ordinal{server.Namespace, server.Spec.GroupRef.Name, *server.Spec.Ordinal}
			idx.serverNames[ordinal] = server.Name
			idx.mountedBy[objectKey{server.Namespace, cmp.Or(server.Spec.ClaimName, defaultClaim(ordinal.Group, ordinal.Ordinal))}] = server
		}
	}
	return idx
}

// Classify classifies each claim and lists the required ordinals that have no Server.
func Classify(in Input) Inventory {
	idx := newIndex(in)
	var inventory Inventory
	claimNames := map[objectKey]string{}
	for i := range in.Claims {
		if in.Claims[i].Labels[naming.LabelManagedBy] == naming.ManagedBy {
			claim := idx.classifyClaim(&in.Claims[i])
			idx.keepIfNeeded(&claim, &in.Claims[i])
			claimNames[objectKey{claim.Namespace, claim.Name}] = claim.Name
			inventory.Claims = append(inventory.Claims, claim)
		}
	}
	for i := range in.Groups {
		inventory.Waiting = append(inventory.Waiting, idx.waitingOrdinals(&in.Groups[i], claimNames)...)
	}
	slices.SortFunc(inventory.Claims, func(a, b Claim) int {
		return cmp.Or(compareOrdinals(Ordinal{a.Namespace, a.Group, a.Ordinal}, Ordinal{b.Namespace, b.Group, b.Ordinal}), cmp.Compare(a.Name, b.Name))
	})
	slices.SortFunc(inventory.Waiting, func(a, b WaitingOrdinal) int { return compareOrdinals(a.Ordinal, b.Ordinal) })
	return inventory
}

func compareOrdinals(a, b Ordinal) int {
	return cmp.Or(cmp.Compare(a.Namespace, b.Namespace), cmp.Compare(a.Group, b.Group), cmp.Compare(a.Ordinal, b.Ordinal))
}

// classifyClaim determines the state of one claim. If there is any doubt, it does not choose
// Orphaned, because users delete orphaned claims.
func (idx *index) classifyClaim(object *corev1.PersistentVolumeClaim) Claim {
	claim := Claim{
		Namespace: object.Namespace, Name: object.Name, Ordinal: -1,
		Requested: object.Spec.Resources.Requests[corev1.ResourceStorage],
		Capacity:  object.Status.Capacity[corev1.ResourceStorage],
		Created:   object.CreationTimestamp, Usage: usageOf(object),
		State: Unrelated, Message: "no server mounts a claim of this name",
	}
	key := objectKey{object.Namespace, object.Name}
	for _, ordinal := range idx.candidates(object) {
		state, message := idx.classifyOrdinal(ordinal, object.Name)
		if claim.State == Unrelated || (claim.State == Orphaned && state != Orphaned) {
			claim.Group, claim.Ordinal, claim.State, claim.Message = ordinal.Group, ordinal.Ordinal, state, message
		}
	}
	if server := idx.mountedBy[key]; server != nil {
		claim.Group, claim.Ordinal = server.Spec.GroupRef.Name, *server.Spec.Ordinal
		claim.State, claim.Message = InService, "Server "+server.Name
	}
	switch use := idx.otherUses[key]; {
	case object.DeletionTimestamp != nil:
		claim.State, claim.Message = BeingDeleted, "the claim was deleted and remains until no pod uses it"
	case IsRestoring(object):
		claim.Message = "Restore " + object.Labels[v1alpha1.LabelRestoring] + " has not finished filling the claim, and " + claim.Message
	case use != "" && claim.State == Orphaned:
		claim.State, claim.Message = InService, use+", and "+claim.Message
	case IsFromRestore(object) && claim.State == Orphaned:
		// The group may have been created again from a manifest that lacks the claim.
		claim.Restored, claim.Message = true, "the claim was restored and may hold the newest world, but "+claim.Message
	}
	return claim
}

// candidates returns the ordinals that may need a claim: those that name it in
// storage.existingClaims, and the ordinal that it is named after. If the label LabelWorldOf names
// another group than the claim's name does, that group is a candidate with the ordinal -1.
func (idx *index) candidates(claim *corev1.PersistentVolumeClaim) []Ordinal {
	found := slices.Clone(idx.namedBy[objectKey{claim.Namespace, claim.Name}])
	byName, ordinal, isDataClaim := naming.OrdinalOfDataClaim(claim.Name)
	if group := naming.GroupOfClaim(claim); group != byName {
		found = append(found, Ordinal{claim.Namespace, group, -1})
	}
	if isDataClaim {
		found = append(found, Ordinal{claim.Namespace, byName, ordinal})
	}
	return found
}

// classifyOrdinal classifies a claim by whether one ordinal needs it.
func (idx *index) classifyOrdinal(ordinal Ordinal, claim string) (State, string) {
	group := idx.groups[objectKey{ordinal.Namespace, ordinal.Group}]
	switch {
	case group == nil:
		return Orphaned, "there is no ServerGroup " + ordinal.Group
	case group.IsEphemeral():
		return Orphaned, fmt.Sprintf("ServerGroup %s is not Persistent", ordinal.Group)
	case ordinal.Ordinal < 0:
		return Orphaned, fmt.Sprintf("ServerGroup %s does not name this claim in storage.existingClaims", ordinal.Group)
	case claimOf(group, ordinal.Ordinal) != claim:
		return Orphaned, fmt.Sprintf("ServerGroup %s gives ordinal %d the claim %s", ordinal.Group, ordinal.Ordinal, claimOf(group, ordinal.Ordinal))
	case idx.serverNames[ordinal] != "":
		return InService, "Server " + idx.serverNames[ordinal]
	case ordinal.Ordinal >= replicas(group):
		return Orphaned, fmt.Sprintf("ServerGroup %s has replicas %d", ordinal.Group, replicas(group))
	case staysWithoutServer(group, ordinal.Ordinal) && WorldStatus(group, ordinal.Ordinal).State == v1alpha1.WorldUnassigned:
		// The assignment may only be waiting to be restored.
		return InService, naming.PersistentServerName(ordinal.Group, ordinal.Ordinal) + " has no valid WorldAssignment, and its ordinal is not assigned to other players while this claim exists"
	case staysWithoutServer(group, ordinal.Ordinal):
		return InService, naming.PersistentServerName(ordinal.Group, ordinal.Ordinal) + " sleeps or is stopped"
	}
	return Waiting, fmt.Sprintf("ServerGroup %s has replicas %d and no Server %s",
		ordinal.Group, replicas(group), naming.PersistentServerName(ordinal.Group, ordinal.Ordinal))
}

// staysWithoutServer reports whether an ordinal rests. The worlds of a group that is being deleted are
// listed as waiting, to warn that their claims become orphans.
func staysWithoutServer(group *v1alpha1.ServerGroup, ordinal int32) bool {
	return group.DeletionTimestamp == nil && Rests(group, ordinal)
}

// claimOf returns the name of the claim that a group's spec gives an ordinal.
func claimOf(group *v1alpha1.ServerGroup, ordinal int32) string { return MountOf(group, ordinal).Claim }

func defaultClaim(group string, ordinal int32) string {
	return naming.DataClaimName(naming.PersistentServerName(group, ordinal))
}

func replicas(group *v1alpha1.ServerGroup) int32 { return ptr.Deref(group.Spec.Replicas, 0) }

// waitingOrdinals returns the required ordinals of a group that have no Server.
func (idx *index) waitingOrdinals(group *v1alpha1.ServerGroup, claimNames map[objectKey]string) []WaitingOrdinal {
	if group.IsEphemeral() {
		return nil
	}
	var found []WaitingOrdinal
	for ordinal := range replicas(group) {
		key := Ordinal{group.Namespace, group.Name, ordinal}
		if idx.serverNames[key] == "" && !staysWithoutServer(group, ordinal) {
			claim := claimNames[objectKey{group.Namespace, claimOf(group, ordinal)}]
			reason, message := waitReason(group, WorldStatus(group, ordinal))
			found = append(found, WaitingOrdinal{Ordinal: key, Claim: claim, Reason: reason, Message: message})
		}
	}
	return found
}
