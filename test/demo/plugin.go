// SPDX-License-Identifier: Apache-2.0

package main

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"

	"github.com/spawnery/spawnery-operator/test/e2e/framework"
)

const statusCommand = "kubectl spawnery status -n minecraft"

// pluginCommands returns the commands that the demo runs, and then suggests.
func (d *demo) pluginCommands() []string {
	commands := []string{"kubectl spawnery why hub -n minecraft", "kubectl spawnery exec survival -n minecraft -- list"}
	if d.hasImage(resticImage) {
		commands = append(commands, "kubectl spawnery backup survival -n minecraft", "kubectl spawnery backups -n minecraft")
	}
	return commands
}

// exportCommand returns the line that prepares a new shell for the other commands.
func (d *demo) exportCommand() string {
	path := filepath.Dir(d.kubectl) + ":" + filepath.Dir(d.plugin)
	return fmt.Sprintf(`export KUBECONFIG=%s PATH=%s:"$PATH"`, quote(d.kubeconfig), quote(path))
}

// paste runs a command as a user would who pastes it into a new shell, after the export command.
func (d *demo) paste(ctx context.Context, command string) error {
	d.line("$ " + command)
	ctx, cancel := context.WithTimeout(ctx, d.timeout)
	defer cancel()
	shell := exec.CommandContext(ctx, "sh", "-c", d.exportCommand()+"\nexec "+command)
	shell.Dir = os.TempDir()
	out, err := shell.CombinedOutput()
	d.block(string(out))
	if err != nil {
		return fmt.Errorf("%s: %w", command, err)
	}
	return nil
}

// buildPlugin runs the command that builds the plugin.
func (d *demo) buildPlugin(ctx context.Context) error {
	build := exec.CommandContext(ctx, "sh", "-c", d.buildPluginCommand)
	// Cancelling ends the whole process group, so that no compiler outlives the demo.
	build.SysProcAttr = &syscall.SysProcAttr{Setpgid: true}
	build.Cancel = func() error { return syscall.Kill(-build.Process.Pid, syscall.SIGTERM) }
	if out, err := build.CombinedOutput(); err != nil {
		return fmt.Errorf("building the kubectl plugin: %w\n%s", err, out)
	}
	return nil
}

func usePlugin(ctx context.Context, d *demo) (string, error) {
	d.line("The world starts again, and new players go to the lobbies again.")
	if err := d.runKubectl(ctx, "", framework.FallbackGroupsArgs(edge, hub)...); err != nil {
		return "", err
	}
	if err := d.scaleWorld(ctx, 1); err != nil {
		return "", err
	}
	if d.pluginBuilt != nil {
		d.line("Waiting for the plugin's build, which started after the first player joined.")
		if err := d.pluginBuilt(); err != nil {
			return "", err
		}
	}
	for _, command := range d.pluginCommands() {
		if err := d.paste(ctx, command); err != nil {
			return "", err
		}
	}
	if !d.hasImage(resticImage) {
		return "the plugin explained a group's size and ran a game command", nil
	}
	return "the plugin explained a group's size, ran a game command and backed up the running world", nil
}

// printNextSteps ends the demo with the network's status and the commands to try.
func (d *demo) printNextSteps(ctx context.Context) error {
	d.line("")
	if err := d.paste(ctx, statusCommand); err != nil {
		return err
	}
	shell, down := "a shell", "make demo-down"
	switch {
	case d.existingCluster:
		down += " KUBECONFIG=" + quote(d.kubeconfig)
	case os.Getenv("SUDO_USER") != "":
		shell, down = "a root shell (sudo -s)", "sudo "+down
	}
	d.line("")
	d.line("The network is still running. Paste these commands into " + shell + ":")
	d.line("")
	d.block(strings.Join(append([]string{d.exportCommand(), statusCommand}, d.pluginCommands()...), "\n"))
	d.line("")
	d.line("To see the network in a browser, run this in the same shell, and open the address that it prints:")
	d.line("")
	d.block("kubectl spawnery ui -n minecraft")
	d.line("")
	d.line("A Minecraft 26.1 client on this machine can join " + d.players.Address + " (not verified with the official client).")
	d.line("To remove the demo, run: " + down)
	return nil
}
