// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"context"
	"fmt"
	"time"

	"github.com/spf13/cobra"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
	"github.com/spawnery/spawnery-operator/internal/manager/plan/ordinals"
	"github.com/spawnery/spawnery-operator/internal/manager/stopcheck"
)

// AddForceFlag adds the flag that overrides CheckStop.
func AddForceFlag(cmd *cobra.Command, force *bool) {
	cmd.Flags().BoolVar(force, "force-stop", false, "stop a world even if that deletes its data or interrupts its upgrade, or if it cannot start again")
}

// ProspectOf reads whether the world of a Server could come back after a stop.
func ProspectOf(ctx context.Context, c client.Client, server *v1alpha1.Server) (ordinals.Prospect, error) {
	return stopcheck.Observer{Client: c, Live: c, Now: time.Now(), Try: func(ctx context.Context, next stopcheck.Replacement) (stopcheck.Problem, error) {
		return tryAsUser(ctx, c, next)
	}}.Observe(ctx, server)
}

// tryAsUser submits the next pod with the user's credentials. Without an answer about the pod, as for a
// user who may not create pods, only the manager's report counts.
func tryAsUser(ctx context.Context, c client.Client, next stopcheck.Replacement) (stopcheck.Problem, error) {
	refusal, err := next.Try(ctx, c, c)
	if err != nil || refusal.Reason == v1alpha1.ReasonPermissionDenied {
		return stopcheck.Problem{}, stopcheck.ErrNoAnswer
	}
	return refusal, nil
}

// TrialError is a refusal that ends by itself.
type TrialError struct{ error }

// CheckStop refuses a command that would lose, damage or strand the world of a Server.
func CheckStop(ctx context.Context, c client.Client, server *v1alpha1.Server, why ordinals.Cause) error {
	if server.DeletionTimestamp != nil {
		return nil
	}
	prospect, err := ProspectOf(ctx, c, server)
	switch obstacle := prospect.Obstacle(why); {
	case obstacle == "":
		return err
	case prospect.Claim == model.ClaimTerminating:
		return fmt.Errorf("%s was not stopped, because %s. %s\nTo stop the server and lose the world, add --force-stop",
			server.Name, obstacle, claims.Rescue(server.Namespace, server.Name))
	case prospect.OffClaim:
		return fmt.Errorf("%s was not stopped, because %s. To copy the world out of the pod, run: kubectl cp -n %s -c server %[1]s:FOLDER world\n"+
			"To stop the server and lose the world in it, add --force-stop", server.Name, obstacle, server.Namespace)
	case obstacle == prospect.Trial.Wait:
		return TrialError{fmt.Errorf("%s was not stopped, because %s. Wait until that has ended.\nTo continue anyway, add --force-stop", server.Name, obstacle)}
	case prospect.Upgrading:
		return fmt.Errorf("%s was not stopped, because %s. Wait until the server is ready.\nTo interrupt the upgrade, add --force-stop", server.Name, obstacle)
	default:
		return fmt.Errorf("%s was not stopped, because it would not be able to start again: %s\nTo continue anyway, add --force-stop", server.Name, obstacle)
	}
}
