// SPDX-License-Identifier: Apache-2.0

package observe

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"
)

// Get returns an object, or nil if it does not exist. noun names its kind in an error.
func Get[T any, P interface {
	*T
	client.Object
}](ctx context.Context, reader client.Reader, noun string, key client.ObjectKey, options ...client.GetOption) (*T, error) {
	object := new(T)
	if err := reader.Get(ctx, key, P(object), options...); err != nil {
		return nil, client.IgnoreNotFound(fmt.Errorf("read %s %s: %w", noun, key.Name, err))
	}
	return object, nil
}
