// SPDX-License-Identifier: Apache-2.0

package playerlists

import (
	"cmp"
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/google/uuid"
	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/channel/requestrules"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/terminal"
	"github.com/spawnery/spawnery-operator/internal/manager/joinrules"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
)

// ruleChange adds or removes the rule about a player, an address, a group or a network, as /cloud does.
type ruleChange struct {
	options
	duration, reason, uuid string

	kind v1alpha1.JoinRuleType
	// entry is a name, a UUID, or an address or range in its standard form.
	entry, group string

	cmd *cobra.Command
	api *cluster.Client
	// own are the rules about the subject that commands created, and others are all other rules.
	own, others []v1alpha1.JoinRule
}

// NewBanCommand returns the ban command.
func NewBanCommand(connection *cluster.Connection) *cobra.Command {
	r := &ruleChange{kind: v1alpha1.JoinRuleBan}
	cmd := r.bind(connection, r.ban, &cobra.Command{
		Use:   "ban PLAYER [--for DURATION] [--reason TEXT]",
		Short: "Ban a player from the network",
		Long: "Creates a JoinRule that disconnects a player and refuses their logins. PLAYER is a name or a\n" +
			"UUID. The ban replaces an earlier one from a command, unless that one lasts longer.",
		Example: "  kubectl spawnery ban Mallory --for 7d --reason 'Griefing the spawn'",
		Args:    cluster.Arguments("PLAYER"),
	})
	cmd.Flags().StringVar(&r.uuid, "uuid", "", "also ban this UUID, so that the ban holds after a change of name")
	return r.addTerms(cmd)
}

// NewUnbanCommand returns the unban command.
func NewUnbanCommand(connection *cluster.Connection) *cobra.Command {
	r := &ruleChange{kind: v1alpha1.JoinRuleBan}
	return r.bind(connection, r.unban, &cobra.Command{
		Use:   "unban PLAYER",
		Short: "Lift the ban of a player",
		Long: "Deletes the bans of a name or a UUID that a command or an import created. A rule from a\n" +
			"manifest is kept. The command then names it, and fails.",
		Example: "  kubectl spawnery unban Mallory",
		Args:    cluster.Arguments("PLAYER"),
	})
}

// NewMaintenanceCommand returns the maintenance command.
func NewMaintenanceCommand(connection *cluster.Connection) *cobra.Command {
	r := &ruleChange{kind: v1alpha1.JoinRuleMaintenance}
	return r.addTerms(r.bind(connection, r.maintain, &cobra.Command{
		Use:   "maintenance on|off [GROUP] [--for DURATION] [--reason TEXT]",
		Short: "Close the network or a group for maintenance, or open it again",
		Long: "Creates or deletes a JoinRule of the type Maintenance. Players without the bypass permission\n" +
			"are disconnected after a warning, or with GROUP moved to a fallback group. GROUP can also\n" +
			"be an ExternalServer. A rule from a manifest is kept. The command then names it, and fails.",
		Example: "  kubectl spawnery maintenance on survival --for 2h --reason 'We are upgrading the world.'\n" +
			"  kubectl spawnery maintenance off survival",
		Args: func(cmd *cobra.Command, args []string) error {
			if len(args) < 2 {
				return cluster.Arguments("on or off")(cmd, args)
			}
			return cluster.Arguments("on or off", "GROUP")(cmd, args)
		},
		ValidArgsFunction: connection.CompleteNames(1, cluster.ServerGroup, cluster.ExternalServer),
	}))
}

func (r *ruleChange) bind(connection *cluster.Connection, run func(context.Context, []string) error, cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVar(&r.network, "network", "", "the Network of the rule; the default is the only one in the namespace")
	cmd.RunE = connection.Run(func(cmd *cobra.Command, api *cluster.Client, args []string) error {
		r.cmd, r.api = cmd, api
		return run(cmd.Context(), args)
	})
	return cmd
}

func (r *ruleChange) addTerms(cmd *cobra.Command) *cobra.Command {
	cmd.Flags().StringVar(&r.duration, "for", "", "how long the rule lasts, such as 90m, 3h or 7d; the default is for ever")
	cmd.Flags().StringVar(&r.reason, "reason", "", "the text that refused players see")
	return cmd
}

