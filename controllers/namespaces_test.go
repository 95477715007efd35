// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"slices"
	"strings"
	"testing"
)

func TestNamespacesAddsEachNameOnce(t *testing.T) {
	var got Namespaces
	for _, list := range []string{"lobby, arcade", "arcade,survival"} {
		if err := got.Add(list); err != nil {
			t.Fatal(err)
		}
	}
	if want := (Namespaces{"lobby", "arcade", "survival"}); !slices.Equal(got, want) {
		t.Errorf("namespaces = %q, want %q", got, want)
	}
}

func TestNamespacesRefusesInvalidNames(t *testing.T) {
	for _, list := range []string{"", " ", "lobby,", "lobby,,arcade", "*", "Lobby", "lobby arcade", "$(WATCH_NAMESPACES)"} {
		if err := new(Namespaces).Add(list); err == nil || !strings.Contains(err.Error(), "is not a namespace name") {
			t.Errorf("Add(%q) = %v, want an error about the name", list, err)
		}
	}
}

func TestNoNamespacesLeaveTheCacheUnrestricted(t *testing.T) {
	if got := Namespaces(nil).Restrict(CacheOptions()).DefaultNamespaces; got != nil {
		t.Errorf("default namespaces = %v, want nil", got)
	}
}
