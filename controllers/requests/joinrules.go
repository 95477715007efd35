// SPDX-License-Identifier: Apache-2.0

package requests

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/google/uuid"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/channel/iprange"
	"github.com/spawnery/spawnery-operator/internal/manager/joinrules"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/status"
)

// These events are recorded on the Network.
var (
	ruleAddedEvent   = status.Event{Reason: v1alpha1.EventJoinRuleAdded, Action: v1alpha1.EventActionRule}
	ruleRemovedEvent = status.Event{Reason: v1alpha1.EventJoinRuleRemoved, Action: v1alpha1.EventActionRule}
)

// networkRules holds a Network and its JoinRules that are in effect. The rules share memory with the
// cache and must not be modified.
type networkRules struct {
	network v1alpha1.Network
	// own are the rules about one subject that commands created, and others are all other rules.
	own, others []v1alpha1.JoinRule
}

// readRules reads the subject's own rules from the API server, so that a command sees the result of
// the previous one. The other rules come from the cache, because there can be thousands.
func (h *Handler) readRules(ctx context.Context, sender staffRequest, subject ruleSubject) (*networkRules, error) {
	found, namespace, label := &networkRules{}, sender.Proxy.Pod.Namespace, subject.label()
	if err := h.Client.Get(ctx, client.ObjectKey{Namespace: namespace, Name: sender.Proxy.Network}, &found.network); err != nil {
		return nil, fmt.Errorf("read network %s: %w", sender.Proxy.Network, err)
	}
	var cached, live v1alpha1.JoinRuleList
	if err := h.Client.List(ctx, &cached, client.InNamespace(namespace), client.UnsafeDisableDeepCopy); err != nil {
		return nil, fmt.Errorf("list the join rules: %w", err)
	}
	if err := h.Live.List(ctx, &live, client.InNamespace(namespace), client.MatchingLabels{joinrules.LabelSubject: label}); err != nil {
		return nil, fmt.Errorf("list the join rules for %s: %w", subject, err)
	}
	rest := slices.DeleteFunc(cached.Items, func(rule v1alpha1.JoinRule) bool { return rule.Labels[joinrules.LabelSubject] == label })
	for _, rule := range append(rest, live.Items...) {
		switch {
		case rule.Spec.NetworkRef.Name != found.network.Name || !rule.InEffect(h.Clock.Now()):
		case subject.matches(&rule) && joinrules.FromCommand(&rule):
			found.own = append(found.own, rule)
		default:
			found.others = append(found.others, rule)
		}
	}
	return found, nil
}

// entries returns the subject's entry, and the other names and UUIDs that its own rules record.
func (n *networkRules) entries(subject ruleSubject) []string {
	if subject.entry == "" {
		return nil
	}
	players := []string{subject.entry}
	for i := range n.own {
		players = joinrules.AppendNew(players, joinrules.Entries(&n.own[i].Spec)...)
	}
	return players
}

// newResponse returns a response that names the other rules about the subject, which the command
// does not change. For a rule from the game, such as a wider range, it gives the command.
func (n *networkRules) newResponse(subject ruleSubject) *agentv1alpha1.CloudAnswer {
	subjects := []ruleSubject{subject}
	for _, entry := range n.entries(subject) {
		subjects = append(subjects, ruleSubject{kind: subject.kind, entry: entry})
	}
	response := &agentv1alpha1.CloudAnswer{Verdict: agentv1alpha1.Verdict_VERDICT_DONE}
	for i := range n.others {
		rule := &n.others[i]
		if !joinrules.Overlaps(rule, subject.kind, subject.entry) && !slices.ContainsFunc(subjects, func(s ruleSubject) bool { return s.matches(rule) }) {
			continue
		}
		if entries := joinrules.Entries(&rule.Spec); joinrules.FromCommand(rule) && len(entries) > 0 {
			response.Detail = fmt.Sprintf("JoinRule %s also applies; to delete it, run %s", rule.Name, ruleSubject{kind: subject.kind, entry: entries[0]}.undoCommand())
		} else {
			response.ByHand = append(response.ByHand, rule.Name)
		}
	}
	slices.Sort(response.GetByHand())
	return response
}

// addRule creates a JoinRule for a /cloud request, and then deletes the rules that it replaces. In
// this order, a ban that is changed has no gap.
func (h *Handler) addRule(ctx context.Context, sender staffRequest, change *agentv1alpha1.RuleChange) (*agentv1alpha1.CloudAnswer, error) {
	subject, refusal, err := h.checkNewRule(ctx, sender, change)
	if err != nil || refusal != nil {
		return refusal, err
	}
	current, err := h.readRules(ctx, sender, subject)
	if err != nil {
		return nil, err
	}
	rule := h.buildRule(sender, subject, current)
	same := slices.IndexFunc(current.own, func(old v1alpha1.JoinRule) bool {
		return old.Name == rule.Name || equality.Semantic.DeepEqual(old.Spec, rule.Spec)
	})
	if same >= 0 {
		rule = &current.own[same]
	} else {
		if refusal, err := h.createRule(ctx, subject, current, rule); err != nil || refusal != nil {
			return refusal, err
		}
		ruleAddedEvent.Record(ctx, h.Events, &current.network, rule, describeNewRule(sender, subject, rule))
	}
	for i := range current.own {
		if i == same || current.own[i].Outlasts(rule) {
			continue
		}
		if err := kube.DeleteChild(ctx, h.Client, &current.own[i]); err != nil {
			return nil, err
		}
	}
	return addedResponse(sender, subject, current, rule), nil
}

