// SPDX-License-Identifier: Apache-2.0

package lifecycle

import (
	"context"
	"fmt"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
)

// stops names the worlds that a command stops. An empty server stands for all worlds of the group.
type stops struct{ group, server string }

func stopOf(server *v1alpha1.Server) stops {
	if server.Spec.Ordinal == nil {
		return stops{}
	}
	return stops{server.Spec.GroupRef.Name, server.Name}
}

// expectSaved runs a command that stops worlds, and fails if a game has ended without saving meanwhile. The
// manager records that before it lets the Server go.
func (o *operation) expectSaved(ctx context.Context, of stops, command func() error) error {
	if of.group == "" || !o.Wait {
		return command()
	}
	before, err := o.readGroup(ctx, of.group)
	if apierrors.IsNotFound(err) {
		// A server can outlive its group, and then nothing is recorded.
		return command()
	} else if err != nil {
		return err
	}
	if err := command(); err != nil {
		return err
	}
	after, err := o.readGroup(ctx, of.group)
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	for _, crash := range after.Status.RecentCrashes {
		if crashes.IsUnsavedStop(crash) && (of.server == "" || crash.Server == of.server) && crashes.Index(before.Status.RecentCrashes, crash) < 0 {
			return fmt.Errorf("%s. %s For details: %s", crashes.Describe(crash), crashes.Remedy(crash.Cause, after), cluster.Hint(o.Cmd, "why", of.group))
		}
	}
	return nil
}
