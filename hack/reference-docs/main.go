// SPDX-License-Identifier: Apache-2.0

// Command reference-docs generates the pages in docs/reference for permissions, conditions, events,
// metrics, player messages, the server lifecycle and the kubectl plugin.
//
//	reference-docs docs/reference
package main

import (
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	metricsText, err := metricsPage()
	if err != nil {
		fmt.Fprintln(os.Stderr, "reference-docs:", err)
		os.Exit(1)
	}
	for name, page := range map[string]string{
		"permissions.md":      permissionsPage(),
		"user-roles.md":       userRolesPage(),
		"conditions.md":       conditionsPage(),
		"metrics.md":          metricsText,
		"cli.md":              cliPage(),
		"events.md":           eventsPage(),
		"messages.md":         messagesPage(),
		"server-lifecycle.md": lifecyclePage(),
	} {
		if err := os.WriteFile(filepath.Join(os.Args[1], name), []byte(page), 0o644); err != nil {
			fmt.Fprintln(os.Stderr, "reference-docs:", err)
			os.Exit(1)
		}
	}
}
