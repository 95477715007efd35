// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"context"
	"time"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
)

// replaceInterval is well below the five minutes after which the manager deletes a files pod that has not started.
const replaceInterval = 2 * time.Minute

// OpenAfter opens a Session that has a world to itself. It creates the pod before it calls stop, so that
// no game starts in between, and a pod that the cluster refuses disturbs no player.
func (c Connector) OpenAfter(ctx context.Context, argument string, stop func() error) (*Session, error) {
	t, err := Find(ctx, c.Client, argument)
	if err != nil {
		return nil, err
	}
	t.inputs.After, t.inputs.Server = t.inputs.Server, nil
	if err := t.Check(Write); err != nil {
		return nil, err
	}
	pod, err := c.createPod(ctx, t, Write)
	if err != nil {
		return nil, cluster.NameRole(err, role)
	}
	s := c.sessionIn(pod, t, Write)
	if err = s.holdDuring(ctx, stop); err == nil {
		err = c.awaitPod(ctx, t, s.pod, Write)
	}
	if err != nil {
		s.Close(ctx)
		return nil, err
	}
	return s, nil
}

// holdDuring keeps the claim held during a long drain. The lease of a pod that has not started cannot be
// renewed, so the pod is replaced.
func (s *Session) holdDuring(ctx context.Context, stop func() error) error {
	stopped := make(chan error, 1)
	go func() { stopped <- stop() }()
	for {
		select {
		case err := <-stopped:
			return err
		case <-time.After(replaceInterval):
			// If this keeps failing, the old pod is deleted, and awaitPod reports that.
			if next, err := s.createPod(ctx, s.Target, Write); err == nil {
				s.Close(ctx)
				s.pod, s.created = next.Name, next
			}
		}
	}
}
