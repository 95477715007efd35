// SPDX-License-Identifier: Apache-2.0

// Package translate turns an owner's setup into Spawnery's manifests.
// It does no I/O. Its facts about the image are from itzg/docker-minecraft-server f61f721.
package translate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const defaultNamespace = "minecraft"

// Options hold the flags that settle what the input does not. Each may be empty.
type Options struct {
	Namespace string
	// Network names a Network that exists already.
	Network string
	// OnlineMode says whether the players have the UUIDs of their accounts.
	OnlineMode *bool
	// User has the form UID:GID.
	User           string
	SubPath        string
	Image, Version string
	Expose         v1alpha1.ServiceType
	Size           *resource.Quantity
	StorageClass   string
	// Accepted holds the kinds of losses that do not stop the conversion.
	Accepted map[setup.LossKind]bool
	// EndsMove is true for a rollback or a finalization, which neither prints a manifest nor publishes a port.
	EndsMove bool
}

// translation is the state of one conversion.
type translation struct {
	*setup.Setup
	options Options
	network string
	// online is false only if the flag says so.
	online   bool
	groups   []*group
	proxies  []*v1alpha1.ProxyGroup
	services []*corev1.Service
	needed   []setup.Ref
}

// Translate returns an error if the world, its user or its players' UUIDs could change, or if
// the server would lose a protection.
func Translate(ctx context.Context, old *setup.Setup, options Options) (*Result, error) {
	t := &translation{Setup: new(*old), options: options}
	t.Notes, t.After, t.Before, t.Losses = slices.Clone(old.Notes), slices.Clone(old.After), slices.Clone(old.Before), slices.Clone(old.Losses)
	t.Warnings, t.Routine = slices.Clone(old.Warnings), slices.Clone(old.Routine)
	t.online = ptr.Deref(options.OnlineMode, true)
	if err := cmp.Or(t.findNamespace(), t.checkNotMoved()); err != nil {
		return nil, err
	}
	for _, server := range old.Servers {
		g := &group{translation: t, old: server, name: uniqueName(groupName(server.Name), t.isTaken)}
		t.groups = append(t.groups, g)
		t.network = cmp.Or(options.Network, t.groups[0].name)
		if err := g.translate(); err != nil {
			return nil, fmt.Errorf("%s %s: %w", server.Kind, server.Name, err)
		}
	}
	if err := cmp.Or(t.checkClaims(), t.connect(), t.checkLosses()); err != nil {
		return nil, err
	}
	manifest, err := render(ctx, t.objects())
	if err != nil {
		return nil, err
	}
	t.noteUnused()
	result := &Result{Setup: t.Setup, Options: options, Manifest: manifest, Proxies: t.proxies, Services: t.services, Needed: t.needed}
	for _, g := range t.groups {
		result.Worlds = append(result.Worlds, g.result())
	}
	return result, nil
}

func (t *translation) findNamespace() error {
	old := t.Namespace
	t.Namespace = cmp.Or(t.options.Namespace, old)
	switch {
	case t.Namespace == "" && t.Compose == nil:
		return errors.New("the input does not specify the namespace of the server and its claim; set it with -n")
	case t.Namespace == "":
		t.Namespace = defaultNamespace
	case old != "" && t.Namespace != old:
		return fmt.Errorf("the server is in namespace %q, and its claim cannot move to %q; omit -n", old, t.Namespace)
	case len(validation.IsDNS1123Label(t.Namespace)) > 0:
		return fmt.Errorf("the namespace %q is not a valid name; use lowercase letters, digits and dashes", t.Namespace)
	}
	return nil
}

func (t *translation) checkClaims() error {
	owners := map[string]*group{}
	for _, g := range t.groups {
		if other := owners[g.world.claim]; other != nil {
			return fmt.Errorf("%s and %s keep their worlds on the claim %s, but a claim can belong to only one group; "+
				"copy one world to another claim, or convert only one with --only", other.old.Name, g.old.Name, g.world.claim)
		}
		owners[g.world.claim] = g
		if writer := (claims.Mount{Claim: g.world.claim, SubPath: g.world.subPath, Existing: true}).FindUser(t.Neighbours); writer != nil {
			return fmt.Errorf("%s can write to the world of %s, and a Server does not start while another pod has "+
				"write access; make the other workload's mount readOnly, move its container into the game's pod, or scale that workload to 0", writer.Name, g.old.Name)
		}
	}
	return nil
}

