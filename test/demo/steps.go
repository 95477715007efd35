// SPDX-License-Identifier: Apache-2.0

package main

import "context"

// step is one part of the demo.
type step struct {
	title string
	// run performs the step, waits for its effect and returns a one-sentence summary.
	run func(ctx context.Context, d *demo) (string, error)
	// debugCommands lists kubectl commands that help to find the cause when the step fails.
	debugCommands []string
}

// Names from the demo's manifests.
const (
	edge     = "edge"
	hub      = "hub"
	survival = "survival"

	worldServer = "survival-0"
)

// firstSteps end with the first player on a server.
var firstSteps = []step{
	{
		title: "Connect to the cluster", run: connect,
		debugCommands: []string{"get nodes", "get pods -A"},
	},
	{
		title: "Load the images", run: loadImages,
		debugCommands: []string{"get nodes -o yaml"},
	},
	{
		title: "Install Spawnery", run: install,
		debugCommands: []string{"describe pods -n spawnery-system"},
	},
	{
		title: "Create a network", run: applyNetwork,
		debugCommands: []string{"describe servergroup,proxygroup,server -n minecraft", "describe pods -n minecraft"},
	},
	{
		title: "Connect the first player", run: connectFirstPlayer,
		debugCommands: []string{"logs -n minecraft -l spawnery.cloud/role=proxy"},
	},
}

var laterSteps = []step{
	{
		title: "Scale up when seats run short", run: scaleUp,
		debugCommands: []string{"describe servergroup hub -n minecraft", "logs -n minecraft -l spawnery.cloud/role=proxy"},
	},
	{
		title: "Add servers with a ScaleBoost", run: applyBoost,
		debugCommands: []string{"get boosts -n minecraft -o yaml", "describe servergroup hub -n minecraft"},
	},
	{
		title: "Delete a server that has players", run: deleteServer,
		debugCommands: []string{"describe server -n minecraft", "logs -n minecraft -l spawnery.cloud/role=proxy"},
	},
	{
		title: "Run /cloud list", run: runCloudList,
		debugCommands: []string{"get network production -n minecraft -o yaml", "logs -n minecraft -l spawnery.cloud/role=proxy"},
	},
	{
		title: "Delete the manager's pod", run: deleteManagerPod,
		debugCommands: []string{"get lease -n spawnery-system -o yaml", "describe pods -n spawnery-system"},
	},
	{
		title: "Keep a world without its server", run: keepWorld,
		debugCommands: []string{"describe server survival-0 -n minecraft", "get pvc,pv -n minecraft", "logs -n minecraft survival-0 --all-containers"},
	},
	{
		title: "Scale down when players leave", run: scaleDown,
		debugCommands: []string{"describe servergroup hub -n minecraft"},
	},
	{
		title: "Use the kubectl plugin", run: usePlugin,
		debugCommands: []string{"describe server,mcbackup -n minecraft", "logs -n minecraft survival-0 --all-containers"},
	},
}
