// SPDX-License-Identifier: Apache-2.0

// Command reference-docs generates the pages in docs/reference for permissions, conditions, events,
// metrics, player messages, the server lifecycle and the kubectl plugin.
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
	all, err := pages()
	for name, page := range all {
		err = errors.Join(err, os.WriteFile(filepath.Join(os.Args[1], name), []byte(page), 0o644))
	}
	if err != nil {
		fmt.Fprintln(os.Stderr, "reference-docs:", err)
		os.Exit(1)
	}
}

// pages returns the content of each page by its file name.
func pages() (map[string]string, error) {
	metricsText, err := metricsPage()
	if err != nil {
		return nil, err
	}
	return map[string]string{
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