// checkNewRule returns the subject of a valid request, and otherwise a response that says what is wrong.
func (h *Handler) checkNewRule(ctx context.Context, sender staffRequest, change *agentv1alpha1.RuleChange) (ruleSubject, *agentv1alpha1.CloudAnswer, error) {
	subject, err := parseSubject(change)
	if err == nil {
		err = joinrules.CheckTerms(change.GetReason(), change.GetSeconds())
	}
	switch {
	case err != nil:
		return subject, newCloudResponse(agentv1alpha1.Verdict_VERDICT_MALFORMED, err.Error()), nil
	case subject.group != "":
		notFound, err := h.findDestination(ctx, sender, subject.group)
		return subject, notFound, err
	}
	return subject, nil, nil
}

// buildRule builds the rule for a request. It has no owner, so it outlives its Network.
func (h *Handler) buildRule(sender staffRequest, subject ruleSubject, current *networkRules) *v1alpha1.JoinRule {
	change, players := sender.Cloud.GetAddRule(), current.entries(subject)
	if id, err := uuid.FromBytes(sender.Rule.Online.GetUuid()); err == nil && subject.kind == v1alpha1.JoinRuleBan {
		players = joinrules.AppendNew(players, id.String())
	}
	rule := &v1alpha1.JoinRule{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: current.network.Namespace, Name: subject.ruleName(sender), Labels: joinrules.Labels(current.network.Name, subject.label()),
			Annotations: map[string]string{v1alpha1.AnnotationRequestedBy: sender.displayName()},
		},
		Spec: joinrules.NewSpec(current.network.Name, subject.kind, players),
	}
	rule.Spec.GroupRef.Name, rule.Spec.Reason = subject.group, change.GetReason()
	if seconds := change.GetSeconds(); seconds > 0 {
		rule.Spec.ExpiresAt = &metav1.Time{Time: h.Clock.Now().Add(time.Duration(seconds) * time.Second)}
	}
	return rule
}

// createRule creates a rule. It returns a refusal if the rule would replace a longer one, or if the
// proxies would not receive it.
func (h *Handler) createRule(ctx context.Context, subject ruleSubject, current *networkRules, rule *v1alpha1.JoinRule) (*agentv1alpha1.CloudAnswer, error) {
	if longer := joinrules.Longer(current.own, rule); longer != nil {
		return newCloudResponse(agentv1alpha1.Verdict_VERDICT_REFUSED, describeLongerRule(subject, longer)), nil
	}
	if full := joinrules.CheckLimit(current.others, rule); full != nil {
		return newCloudResponse(agentv1alpha1.Verdict_VERDICT_REFUSED, full.Error()), nil
	}
	// The name is derived from the request, so an existing rule is from an earlier attempt.
	if err := h.Client.Create(ctx, rule, fieldOwner); err != nil && !apierrors.IsAlreadyExists(err) {
		return nil, fmt.Errorf("create join rule %s: %w", rule.Name, err)
	}
	return nil, nil
}

func describeLongerRule(subject ruleSubject, rule *v1alpha1.JoinRule) string {
	end := "is permanent"
	if expiry := rule.Spec.ExpiresAt; expiry != nil {
		end = "lasts until " + expiry.UTC().Format("2006-01-02 15:04 UTC")
	}
	return fmt.Sprintf("%s %s (JoinRule %s), so nothing was changed; to shorten it, run %s and then repeat this command",
		subject, end, rule.Name, subject.undoCommand())
}

func describeNewRule(sender staffRequest, subject ruleSubject, rule *v1alpha1.JoinRule) string {
	note := fmt.Sprintf("%s added %s in the game", sender.displayName(), subject)
	if expiry := rule.Spec.ExpiresAt; expiry != nil {
		note += ", until " + expiry.UTC().Format(time.RFC3339)
	}
	if rule.Spec.Reason != "" {
		note += fmt.Sprintf(", with the reason %q", rule.Spec.Reason)
	}
	return note
}

func addedResponse(sender staffRequest, subject ruleSubject, current *networkRules, rule *v1alpha1.JoinRule) *agentv1alpha1.CloudAnswer {
	response := current.newResponse(subject)
	notes := []string{response.GetDetail()}
	if outdated := sender.Rule.OutdatedProxies; len(outdated) > 0 {
		notes = append(notes, "these proxies are too old to enforce the rule and must be restarted: "+strings.Join(outdated, ", "))
	}
	// A player in offline mode can have such a name.
	if _, err := iprange.Parse(subject.entry); err == nil && subject.kind == v1alpha1.JoinRuleBan {
		notes = append(notes, "this bans a player of that name, and no address; to ban the address, run /cloud ban-ip "+subject.entry)
	}
	response.Rules, response.Detail = []*agentv1alpha1.JoinRule{joinrules.Convert(rule)}, strings.TrimPrefix(strings.Join(notes, "; "), "; ")
	return response
}

// removeRules deletes the rules about a subject that commands created. The response also names the
// users' rules about it, which are kept.
func (h *Handler) removeRules(ctx context.Context, sender staffRequest, change *agentv1alpha1.RuleChange) (*agentv1alpha1.CloudAnswer, error) {
	subject, invalid := parseSubject(change)
	if invalid != nil {
		return newCloudResponse(agentv1alpha1.Verdict_VERDICT_MALFORMED, invalid.Error()), nil
	}
	current, err := h.readRules(ctx, sender, subject)
	if err != nil {
		return nil, err
	}
	response := current.newResponse(subject)
	for i := range current.own {
		rule := &current.own[i]
		if err := kube.DeleteChild(ctx, h.Client, rule); err != nil {
			return nil, err
		}
		ruleRemovedEvent.Record(ctx, h.Events, &current.network, rule, fmt.Sprintf("%s removed %s in the game", sender.displayName(), subject))
		response.Rules = append(response.Rules, joinrules.Convert(rule))
	}
	return response, nil
}
