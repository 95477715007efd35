// SPDX-License-Identifier: Apache-2.0

package players

import "testing"

func TestOnlyLastingConnectionsCountAsPlayers(t *testing.T) {
	const (
		others = "sl local_address rem_address st\n0: 00000000:63DD 00000000:0000 0A\n1: 0100007F:9000 0100007F:63DD 01\n"
		ada    = "2: 0500000A:63DD 0600000A:9001 01\n"
		bob    = "3: 0000000000000000FFFF00000500000A:63DD 0000000000000000FFFF00000600000A:9002 01\n"
	)
	var counter peerCounter
	for i, step := range []struct {
		table string
		want  int
	}{{ada, 1}, {ada + bob, 1}, {ada + bob, 2}, {"", 0}} {
		if got := counter.count(others+step.table, 25565); got != step.want {
			t.Errorf("step %d: got %d, want %d", i, got, step.want)
		}
	}
}
