// SPDX-License-Identifier: Apache-2.0

// Package status builds conditions and events.
package status
