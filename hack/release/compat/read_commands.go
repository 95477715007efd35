// SPDX-License-Identifier: Apache-2.0

package compat

import (
	"context"
	"errors"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
)

// subcommands lists the subcommands of each program. Add new subcommands here.
var subcommands = map[string][]string{
	"agent": {"install", "template", "prepare", "run", "serve", "rcon"},
	"kubectl-spawnery": {
		"init", "import", "simulate", "status", "why", "orphans", "boost", "pin", "unboost", "retire", "unretire", "drain", "restart",
		"ui", "ban", "unban", "ban-ip", "unban-ip", "allowlist", "maintenance",
		"players", "send", "kick", "announce", "exec", "console", "logs", "backup", "backups", "drill", "restore", "recover", "doctor", "report", "uninstall", "version",
	},
}

var (
	// flagLine matches a flag in the help output of the packages flag and pflag. It captures the
	// short name, the name, and the start of the value's type.
	flagLine = regexp.MustCompile(`(?m)^(?:  -(\w), --|      --|  -)(\w[\w.-]*)( \S)?`)
	// targetLine matches a target in the output of make help-all, including the color code before
	// the target.
	targetLine = regexp.MustCompile(`(?m)^  \x1b\[36m([\w-]+)`)
)

// readFlags builds the programs and adds the flags from their help output. This also finds the
// flags that libraries define.
func (t tree) readFlags(ctx context.Context) error {
	out, err := os.MkdirTemp("", "compat")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(out) }()
	for _, build := range [][2]string{{"manager", "."}, {"", "./cmd/..."}} {
		// Linking is faster without debug information.
		if _, err := t.run(ctx, "go", "build", "-ldflags=-s -w", "-o", out+"/"+build[0], build[1]); err != nil {
			return err
		}
	}
	programs, err := os.ReadDir(out)
	if err != nil {
		return err
	}
	for _, program := range programs {
		if err := t.readProgram(ctx, filepath.Join(out, program.Name())); err != nil {
			return err
		}
	}
	return nil
}

func (t tree) readProgram(ctx context.Context, program string) error {
	name := filepath.Base(program)
	overview, err := helpOutput(ctx, program)
	if err != nil {
		return err
	}
	t.addFlags(name, overview)
	for _, subcommand := range subcommands[name] {
		if !wordPattern(subcommand).MatchString(overview) {
			continue
		}
		text, err := helpOutput(ctx, program, subcommand)
		if err != nil {
			return err
		}
		t.addFlags(name+" "+subcommand, text)
	}
	return nil
}

// helpOutput returns the output of a program for --help and ignores its exit code.
func helpOutput(ctx context.Context, program string, args ...string) (string, error) {
	output, err := exec.CommandContext(ctx, program, append(args, "--help")...).CombinedOutput()
	if _, exited := errors.AsType[*exec.ExitError](err); exited {
		err = nil
	}
	return string(output), err
}

func (t tree) addFlags(command, text string) {
	for _, match := range flagLine.FindAllStringSubmatch(text, -1) {
		value := ""
		if match[3] != "" {
			value = " VALUE"
		}
		t.add("flag %s --%s%s", command, match[2], value)
		if match[1] != "" {
			t.add("flag %s -%s for --%s", command, match[1], match[2])
		}
	}
}

func (t tree) readTargets(ctx context.Context) error {
	text, err := t.run(ctx, "make", "help-all")
	for _, match := range targetLine.FindAllStringSubmatch(text, -1) {
		t.add("make %s", match[1])
	}
	return err
}
