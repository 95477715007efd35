// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/gameconfig"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// setting is the value of a variable. It is hidden if its source is not in the input.
type setting struct {
	text   string
	hidden bool
}

// settings holds a container's variables by name.
type settings map[string]setting

func (s settings) text(name string) string { return s[name].text }

func (s settings) has(name string) bool {
	_, set := s[name]
	return set
}

func sourceOf(source corev1.EnvFromSource) setup.Ref {
	if source.SecretRef != nil {
		return setup.Ref{Kind: setup.Secret, Name: source.SecretRef.Name}
	}
	return setup.Ref{Kind: setup.ConfigMap, Name: ptr.Deref(source.ConfigMapRef, corev1.ConfigMapEnvSource{}).Name}
}

// KeyOf returns the object and the key that a variable reads.
func KeyOf(source *corev1.EnvVarSource) (setup.Ref, string) {
	switch {
	case source.SecretKeyRef != nil:
		return setup.Ref{Kind: setup.Secret, Name: source.SecretKeyRef.Name}, source.SecretKeyRef.Key
	case source.ConfigMapKeyRef != nil:
		return setup.Ref{Kind: setup.ConfigMap, Name: source.ConfigMapKeyRef.Name}, source.ConfigMapKeyRef.Key
	}
	return setup.Ref{}, ""
}

func (t *translation) settingsOf(container corev1.Container) settings {
	found := settings{}
	for _, source := range container.EnvFrom {
		for key, value := range t.Objects[sourceOf(source)].Data {
			found[source.Prefix+key] = setting{text: value}
		}
	}
	for _, variable := range container.Env {
		found[variable.Name] = setting{text: variable.Value}
		if variable.ValueFrom != nil {
			ref, key := KeyOf(variable.ValueFrom)
			value, known := t.Objects[ref].Data[key]
			found[variable.Name] = setting{value, !known}
		}
	}
	return found
}

// unreadSources returns the game's sources of variables that are not in the input.
func (g *group) unreadSources() []string {
	var names []string
	for _, source := range g.old.Game().EnvFrom {
		if _, known := g.Objects[sourceOf(source)]; !known {
			names = append(names, sourceOf(source).String())
		}
	}
	return names
}

// replaced lists the variables that become fields.
var replaced = []string{
	"EULA", "SERVER_PORT", "ONLINE_MODE", "MAX_PLAYERS", "STOP_DURATION", "UID", "GID",
	"ENABLE_AUTOPAUSE", "ENABLE_AUTOSTOP", "AUTOPAUSE_TIMEOUT_EST", "AUTOSTOP_TIMEOUT_EST",
}

// WhyReserved returns why a name is reserved, or "".
func WhyReserved(keys []gameconfig.ReservedKey, name string) string {
	for _, key := range keys {
		if prefix, wildcard := strings.CutSuffix(key.Name, "*"); name == key.Name || wildcard && strings.HasPrefix(name, prefix) {
			return key.Hint
		}
	}
	return ""
}

// whyLeftOut returns why the game does not keep a variable, or "" if it does.
func (g *group) whyLeftOut(name string) string {
	switch {
	case name == "ENABLE_RCON" && itzg.IsFalse(g.settings.text(name)):
		return "the console and backups need RCON, and no Service exposes the RCON port"
	case strings.HasPrefix(name, "AUTOPAUSE_"), strings.HasPrefix(name, "AUTOSTOP_"):
		return "spec.sleep has only one timeout"
	case strings.HasPrefix(name, "FABRIC_PROXY_SECRET"):
		return "the Network has the forwarding secret"
	}
	return WhyReserved(gameconfig.ReservedVariables(), name)
}

func (g *group) addVariables() {
	game := g.old.Game()
	inline, sources := g.splitSources(game.EnvFrom)
	g.spec.EnvFrom = g.envFrom(sources)
	variables := slices.Concat(inline, game.Env)
	if g.options.Version != "" {
		variables = append(variables, corev1.EnvVar{Name: "VERSION", Value: g.options.Version})
	}
	for _, variable := range lastOfEach(variables) {
		if slices.Contains(replaced, variable.Name) {
			continue
		}
		if why := g.whyLeftOut(variable.Name); why != "" {
			g.routinef("%s is left out: %s.", variable.Name, why)
		} else if converted, ok := g.variable(*game, g.withoutReservedProperties(variable)); ok {
			g.spec.Env = append(g.spec.Env, v1alpha1.EnvVar(converted))
		}
	}
	if unread := g.unreadSources(); len(unread) > 0 {
		g.notef("the input lacks %s, so convert cannot read the variables in that object. To convert them too, add the output of: %s",
			strings.Join(unread, " and "), terminal.Shell(slices.Concat([]string{"kubectl", "get"}, unread, []string{"-o", "yaml", "-n", g.Namespace})...))
	}
}

// WithoutReservedProperties keeps CUSTOM_SERVER_PROPERTIES from overriding the operator's keys. It also
// returns the keys that it has removed.
func WithoutReservedProperties(variable corev1.EnvVar) (corev1.EnvVar, []string) {
	if variable.Name != "CUSTOM_SERVER_PROPERTIES" {
		return variable, nil
	}
	var kept, removed []string
	for line := range strings.Lines(variable.Value) {
		key, _, _ := strings.Cut(line, "=")
		if key = strings.TrimSpace(key); WhyReserved(gameconfig.ReservedProperties(), key) == "" {
			kept = append(kept, line)
		} else {
			removed = append(removed, key)
		}
	}
	variable.Value = strings.Join(kept, "")
	return variable, removed
}

