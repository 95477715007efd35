// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
)

// A claim that was handed over has this one label, and must be seen.
func TestTheCacheOfClaimsIsNarrowedByOneLabelAndNothingElse(t *testing.T) {
	narrowed := 0
	for kind, by := range CacheOptions().ByObject {
		if _, ok := kind.(*corev1.PersistentVolumeClaim); !ok {
			continue
		}
		narrowed++
		if got, want := by.Label.String(), "spawnery.cloud/managed-by=spawnery-operator"; got != want {
			t.Errorf("narrowed by %q, want %q", got, want)
		}
		if by.Field != nil || by.Namespaces != nil || by.Transform != nil {
			t.Errorf("narrowed by more than a label: %+v", by)
		}
	}
	if narrowed != 1 {
		t.Errorf("%d rules for claims, want one", narrowed)
	}
	if all := CacheOptions(); all.DefaultLabelSelector != nil || all.DefaultFieldSelector != nil || all.DefaultNamespaces != nil {
		t.Errorf("every cache is narrowed: %+v", all)
	}
}

// Proxies tell by them that a player's address is hidden.
func TestACachedNodeKeepsTheRangesOfItsPods(t *testing.T) {
	want := []string{"100.64.1.0/24"}
	cached, err := trimNode(&corev1.Node{Spec: corev1.NodeSpec{PodCIDRs: want}})
	if err != nil || !slices.Equal(cached.(*corev1.Node).Spec.PodCIDRs, want) {
		t.Errorf("got %+v, %v", cached, err)
	}
}
