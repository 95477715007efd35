// SPDX-License-Identifier: Apache-2.0

package why

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
	"github.com/spawnery/spawnery-operator/internal/minecraft/gamelog"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
)

// crash is an entry of a group's status.recentCrashes, with its texts.
type crash struct {
	v1alpha1.Crash
	Summary string `json:"summary"`
	// Line is an excerpt of the game's own text. It is empty if there is none, or if the caller may not read it.
	Line string `json:"line,omitempty"`
	// Remedy is set for the newest crash with each cause.
	Remedy string `json:"remedy,omitempty"`

	key, when string
}

// details returns the quoted excerpt and the remedy, line by line.
func (c *crash) details() []string {
	var lines []string
	for quoted := range strings.Lines(c.Line) {
		lines = append(lines, "> "+strings.TrimSpace(quoted))
	}
	if c.Remedy != "" {
		lines = append(lines, c.Remedy)
	}
	return lines
}

// explainCrashes lists the crashes of a group, or those of one server or world.
func (e *explainer) explainCrashes() {
	for i := range e.objects.ServerGroups.Items {
		group := &e.objects.ServerGroups.Items[i]
		for _, recent := range group.Status.RecentCrashes {
			names := map[string]string{overview.KindServerGroup: group.Name, overview.KindServer: recent.Server, kindWorld: recent.Server}
			if names[e.Kind] != e.Name {
				continue
			}
			entry := crash{Crash: recent, Summary: crashes.Describe(recent), key: crashes.Key(group.Name, recent), when: e.at(recent.Time.Time)}
			if !slices.ContainsFunc(e.Crashes, func(newer crash) bool { return newer.Cause == recent.Cause }) {
				entry.Remedy = crashes.Remedy(recent.Cause, group)
			}
			e.Crashes = append(e.Crashes, entry)
		}
	}
}

// ReadCrashLines returns the games' own lines for the crashes in a namespace.
func ReadCrashLines(ctx context.Context, reader client.Reader, namespace string) (map[string]string, error) {
	var stored corev1.ConfigMap
	err := reader.Get(ctx, client.ObjectKey{Namespace: namespace, Name: crashes.ConfigMap}, &stored)
	return stored.Data, client.IgnoreNotFound(err)
}

// AddCrashLines adds the result of ReadCrashLines.
func (e *explanation) AddCrashLines(lines map[string]string, err error) {
	if apierrors.IsForbidden(err) {
		e.Omitted = append(e.Omitted, "The log excerpts of the crashes are not shown, because you are not allowed to read ConfigMap "+crashes.ConfigMap+".")
	} else if err != nil {
		e.Omitted = append(e.Omitted, fmt.Sprintf("The log excerpts of the crashes are not shown: %v", err))
	}
	for i := range e.Crashes {
		e.Crashes[i].Line = gamelog.CleanExcerpt(lines[e.Crashes[i].key])
	}
}
