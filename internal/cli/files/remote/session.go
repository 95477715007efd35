// SPDX-License-Identifier: Apache-2.0

package remote

import (
	"cmp"
	"context"
	"errors"
	"sync/atomic"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/cli/podexec"
	"github.com/spawnery/spawnery-operator/internal/files"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
	"github.com/spawnery/spawnery-operator/internal/objects/podstatus"
)

const (
	role = "spawnery-admin"
	// renewInterval lets a pod survive two lost renewals.
	renewInterval = files.Lease / 4
)

// Connector opens Sessions.
type Connector struct {
	Client *cluster.Client
	Run    podexec.Runner
	// Note receives sentences for the owner, from any goroutine.
	Note func(string)
	// MinRevision is the files.Revision that a world's agent needs. A files pod stands in for an older one.
	MinRevision int
}

// Session is a container that serves a Target. It may be used concurrently.
type Session struct {
	Connector

	Target *Target
	Place  files.Place

	pod, container string
	// created is nil if the server's agent serves the files.
	created  *corev1.Pod
	shortage atomic.Pointer[files.Shortage]
}

// Shortage returns what a dry run has reported, or nil.
func (s *Session) Shortage() *files.Shortage { return s.shortage.Load() }

// Open connects to what an argument names. The caller must close the Session.
func (c Connector) Open(ctx context.Context, argument string, access Access) (*Session, error) {
	session, err := c.open(ctx, argument, access)
	if errors.Is(err, errServerStarted) {
		return c.open(ctx, argument, access)
	}
	return session, err
}

// With lets work use a Session, and closes it.
func (c Connector) With(ctx context.Context, argument string, access Access, work func(*Session) error) error {
	session, err := c.Open(ctx, argument, access)
	if err != nil {
		return err
	}
	defer session.Close(ctx)
	return work(session)
}

func (c Connector) open(ctx context.Context, argument string, access Access) (*Session, error) {
	t, err := Find(ctx, c.Client, argument)
	if err != nil {
		return nil, err
	}
	if agentRuns(t.inputs.Server) && (access == Read || access == ReadStill && t.isBeingDeleted() && podstatus.Ready(t.inputs.Server)) {
		s := &Session{Connector: c, Target: t, Place: t.placeInAgent(), pod: t.Server(), container: naming.ContainerAgent}
		// The agent of an earlier release fails, and a world then gets a pod.
		if revision, err := s.Revision(ctx); err == nil && revision >= c.MinRevision || t.IsEphemeral() {
			return s, err
		}
	}
	if err := t.Check(access); err != nil {
		return nil, err
	}
	pod, err := c.startPod(ctx, t, access)
	if err != nil {
		return nil, cluster.NameRole(err, role)
	}
	return c.sessionIn(pod, t, access), nil
}

func (c Connector) sessionIn(pod *corev1.Pod, t *Target, access Access) *Session {
	return &Session{Connector: c, Target: t, Place: t.place(access), pod: pod.Name, container: naming.ContainerFiles, created: pod}
}

// Close ends the Session's pod.
func (s *Session) Close(ctx context.Context) {
	if s.created != nil {
		s.deletePod(ctx, s.created)
	}
}

// IsCurrent reports whether the Session still answers, and no game has started or stopped since it began.
func (s *Session) IsCurrent(ctx context.Context) bool {
	now, err := Find(ctx, s.Client, s.Target.Name)
	none := &corev1.Pod{}
	return err == nil && now.mount == s.Target.mount &&
		cmp.Or(now.inputs.Server, none).UID == cmp.Or(s.Target.inputs.Server, none).UID && s.ping(ctx) == nil
}

// Call sends a request, and lets talk carry on from there. It keeps the pod alive meanwhile.
func (s *Session) Call(ctx context.Context, request files.Request, talk func(files.Stream) error) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	go s.KeepAlive(ctx)
	err := s.exchange(ctx, request, talk)
	if err != nil && request.Operation == files.Export && s.Target.isBeingDeleted() {
		return s.Target.withRescue(err)
	}
	return err
}

// List carries out a request of files.List, and passes on each entry as it arrives.
func (s *Session) List(ctx context.Context, request files.Request, visit func(files.Entry) error) error {
	return s.Call(ctx, request, func(stream files.Stream) error {
		for {
			var reply files.Reply
			if err := stream.Receive(&reply); err != nil || len(reply.Entries) == 0 {
				return err
			}
			for _, entry := range reply.Entries {
				if err := visit(entry); err != nil {
					return err
				}
			}
		}
	})
}

// KeepAlive renews the lease of the Session's pod until ctx ends.
func (s *Session) KeepAlive(ctx context.Context) {
	if s.created == nil {
		return
	}
	ticker := time.NewTicker(renewInterval)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			// If this keeps failing, the pod ends, and the call reports that.
			_ = s.ping(ctx)
		}
	}
}

func (s *Session) ping(ctx context.Context) error {
	_, err := s.Revision(ctx)
	return err
}

// Revision asks the pod for its files.Revision.
func (s *Session) Revision(ctx context.Context) (int, error) {
	ctx, cancel := context.WithTimeout(ctx, renewInterval)
	defer cancel()
	var reply files.Reply
	err := s.exchange(ctx, files.Request{Operation: files.Ping}, func(stream files.Stream) error { return stream.Receive(&reply) })
	return reply.Revision, err
}
