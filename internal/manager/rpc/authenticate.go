// SPDX-License-Identifier: Apache-2.0

package rpc

import (
	"context"
	"errors"
	"maps"
	"net"
	"strings"
	"sync"
	"time"

	"golang.org/x/time/rate"
	"google.golang.org/grpc"
	"google.golang.org/grpc/codes"
	"google.golang.org/grpc/metadata"
	"google.golang.org/grpc/peer"
	"google.golang.org/grpc/status"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"

	agentv1alpha1 "github.com/spawnery/spawnery-operator/api/agent/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/rpc/auth"
)

// roles maps each gRPC method to the role that may call it.
var roles = map[string]auth.Role{
	agentv1alpha1.Channel_ServerSession_FullMethodName: auth.RoleServer,
	agentv1alpha1.Channel_ProxySession_FullMethodName:  auth.RoleProxy,
}

type identityKey struct{}

// identifiedStream is a stream whose context holds the caller's identity.
type identifiedStream struct {
	grpc.ServerStream
	ctx context.Context
}

// Context returns the context that holds the caller's identity.
func (s identifiedStream) Context() context.Context { return s.ctx }

func identityFrom(ctx context.Context) auth.Identity {
	identity, _ := ctx.Value(identityKey{}).(auth.Identity)
	return identity
}

// authenticate is a stream interceptor. It admits a stream only if its token has the required role.
func (s *Server) authenticate(service any, stream grpc.ServerStream, info *grpc.StreamServerInfo, handler grpc.StreamHandler) error {
	ctx := stream.Context()
	remote := remoteOf(ctx)
	identity, err := s.cfg.Authenticator.Authenticate(ctx, tokenFrom(ctx), hostOf(remote))
	switch {
	case errors.Is(err, auth.ErrRejected):
		s.limiter.recordRejection(remote)
		return status.Error(codes.Unauthenticated, err.Error())
	case err != nil:
		return status.Error(codes.Unavailable, err.Error())
	}
	s.limiter.markAuthenticated(remote)
	if roles[info.FullMethod] != identity.Role {
		return status.Error(codes.PermissionDenied, "this ServiceAccount is not allowed to open this kind of session")
	}
	if !s.sessionLimiter.allow(identity.UID) {
		return status.Error(codes.ResourceExhausted, "this pod opens sessions too often")
	}
	return handler(service, identifiedStream{ServerStream: stream, ctx: context.WithValue(ctx, identityKey{}, identity)})
}

func tokenFrom(ctx context.Context) string {
	headers, _ := metadata.FromIncomingContext(ctx)
	values := headers.Get("authorization")
	if len(values) != 1 {
		return ""
	}
	token, ok := strings.CutPrefix(values[0], "Bearer ")
	if !ok {
		return ""
	}
	return token
}

func remoteOf(ctx context.Context) net.Addr {
	if from, ok := peer.FromContext(ctx); ok && from.Addr != nil {
		return from.Addr
	}
	return &net.TCPAddr{}
}

// sessionLimiter limits how often each pod may open a session. Otherwise a pod that fails and
// reconnects in a tight loop would keep the manager busy.
type sessionLimiter struct {
	interval time.Duration
	burst    int
	clock    clock.PassiveClock

	mu   sync.Mutex
	pods map[types.UID]*rate.Limiter
}

func newSessionLimiter(limits Limits, clk clock.PassiveClock) *sessionLimiter {
	return &sessionLimiter{
		interval: time.Second / time.Duration(limits.SessionsPerSecond), burst: limits.SessionBurst,
		clock: clk, pods: map[types.UID]*rate.Limiter{},
	}
}

// maxTrackedPods is the number of tracked pods at which idle rate limiters are dropped.
const maxTrackedPods = 4096

func (o *sessionLimiter) allow(pod types.UID) bool {
	o.mu.Lock()
	defer o.mu.Unlock()
	now := o.clock.Now()
	if len(o.pods) >= maxTrackedPods {
		maps.DeleteFunc(o.pods, func(_ types.UID, limiter *rate.Limiter) bool { return limiter.TokensAt(now) >= float64(o.burst) })
	}
	limiter, ok := o.pods[pod]
	if !ok {
		limiter = rate.NewLimiter(rate.Every(o.interval), o.burst)
		o.pods[pod] = limiter
	}
	return limiter.AllowN(now, 1)
}
