// SPDX-License-Identifier: Apache-2.0

// Command reference-docs generates the pages in docs/reference for permissions, conditions, events,
// metrics, player messages, the server lifecycle and the kubectl plugin, and the table in safeguards.md.
//
//	reference-docs docs/reference
package main

import (
	"errors"
	"fmt"
	"os"
	"path/filepath"
)

func main() {
	all, err := pages(os.Args[1])
	for name, page := range all {
		err = errors.Join(err, os.WriteFile(filepath.Join(os.Args[1], name), []byte(page), 0o644))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "reference-docs:", err)
		os.Exit(1)
	}
}

// pages returns the content of each page by its path from the directory.
func pages(directory string) (map[string]string, error) {
	const safeguards = "../concepts/safeguards.md"
	metricsText, metricsErr := metricsPage()
	safeguardsText, err := safeguardsPage(filepath.Join(directory, safeguards))
	if err := errors.Join(metricsErr, err); err != nil {
		return nil, err
	}
	return map[string]string{
		safeguards:            safeguardsText,
		"permissions.md":      permissionsPage(),
		"user-roles.md":       userRolesPage(),
		"conditions.md":       conditionsPage(),
		"metrics.md":          metricsText,
		"cli.md":              cliPage(),
		"events.md":           eventsPage(),
		"messages.md":         messagesPage(),
		"server-lifecycle.md": lifecyclePage(),
	}, nil
}
