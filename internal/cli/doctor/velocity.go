// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"fmt"
	"io"
	"os"
	"slices"

	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/cli/velocity"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// readVelocityConfig returns nil if path is empty. The path "-" is the standard input.
func readVelocityConfig(path string, stdin io.Reader) (*velocity.Config, error) {
	source := stdin
	switch path {
	case "":
		return nil, nil //nolint:nilnil // The file is optional.
	case "-":
	default:
		file, err := os.Open(path)
		if err != nil {
			return nil, fmt.Errorf("--velocity-config: %w", err)
		}
		defer func() { _ = file.Close() }()
		source = file
	}
	config, err := velocity.ReadConfig(source)
	if err != nil {
		return nil, fmt.Errorf("--velocity-config %s: %w", path, err)
	}
	return config, nil
}

// velocityTargets returns the ProxyGroups that stand behind Velocity.
func (f *Facts) velocityTargets() []velocity.Target {
	var targets []velocity.Target
	for _, namespace := range f.Namespaces {
		for i := range namespace.ProxyGroups {
			if group := &namespace.ProxyGroups[i]; velocity.HasUpstream(group) {
				targets = append(targets, namespace.complete(velocity.Target{Group: group}))
			}
		}
	}
	return targets
}

// complete adds what the namespace has for a target.
func (n *Namespace) complete(target velocity.Target) velocity.Target {
	for i := range n.Services.Items {
		if service := &n.Services.Items[i]; service.Name == naming.ProxyServiceName(target.Group.Name) {
			target.Service = service
		}
	}
	for i := range n.Networks {
		if network := &n.Networks[i]; network.Name == target.Group.Spec.NetworkRef.Name {
			target.OnlineMode = network.Spec.OnlineMode
		}
	}
	return target
}

// usesVelocity reports whether the check "velocity" has anything to say.
func (f *Facts) usesVelocity() bool { return f.Velocity != nil || len(f.velocityTargets()) > 0 }

func checkVelocity(facts *Facts, found *findings) {
	if facts.Velocity == nil {
		found.skip(installation.Gap("--velocity-config is not set to the path of your velocity.toml"))
		return
	}
	if found.skip(facts.NamespacesGap) {
		return
	}
	targets := facts.velocityTargets()
	if len(targets) == 0 {
		found.fail("", "No ProxyGroup has spec.upstream, so the proxies refuse Velocity.", "Create a ProxyGroup with spec.upstream, or select another namespace.")
		return
	}
	if len(targets) > 1 {
		targets = slices.DeleteFunc(targets, func(target velocity.Target) bool { return !facts.Velocity.Names(target) })
	}
	if len(targets) == 0 {
		found.skip(installation.Gap("several ProxyGroups have spec.upstream, and velocity.toml does not refer to any of their Services"))
	}
	for _, target := range targets {
		for _, problem := range facts.Velocity.Compare(target) {
			report := found.warn
			if problem.Severe {
				report = found.fail
			}
			report(describe("ProxyGroup", target.Group), problem.Message, problem.Remedy)
		}
	}
}
