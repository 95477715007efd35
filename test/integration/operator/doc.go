// SPDX-License-Identifier: Apache-2.0

// Package operator tests all controllers and the channel together. The manager runs in the test
// process, as its ServiceAccount, against a real API server. The kubelet and the agents are fakes.
// Several processes run the top-level containers, and each resets its API server between two of them.
//
// The specs with the label "docs" run the commands of the manual with the real kubectl.
package operator
