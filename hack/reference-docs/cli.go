// SPDX-License-Identifier: Apache-2.0

package main

import (
	"cmp"
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/spawnery/spawnery-operator/internal/cli"
)

const cliHead = `<!-- Generated from internal/cli by make docs. -->
# kubectl spawnery

This page lists every command of the [kubectl plugin](../getting-started/kubectl-plugin.md). All commands
also take kubectl's connection flags, such as ` + "`--namespace`, `--context` and `--as`" + `.

Commands that the plugin suggests target the same cluster, even if they are part of a message from the manager. They repeat
the flags that you specified for the kubeconfig, context, cluster, user and server. They do not repeat credentials or
environment variables.

Specify an object as ` + "`NAME`" + `, or as ` + "`KIND/NAME`" + ` if objects of two kinds share that name. A command that fails
exits with status 1. Colours are used only in a terminal, and ` + "`NO_COLOR`" + ` turns them off.

| command | what it does |
|---|---|
`

func cliPage() string {
	var index, sections strings.Builder
	root := cli.NewCommand()
	for _, group := range root.Groups() {
		for _, command := range root.Commands() {
			if command.GroupID == group.ID {
				fmt.Fprintf(&index, "| [`%[1]s`](#%[1]s) | %s |\n", command.Name(), command.Short)
				sections.WriteString(commandSection("## "+command.Name(), command) + subcommandSections(command))
			}
		}
	}
	return cliHead + index.String() + sections.String()
}

func subcommandSections(parent *cobra.Command) string {
	var sections strings.Builder
	for _, command := range parent.Commands() {
		sections.WriteString(commandSection("### "+parent.Name()+" "+command.Name(), command))
	}
	return sections.String()
}

func commandSection(heading string, command *cobra.Command) string {
	text := fmt.Sprintf("\n%s\n\n```text\n%s\n\n%s\n", heading, command.UseLine(), cmp.Or(command.Long, command.Short))
	if command.HasExample() {
		text += "\nExamples:\n" + command.Example + "\n"
	}
	text += "```\n"
	if !command.HasAvailableLocalFlags() {
		return text
	}
	text += "\n| flag | default | meaning |\n|---|---|---|\n"
	command.LocalFlags().VisitAll(func(flag *pflag.Flag) { text += flagRow(flag) })
	return text
}

func flagRow(flag *pflag.Flag) string {
	names := "`--" + flag.Name + "`"
	if flag.Shorthand != "" {
		names += ", `-" + flag.Shorthand + "`"
	}
	value := "`" + flag.DefValue + "`"
	switch flag.DefValue {
	case "", "false", "[]":
		value = ""
	}
	_, usage := pflag.UnquoteUsage(flag)
	return fmt.Sprintf("| %s | %s | %s |\n", names, value, strings.ReplaceAll(usage, "|", `\|`))
}
