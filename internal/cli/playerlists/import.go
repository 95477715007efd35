// SPDX-License-Identifier: Apache-2.0

// Package playerlists has the commands that write JoinRules: those for bans, the allowlist and maintenance,
// and import, which reads the bans and the whitelist of a Minecraft server.
package playerlists

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/dustin/go-humanize/english"
	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/manager/joinrules"
	"github.com/spawnery/spawnery-operator/internal/shorten"
)

const (
	// maxShown limits the notes and the problems that are printed.
	maxShown = 20
	// progressStep is the number of created rules between two lines of progress.
	progressStep = 500
)

type options struct {
	network, listType       string
	print, dryRun, uuidOnly bool
}

// NewCommand returns the import command.
func NewCommand(connection *cluster.Connection) *cobra.Command {
	var o options
	cmd := &cobra.Command{
		Use:   "import FILE...",
		Short: "Import the bans and the whitelist of a Minecraft server",
		Long: "Creates a JoinRule for each entry of banned-players.json, banned-ips.json and whitelist.json,\n" +
			"or of the older .txt files. It skips expired bans and entries that a rule already covers, so\n" +
			"you can repeat it. It never changes or deletes a rule. If an entry is invalid, it imports nothing.",
		Example: "  kubectl spawnery import banned-players.json banned-ips.json whitelist.json\n" +
			"  kubectl spawnery import banned-players.json --print --network production > bans.yaml",
		Args: func(cmd *cobra.Command, args []string) error {
			return cluster.Arguments("FILE")(cmd, args[:min(len(args), 1)])
		},
		RunE: func(cmd *cobra.Command, args []string) error { return o.run(cmd, connection, args) },
	}
	flags := cmd.Flags()
	flags.StringVar(&o.network, "network", "", "the Network that gets the rules; the default is the only one in the namespace")
	flags.StringVar(&o.listType, "type", "", "bans or whitelist; needed for a file with another name, and for - (stdin)")
	flags.BoolVar(&o.uuidOnly, "uuid-only", false, "leave out the name of an entry that has a UUID")
	flags.BoolVar(&o.dryRun, "dry-run", false, "compare the files with the cluster, but create nothing")
	flags.BoolVar(&o.print, "print", false, "print the manifests and do not contact the cluster; needs --network")
	cmd.MarkFlagsMutuallyExclusive("print", "dry-run")
	return cmd
}

func (o *options) check() error {
	switch {
	case o.listType != "" && o.listType != typeBans && o.listType != typeWhitelist:
		return fmt.Errorf("--type is %q; use bans or whitelist", o.listType)
	case o.print && o.network == "":
		return errors.New("--print needs --network; set it to the name of the Network")
	case o.network != "" && len(validation.IsDNS1123Subdomain(o.network)) > 0:
		return fmt.Errorf("--network is %q; a name has lower case letters, digits and dashes", o.network)
	}
	return nil
}

func (o *options) run(cmd *cobra.Command, connection *cluster.Connection, paths []string) error {
	if err := o.check(); err != nil {
		return err
	}
	lists := &converter{now: time.Now(), uuidOnly: o.uuidOnly}
	for _, path := range paths {
		if err := o.read(cmd.InOrStdin(), path, lists); err != nil {
			return err
		}
	}
	if len(lists.problems) > 0 {
		return fmt.Errorf("nothing was imported, because of these entries:\n  %s", strings.Join(shorten.List(lists.problems, maxShown), "\n  "))
	}
	for _, note := range lists.allNotes() {
		_, _ = fmt.Fprintln(cmd.ErrOrStderr(), "note: "+terminal.Clean(note))
	}
	if o.print {
		return o.printManifests(cmd, lists.rules)
	}
	c, err := connection.Connect()
	if err != nil {
		return err
	}
	return o.apply(cmd, c, lists)
}

func (o *options) read(stdin io.Reader, path string, lists *converter) error {
	implied := typeOf(path)
	listType := cmp.Or(o.listType, implied)
	if listType == "" {
		return fmt.Errorf("%s is not named banned-players.json, banned-ips.json or whitelist.json; give those files, or add --type bans or --type whitelist", path)
	}
	if implied != "" && implied != listType {
		return fmt.Errorf("the name of %s contradicts --type %s; leave out --type, or rename the file", path, listType)
	}
	content, err := terminal.ReadFile(path, stdin)
	if err != nil {
		return fmt.Errorf("reading the list: %w", err)
	}
	records, err := decode(path, content)
	if err == nil && len(records) == 0 {
		lists.notes = append(lists.notes, path+" has no entries")
	}
	for _, r := range records {
		lists.add(r, listType)
	}
	return err
}

func (c *converter) allNotes() []string {
	notes := shorten.List(c.notes, maxShown)
	if c.expired > 0 {
		notes = append(notes, "skipped "+english.Plural(c.expired, "expired ban", ""))
	}
	if c.namesBesideUUIDs {
		notes = append(notes, "the rules match names as well as UUIDs, so they also apply to a player who has taken over a name; --uuid-only leaves the names out")
	}
	return notes
}

