// SPDX-License-Identifier: Apache-2.0

// Package starts checks that the manager and the agent agree about the start of a world. Its test makes random
// edits, builds the real pod, and runs the real prepare container on a directory.
package starts
