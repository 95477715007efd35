// SPDX-License-Identifier: Apache-2.0

package main

// A subject is something that another project publishes, and whose version this tree names.
type subject struct {
	name string
	// file holds our version.
	file string
	// steps say how to update. They may contain {file}, {ours} and {theirs}.
	steps []string
}

var (
	minecraft = subject{"Minecraft", "internal/minecraft/protocol/protocols.json", []string{
		`Follow "Add a Minecraft version" in docs/development/code-map.md for {theirs}.`,
		"Get each row from kubectl spawnery add-version, and append it to {file}.",
		"If a row already has the release's protocol number, add the name to that row's versions instead.",
		"Run: make bundle docs test test-peers",
	}}
	paper = subject{"Paper", "internal/itzg/releases.go", []string{
		`If no row lists {theirs}, first follow "Add a Minecraft version" in docs/development/code-map.md.`,
		"Set NewestStablePaper to {theirs} in {file}.",
		"Update the samples and the manual. To find the places, run: git grep -nwF {ours} README.md config/samples docs examples",
		"Run: make bundle docs test",
	}}
	image = subject{"itzg/minecraft-server", "internal/itzg/releases.go", []string{
		"Compare internal/itzg with the changes from {ours} to {theirs} in the repository itzg/docker-minecraft-server.",
		"Set ImageRelease to {theirs} in {file}.",
		"Update the tags. To find them, run: git grep -nF {ours}-java -- ':!bundles' ':!catalog'",
		"Record what you compared in docs/reference/compatibility.md. If the release fixes a vulnerability, tell users in CHANGELOG.md.",
		"Run: make bundle docs test",
	}}
	restic = subject{"restic", "internal/manager/podspec/run.go", []string{
		"Compare internal/backup/restic with the changes from v{ours} to v{theirs} in the repository restic/restic.",
		"Set the tag of DefaultResticImage to {theirs} in {file}.",
		"Put the digest of that tag's index into config/manifests/platform.yaml.",
		"Set the version that the tests use: go get -C tools/restic github.com/restic/restic@v{theirs}",
		"Update the golden files and the manual. To find the places, run: git grep -nF {ours} internal/manager/podspec docs",
		"Run: make bundle docs test test-restic",
	}}
)
