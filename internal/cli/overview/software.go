// SPDX-License-Identifier: Apache-2.0

package overview

import (
	"cmp"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/duration"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// Software is the server software or the modpack that is installed.
type Software struct {
	Name        string       `json:"name"`
	Version     string       `json:"version,omitempty"`
	Build       string       `json:"build,omitempty"`
	InstalledAt *metav1.Time `json:"installedAt,omitempty"`
	// Image is the game's image with its digest.
	Image string `json:"image,omitempty"`
}

// softwareOf returns the value of ServerGroup.Software.
func softwareOf(installed *v1alpha1.InstalledSoftware) *Software {
	if installed.Name == "" {
		return nil
	}
	return &Software{installed.Name, installed.Version, installed.Build, installed.InstalledAt, installed.Image}
}

// Describe returns a text such as "Paper 26.3 build 104, 41d old". If now is zero, it has a time instead of the age.
func (s *Software) Describe(now time.Time) string {
	release := Release(&v1alpha1.InstalledSoftware{Name: s.Name, Version: s.Version, Build: s.Build})
	switch {
	case s.InstalledAt == nil:
		return release
	case now.IsZero():
		return release + ", installed at " + model.FormatTime(s.InstalledAt.Time)
	}
	return release + ", " + duration.HumanDuration(max(0, now.Sub(s.InstalledAt.Time))) + " old"
}

// Release returns a text such as "Paper 26.3 build 104" or "Minecraft 26.3". It is empty if the software is unknown.
func Release(installed *v1alpha1.InstalledSoftware) string {
	if installed.Name == "" && installed.Version == "" {
		return ""
	}
	return strings.TrimSpace(cmp.Or(installed.Name, "Minecraft")+" "+installed.Version) + when(installed.Build != "", " build "+installed.Build)
}

// Rollback returns the arguments of kubectl that bring back a world as it was before a change of its software.
func Rollback(world string, changedAt time.Time) string {
	return "spawnery restore " + world + " --before " + model.FormatTime(changedAt) + " --restart"
}
