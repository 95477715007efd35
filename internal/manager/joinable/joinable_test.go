// SPDX-License-Identifier: Apache-2.0

package joinable

import (
	"testing"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/authentication"
)

// older admits less than a proxy of the manager's version, and patched has a row from a ConfigMap.
var (
	older   = Proxies{{Protocols: []int32{769, 775}, Releases: []string{"1.21.4", "26.1"}}}
	patched = Proxies{older[0], {Protocols: []int32{9000}, Releases: []string{"99.1"}}}
	// december has the row of 26.4, but not that of 26.4.1.
	december = Proxies{{Protocols: []int32{777, 778}, Releases: []string{"26.3", "26.4"}}}
	silent   = Proxies{{Name: "from-0.3.0"}}
)

func TestWhichGamesTheProxiesAdmit(t *testing.T) {
	for name, tc := range map[string]struct {
		proxies   Proxies
		version   string
		protocols []int32
		want      bool
	}{
		"a supported game":                          {older, "26.1.2", []int32{775}, true},
		"an old game":                               {older, "1.20.1", []int32{763}, false},
		"an old game with ViaVersion":               {older, "1.20.1", []int32{763, 775}, true},
		"a game that only the manager knows":        {older, "26.3", []int32{777}, false},
		"a game of an agent that reports nothing":   {older, "", nil, true},
		"a game that one of the proxies admits":     {patched, "99.1", []int32{9000}, true},
		"a patch release with its own protocol":     {december, "26.4.1", []int32{779}, false},
		"a game without a name and without proxies": {nil, "", []int32{775}, true},
		"a future game behind a silent proxy":       {silent, "99.1", []int32{9000}, false},
	} {
		if got := tc.proxies.admits(v1alpha1.GameVersion{Version: tc.version, Protocols: tc.protocols}); got != tc.want {
			t.Errorf("%s: admits() = %t, want %t", name, got, tc.want)
		}
	}
}

func TestWhichChangesOfVersionAreHeld(t *testing.T) {
	for name, tc := range map[string]struct {
		from, to, running, confirmed, held string
		proxies                            Proxies
		wantHeld                           bool
	}{
		"to a patch that only the manager names": {from: "1.21.4", to: "26.1.2", proxies: older},
		"to a patch with its own protocol":       {from: "26.3", to: "26.4.1", proxies: december, wantHeld: true},
		"to a patch that is not listed":          {from: "26.1.2", to: "26.1.3", proxies: older, wantHeld: true},
		"to an unknown patch without proxies":    {from: "26.4.1", to: "26.4.9", wantHeld: true},
		"to a patch that is built in":            {from: "26.3", to: "26.4.1"},
		"to a newer release":                     {from: "26.1.2", to: "26.2", proxies: older, wantHeld: true},
		"to an older release":                    {from: "26.1.2", to: "1.20.1", proxies: older, wantHeld: true},
		"to a snapshot of a supported release":   {from: "1.21.4", to: "26.1-pre-1", proxies: older, wantHeld: true},
		"to a weekly snapshot":                   {from: "1.21.4", to: "25w35a", proxies: older, wantHeld: true},
		"from the image's default":               {to: "26.2", proxies: older, wantHeld: true},
		"to LATEST":                              {from: "26.1.2", to: "LATEST", proxies: older},
		"to a value that is no game version":     {from: "2.0.0", to: "2.1.0", proxies: older},
		"an unsupported version that stays":      {from: "1.20.1", to: "1.20.1", proxies: older},
		"to the version that already runs":       {from: "LATEST", to: "26.2", running: "26.2", proxies: older},
		"with a confirmation":                    {from: "26.1.2", to: "26.2", confirmed: "26.2", proxies: older},
		"with an earlier confirmation":           {from: "26.2", to: "26.3", confirmed: "26.2", proxies: older, wantHeld: true},
		"behind a silent proxy":                  {from: "26.1.2", to: "99.1", proxies: silent, wantHeld: true},
		"without proxies":                        {from: "26.1.2", to: "26.2"},
		"while the proxies reconnect":            {from: "26.1.2", to: "26.2", held: "26.2", wantHeld: true},
		"after a proxy has got the version":      {from: "26.1.2", to: "99.1", held: "99.1", proxies: patched},
	} {
		group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Type: v1alpha1.GroupPersistent}}
		if tc.from != "" {
			group.Spec.Env = []v1alpha1.EnvVar{{Name: "VERSION", Value: &tc.from}}
		}
		group.Status.AllowedVersion = Allow(authentication.InEffect(group), tc.proxies)
		group.Status.AllowedVersion.Held, group.Status.Game.Version = tc.held, tc.running
		group.Annotations = map[string]string{v1alpha1.AnnotationConfirmVersion: tc.confirmed}
		group.Spec.Env = []v1alpha1.EnvVar{{Name: "VERSION", Value: &tc.to}}
		asked := authentication.InEffect(group)
		record := Allow(asked, tc.proxies)
		if held := record.Held == tc.to; held != tc.wantHeld || MayStart(asked, record) == held || !MayStart(InEffect(asked, record), record) {
			t.Errorf("%s: Allow() = %+v, want held = %t, and a group in effect that may start", name, record, tc.wantHeld)
		}
	}
}

// A hold would wake the worlds with the version that the owner has just taken back.
func TestUndoingAChangeOfVersionIsNotHeld(t *testing.T) {
	group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Type: v1alpha1.GroupPersistent}}
	for _, version := range []string{"1.20.4", "1.21.4", "1.21.4", "1.20.4"} {
		group.Spec.Env = []v1alpha1.EnvVar{{Name: "VERSION", Value: &version}}
		if group.Status.AllowedVersion = Allow(authentication.InEffect(group), older); group.Status.AllowedVersion.Value != version {
			t.Fatalf("Allow() = %+v, want %s", group.Status.AllowedVersion, version)
		}
	}
}

// The row of a 0.8.0 proxy names only 26.1, and that proxy keeps running after an upgrade.
func TestPatchMayStartIfTheProxiesAdmitItsNumber(t *testing.T) {
	for version, want := range map[string]bool{"26.1.2": false, "26.1.3": true} {
		group := &v1alpha1.ServerGroup{Spec: v1alpha1.ServerGroupSpec{Type: v1alpha1.GroupPersistent, Env: []v1alpha1.EnvVar{{Name: "VERSION", Value: &version}}}}
		if got := IsUnadmitted(authentication.InEffect(group), older); got != want {
			t.Errorf("%s: Unadmitted = %t, want %t", version, got, want)
		}
	}
}

func TestReleasesOfSeveralProxiesAreInOrder(t *testing.T) {
	if got, want := (Proxies{patched[1], december[0], older[0]}).releases().String(), "1.21.4 - 99.1"; got != want {
		t.Errorf("got %s, want %s", got, want)
	}
}
