// SPDX-License-Identifier: Apache-2.0

// Package translate turns an owner's setup into Spawnery's manifests, and into the steps of the move.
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

	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/validation"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
)

// ManifestFile is the file in which the steps expect the manifest.
const ManifestFile = "spawnery.yaml"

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
}

// Result is a manifest that has passed the validation of the CRDs, and the instructions for it.
type Result struct {
	Manifest string
	Notes    []string
	// Move leads to the new servers. After it, Back returns to the old ones, or Finish removes them.
	Move, Back, Finish []Step
}

// translation is the state of one conversion.
type translation struct {
	*setup.Setup
	options            Options
	namespace, network string
	// online is false only if the flag says so.
	online  bool
	groups  []*group
	proxies []*v1alpha1.ProxyGroup
	// copies maps the Secrets and ConfigMaps that belong to a release to the names of their copies.
	copies map[setup.Ref]string
	notes  []string
}

// Translate returns an error if the world, its user or its players' UUIDs could change.
func Translate(ctx context.Context, old *setup.Setup, options Options) (*Result, error) {
	t := &translation{Setup: old, options: options, notes: slices.Clone(old.Notes), copies: map[setup.Ref]string{}}
	t.online = ptr.Deref(options.OnlineMode, true)
	if err := t.findNamespace(); err != nil {
		return nil, err
	}
	for _, server := range old.Servers {
		g := &group{translation: t, old: server, name: uniqueName(groupName(server.Name), t.hasGroup)}
		t.groups = append(t.groups, g)
		t.network = cmp.Or(options.Network, t.groups[0].name)
		if err := g.translate(); err != nil {
			return nil, fmt.Errorf("%s %s: %w", server.Kind, server.Name, err)
		}
	}
	if err := cmp.Or(t.checkClaims(), t.connect()); err != nil {
		return nil, err
	}
	manifest, err := render(ctx, t.objects())
	if err != nil {
		return nil, err
	}
	return &Result{Manifest: manifest, Notes: t.notes, Move: t.move(), Back: t.back(), Finish: t.finish()}, nil
}

func (t *translation) findNamespace() error {
	t.namespace = cmp.Or(t.options.Namespace, t.Namespace)
	switch {
	case t.namespace == "" && t.Compose == "":
		return errors.New("the input does not say in which namespace the server and its claim are; name it with -n")
	case t.namespace == "":
		t.namespace = defaultNamespace
	case t.Namespace != "" && t.namespace != t.Namespace:
		return fmt.Errorf("the server is in namespace %q, and its claim cannot move to %q; leave out -n", t.Namespace, t.namespace)
	case len(validation.IsDNS1123Label(t.namespace)) > 0:
		return fmt.Errorf("the namespace %q is not a valid name; use lower case letters, digits and dashes", t.namespace)
	}
	return nil
}

func (t *translation) checkClaims() error {
	owners := map[string]*group{}
	for _, g := range t.groups {
		if other := owners[g.world.claim]; other != nil {
			return fmt.Errorf("%s and %s keep their worlds on the claim %s, and a claim belongs to one group; "+
				"copy one world to another claim, or convert only one with --only", other.old.Name, g.old.Name, g.world.claim)
		}
		owners[g.world.claim] = g
	}
	return nil
}

func (t *translation) objects() []any {
	var objects []any
	if network := t.newNetwork(); t.options.Network == "" {
		objects = append(objects, network)
	} else {
		t.notef("The Network %s must have onlineMode: %t, or players get other UUIDs.", t.network, t.online)
		if network.Spec.Defaults != nil {
			t.notef("Add the old imagePullSecrets to spec.defaults of the Network %s.", t.network)
		}
	}
	for _, proxy := range t.proxies {
		objects = append(objects, proxy)
	}
	for _, g := range t.groups {
		objects = append(objects, g.object())
	}
	return objects
}

func (t *translation) newNetwork() *v1alpha1.Network {
	network := &v1alpha1.Network{TypeMeta: typeMeta("Network"), ObjectMeta: t.objectMeta(t.network)}
	if !t.online {
		network.Spec.OnlineMode = new(false)
	}
	var secrets []v1alpha1.LocalReference
	for _, g := range t.groups {
		for _, secret := range g.old.Pod.ImagePullSecrets {
			if reference := (v1alpha1.LocalReference{Name: g.keep(setup.Secret, secret.Name)}); !slices.Contains(secrets, reference) {
				secrets = append(secrets, reference)
			}
		}
	}
	if len(secrets) > 0 {
		network.Spec.Defaults = &v1alpha1.NetworkDefaults{ImagePullSecrets: secrets}
	}
	return network
}

func typeMeta(kind string) metav1.TypeMeta {
	return metav1.TypeMeta{APIVersion: v1alpha1.GroupVersion.String(), Kind: kind}
}

func (t *translation) objectMeta(name string) metav1.ObjectMeta {
	return metav1.ObjectMeta{Name: name, Namespace: t.namespace}
}

func (t *translation) notef(format string, args ...any) {
	if note := fmt.Sprintf(format, args...); !slices.Contains(t.notes, note) {
		t.notes = append(t.notes, note)
	}
}

func (t *translation) hasGroup(name string) bool {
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
