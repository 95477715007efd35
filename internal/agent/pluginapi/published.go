// SPDX-License-Identifier: Apache-2.0

package pluginapi

import (
	"fmt"
	"maps"
	"net/http"
	"regexp"
	"slices"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/base/shorten"
)

const (
	// maxAddedGates limits the readiness gates that plugins add to those of the group.
	maxAddedGates = 8
	// maxListedGates keeps the explanation of a wait within the length of a report's detail.
	maxListedGates = 4
)

// gateName matches the names that spec.server.readinessGates allows.
var gateName = regexp.MustCompile(`^[a-z0-9]([-a-z0-9]{0,30}[a-z0-9])?$`)

// Publisher changes the labels and the readiness gates of the server. If a method returns an error,
// nothing has changed.
type Publisher interface {
	// UpdateLabels sets the given labels, and removes those whose value is empty.
	UpdateLabels(changes map[string]string) error
	// AddGate keeps a starting server from becoming ready until the gate is removed.
	AddGate(name string) error
	// RemoveGate removes a gate of a plugin or of the group, if it exists.
	RemoveGate(name string) error
}

// Published is what the plugins of one run of the game have said about their server. Its methods
// return changed copies, so that readers need no lock.
type Published struct {
	Labels map[string]string `json:"labels,omitempty"`
	// AddedGates are the gates that plugins have added and not removed.
	AddedGates []string `json:"addedGates,omitempty"`
	// RemovedGates are the gates of the group that plugins have removed.
	RemovedGates []string `json:"removedGates,omitempty"`
}

// Same reports whether p and other have the same values.
func (p Published) Same(other Published) bool {
	return maps.Equal(p.Labels, other.Labels) && slices.Equal(p.AddedGates, other.AddedGates) && slices.Equal(p.RemovedGates, other.RemovedGates)
}

// WithLabels applies the changes of Publisher.UpdateLabels, or returns a *StatusError.
func (p Published) WithLabels(changes map[string]string) (Published, error) {
	labels := map[string]string{}
	maps.Copy(labels, p.Labels)
	for key, value := range changes {
		if err := agentv1alpha1.ValidateLabelKey(key); err != nil {
			return p, badRequest("%v", err)
		}
		if labels[key] = value; value == "" {
			delete(labels, key)
		}
	}
	if err := agentv1alpha1.ValidateLabels(labels); err != nil {
		return p, badRequest("%v", err)
	}
	p.Labels = labels
	return p, nil
}

// Gates returns the sorted names of the gates that keep the server from being ready.
func (p Published) Gates(ofGroup []string) []string {
	left := slices.DeleteFunc(slices.Clone(ofGroup), func(name string) bool { return slices.Contains(p.RemovedGates, name) })
	return slices.Compact(slices.Sorted(slices.Values(append(left, p.AddedGates...))))
}

// WithGate adds a gate, or returns a *StatusError.
func (p Published) WithGate(name string) (Published, error) {
	switch {
	case slices.Contains(p.AddedGates, name):
	case len(p.AddedGates) >= maxAddedGates:
		return p, &StatusError{Status: http.StatusConflict, Message: fmt.Sprintf("plugins have already added %d readiness gates; remove a gate "+
			"first", maxAddedGates)}
	default:
		p.AddedGates = append(slices.Clone(p.AddedGates), name)
	}
	return p, nil
}

// WithoutGate removes a gate.
func (p Published) WithoutGate(name string, ofGroup []string) Published {
	p.AddedGates = slices.DeleteFunc(slices.Clone(p.AddedGates), func(added string) bool { return added == name })
	if slices.Contains(ofGroup, name) && !slices.Contains(p.RemovedGates, name) {
		p.RemovedGates = append(slices.Clone(p.RemovedGates), name)
	}
	return p
}

// DescribeGates explains why a server with these gates is not ready.
func DescribeGates(gates []string) string {
	if len(gates) == 1 {
		return "waiting for a plugin to remove the readiness gate " + gates[0]
	}
	return "waiting for plugins to remove the readiness gates " + shorten.Join(gates, maxListedGates)
}

// LabelChanges is the body of PATCH /v1/labels.
type LabelChanges struct {
	// Labels holds the labels to set. A value that is null or empty removes its label.
	Labels map[string]string `json:"labels"`
}

func serveLabels(c call) (any, error) {
	var body LabelChanges
	if err := c.readBody(&body, maxBodyBytes); err != nil {
		return nil, err
	}
	if err := c.agent.UpdateLabels(body.Labels); err != nil {
		return nil, err
	}
	return serveSelf(c)
}

func serveAddGate(c call) (any, error) { return c.changeGate(c.agent.AddGate) }

func serveRemoveGate(c call) (any, error) { return c.changeGate(c.agent.RemoveGate) }

func (c call) changeGate(change func(name string) error) (any, error) {
	name := c.r.PathValue("name")
	if !gateName.MatchString(name) {
		return nil, badRequest("the name of a readiness gate must be 1 to 32 lower case letters and digits, with "+
			"dashes between them, not %.40q", name)
	}
	if err := change(name); err != nil {
		return nil, err
	}
	return serveSelf(c)
}
