// SPDX-License-Identifier: Apache-2.0

// Package addversion is the command that writes the ConfigMap with which proxies accept a new Minecraft release.
package addversion

import (
	"errors"
	"fmt"
	"path/filepath"
	"regexp"
	"strings"

	"github.com/spf13/cobra"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/yaml"

	"github.com/spawnery/spawnery-operator/internal/base/limited"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
)

// maxReportBytes is far above the size of a real report, and keeps a wrong file out of memory.
const maxReportBytes = 32 << 20

// releaseName leaves out snapshots, whose protocol numbers the proxies do not accept.
var releaseName = regexp.MustCompile(`^\d{1,2}\.\d{1,2}(\.\d{1,2})?$`)

// options holds the flags of the add-version command.
type options struct {
	file, name string
	number     int32
}

// NewCommand returns the add-version command.
func NewCommand() *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "add-version VERSION --protocol NUMBER -f PACKETS_JSON",
		Short: "Write the ConfigMap that lets the proxies accept a new Minecraft release",
		Long: `Writes a ConfigMap for spec.config.protocols of a ProxyGroup. It does not need a cluster or apply anything.

The packet IDs come from the reports of Mojang's server. This command writes them to generated/reports:

  java -DbundlerMainClass=net.minecraft.data.Main -jar server.jar --reports

From Minecraft 26.4 on, registries.json must be in the same folder as packets.json. The reports do not show the
fields of a packet, so try the version with a real client before you announce it.`,
		Example: `  kubectl spawnery add-version 26.4.1 --protocol 779 -f generated/reports/packets.json |
    kubectl apply -n minecraft --server-side --field-manager minecraft-26.4.1 -f -`,
		Args: cluster.Arguments("VERSION"),
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd, args[0]) },
	}
	flags := cmd.Flags()
	flags.SortFlags = false
	flags.Int32Var(&o.number, "protocol", 0, "protocol number of the release: protocol_version from the version.json in the server's jar")
	flags.StringVarP(&o.file, "filename", "f", "", "packets.json from the server's reports")
	flags.StringVar(&o.name, "name", "versions", "name of the ConfigMap")
	return cmd
}

func (o *options) check(release string) error {
	switch {
	case !releaseName.MatchString(release):
		return fmt.Errorf("%q is not a Minecraft release; use a name such as 26.4 or 26.4.1, because snapshots are not supported", release)
	case o.number <= 0:
		return errors.New("--protocol is required; set it to protocol_version from the version.json in the server's jar")
	case o.file == "":
		return errors.New("-f is required; set it to generated/reports/packets.json, which the server writes with --reports")
	case len(validation.IsDNS1123Subdomain(o.name)) > 0:
		return fmt.Errorf("--name %q is not a valid name for a ConfigMap; use lower-case letters, digits and dashes", o.name)
	}
	return nil
}

func (o *options) run(cmd *cobra.Command, release string) error {
	if err := o.check(release); err != nil {
		return err
	}
	packets, err := readReport(o.file)
	if err != nil {
		return err
	}
	row, version, err := protocol.Reports{
		Release: release, Number: o.number, Packets: packets,
		Registries: func() ([]byte, error) { return readReport(filepath.Join(filepath.Dir(o.file), "registries.json")) },
	}.Row()
	if err != nil {
		return err
	}
	metadata := map[string]string{"name": o.name}
	if namespace := cmd.Flag("namespace").Value.String(); namespace != "" {
		metadata["namespace"] = namespace
	}
	manifest, err := yaml.Marshal(map[string]any{
		"apiVersion": "v1", "kind": "ConfigMap", "metadata": metadata, "data": map[string]string{release + ".json": string(row) + "\n"},
	})
	if err != nil {
		return fmt.Errorf("encoding the ConfigMap: %w", err)
	}
	cmd.PrintErr(notes(release, version))
	_, err = cmd.OutOrStdout().Write(manifest)
	return err
}

func readReport(path string) ([]byte, error) {
	content, err := limited.Limit{Bytes: maxReportBytes}.ReadFile(path)
	if err != nil {
		return nil, fmt.Errorf("reading the report: %w; the server writes it to generated/reports with --reports", err)
	}
	return content, nil
}

// notes says what the reports cannot show.
func notes(release string, version *protocol.Version) string {
	if protocol.BuiltInReleases([]int32{version.Number}).Has(release) {
		return fmt.Sprintf("note: this release of Spawnery already supports Minecraft %s, and the row replaces the built-in one\n", release)
	}
	return strings.Join([]string{
		fmt.Sprintf("note: not checked: that the reports are from Minecraft %s, and that its protocol number is %d", release, version.Number),
		fmt.Sprintf("note: not checked: the fields of the packets. The row assumes login %s, loginSuccess %s, transfer %s and commandTree %s",
			version.Login, version.SuccessTail, version.Transfer, version.CommandTree),
		"note: with a real client, try a login, /server, and a restart of the proxies. If one fails, remove the row and use server.authentication: Game",
	}, "\n") + "\n"
}