func (g *group) withoutReservedProperties(variable corev1.EnvVar) corev1.EnvVar {
	variable, removed := WithoutReservedProperties(variable)
	for _, key := range removed {
		g.notef("%s is left out of %s: %s.", key, variable.Name, WhyReserved(gameconfig.ReservedProperties(), key))
	}
	return variable
}

// belongsInEnv reports whether the manager must see a variable: it backs a world up before other software
// starts, and derives the heap unless it finds its settings.
func belongsInEnv(name string) bool { return itzg.ChoosesSoftware(name) || itzg.DecidesHeap(name) }

// splitSources turns each source with a key that envFrom must not set into one variable for each key.
func (g *group) splitSources(sources []corev1.EnvFromSource) ([]corev1.EnvVar, []corev1.EnvFromSource) {
	var variables []corev1.EnvVar
	var kept []corev1.EnvFromSource
	for _, source := range sources {
		ref := sourceOf(source)
		keys := slices.Sorted(maps.Keys(g.Objects[ref].Data))
		// A later source takes precedence, so it must follow an earlier one into env.
		if len(keys) == 0 || len(variables) == 0 && !slices.ContainsFunc(keys, func(key string) bool {
			return g.whyLeftOut(source.Prefix+key) != "" || belongsInEnv(source.Prefix+key)
		}) {
			kept = append(kept, source)
			continue
		}
		g.notef("spec.env lists the keys of %s one by one, instead of loading them with envFrom. To add a key, or to change a value that was copied to spec.env, edit the manifest.", ref)
		for _, key := range keys {
			variables = append(variables, g.variableFor(source.Prefix+key, ref, key))
		}
	}
	return variables, kept
}

// variableFor repeats a plain value that the manager must see or that must be edited or moved, and refers to any other.
func (g *group) variableFor(name string, ref setup.Ref, key string) corev1.EnvVar {
	object := corev1.LocalObjectReference{Name: ref.Name}
	switch plain := (corev1.EnvVar{Name: name, Value: g.Objects[ref].Data[key]}); {
	case ref.Kind == setup.Secret:
		return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{SecretKeyRef: &corev1.SecretKeySelector{LocalObjectReference: object, Key: key}}}
	case (belongsInEnv(name) || name == "CUSTOM_SERVER_PROPERTIES" || len(g.settings) > maxVariables) &&
		g.secrecyOf(*g.old.Game(), plain) == printable && !strings.Contains(plain.Value, "$"):
		return plain
	}
	return corev1.EnvVar{Name: name, ValueFrom: &corev1.EnvVarSource{ConfigMapKeyRef: &corev1.ConfigMapKeySelector{LocalObjectReference: object, Key: key}}}
}

// lastOfEach keeps the last value of each name, in the place of the first.
func lastOfEach(variables []corev1.EnvVar) []corev1.EnvVar {
	var unique []corev1.EnvVar
	places := map[string]int{}
	for _, variable := range variables {
		if at, seen := places[variable.Name]; seen {
			unique[at] = variable
		} else {
			places[variable.Name], unique = len(unique), append(unique, variable)
		}
	}
	return unique
}

func (g *group) envFrom(sources []corev1.EnvFromSource) []v1alpha1.EnvFromSource {
	var converted []v1alpha1.EnvFromSource
	for _, source := range sources {
		one, ref := v1alpha1.EnvFromSource{Prefix: source.Prefix}, sourceOf(source)
		if source.SecretRef != nil {
			one.SecretRef = v1alpha1.OptionalReference{Name: g.need(ref.Kind, ref.Name, source.SecretRef.Optional), Optional: ifTrue(source.SecretRef.Optional)}
		} else if source.ConfigMapRef != nil {
			one.ConfigMapRef = v1alpha1.OptionalReference{Name: g.need(ref.Kind, ref.Name, source.ConfigMapRef.Optional), Optional: ifTrue(source.ConfigMapRef.Optional)}
		}
		converted = append(converted, one)
	}
	return converted
}

func ifTrue(flag *bool) *bool {
	if ptr.Deref(flag, false) {
		return flag
	}
	return nil
}

// variable converts a variable of a container. It moves a value that may be secret to the group's Secret.
func (g *group) variable(container corev1.Container, old corev1.EnvVar) (v1alpha1.ContainerEnvVar, bool) {
	converted := v1alpha1.ContainerEnvVar{Name: old.Name}
	switch from := old.ValueFrom; {
	case from == nil:
		if key := g.moveToSecret(container, old); key != "" {
			converted.ValueFrom = &v1alpha1.EnvVarSource{SecretKeyRef: v1alpha1.KeyReference{Name: g.name + passwordsSuffix, Key: key}}
		} else {
			converted.Value = &old.Value
		}
	case from.SecretKeyRef != nil:
		converted.ValueFrom = &v1alpha1.EnvVarSource{SecretKeyRef: g.keyReference(from, from.SecretKeyRef.Optional)}
	case from.ConfigMapKeyRef != nil:
		converted.ValueFrom = &v1alpha1.EnvVarSource{ConfigMapKeyRef: g.keyReference(from, from.ConfigMapKeyRef.Optional)}
	case from.FieldRef != nil:
		converted.FieldRef.FieldPath = from.FieldRef.FieldPath
	default:
		g.notef("%s is left out, because a group does not support this type of valueFrom.", old.Name)
		return converted, false
	}
	return converted, true
}

func (g *group) keyReference(from *corev1.EnvVarSource, optional *bool) v1alpha1.KeyReference {
	ref, key := KeyOf(from)
	return v1alpha1.KeyReference{Name: g.need(ref.Kind, ref.Name, optional), Key: key, Optional: ifTrue(optional)}
}
