// SPDX-License-Identifier: Apache-2.0

package gameconfig

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/spawnery/spawnery-operator/internal/gameconfig/serverspec"
	"github.com/spawnery/spawnery-operator/internal/itzg"
)

func TestReapplyPropertiesKeepsWhatOnlyPrepareKnows(t *testing.T) {
	spec := serverspec.Spec{MaxPlayers: 50, Itzg: itzg.Setup{Pack: true}, Properties: map[string]string{"level-name": "mine", "motd": "spec", "pvp": "false"}}
	overlay := []byte("motd=Hub ${SPAWNERY_SERVER}\nmax-players=20\n")
	current := []byte("level-name=pack\nmotd=Hub hub-0\npvp=true\nmax-players=50\nmanagement-server-secret=kept\ndifficulty=easy\n")
	merged, overridden, err := ReapplyProperties(spec, [][]byte{overlay}, current, []byte("motd=new\r\npvp : true\r\ndifficulty=hard"))
	if diff := cmp.Diff([]string{"motd", "pvp"}, overridden); err != nil || diff != "" {
		t.Fatalf("error %v, overridden keys (-want +got):\n%s", err, diff)
	}
	for key, want := range map[string]string{
		"level-name": "pack", "motd": "Hub hub-0", "pvp": "false", "max-players": "50", "management-server-secret": "kept", "difficulty": "hard",
	} {
		if got := ReadProperties(merged)[key]; got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
}
