// SPDX-License-Identifier: Apache-2.0

package translate

import (
	"fmt"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/convert/setup"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

// secrecy says whether a value may be printed.
type secrecy int

const (
	printable secrecy = iota
	// doubtful is a value that is not known to be harmless.
	doubtful
	// secret is a value whose name or form is that of a password.
	secret
)

// noPassword matches the values that give nothing away: a switch, or a reference to a variable.
var noPassword = regexp.MustCompile(`(?i)^(|true|false|\$\(\w+\))$`)

// secrecyOf holds the whole rule for a variable of a container.
func (g *group) secrecyOf(container corev1.Container, variable corev1.EnvVar) secrecy {
	switch name, value := variable.Name, variable.Value; {
	case g.HoldsPassword(value):
		return secret
	case noPassword.MatchString(value):
		return printable
	case setup.IsSecretName(name):
		return secret
	case g.isPlaceholder(name):
		return doubtful
	case isHarmless(name, value), itzg.IsTrue(value), itzg.IsFalse(value):
		return printable
	case g.Inserted[setup.Place{Service: container.Name, Variable: name}]:
		return doubtful
	case g.old.Installer.MayInsertValues() && slices.ContainsFunc(container.Env, func(own corev1.EnvVar) bool { return own.Name == name }):
		return doubtful // Any other variable is from a ConfigMap, which is not meant for secrets.
	}
	return printable
}

// isPlaceholder reports whether the image writes a variable into the files of plugins, which is how
// owners keep credentials out of those files (scripts/start-setupEnvVariables).
func (g *group) isPlaceholder(name string) bool {
	return slices.ContainsFunc([]string{"CFG_", g.settings.text("REPLACE_ENV_VARIABLE_PREFIX"), g.settings.text("ENV_VARIABLE_PREFIX")},
		func(prefix string) bool { return prefix != "" && strings.HasPrefix(name, prefix) })
}

// hasReference reports whether Kubernetes expands $(NAME) in a value, which it does only in env.
func hasReference(value string) bool {
	return strings.Contains(strings.ReplaceAll(value, "$$", ""), "$(")
}

// moveToSecret returns the key of a variable in the group's Secret, or "" if the manifest has its value.
func (g *group) moveToSecret(container corev1.Container, variable corev1.EnvVar) string {
	key := variable.Name
	if container.Name != g.old.Game().Name {
		key = container.Name + "." + key
	}
	switch g.secrecyOf(container, variable) {
	case printable:
		return ""
	case doubtful:
		if hasReference(variable.Value) {
			g.notef("%s stays in the manifest, because it refers to another variable. Check its value before you commit the manifest.", key)
			return ""
		}
		g.doubtful = append(g.doubtful, key)
	case secret:
	}
	g.passwords = append(g.passwords, SecretKey{Name: key, Container: container.Name, Variable: variable})
	return key
}

func (g *group) noteDoubtful() {
	if len(g.doubtful) > 0 {
		g.notef("these variables may be secret, so migrate puts their values into a Secret: %s. To keep a value in the manifest, set it in env there.", strings.Join(g.doubtful, ", "))
	}
}

func (g *group) checkCommand(container corev1.Container) error {
	switch {
	case g.HoldsPassword(strings.Join(slices.Concat(container.Command, container.Args), " ")):
		return fmt.Errorf("the command of %s contains a password, which convert does not print; move the password to a variable", container.Name)
	case g.Inserted[setup.Place{Service: container.Name}] && !g.options.EndsMove:
		return fmt.Errorf("the command of %s contains a value from outside the Compose file, which convert does not print; "+
			"write the value into the command, or pass it to the container as a variable", container.Name)
	}
	return nil
}
