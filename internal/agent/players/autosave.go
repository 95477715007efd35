// SPDX-License-Identifier: Apache-2.0

package players

import "context"

// DisableAutosave turns autosave off, and reports whether it was on.
func (w *Watcher) DisableAutosave(ctx context.Context) (bool, error) {
	client := w.managementClient()
	if client == nil {
		return false, ErrNoManagement
	}
	// The game logs each change, also one that changes nothing.
	if on, err := client.Autosave(ctx); err != nil || !on {
		return false, err
	}
	return true, client.DisableAutosave(ctx)
}

// EnableAutosave turns autosave on.
func (w *Watcher) EnableAutosave(ctx context.Context) error {
	client := w.managementClient()
	if client == nil {
		return ErrNoManagement
	}
	return client.EnableAutosave(ctx)
}
