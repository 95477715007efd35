// SPDX-License-Identifier: Apache-2.0

// Package stored opens the data of every release with today's code. Each release has written its own
// testdata/VERSION.tar.gz on a real node, with the test double as the game:
//
//	objects.json    the objects, claims, pods, Secrets and ConfigMaps of the network's namespace
//	claims/NAME     the directory of each claim; "backups" has the restic repository
//	agent           the run directory of the pod survival-0
//	proxy           the state directory of the proxy
//
// A claim with the name of a Backup holds what the release has restored from that Backup. The network
// and the recorder are in test/packaging/e2eolm. docs/development/release.md says how to add a release.
package stored
