// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"maps"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

const (
	specSource    = "spec.server.properties"
	overlaySource = "spec.configOverlay"
)

// Choices are the settings that the owner has made for one pod. They may hold secrets.
type Choices struct {
	// Keys are those of server.properties.
	Keys map[string]Choice `json:"keys,omitempty"`
	// Typos maps unknown keys of the spec to the keys that they resemble.
	Typos map[string]string `json:"typos,omitempty"`
	// Creation is nil if the pod's game creates its world.
	Creation Creation `json:"creation,omitempty"`
	// Paper is nil if nothing in Paper's files needs a check.
	Paper *PaperChoices `json:"paper,omitempty"`
}

// IsEmpty reports whether there is nothing to review.
func (c Choices) IsEmpty() bool { return len(c.Keys)+len(c.Typos) == 0 && c.Paper == nil }

// Choice says where the owner has set a key.
type Choice struct {
	// Source is the field of the spec that sets Value. It is empty if only Variable sets the key.
	Source   string                      `json:"source,omitempty"`
	Value    string                      `json:"value,omitempty"`
	Variable serverspec.PropertyVariable `json:"variable,omitzero"`
}

// Creation holds the keys that only a new world reads, with the values from which a world is thought to be created.
type Creation map[string]string

// ownersKeys returns the known keys that the operator does not reserve.
func ownersKeys() keyList {
	return slices.DeleteFunc(parseKeyList(knownProperties), func(key string) bool { return CheckProperties(map[string]string{key: ""}) != nil })
}

// PropertyVariables returns the variables of a container that set keys of server.properties.
func PropertyVariables(container itzg.Container) map[string]serverspec.PropertyVariable {
	variables := map[string]serverspec.PropertyVariable{}
	for _, key := range ownersKeys() {
		variable, found := container.PropertyVariable(key)
		if limitedKeys[key].commands == nil {
			variable.Value = ""
		}
		if found {
			variables[key] = serverspec.PropertyVariable(variable)
		}
	}
	return variables
}

// ChoicesOf returns the owner's keys, without a Creation. prepared is the server.properties that was written for the spec.
func ChoicesOf(spec serverspec.Spec, overlays Overlays, envFrom itzg.Env, prepared []byte) Choices {
	variables := PropertyVariables(itzg.Container{Env: envFrom})
	maps.Copy(variables, spec.PropertyVariables)
	choices, values, overlaid := Choices{Keys: map[string]Choice{}, Typos: typosIn(spec)}, ReadProperties(prepared), overlaidProperties(overlays)
	choices.Paper = paperChoicesOf(spec, overlays)
	for _, key := range ownersKeys() {
		choice := Choice{Variable: variables[key]}
		if _, found := overlaid[key]; found {
			choice.Source, choice.Value = overlaySource, values[key]
		} else if _, found := spec.Properties[key]; found {
			choice.Source, choice.Value = specSource, values[key]
		}
		if choice != (Choice{}) {
			choices.Keys[key] = choice
		}
	}
	return choices
}

// typosIn leaves out a Custom game, which may have keys of its own. An overlay's typing error fails the start.
func typosIn(spec serverspec.Spec) map[string]string {
	typos, known := map[string]string{}, parseKeyList(knownProperties)
	for key := range spec.Properties {
		if name, similar := known.misspelled(key); similar && !known.has(key) && spec.Flavor != serverspec.FlavorCustom {
			typos[key] = name
		}
	}
	return typos
}

// OfNewWorld returns the part of a new world's Creation that is certain before the image has applied its variables.
func (c Choices) OfNewWorld() Creation {
	creation := Creation{}
	for key, choice := range c.Keys {
		if limitedKeys[key].limit == newWorldsOnly && choice.Variable.Name == "" {
			creation[key] = meaningOf(key, choice.Value)
		}
	}
	return creation
}

// Complete takes the missing keys from the server.properties with which the world has last run.
func (c Creation) Complete(properties []byte) Creation {
	complete, values := Creation{}, ReadProperties(properties)
	for key, limited := range limitedKeys {
		if limited.limit == newWorldsOnly {
			complete[key] = meaningOf(key, values[key])
		}
	}
	maps.Copy(complete, c)
	return complete
}