func (t *translation) objects() []metav1.Object {
	var objects []metav1.Object
	if network := t.newNetwork(); t.options.Network == "" {
		objects = append(objects, network)
	} else {
		t.Warnings.Addf("The Network %s must have onlineMode: %t, or players get different UUIDs.", t.network, t.online)
		if network.Spec.Defaults != nil {
			t.Notef("Add the old imagePullSecrets to spec.defaults of the Network %s.", t.network)
		}
	}
	for _, proxy := range t.proxies {
		objects = append(objects, proxy)
	}
	for _, g := range t.groups {
		if len(g.overflow) > 0 {
			objects = append(objects, &corev1.ConfigMap{TypeMeta: coreMeta("ConfigMap"), ObjectMeta: t.objectMeta(g.name + variablesSuffix), Data: g.overflow})
		}
		objects = append(objects, g.object())
	}
	for _, service := range t.services {
		objects = append(objects, service)
	}
	t.keepFromSubstitution(objects)
	return objects
}

func (t *translation) newNetwork() *v1alpha1.Network {
	network := &v1alpha1.Network{TypeMeta: typeMeta("Network"), ObjectMeta: t.objectMeta(t.network)}
	if !t.online {
		network.Spec.OnlineMode = new(false)
	}
	if t.hasPolicies() {
		network.Spec.NetworkPolicy = v1alpha1.PolicyDisabled
	}
	var secrets []v1alpha1.LocalReference
	for _, g := range t.groups {
		for _, secret := range g.old.Pod.ImagePullSecrets {
			if reference := (v1alpha1.LocalReference{Name: g.need(setup.Secret, secret.Name, new(true))}); !slices.Contains(secrets, reference) {
				secrets = append(secrets, reference)
			}
		}
	}
	if len(secrets) > 0 {
		network.Spec.Defaults = &v1alpha1.NetworkDefaults{ImagePullSecrets: secrets}
	}
	return network
}

// keepFromSubstitution marks the objects with a ${NAME} that Flux would replace, although it is meant for
// the game (fluxcd/kustomize-controller 186fb3b, docs/spec/v1/kustomizations.md).
func (t *translation) keepFromSubstitution(objects []metav1.Object) {
	if tool := t.Servers[0].Installer.Tool; tool != setup.FluxKustomization && tool != setup.FluxHelmRelease {
		return
	}
	for _, object := range objects {
		if text, _ := toYAML(object); strings.Contains(text, "${") || strings.Contains(text, "$$") {
			object.SetAnnotations(labels.Merge(object.GetAnnotations(), labels.Set{setup.KustomizePrefix + "substitute": "disabled"}))
		}
	}
}

func coreMeta(kind string) metav1.TypeMeta { return metav1.TypeMeta{APIVersion: "v1", Kind: kind} }

func typeMeta(kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: kind}
}

func (t *translation) objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Namespace: t.Namespace}
}

// isTaken also keeps the operator's Services from needing the name of an old one.
func (t *translation) isTaken(name string) bool {
	for _, service := range []string{naming.ExposedName(name), naming.ProxyServiceName(name + proxySuffix)} {
		if _, exists := t.Objects[setup.Ref{Kind: setup.Service, Name: service}]; exists {
			return true
		}
	}
	return slices.ContainsFunc(t.groups, func(g *group) bool { return g.name == name })
}

var notInLabel = regexp.MustCompile(`[^a-z0-9]+`)

// label returns a DNS label that resembles a name. It may be empty.
func label(name string, length int) string {
	name = strings.Trim(notInLabel.ReplaceAllString(strings.ToLower(name), "-"), "-")
	return strings.TrimRight(name[:min(len(name), length)], "-")
}

// groupName leaves room for suffixes. It starts with a letter, as the names of Services must.
func groupName(old string) string {
	const length = 31
	name := label(old, length)
	if name == "" || name[0] <= '9' {
		return label("mc-"+name, length)
	}
	return name
}

func uniqueName(name string, taken func(string) bool) string {
	unique := name
	for number := 2; taken(unique); number++ {
		unique = fmt.Sprintf("%s-%d", name, number)
	}
	return unique
}
