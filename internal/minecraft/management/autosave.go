// SPDX-License-Identifier: Apache-2.0

package management

import (
	"context"
	"errors"
)

// Autosave reports whether the server saves at least one dimension by itself
// (MinecraftServer.isAutoSave).
func (c *Client) Autosave(ctx context.Context) (bool, error) {
	var on bool
	err := c.call(ctx, MethodAutosave, nil, &on)
	return on, err
}

// EnableAutosave turns autosave on for all dimensions.
func (c *Client) EnableAutosave(ctx context.Context) error { return c.setAutosave(ctx, true) }

// DisableAutosave turns autosave off for all dimensions. A restart of the server turns it on.
func (c *Client) DisableAutosave(ctx context.Context) error { return c.setAutosave(ctx, false) }

// setAutosave checks the response, which is the new state (MinecraftServerSettingsServiceImpl).
func (c *Client) setAutosave(ctx context.Context, want bool) error {
	var got bool
	if err := c.call(ctx, MethodSetAutosave, []bool{want}, &got); err != nil {
		return err
	}
	if got != want {
		return errors.New("the game did not switch autosave")
	}
	return nil
}
