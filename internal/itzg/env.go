// SPDX-License-Identifier: Apache-2.0

// Package itzg knows the image itzg/minecraft-server: its types, its Java versions, its heap, and the
// variables that choose the software. The facts are from itzg/docker-minecraft-server 2026.12.2, and the
// paths in comments are in that repository. The agent links it, so it imports only the standard library.
package itzg

import (
	"slices"
	"strings"
)

// Container holds the user's settings for the game container.
type Container struct {
	Image string
	// MemoryLimit is the container's memory limit in bytes. It is 0 if there is no limit.
	MemoryLimit int64
	Env         Env
	// HasEnvFrom is true if Secrets or ConfigMaps add variables that Env lacks.
	HasEnvFrom bool
}

// Env holds the user's variables by name.
type Env map[string]Value

// Value is the value of one of the user's variables.
type Value struct {
	// Text is the value as written in the manifest.
	Text string
	// FromSource is true for a value from a Secret or ConfigMap that was not read.
	FromSource bool
}

// Variable is an environment variable that the operator sets.
type Variable struct {
	Name  string
	Value string
}

// ParseEnv returns the variables of a process, which are in the format of os.Environ.
func ParseEnv(environment []string) Env {
	env := Env{}
	for _, entry := range environment {
		name, value, _ := strings.Cut(entry, "=")
		env[name] = Value{Text: value}
	}
	return env
}

// Has reports whether a variable is set, even to an empty value.
func (e Env) Has(name string) bool {
	_, set := e[name]
	return set
}

// hasValue reports whether one of the variables may have a value that is not empty.
func (e Env) hasValue(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return e[name] != Value{} })
}

// hides reports whether only the kubelet knows the value of one of the variables.
func (e Env) hides(names ...string) bool {
	return slices.ContainsFunc(names, func(name string) bool { return e[name].FromSource || strings.Contains(e[name].Text, "$(") })
}

// literal returns a variable's value, or "" if it is hidden.
func (e Env) literal(name string) string {
	if e.hides(name) {
		return ""
	}
	return e[name].Text
}

// IsTrue reads a boolean as scripts/start-utils does.
func IsTrue(value string) bool {
	return slices.Contains([]string{"true", "yes", "on", "1"}, strings.ToLower(value))
}

// IsFalse is not the opposite of IsTrue: the image takes other values for neither.
func IsFalse(value string) bool {
	return slices.Contains([]string{"false", "no", "off", "0"}, strings.ToLower(value))
}
