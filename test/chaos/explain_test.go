// SPDX-License-Identifier: Apache-2.0

package main

import (
	"io"
	"os"
	"testing"
	"time"

	"github.com/spawnery/spawnery-operator/internal/minecraft/protocol"
	"github.com/spawnery/spawnery-operator/internal/testing/mctest"
)

func atSecond(second int) time.Time { return time.Unix(int64(1000+second), 0) }

func faultOf(e effect, target string, seconds int) fault {
	return fault{kind: &faultKind{effect: e}, target: target, from: atSecond(0), until: atSecond(seconds)}
}

func kicked(reason string) error { return &mctest.DisconnectError{Reason: protocol.Plain(reason)} }

func TestExplain(t *testing.T) {
	restarting := kicked("The network is restarting. Please join again in a moment.")
	banned := kicked("You are banned from this network.\nReason: " + banReason)
	deleted := map[string]time.Time{"edge-a": atSecond(0)}
	tests := map[string]struct {
		fault     fault
		deletions map[string]time.Time
		second    int
		err       error
		want      cause
	}{
		"the bot's proxy was killed":              {fault: faultOf(killsProxy, "edge-a", 0), second: 1, err: io.EOF, want: proxyKilled},
		"another proxy was killed":                {fault: faultOf(killsProxy, "edge-b", 0), second: 1, err: io.EOF, want: unexplained},
		"the proxy was killed long before":        {fault: faultOf(killsProxy, "edge-a", 0), second: 20, err: io.EOF, want: unexplained},
		"the proxy was killed later":              {fault: faultOf(killsProxy, "edge-a", 0), second: -1, err: io.EOF, want: unexplained},
		"the proxy's node was stopped":            {fault: faultOf(killsNode, "node1", 10), second: 1, err: io.EOF, want: nodeStopped},
		"the client waited for a stopped node":    {fault: faultOf(killsNode, "node1", 10), second: 30, err: os.ErrDeadlineExceeded, want: nodeStopped},
		"the connection closed after the restart": {fault: faultOf(killsNode, "node1", 10), second: 30, err: io.EOF, want: unexplained},
		"the other node was stopped":              {fault: faultOf(killsNode, "node2", 60), second: 1, err: io.EOF, want: unexplained},
		"a long pause of the proxy's node":        {fault: faultOf(freezesNode, "node1", 60), second: 28, err: os.ErrDeadlineExceeded, want: nodePaused},
		"a short pause of the proxy's node":       {fault: faultOf(freezesNode, "node1", 10), second: 11, err: io.EOF, want: unexplained},
		"a harmless fault":                        {fault: faultOf(harmless, "node1", 60), second: 30, err: io.EOF, want: unexplained},
		"a kick during a fault":                   {fault: faultOf(killsNode, "node1", 60), second: 30, err: kicked("No server"), want: unexplained},
		"a kick at the drain deadline":            {deletions: deleted, second: 20, err: restarting, want: drainDeadline},
		"a kick before the drain deadline":        {deletions: deleted, second: 10, err: restarting, want: unexplained},
		"another kick at the drain deadline":      {deletions: deleted, second: 20, err: kicked("No server"), want: unexplained},
		"a shutdown of a pod that still exists":   {second: 20, err: restarting, want: unexplained},
		"the bot was banned":                      {fault: faultOf(bansPlayer, "Bot001", 10), second: 1, err: banned, want: playerBanned},
		"the ban reached the proxy late":          {fault: faultOf(bansPlayer, "Bot001", 10), second: 60, err: banned, want: playerBanned},
		"another bot was banned":                  {fault: faultOf(bansPlayer, "Bot002", 10), second: 1, err: banned, want: unexplained},
		"the bot was banned later":                {fault: faultOf(bansPlayer, "Bot001", 10), second: -1, err: banned, want: unexplained},
		"the ban was lifted long before":          {fault: faultOf(bansPlayer, "Bot001", 10), second: 131, err: banned, want: unexplained},
		"another kick of a banned bot":            {fault: faultOf(bansPlayer, "Bot001", 10), second: 1, err: kicked("No server"), want: unexplained},
		"a banned bot lost its connection":        {fault: faultOf(bansPlayer, "Bot001", 10), second: 1, err: io.EOF, want: unexplained},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			var faults []fault
			if tt.fault.kind != nil {
				faults = []fault{tt.fault}
			}
			d := disconnect{at: atSecond(tt.second), player: "Bot001", proxy: "edge-a", node: "node1", err: tt.err}
			if got := explain(d, faults, tt.deletions); got != tt.want {
				t.Errorf("explain() = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestExplainForPlayerWhoCannotBeMoved(t *testing.T) {
	deleted := map[string]time.Time{"edge-a": atSecond(0)}
	tests := map[string]struct {
		fault     fault
		deletions map[string]time.Time
		second    int
		want      cause
	}{
		"the game was killed":             {fault: faultOf(endsGame, vanillaServer, 0), second: 1, want: gameLost},
		"the game was killed long before": {fault: faultOf(endsGame, vanillaServer, 0), second: 61, want: unexplained},
		"another game was killed":         {fault: faultOf(endsGame, "survival-0", 0), second: 1, want: unexplained},
		"the game's agent was killed":     {fault: faultOf(harmless, vanillaServer, 0), second: 1, want: unexplained},
		"the game's node was stopped":     {fault: faultOf(killsNode, "node2", 10), second: 30, want: gameLost},
		"a long pause of the game's node": {fault: faultOf(freezesNode, "node2", 60), second: 28, want: gameLost},
		"its node was paused briefly":     {fault: faultOf(freezesNode, "node2", 10), second: 28, want: unexplained},
		"the game was evicted":            {fault: faultOf(silencesNode, "node2", 60), second: 50, want: gameLost},
		"the kubelet has just stopped":    {fault: faultOf(silencesNode, "node2", 60), second: 5, want: unexplained},
		"the links were cut":              {fault: faultOf(cutsLinks, "", 60), second: 30, want: gameLost},
		"the bot was banned":              {fault: faultOf(bansPlayer, "Bot001", 10), second: 1, want: playerBanned},
		"the drain deadline passed":       {fault: faultOf(harmless, "", 0), deletions: deleted, second: 20, want: drainDeadline},
		"the drain has just begun":        {fault: faultOf(harmless, "", 0), deletions: deleted, second: 10, want: unexplained},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			d := disconnect{at: atSecond(tt.second), player: "Bot001", proxy: "edge-a", node: "node1", server: vanillaServer, gameNode: "node2", err: io.EOF}
			if got := explain(d, []fault{tt.fault}, tt.deletions); got != tt.want {
				t.Errorf("explain() = %q, want %q", got, tt.want)
			}
		})
	}
}

func TestResultFailsOnUnexplainedDisconnectOrLateRecovery(t *testing.T) {
	tests := map[string]struct {
		result  result
		wantErr bool
	}{
		"a recovery at the limit": {result: result{recoveries: []time.Duration{recoveryLimit}}},
		"a late recovery":         {result: result{recoveries: []time.Duration{recoveryLimit + time.Second, time.Second}}, wantErr: true},
		"no round":                {wantErr: true},
		"a bot in the private world of others": {
			result:  result{recoveries: []time.Duration{time.Second}, crowdCounts: crowdCounts{intrusions: []string{"Bot001 on plots-0"}}},
			wantErr: true,
		},
		"an unexplained disconnect": {
			result:  result{recoveries: []time.Duration{time.Second}, crowdCounts: crowdCounts{disconnects: []disconnect{{err: io.EOF}}}},
			wantErr: true,
		},
	}
	for name, tt := range tests {
		t.Run(name, func(t *testing.T) {
			if err := tt.result.print(io.Discard, 1); (err != nil) != tt.wantErr {
				t.Errorf("print() = %v, want an error: %t", err, tt.wantErr)
			}
		})
	}
}
