// SPDX-License-Identifier: Apache-2.0

package boosteffect

import (
	"fmt"
	"slices"
	"time"

	"github.com/dustin/go-humanize/english"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/observe"
	"github.com/spawnery/spawnery-operator/internal/manager/plan"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/boosts"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/scaling"
)

// Created describes the effect of a new boost or pin. others are the group's other boosts.
func (g *Group) Created(boost *v1alpha1.ScaleBoost, others []v1alpha1.ScaleBoost) []string {
	all := observe.BoostsOf(append(slices.Clone(others), *boost))
	created := &all[len(all)-1]
	if created.CreatedAt.IsZero() {
		created.CreatedAt = g.Now
	}
	effect := effectAt(g.Now, all)
	if pin := effect.Pin; pin.Active() && pin.Name != created.Name {
		return slices.Concat([]string{"This has no effect while " + g.describePin(pin) + "."}, g.size(effect, 0), g.after("that pin", pin.Until, all))
	}
	subject := "this boost"
	if effect.Pin.Active() {
		subject = "this pin"
	}
	return slices.Concat(g.size(effect, created.Replicas), g.after(subject, created.ExpiresAt, all))
}

// Ended describes the group once only the given boosts remain.
func (g *Group) Ended(remaining []v1alpha1.ScaleBoost) []string {
	all := observe.BoostsOf(remaining)
	effect := effectAt(g.Now, all)
	state := fmt.Sprintf("Group %s has no active boost, so it %s.", g.Object.Name, g.describeBounds(effect))
	switch pin := effect.Pin; {
	case pin.Active():
		state = fmt.Sprintf("Group %s is still pinned to %s by boost %s, %s.", g.Object.Name, servers(pin.Replicas), pin.Name, g.until(pin.Until))
	case effect.Added > 0:
		state = fmt.Sprintf("Group %s is still boosted by %s, so it %s.", g.Object.Name, servers(effect.Added), g.describeBounds(effect))
	}
	return slices.Concat([]string{state}, g.size(effect, 0), g.after("that pin", effect.Pin.Until, all))
}

// size gives the present size, the size that follows, and the boost that would start one more server.
// requested is the size of the new boost, or 0.
func (g *Group) size(effect boosts.Effect, requested int) []string {
	in := g.input(effect)
	p := plan.Project(in)
	sentences := []string{describeChange(p)}
	if p.Settled < p.Next {
		sentences = append(sentences, fmt.Sprintf("It scales down to %d if its empty servers stay empty.", p.Settled))
	}
	if p.Created > 0 && plan.Decide(in).Gate.State() != model.GateOpen {
		sentences = append(sentences, "New servers are held back, because earlier ones have failed to start or crashed.")
	}
	switch {
	case effect.Pin.Active():
		return sentences
	case p.OneMore == 0:
		return append(sentences, "Its maxReplicas allows no further server.")
	case requested > 0:
		return append(sentences, fmt.Sprintf("To start one more server, boost by %d more (%d in all).", p.OneMore, requested+p.OneMore))
	}
	return append(sentences, fmt.Sprintf("To start one more server, boost by %d.", p.OneMore))
}

func describeChange(p scaling.Projection) string {
	has := "The group has " + servers(p.Present)
	switch {
	case p.Next > p.Present:
		return fmt.Sprintf("%s, and grows to %d.", has, p.Next)
	case p.Retired > 0:
		return fmt.Sprintf("%s, and shrinks to %d. It retires %s with players, who can stay.", has, p.Next, servers(p.Retired))
	case p.Next < p.Present:
		return fmt.Sprintf("%s, and shrinks to %d. It deletes only servers without players.", has, p.Next)
	}
	return has + ", and no server starts."
}

// after says what applies from the end of a boost. It returns nothing if the boost has no end.
func (g *Group) after(subject string, end time.Time, all []boosts.Boost) []string {
	if end.IsZero() {
		return nil
	}
	effect := effectAt(end, all)
	next := "the group " + g.describeBounds(effect)
	if effect.Pin.Active() {
		next = g.describePin(effect.Pin)
	} else if effect.Added > 0 {
		next += ", with boosts of " + servers(effect.Added)
	}
	return []string{fmt.Sprintf("After %s ends, %s.", subject, next)}
}

func (g *Group) describePin(pin model.Pin) string {
	return fmt.Sprintf("boost %s pins the group to %s %s", pin.Name, servers(pin.Replicas), g.until(pin.Until))
}

func (g *Group) describeBounds(effect boosts.Effect) string {
	floor, ceiling := plan.Bounds(g.Object, effect)
	if floor == ceiling {
		return "keeps " + servers(floor)
	}
	return fmt.Sprintf("scales between %d and %s", floor, servers(ceiling))
}

func (g *Group) until(end time.Time) string {
	if end.IsZero() {
		return "until it is deleted"
	}
	return "until " + g.FormatTime(end)
}

func effectAt(at time.Time, all []boosts.Boost) boosts.Effect {
	return boosts.EffectAt(at, v1alpha1.GroupEphemeral, all)
}

func servers(n int) string { return english.Plural(n, "server", "") }
