// SPDX-License-Identifier: Apache-2.0

// Package scaffold is the init command, which writes the manifest of a new network.
package scaffold

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"strings"

	"github.com/spf13/cobra"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/itzg"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

const (
	defaultVersion   = itzg.NewestStablePaper
	defaultNamespace = "minecraft"
)

// options holds the flags of the init command.
type options struct {
	network
	serverType     string
	authentication string
	file           string
	acceptEULA     bool
}

// NewCommand returns the init command.
func NewCommand() *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "init --accept-eula",
		Short: "Write the manifest of a new network",
		Long: `Writes a Network with a proxy, a lobby and a survival world. It does not need a cluster or apply anything.
The namespace is minecraft, unless you set -n.

With --authentication game, it writes one server that authenticates players itself, and no proxy. This mode works with any
type and version, and is the default where the proxy cannot forward a player's identity.

The manifest has no Namespace, so that deleting the manifest's objects does not delete the world.`,
		Example: `  kubectl spawnery init --accept-eula -f network.yaml
  kubectl spawnery init --accept-eula --type fabric --version 1.21.11 --load-balancer
  kubectl spawnery init --accept-eula --type forge --version 1.20.1 --memory 8Gi`,
		Args: cluster.Arguments(),
		RunE: func(cmd *cobra.Command, _ []string) error { return o.run(cmd) },
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.BoolVar(&o.acceptEULA, "accept-eula", false, "accept the Minecraft EULA, https://aka.ms/MinecraftEULA")
	flags.StringVarP(&o.file, "filename", "f", "", "new file to write; the default is stdout")
	flags.StringVar(&o.serverType, "type", "paper", "server software: paper, purpur, folia, fabric, vanilla, or another TYPE of itzg/minecraft-server")
	flags.StringVar(&o.Version, "version", defaultVersion, "Minecraft version of the servers; for vanilla, the default is the newest release")
	flags.StringVar(&o.authentication, "authentication", "", "who authenticates players: proxy for a network, or game for one server; the default is proxy if the type and version support it")
	flags.StringVar(&o.Image, "image", "", "image of the servers; the default is itzg/minecraft-server with the Java release that the version needs")
	flags.StringVar(&o.Name, "name", "production", "name of the Network")
	flags.StringVar(&o.Memory, "memory", "4Gi", "memory limit of each server")
	flags.StringVar(&o.WorldSize, "world-size", "10Gi", "size of the survival world's claim")
	flags.IntVar(&o.NodePort, "node-port", 30565, "node port that players connect to")
	flags.BoolVar(&o.LoadBalancer, "load-balancer", false, "let players connect through a load balancer instead of a node port")
	flags.BoolVar(&o.Offline, "offline", false, "do not check players' accounts; only for tests")
	cmd.MarkFlagsMutuallyExclusive("node-port", "load-balancer")
	cobra.CheckErr(errors.Join(
		cmd.RegisterFlagCompletionFunc("type", cobra.FixedCompletions(serverTypeNames(), cobra.ShellCompDirectiveNoFileComp)),
		cmd.RegisterFlagCompletionFunc("version", completeVersions),
		cmd.RegisterFlagCompletionFunc("authentication", cobra.FixedCompletions([]string{"proxy", "game"}, cobra.ShellCompDirectiveNoFileComp)),
	))
	return cmd
}

func completeVersions(*cobra.Command, []string, string) ([]string, cobra.ShellCompDirective) {
	versions, err := releases()
	if err != nil {
		return nil, cobra.ShellCompDirectiveError
	}
	return versions, cobra.ShellCompDirectiveNoFileComp | cobra.ShellCompDirectiveKeepOrder
}

func (o *options) run(cmd *cobra.Command) error {
	// The kubeconfig's namespace is usually "default", which is no place for a network.
	o.Namespace = cmp.Or(cmd.Flag("namespace").Value.String(), defaultNamespace)
	note, err := o.chooseGame(cmd.Flags().Changed)
	if err != nil {
		return err
	}
	manifest, err := o.render(cmd.Context())
	if err != nil {
		return err
	}
	if !o.acceptEULA {
		return errors.New("a server starts only if you accept the Minecraft EULA; read https://aka.ms/MinecraftEULA, then add --accept-eula")
	}
	for _, note := range []string{note, o.clientNote()} {
		if note != "" {
			cmd.PrintErrln("note:", note)
		}
	}
	for _, warning := range o.warnings() {
		cmd.PrintErrln("warning:", warning)
	}
	hints := cluster.HintsOf(cmd.Flags())
	if o.file == "" || o.file == "-" {
		cmd.PrintErr(hints.Complete(o.whitelistSteps()))
		_, err = io.WriteString(cmd.OutOrStdout(), manifest)
		return err
	}
	if err := writeNewFile(o.file, manifest); err != nil {
		return err
	}
	steps := fmt.Sprintf(`Wrote %[1]s. To start the network, run:

  kubectl create namespace %[2]s && kubectl label namespace %[2]s %[3]s=restricted
  kubectl apply -f %[1]s
  kubectl spawnery status -n %[2]s --watch
`, o.file, o.Namespace, naming.LabelPodSecurity)
	if o.OneServer {
		steps += fmt.Sprintf("\nPlayers join through this Service:\n\n  kubectl get service %s -n %s\n", naming.ExposedName("survival"), o.Namespace)
		steps += "\n" + o.whitelistSteps()
	}
	_, err = io.WriteString(cmd.OutOrStdout(), hints.Complete(steps))
	return err
}

// chooseGame sets the software and its mode, and returns a note for the user, or "".
func (o *options) chooseGame(isSet func(flag string) bool) (string, error) {
	var err error
	if o.Software, err = softwareOf(o.serverType); err != nil {
		return "", err
	}
	o.useDefaultsOfType(isSet)
	if only := o.Software.image.Minecraft; only != "" && o.Version != only {
		return "", fmt.Errorf("--type %s runs only Minecraft %s; omit --version", o.serverType, only)
	}
	if err := checkVersion(o.Version); err != nil {
		return "", err
	}
	if len(o.Software.image.Needs) > 0 && !isSet("version") {
		return "", fmt.Errorf("--type %s needs --version, which selects the Java version; specify the Minecraft version of your modpack or jar", o.serverType)
	}
	if itzg.IsMoving(o.Version) {
		o.Version = strings.ToUpper(o.Version)
	}
	return o.chooseAuthentication(o.authentication)
}

func (o *options) useDefaultsOfType(isSet func(flag string) bool) {
	use := func(flag string, option *string, value string) {
		if !isSet(flag) {
			*option = cmp.Or(value, *option)
		}
	}
	use("version", &o.Version, o.Software.defaultVersion())
	use("memory", &o.Memory, o.Software.image.Memory)
	use("world-size", &o.WorldSize, o.Software.image.Disk)
}

func writeNewFile(path, content string) error {
	file, err := os.OpenFile(path, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if errors.Is(err, fs.ErrExist) {
		return fmt.Errorf("%s already exists; remove it, or specify another file with -f", path)
	} else if err != nil {
		return fmt.Errorf("creating the manifest: %w", err)
	}
	_, err = file.WriteString(content)
	if err = errors.Join(err, file.Close()); err != nil {
		return fmt.Errorf("writing the manifest: %w", err)
	}
	return nil
}
