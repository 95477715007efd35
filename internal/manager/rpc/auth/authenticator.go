// SPDX-License-Identifier: Apache-2.0

// Package auth identifies a calling pod and its role from a pod-bound ServiceAccount token. It
// trusts no other information about the caller.
package auth

import (
	"context"
	"crypto/sha256"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/singleflight"
	authenticationv1 "k8s.io/api/authentication/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/clock"
	"k8s.io/utils/lru"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

const (
	// Audience is the audience that a token must have.
	Audience = "spawnery-operator"
	// ServerAccount is the ServiceAccount of server pods, unless their group chooses another.
	ServerAccount = "spawnery-server"
	// ProxyAccount is the ServiceAccount of proxy pods in every namespace.
	ProxyAccount = "spawnery-proxy"

	acceptedTTL          = time.Minute
	rejectedTTL          = 10 * time.Second
	reviewTimeout        = 10 * time.Second
	acceptedCacheSize    = 16384
	rejectedCacheSize    = 4096
	maxTokenLength       = 16 << 10
	maxConcurrentReviews = 32
	accountPrefix        = "system:serviceaccount:"
	podNameExtra         = "authentication.kubernetes.io/pod-name"
	podUIDExtra          = "authentication.kubernetes.io/pod-uid"
)

var (
	// ErrRejected means that the token is not valid for the channel. This result is cached for a
	// short time.
	ErrRejected = errors.New("the token was rejected")
	// ErrBusy means that the token could not be reviewed. The caller may retry.
	ErrBusy = errors.New("the token cannot be reviewed right now")
)

// Role determines which kind of session a pod may open.
type Role int

const (
	// RoleServer is the agent of a game server.
	RoleServer Role = iota + 1
	// RoleProxy is a proxy.
	RoleProxy
)

// Identity is the pod that a token belongs to.
type Identity struct {
	Role      Role
	Namespace string
	Pod       string
	UID       types.UID
}

// TokenReviewClient is the part of the Kubernetes TokenReview client that this package uses. The
// client should have no rate limit, because a limit would cause delays when many pods reconnect.
type TokenReviewClient interface {
	Create(ctx context.Context, review *authenticationv1.TokenReview, opts metav1.CreateOptions) (*authenticationv1.TokenReview, error)
}

// Config configures an Authenticator.
type Config struct {
	Reviews TokenReviewClient
	Clock   clock.PassiveClock
	// Namespaces lists the namespaces whose pods are accepted. If it is empty, all are.
	Namespaces []string
	// ReviewsPerSecond and ReviewBurst limit the TokenReviews sent to the API server. The defaults are
	// 200 and 4096, so that all pods can connect at once.
	ReviewsPerSecond float64
	ReviewBurst      int
}

// Authenticator validates tokens. It is safe for concurrent use.
type Authenticator struct {
	reviews  TokenReviewClient
	clock    clock.PassiveClock
	accepted *lru.Cache
	rejected *lru.Cache
	flights  singleflight.Group
	budget   *reviewBudget
	slots    chan struct{}

	namespaces []string
}

// reviewResult is the result of a review and its expiry in the cache.
type reviewResult struct {
	identity  Identity
	err       error
	expiresAt time.Time
}

// New returns an authenticator with empty caches.
func New(cfg Config) *Authenticator {
	if cfg.ReviewsPerSecond == 0 {
		cfg.ReviewsPerSecond, cfg.ReviewBurst = 200, 4096
	}
	return &Authenticator{
		reviews:  cfg.Reviews,
		clock:    cfg.Clock,
		accepted: lru.New(acceptedCacheSize),
		rejected: lru.New(rejectedCacheSize),
		budget:   newReviewBudget(cfg.ReviewsPerSecond, cfg.ReviewBurst),
		slots:    make(chan struct{}, maxConcurrentReviews),

		namespaces: cfg.Namespaces,
	}
}

// Authenticate returns the identity that a token belongs to. Errors wrap ErrRejected or ErrBusy. An
// accepted token is cached for a minute and a rejected token for ten seconds. Concurrent calls with
// the same token share one review, which counts against the budget of the caller's address.
func (a *Authenticator) Authenticate(ctx context.Context, token, address string) (Identity, error) {
	if token == "" || len(token) > maxTokenLength {
		return Identity{}, fmt.Errorf("%w: it has %d bytes", ErrRejected, len(token))
	}
	key := sha256.Sum256([]byte(token))
	if result, ok := a.cached(key); ok {
		return result.identity, result.err
	}
	// The review is shared, so it must continue if the first caller cancels.
	shared := context.WithoutCancel(ctx)
	results := a.flights.DoChan(string(key[:]), func() (any, error) {
		outcome := a.review(shared, key, token, address)
		return outcome, nil
	})
	select {
	case <-ctx.Done():
		return Identity{}, fmt.Errorf("%w: %w", ErrBusy, context.Cause(ctx))
	case outcome := <-results:
		result, ok := outcome.Val.(reviewResult)
		if !ok {
			return Identity{}, fmt.Errorf("%w: the review returned no result", ErrBusy)
		}
		return result.identity, result.err
	}
}

func (a *Authenticator) cached(key [sha256.Size]byte) (reviewResult, bool) {
	for _, cache := range []*lru.Cache{a.accepted, a.rejected} {
		if found, ok := cache.Get(key); ok {
			if result, ok := found.(reviewResult); ok && a.clock.Now().Before(result.expiresAt) {
				return result, true
			}
			cache.Remove(key)
		}
	}
	return reviewResult{}, false
}

// review sends a TokenReview and caches the result. A failed API call is not cached.
func (a *Authenticator) review(ctx context.Context, key [sha256.Size]byte, token, address string) reviewResult {
	// Another review of this token may have finished since the caller checked the cache.
	if result, ok := a.cached(key); ok {
		return result
	}
	now := a.clock.Now()
	if !a.budget.take(now, address) {
		return reviewResult{err: fmt.Errorf("%w: too many new tokens", ErrBusy)}
	}
	ctx, cancel := context.WithTimeout(ctx, reviewTimeout)
	defer cancel()
	select {
	case a.slots <- struct{}{}:
		defer func() { <-a.slots }()
	case <-ctx.Done():
		return reviewResult{err: fmt.Errorf("%w: too many reviews are in progress", ErrBusy)}
	}
	review := &authenticationv1.TokenReview{Spec: authenticationv1.TokenReviewSpec{Token: token, Audiences: []string{Audience}}}
	response, err := a.reviews.Create(ctx, review, metav1.CreateOptions{})
	if err != nil {
		return reviewResult{err: fmt.Errorf("%w: creating a TokenReview: %w", ErrBusy, err)}
	}
	identity, err := identityFromStatus(response.Status)
	if err == nil && len(a.namespaces) > 0 && !slices.Contains(a.namespaces, identity.Namespace) {
		err = fmt.Errorf("this manager does not watch namespace %s", identity.Namespace)
	}
	if err != nil {
		result := reviewResult{err: fmt.Errorf("%w: %w", ErrRejected, err), expiresAt: now.Add(rejectedTTL)}
		a.rejected.Add(key, result)
		return result
	}
	result := reviewResult{identity: identity, expiresAt: now.Add(acceptedTTL)}
	a.accepted.Add(key, result)
	return result
}

// identityFromStatus extracts the identity from the status of a TokenReview.
func identityFromStatus(status authenticationv1.TokenReviewStatus) (Identity, error) {
	switch {
	case status.Error != "":
		return Identity{}, errors.New(status.Error)
	case !status.Authenticated:
		return Identity{}, errors.New("the API server did not authenticate the token")
	case !slices.Contains(status.Audiences, Audience):
		return Identity{}, fmt.Errorf("its audiences do not include %s", Audience)
	}
	account, ok := strings.CutPrefix(status.User.Username, accountPrefix)
	namespace, name, hasName := strings.Cut(account, ":")
	if !ok || !hasName {
		return Identity{}, errors.New("the token does not belong to a ServiceAccount")
	}
	identity := Identity{Namespace: namespace}
	switch {
	// The game of a pod with such an account has a token too, but not for this audience.
	case name == ServerAccount, strings.HasPrefix(name, v1alpha1.GameAccountPrefix):
		identity.Role = RoleServer
	case name == ProxyAccount:
		identity.Role = RoleProxy
	default:
		return Identity{}, fmt.Errorf("ServiceAccount %s may not use the channel", name)
	}
	pod, uid := status.User.Extra[podNameExtra], status.User.Extra[podUIDExtra]
	if len(pod) != 1 || len(uid) != 1 || pod[0] == "" || uid[0] == "" {
		return Identity{}, errors.New("the token is not bound to a pod")
	}
	identity.Pod, identity.UID = pod[0], types.UID(uid[0])
	return identity, nil
}
