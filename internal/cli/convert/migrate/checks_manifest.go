// SPDX-License-Identifier: Apache-2.0

package migrate

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"os"
	"regexp"
	"slices"
	"strings"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/record"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/migrate/sequence"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/translate"
	"github.com/spawnery/spawnery-operator/internal/crdschema"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
)

// ask runs a program in the old game, and records the answer for the runs after its stop.
func (c checker) ask(ctx context.Context, w *world, key string, words ...string) (string, error) {
	var answer strings.Builder
	err, answers := errors.New("it does not run"), c.recordOf(w).Answers
	if w.old.Runs {
		if err = c.old.Ask(ctx, w.World, &answer, words...); err == nil {
			answers[key] = strings.TrimSpace(answer.String())
		}
	}
	if err != nil && answers[key] == "" {
		return "", fmt.Errorf("asking %s: %w; start it, or wake it if it is asleep", w.Old.Name, err)
	}
	return answers[key], nil
}

func (c checker) checkOnlineMode(ctx context.Context, w *world) error {
	line, err := c.ask(ctx, w, record.OnlineMode, "grep", "^online-mode=", setup.DataDir+"/server.properties")
	if err != nil {
		return fmt.Errorf("checking the online mode: %w", err)
	}
	if !strings.Contains(strings.ToLower(line), "=true") {
		return fmt.Errorf("%s has %q, but the manifest assumes true, so players would get different UUIDs; "+
			"set ONLINE_MODE to false on the old server and in the input, and run convert again", w.Old.Name, line)
	}
	return nil
}

var javaRelease = regexp.MustCompile(`^\d+$`)

// pinJava asks as the image's own scripts do (itzg/docker-minecraft-server f61f721, scripts/start-configuration).
func (c checker) pinJava(ctx context.Context, w *world) error {
	java, err := c.ask(ctx, w, record.JavaRelease, "mc-image-helper", "java-release")
	if err == nil && !javaRelease.MatchString(java) {
		err = fmt.Errorf("%s has answered %q", w.Old.Name, java)
	}
	if err == nil {
		err = c.edited.ReplaceImage(w.name, w.Group.Spec.Image, w.JavaImage+java)
	}
	if err != nil {
		return fmt.Errorf("locking the Java version, because the newest Java can break mods: %w. Alternatively, give the image in %s a tag such as java21",
			err, c.manifest)
	}
	return nil
}

// checkVariables reads the sources of envFrom that the input lacks.
func (c checker) checkVariables(ctx context.Context, w *world) error {
	isAllowed := func(name string) bool {
		return translate.WhyReserved(gameconfig.ReservedVariables(), name) == "" && !slices.Contains([]string{"MEMORY", "INIT_MEMORY", "MAX_MEMORY"}, name)
	}
	return sequence.Each(w.Unread, func(source string) error {
		kind, name, _ := strings.Cut(source, "/")
		object, err := c.cluster.Read(ctx, setup.Ref{Kind: kind, Name: name})
		if err != nil {
			return client.IgnoreNotFound(err)
		}
		data, _ := object.Object["data"].(map[string]any)
		if names := slices.DeleteFunc(slices.Sorted(maps.Keys(data)), isAllowed); len(names) > 0 {
			return fmt.Errorf("%s sets %s, which the manifest must account for; add that object to the input, and run convert again", source, strings.Join(names, ", "))
		}
		return nil
	})
}

// checkNames refuses a Secret or a claim of the owner that has the name of a new one.
func (c checker) checkNames(ctx context.Context, w *world) error {
	var refs []setup.Ref
	for _, secret := range w.NewSecrets {
		refs = append(refs, setup.Ref{Kind: setup.Secret, Name: secret.Name})
	}
	for _, claim := range w.NewClaims {
		refs = append(refs, setup.Ref{Kind: setup.Claim, Name: claim.Name})
	}
	return sequence.Each(refs, func(ref setup.Ref) error {
		// After the hand-over, the owner may store the Secrets in Git, and a tool creates them again.
		if _, err := c.cluster.CheckFree(ctx, ref); !c.isMoved {
			return err
		}
		return nil
	})
}

