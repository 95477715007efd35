// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"fmt"
	"slices"
	"strings"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// ShadowedVariables returns the variables that the user may set in spec.env, but that would have no
// effect in spec.envFrom, because a variable that the operator has derived takes precedence.
func ShadowedVariables(spec serverspec.Spec, container itzg.Container) []string {
	names := container.ShadowedByHeap()
	for _, variable := range rconVariables(spec, container) {
		names = append(names, variable.Name)
	}
	slices.Sort(names)
	return slices.DeleteFunc(slices.Compact(names), container.Env.Has)
}

// envFromGuards keep two reserved variables off. The prepare container checks spec.envFrom only
// once, but the kubelet reads its sources again whenever it restarts the game.
func envFromGuards(spec serverspec.Spec) []Variable {
	if len(spec.EnvFrom.Sources) == 0 {
		return nil
	}
	return []Variable{{"ENABLE_AUTOPAUSE", "FALSE"}, {"ENABLE_AUTOSTOP", "FALSE"}}
}

// CheckEnvFrom returns an error for each variable that spec.envFrom must not set. environment has
// the format of os.Environ, with the prefixes of serverspec.EnvFromPrefix. The errors contain no
// values.
func CheckEnvFrom(spec serverspec.Spec, environment []string) error {
	var problems []error
	reserved := reservedInEnvFrom(spec)
	environment = slices.Sorted(slices.Values(environment))
	for i, source := range spec.EnvFrom.Sources {
		for _, entry := range environment {
			variable, _, _ := strings.Cut(entry, "=")
			name, fromSource := strings.CutPrefix(variable, serverspec.EnvFromPrefix(i))
			if at := slices.IndexFunc(reserved, func(r ReservedKey) bool { return r.matches(name) }); fromSource && at >= 0 {
				problems = append(problems, fmt.Errorf("spec.envFrom[%d]: remove %s from the %s: %s", i, name, source, reserved[at].Hint))
			}
		}
	}
	return JoinProblems(problems)
}

func reservedInEnvFrom(spec serverspec.Spec) []ReservedKey {
	reserved := ReservedVariables()
	if spec.Flavor == serverspec.FlavorFabric && spec.Forwarding == serverspec.ForwardingVelocity {
		reserved = append(reserved, ReservedKey{"FABRIC_PROXY_SECRET*", "use the Network's forwardingSecretRef"})
	}
	for _, name := range spec.EnvFrom.Shadowed {
		reserved = append(reserved, ReservedKey{name, "set it in spec.env; otherwise the operator overrides your value"})
	}
	return reserved
}

// EnvFrom returns the variables that spec.envFrom gives the game. environment is as for CheckEnvFrom.
func EnvFrom(spec serverspec.Spec, environment []string) itzg.Env {
	env := itzg.Env{}
	for i := range spec.EnvFrom.Sources {
		for _, entry := range environment {
			if assignment, fromSource := strings.CutPrefix(entry, serverspec.EnvFromPrefix(i)); fromSource {
				name, value, _ := strings.Cut(assignment, "=")
				env[name] = itzg.Value{Text: value}
			}
		}
	}
	return env
}