func (o *options) printManifests(cmd *cobra.Command, wanted []v1alpha1.JoinRule) error {
	rules, err := missingRules(o.network, wanted, nil)
	if err != nil {
		return err
	}
	format := terminal.YAML
	for i := range rules {
		rules[i].Namespace = cmd.Flag("namespace").Value.String()
		if _, err := io.WriteString(cmd.OutOrStdout(), "---\n"); err != nil {
			return err
		}
		if err := format.Print(cmd.OutOrStdout(), &rules[i], nil); err != nil {
			return err
		}
	}
	return nil
}

func (o *options) apply(cmd *cobra.Command, c *cluster.Client, lists *converter) error {
	network, err := o.findNetwork(cmd.Context(), c)
	if err != nil {
		return err
	}
	existing, err := listInEffect(cmd.Context(), c, network, lists.now)
	if err != nil {
		return err
	}
	missing, err := missingRules(network, lists.rules, existing)
	if err != nil {
		return err
	}
	verb := "This was a dry run. It would create"
	if !o.dryRun {
		if err := create(cmd, c, missing); err != nil {
			return err
		}
		verb = "Created"
	}
	text := fmt.Sprintf("%s %s for network %s.\n", verb, english.Plural(len(missing), "JoinRule", ""), network)
	if covered := len(lists.rules) - len(missing); covered > 0 {
		text += "Skipped " + english.Plural(covered, "entry", "") + " that another rule covers for at least as long.\n"
	}
	if hasKind(lists.rules, v1alpha1.JoinRuleAllow) && !hasKind(existing, v1alpha1.JoinRuleAllowlistOnly) {
		text += "The allowlist is off, so any player can join. To switch it on: " + cluster.Hint(cmd, "allowlist", "on") + "\n"
	}
	_, err = io.WriteString(cmd.OutOrStdout(), text+"To check that the proxies enforce the rules: "+cluster.Hint(cmd, "status")+"\n")
	return err
}

func hasKind(rules []v1alpha1.JoinRule, kind v1alpha1.JoinRuleType) bool {
	return slices.ContainsFunc(rules, func(rule v1alpha1.JoinRule) bool { return joinrules.Kind(&rule.Spec) == kind })
}

func (o *options) findNetwork(ctx context.Context, c *cluster.Client) (string, error) {
	var list v1alpha1.NetworkList
	if err := c.List(ctx, &list, client.InNamespace(c.Namespace)); err != nil {
		return "", fmt.Errorf("listing the networks: %w", cluster.NameRole(cluster.Explain(err), "spawnery-admin"))
	}
	var names []string
	for i := range list.Items {
		names = append(names, list.Items[i].Name)
	}
	switch {
	case len(names) == 0:
		return "", fmt.Errorf("namespace %s has no Network; create it first, or select another namespace with -n", c.Namespace)
	case o.network == "" && len(names) == 1:
		return names[0], nil
	case !slices.Contains(names, o.network):
		return "", fmt.Errorf("set --network to a Network of namespace %s: %s", c.Namespace, strings.Join(names, " or "))
	}
	return o.network, nil
}

func listInEffect(ctx context.Context, c *cluster.Client, network string, now time.Time) ([]v1alpha1.JoinRule, error) {
	var list v1alpha1.JoinRuleList
	if err := c.List(ctx, &list, client.InNamespace(c.Namespace)); err != nil {
		return nil, fmt.Errorf("listing the JoinRules: %w", cluster.NameRole(cluster.Explain(err), "spawnery-admin"))
	}
	return slices.DeleteFunc(list.Items, func(rule v1alpha1.JoinRule) bool { return rule.Spec.NetworkRef.Name != network || !rule.InEffect(now) }), nil
}

func create(cmd *cobra.Command, c *cluster.Client, rules []v1alpha1.JoinRule) error {
	for i := range rules {
		rule := &rules[i]
		rule.Namespace = c.Namespace
		// Without strict validation, an older CRD would drop the field names and keep the rest.
		if err := c.Create(cmd.Context(), rule, client.FieldValidation("Strict")); err != nil {
			remedy := "run the command again to create the rest"
			switch {
			case apierrors.IsAlreadyExists(err):
				remedy = "it was edited after an earlier import, so delete it or remove its entry from the file, and " + remedy
			case apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
				remedy = "if kubectl spawnery version shows an older operator, upgrade it, and " + remedy
			}
			return fmt.Errorf("created %d of %d rules, and not %s: %w; %s", i, len(rules), rule.Name, cluster.NameRole(err, "spawnery-admin"), remedy)
		}
		if (i+1)%progressStep == 0 {
			_, _ = fmt.Fprintf(cmd.ErrOrStderr(), "Created %d of %d rules.\n", i+1, len(rules))
		}
	}
	return nil
}