func (c checker) checkOldHost(ctx context.Context) error {
	return sequence.Each(c.Dependencies, func(name string) error {
		exists, err := c.cluster.CheckFree(ctx, setup.Ref{Kind: setup.Service, Name: name})
		if err == nil && !exists && os.Getenv("OLD_HOST") == "" {
			return fmt.Errorf("the game needs %s, which stays in Docker; set the variable OLD_HOST to a DNS name of the Docker host", name)
		}
		return err
	})
}

func (c checker) checkNetwork(ctx context.Context) error {
	var networks v1alpha1.NetworkList
	if err := c.client.List(ctx, &networks, client.InNamespace(c.Namespace)); err != nil {
		return fmt.Errorf("listing the Networks: %w", err)
	}
	wanted := c.worlds[0].edited.Spec.NetworkRef.Name
	isWanted := func(network v1alpha1.Network) bool { return network.Name == wanted }
	others, at := slices.DeleteFunc(slices.Clone(networks.Items), isWanted), slices.IndexFunc(networks.Items, isWanted)
	switch online := ptr.Deref(c.Options.OnlineMode, true); {
	case c.Options.Network == "" && len(others) > 0:
		return fmt.Errorf("the namespace already has the Network %s; run convert and migrate with --network=%[1]s to join it", others[0].Name)
	case c.edited.Find("Network", wanted) != nil:
	case at < 0:
		return fmt.Errorf("the Network %s is neither in the namespace nor in %s; correct --network, and run convert again", wanted, c.manifest)
	case !c.isMoved && ptr.Deref(networks.Items[at].Spec.OnlineMode, true) != online:
		return fmt.Errorf("the Network %s has onlineMode: %t, but the old server needs %t, so its players would get different UUIDs and empty inventories; "+
			"choose another namespace with -n, and omit --network", wanted, !online, online)
	}
	return nil
}

// newObjects leaves out the old Services, which lead to the old server until it has stopped.
func (m *move) newObjects() []*unstructured.Unstructured {
	return slices.DeleteFunc(slices.Clone(m.edited.Objects), func(object *unstructured.Unstructured) bool {
		return object.GetKind() == "Service" && slices.Contains(m.ServiceRefs(), setup.Ref{Kind: setup.Service, Name: object.GetName()})
	})
}

// contentOf returns what an object means, with the defaults of its CRD.
func contentOf(ctx context.Context, object *unstructured.Unstructured) string {
	content := object.DeepCopy().Object
	content["metadata"] = map[string]any{"name": object.GetName()}
	delete(content, "status")
	if object.GroupVersionKind().Group == v1alpha1.GroupName {
		// An invalid object differs from the one in the cluster anyway.
		_ = crdschema.Admit(ctx, content)
	}
	return setup.ToJSON(content)
}

// checkForeign accepts an object of the owner only if it is what the manifest says. A move then uses it, and never changes it.
func (c checker) checkForeign(ctx context.Context, object *unstructured.Unstructured) error {
	live, err := c.cluster.Reread(ctx, object)
	if err != nil || c.cluster.Owns(live) || contentOf(ctx, live) == contentOf(ctx, object) {
		return client.IgnoreNotFound(err)
	}
	remedy := "choose another namespace with -n, or rename the old server"
	if object.GetKind() == "Network" {
		remedy = "run convert and migrate with --network=" + object.GetName() + " to join it, or choose another namespace with -n"
	}
	return fmt.Errorf("the %s %s exists and differs from %s, and no migration has created it; %s", object.GetKind(), object.GetName(), c.manifest, remedy)
}

// checkManifest asks the API server, unless the namespace is still to be created.
func (c checker) checkManifest(ctx context.Context) error {
	isNew, err := c.cluster.LacksNamespace(ctx)
	if err == nil {
		err = sequence.For(c.checkForeign, c.newObjects()...)(ctx)
	}
	if err != nil {
		return err
	}
	return sequence.Each(c.edited.Objects, func(object *unstructured.Unstructured) error {
		if !isNew {
			return c.cluster.Apply(ctx, object, client.DryRunAll)
		}
		if object.GroupVersionKind().Group != v1alpha1.GroupName {
			return nil
		}
		return sequence.Wrapf(crdschema.Admit(ctx, object.DeepCopy().Object), "the %s %s in %s is invalid", object.GetKind(), object.GetName(), c.manifest)
	})
}