func (r *ruleChange) setPlayer(player string) error {
	if r.entry = player; !joinrules.IsPlayer(player) {
		return fmt.Errorf("PLAYER is %q; %w", player, joinrules.ErrNotPlayer)
	}
	return nil
}

func (r *ruleChange) ban(ctx context.Context, args []string) error {
	if err := r.setPlayer(args[0]); err != nil {
		return err
	}
	players := []string{r.entry}
	if r.uuid != "" {
		id, err := uuid.Parse(r.uuid)
		if err != nil {
			return fmt.Errorf("--uuid is %q; use a UUID, as kubectl spawnery players -o json prints it", r.uuid)
		}
		players = joinrules.AppendNew(players, id.String())
	}
	if _, err := iprange.Parse(r.entry); err == nil {
		r.cmd.PrintErrln("Warning: this bans a player of that name, and no address. The command ban-ip bans an address.")
	}
	return r.add(ctx, players)
}

func (r *ruleChange) unban(ctx context.Context, args []string) error {
	if err := r.setPlayer(args[0]); err != nil {
		return err
	}
	return r.remove(ctx)
}

func (r *ruleChange) maintain(ctx context.Context, args []string) error {
	r.group = strings.Join(args[1:], "")
	switch {
	case args[0] == "off" && r.duration+r.reason == "":
		// A rule can outlive its group, so the group is not read. The argument may start with a kind.
		r.group = r.group[strings.LastIndex(r.group, "/")+1:]
		return r.remove(ctx)
	case args[0] != "on":
		return fmt.Errorf("the first argument is %q; use on, or use off without --for and --reason", args[0])
	case r.group != "":
		group, err := r.api.Find(ctx, r.group, cluster.ServerGroup, cluster.ExternalServer)
		if err != nil {
			return err
		}
		r.group, r.network = group.GetName(), cmp.Or(r.network, networkOf(group))
	}
	return r.add(ctx, nil)
}

func networkOf(group client.Object) string {
	if external, ok := group.(*v1alpha1.ExternalServer); ok {
		return external.Spec.NetworkRef.Name
	}
	return group.(*v1alpha1.ServerGroup).Spec.NetworkRef.Name
}

func (r *ruleChange) subject() string {
	return map[v1alpha1.JoinRuleType]string{
		v1alpha1.JoinRuleBan: "ban of " + r.entry, v1alpha1.JoinRuleBanAddress: "ban of " + r.entry,
		v1alpha1.JoinRuleAllow: "allowlist entry of " + r.entry, v1alpha1.JoinRuleAllowlistOnly: "allowlist of network " + r.network,
		v1alpha1.JoinRuleMaintenance: "maintenance of " + cmp.Or(r.group, "network "+r.network),
	}[r.kind]
}

func (r *ruleChange) undo() string {
	args := strings.Fields(joinrules.UndoWords(r.kind))
	if strings.HasPrefix(r.entry, "-") {
		args = append(args, "--")
	}
	return cluster.HintsOf(r.cmd.Flags()).Line(append(args, strings.Fields(r.entry+r.group)...))
}

func (r *ruleChange) say(format string, args ...any) {
	_, _ = fmt.Fprintln(r.cmd.OutOrStdout(), terminal.Clean(fmt.Sprintf(format, args...)))
}

// read sets network, own and others.
func (r *ruleChange) read(ctx context.Context) error {
	var err error
	if r.network, err = r.findNetwork(ctx, r.api); err != nil {
		return err
	}
	rules, err := listInEffect(ctx, r.api, r.network, time.Now())
	for i := range rules {
		if joinrules.IsAbout(&rules[i], r.kind, r.entry, r.group) && joinrules.FromCommand(&rules[i]) {
			r.own = append(r.own, rules[i])
		} else {
			r.others = append(r.others, rules[i])
		}
	}
	return err
}

