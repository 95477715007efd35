// SPDX-License-Identifier: Apache-2.0

// Package sequence runs functions in order, and stops at the first error.
package sequence

import (
	"context"
	"errors"
	"fmt"
)

// Func is one check or one action.
type Func = func(context.Context) error

// Run also stops after Ctrl-C.
func Run(ctx context.Context, all ...Func) error {
	return Each(all, func(run Func) error {
		if ctx.Err() != nil {
			return errors.New("interrupted")
		}
		return run(ctx)
	})
}

// Each calls do for each item.
func Each[T any](items []T, do func(T) error) error {
	for _, item := range items {
		if err := do(item); err != nil {
			return err
		}
	}
	return nil
}

// For returns a Func that calls do for each item.
func For[T any](do func(context.Context, T) error, items ...T) Func {
	return func(ctx context.Context) error { return Each(items, func(item T) error { return do(ctx, item) }) }
}

// Wrapf says what was being done, unless err is nil.
func Wrapf(err error, format string, arguments ...any) error {
	if err == nil {
		return nil
	}
	return fmt.Errorf("%s: %w", fmt.Sprintf(format, arguments...), err)
}
