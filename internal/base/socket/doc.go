// SPDX-License-Identifier: Apache-2.0

// Package socket makes TCP connections cheaper for a program that is idle between small messages.
package socket
