// SPDX-License-Identifier: Apache-2.0

package files

import (
	"context"
	"errors"

	"github.com/spawnery/spawnery-operator/internal/cli/files/remote"
	"github.com/spawnery/spawnery-operator/internal/files"
)

var errOldPod = errors.New("the pod runs an older Spawnery release than this kubectl-spawnery plugin, so nothing was copied; " +
	"upgrade the operator")

// dryRun finds a mistake before --restart disturbs players for it.
func (in *invocation) dryRun(ctx context.Context, request files.Request) error {
	if in.target.Server() == "" {
		return nil
	}
	connector := in.connector
	if in.check != nil {
		connector.MinRevision = files.OptionsRevision
	}
	if request.Replaced != "" {
		connector.MinRevision = files.Revision
	}
	session, err := connector.Open(ctx, in.target.Name, remote.Read)
	if err != nil {
		// Some claims can be reached only after the stop.
		return ctx.Err()
	}
	defer session.Close(ctx)
	defer func() { in.shortage = session.Shortage() }()
	request.DryRun = true
	if in.check != nil {
		return in.check(session, request)
	}
	return session.Call(ctx, request, func(stream files.Stream) error { return stream.Receive(&files.Reply{}) })
}

// checkAndChange is change for work that also carries out the dry run.
func (in *invocation) checkAndChange(ctx context.Context, request files.Request, work func(*remote.Session, files.Request) error) error {
	in.check = work
	return in.change(ctx, request, func(s *remote.Session) error { return work(s, request) })
}

// requireRevision fails if the pod would ignore the options of a request.
func requireRevision(ctx context.Context, s *remote.Session) error {
	revision, err := s.Revision(ctx)
	if err == nil && revision < files.OptionsRevision {
		return errOldPod
	}
	return err
}
