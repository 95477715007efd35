// SPDX-License-Identifier: Apache-2.0

package cluster

import (
	"regexp"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
)

const plugin = "kubectl spawnery"

var (
	// commandStart matches the start of a command in a message, up to the place for more flags.
	commandStart = regexp.MustCompile(`\b(?:` + plugin + ` [a-z]+(?:-[a-z]+)*|kubectl [a-z]|helm [a-z])`)
	// ownNamespace matches -n or -A before the end of the clause.
	ownNamespace = regexp.MustCompile(`^[^,;()\n]* -[nA]\b`)
)

// Hints makes the commands that the plugin suggests go to the caller's cluster, so that they can be
// pasted. A token or password is never repeated. The zero value selects nothing.
type Hints struct {
	// Each field is empty or starts with a space.
	namespace, flags, helmFlags string
}

// HintsOf returns the Hints for the flags of the running command. To be safe for concurrent use, it
// avoids FlagSet.Visit, which writes a cache (spf13/pflag v1.0.10, flag.go).
func HintsOf(flags *pflag.FlagSet) Hints {
	var h Hints
	for _, name := range []string{"cluster", "context", "kubeconfig", "namespace", "server", "user"} {
		if !flags.Changed(name) {
			continue
		}
		value := terminal.Clean(terminal.Shell(flags.Lookup(name).Value.String()))
		if name == "namespace" {
			h.namespace = " -n " + value
			continue
		}
		h.flags += " --" + name + "=" + value
		if helmName := helmNames[name]; helmName != "" {
			h.helmFlags += " --" + helmName + "=" + value
		}
	}
	if flags.Changed("cluster") {
		// Helm cannot select a cluster by its name. With this placeholder it fails, and uses no other cluster.
		h.helmFlags += " --kube-context=CONTEXT_OF_THAT_CLUSTER"
	}
	return h
}

// helmNames holds Helm's names for kubectl's flags (helm/helm v3, pkg/cli/environment.go).
var helmNames = map[string]string{"kubeconfig": "kubeconfig", "context": "kube-context", "server": "kube-apiserver"}

// Command returns a kubectl command line for the caller's cluster. Without a namespace, it repeats
// the caller's.
func (h Hints) Command(namespace, arguments string) string {
	if namespace != "" {
		h.namespace = " -n " + namespace
	}
	return terminal.Clean("kubectl "+arguments) + h.namespace + h.flags
}

// Line returns a command line of the plugin for arguments that may hold any text. It quotes them for a
// POSIX shell, and puts the caller's flags before a "--".
func (h Hints) Line(args []string) string {
	line, flags := plugin, h.namespace+h.flags
	for _, arg := range args {
		if arg == "--" {
			line, flags = line+flags, ""
		}
		line += " " + terminal.Clean(terminal.Shell(arg))
	}
	return line + flags
}

// ClusterFlags returns the caller's flags without the namespace. They are empty or start with a space.
func (h Hints) ClusterFlags() string { return h.flags }

// In returns the Hints with a namespace.
func (h Hints) In(namespace string) Hints {
	h.namespace = " -n " + terminal.Clean(terminal.Shell(namespace))
	return h
}

// Hint returns a command line of the plugin for the cluster and the namespace of the running command.
func Hint(cmd *cobra.Command, args ...string) string {
	return HintsOf(cmd.Flags()).Command("", "spawnery "+strings.Join(args, " "))
}

// Complete adds the caller's flags to each command of kubectl, the plugin or Helm in a message. The
// message may come from the manager, which cannot know them. A command that has them stays as it is.
func (h Hints) Complete(message string) string {
	end := len(message)
	for _, match := range slices.Backward(commandStart.FindAllStringIndex(message, -1)) {
		start := match[0]
		message = message[:start] + h.completeCommand(message[start:end], match[1]-start) + message[end:]
		end = start
	}
	return message
}

// completeCommand takes the text from one command to the next. Its first bytes matched commandStart.
func (h Hints) completeCommand(text string, matched int) string {
	program, _, _ := strings.Cut(text, " ")
	at, flags := len(program), h.flags
	if program == "helm" {
		flags = h.helmFlags
	}
	if line, _, _ := strings.Cut(text, "\n"); flags != "" && strings.Contains(line, flags) {
		return text
	}
	// kubectl takes no flags before the name of a plugin.
	if strings.HasPrefix(text, plugin) {
		at = max(matched, len(plugin))
		if matched > len(plugin) && !ownNamespace.MatchString(text) {
			flags = h.namespace + flags
		}
	}
	return text[:at] + flags + text[at:]
}

// CompleteErrors applies Hints.Complete to the errors of a command and its subcommands.
func CompleteErrors(command *cobra.Command) {
	for _, subcommand := range command.Commands() {
		CompleteErrors(subcommand)
	}
	run := command.RunE
	if run == nil {
		return
	}
	command.RunE = func(cmd *cobra.Command, args []string) error {
		if err := run(cmd, args); err != nil {
			return completedError{err, HintsOf(cmd.Flags())}
		}
		return nil
	}
}

type completedError struct {
	cause error
	hints Hints
}

func (e completedError) Error() string { return e.hints.Complete(e.cause.Error()) }
func (e completedError) Unwrap() error { return e.cause }