// add creates a rule, and then deletes those that it replaces. In this order, a ban has no gap.
func (r *ruleChange) add(ctx context.Context, players []string) error {
	length, ok := requestrules.ParseDuration(r.duration)
	if !ok && r.duration != "" {
		return fmt.Errorf("--for is %q; use a duration such as 90m, 3h or 7d", r.duration)
	}
	if err := joinrules.CheckTerms(r.reason, int64(length/time.Second)); err != nil {
		return err
	}
	if err := r.read(ctx); err != nil {
		return err
	}
	if r.kind == v1alpha1.JoinRuleAllowlistOnly && !hasKind(r.others, v1alpha1.JoinRuleAllow) {
		return fmt.Errorf("the allowlist is empty, so no player could join; first run: %s", cluster.Hint(r.cmd, "allowlist", "add", "PLAYER"))
	}
	rule := r.build(players, length)
	if longer := joinrules.Longer(r.own, rule); longer != nil {
		return fmt.Errorf("the %s lasts %s (JoinRule %s), so nothing was changed; to shorten it, first run: %s", r.subject(), endOf(longer), longer.Name, r.undo())
	}
	if err := joinrules.CheckLimit(r.others, rule); err != nil {
		return err
	}
	// Without strict validation, an older CRD would drop the field names and keep the rest.
	if err := r.api.Create(ctx, rule, client.FieldValidation(metav1.FieldValidationStrict)); err != nil {
		return fmt.Errorf("creating the JoinRule: %w", cluster.NameRole(err, "spawnery-admin"))
	}
	r.say("The %s lasts %s (JoinRule %s). To undo: %s", r.subject(), endOf(rule), rule.Name, r.undo())
	return r.deleteOwn(ctx)
}

func (r *ruleChange) build(players []string, length time.Duration) *v1alpha1.JoinRule {
	for i := range r.own {
		players = joinrules.AppendNew(players, joinrules.Entries(&r.own[i].Spec)...)
	}
	rule := &v1alpha1.JoinRule{Spec: joinrules.NewSpec(r.network, r.kind, players)}
	// The name leaves out the player, because logs and bug reports contain the names of objects.
	rule.Namespace, rule.Name = r.api.Namespace, strings.ToLower(string(r.kind))+"-"+podspec.ShortDigest(uuid.NewString())
	rule.Labels = joinrules.Labels(r.network, joinrules.SubjectDigest(r.kind, r.entry, r.group))
	rule.Spec.GroupRef.Name, rule.Spec.Reason = r.group, r.reason
	if length > 0 {
		rule.Spec.ExpiresAt = new(metav1.NewTime(time.Now().Add(length)))
	}
	return rule
}

func endOf(rule *v1alpha1.JoinRule) string {
	if rule.Spec.ExpiresAt == nil {
		return "until it is ended"
	}
	return "until " + model.FormatTime(rule.Spec.ExpiresAt.Time)
}

func (r *ruleChange) deleteOwn(ctx context.Context) error {
	for i := range r.own {
		if err := r.api.Delete(ctx, &r.own[i], client.Preconditions{UID: &r.own[i].UID}); client.IgnoreNotFound(err) != nil {
			return fmt.Errorf("deleting JoinRule %s: %w", r.own[i].Name, cluster.NameRole(err, "spawnery-admin"))
		}
	}
	return nil
}

// remove deletes the own rules. It fails if another rule still applies to the subject, also under
// a name or a UUID that a deleted rule records.
func (r *ruleChange) remove(ctx context.Context) error {
	if err := r.read(ctx); err != nil {
		return err
	}
	if err := r.deleteOwn(ctx); err != nil {
		return err
	}
	entries := []string{r.entry}
	for i := range r.own {
		r.say("Deleted JoinRule %s.", r.own[i].Name)
		entries = joinrules.AppendNew(entries, joinrules.Entries(&r.own[i].Spec)...)
	}
	var kept []string
	for i := range r.others {
		for _, entry := range entries {
			if joinrules.IsAbout(&r.others[i], r.kind, entry, r.group) || joinrules.Overlaps(&r.others[i], r.kind, entry) {
				kept = joinrules.AppendNew(kept, r.others[i].Name)
			}
		}
	}
	switch {
	case len(kept) > 0:
		return fmt.Errorf("the %s goes on because of JoinRule %s; change that rule at its source, or delete it", r.subject(), strings.Join(kept, " and "))
	case len(r.own) == 0:
		r.say("There is no %s.", r.subject())
	default:
		r.say("The %s has ended.", r.subject())
	}
	return nil
}
