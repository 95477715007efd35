// SPDX-License-Identifier: Apache-2.0

package auth

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	authenticationv1 "k8s.io/api/authentication/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/client-go/kubernetes/fake"
	clienttesting "k8s.io/client-go/testing"
	clocktesting "k8s.io/utils/clock/testing"
)

func validStatus() authenticationv1.TokenReviewStatus {
	return authenticationv1.TokenReviewStatus{
		Authenticated: true,
		Audiences:     []string{Audience},
		User: authenticationv1.UserInfo{
			Username: "system:serviceaccount:minecraft:spawnery-server",
			Extra: map[string]authenticationv1.ExtraValue{
				podNameExtra: {"lobby-a"},
				podUIDExtra:  {"1234"},
			},
		},
	}
}

const podAddress = "192.0.2.1"

// fakeAPI is a fake API server that responds to TokenReviews and counts them.
type fakeAPI struct {
	reviews atomic.Int32
	respond func(token string) (authenticationv1.TokenReviewStatus, error)
}

func newAuthenticator(t *testing.T, a *fakeAPI, clk *clocktesting.FakeClock) *Authenticator {
	t.Helper()
	clientset := fake.NewClientset()
	clientset.PrependReactor("create", "tokenreviews", func(action clienttesting.Action) (bool, runtime.Object, error) {
		create, ok := action.(clienttesting.CreateAction)
		if !ok {
			t.Errorf("unexpected %T", action)
			return false, nil, nil
		}
		review, ok := create.GetObject().DeepCopyObject().(*authenticationv1.TokenReview)
		if !ok || !cmp.Equal(review.Spec.Audiences, []string{Audience}) {
			t.Errorf("unexpected review %v", create.GetObject())
		}
		a.reviews.Add(1)
		status, err := a.respond(review.Spec.Token)
		review.Status = status
		return true, review, err
	})
	return New(Config{Reviews: clientset.AuthenticationV1().TokenReviews(), Clock: clk, ReviewsPerSecond: 1, ReviewBurst: 5})
}

func TestOnlyPodBoundTokensOfKnownAccountsAreAccepted(t *testing.T) {
	tests := map[string]struct {
		change func(*authenticationv1.TokenReviewStatus)
		want   Identity
	}{
		"a server's token": {
			change: func(*authenticationv1.TokenReviewStatus) {},
			want:   Identity{Role: RoleServer, Namespace: "minecraft", Pod: "lobby-a", UID: "1234"},
		},
		"a proxy's token": {
			change: func(s *authenticationv1.TokenReviewStatus) {
				s.User.Username = "system:serviceaccount:minecraft:spawnery-proxy"
			},
			want: Identity{Role: RoleProxy, Namespace: "minecraft", Pod: "lobby-a", UID: "1234"},
		},
		"the token of a server with a chosen account": {
			change: func(s *authenticationv1.TokenReviewStatus) {
				s.User.Username = "system:serviceaccount:minecraft:spawnery-game-maps"
			},
			want: Identity{Role: RoleServer, Namespace: "minecraft", Pod: "lobby-a", UID: "1234"},
		},
		"an unknown token":             {change: func(s *authenticationv1.TokenReviewStatus) { s.Authenticated = false }},
		"a token with an error":        {change: func(s *authenticationv1.TokenReviewStatus) { s.Error = "expired" }},
		"a token for another audience": {change: func(s *authenticationv1.TokenReviewStatus) { s.Audiences = []string{"https://kubernetes.default.svc"} }},
		"another account": {change: func(s *authenticationv1.TokenReviewStatus) {
			s.User.Username = "system:serviceaccount:minecraft:default"
		}},
		"a user's token":                 {change: func(s *authenticationv1.TokenReviewStatus) { s.User.Username = "spawnery-server" }},
		"an account without a namespace": {change: func(s *authenticationv1.TokenReviewStatus) { s.User.Username = "system:serviceaccount:spawnery-server" }},
		"a token without a pod":          {change: func(s *authenticationv1.TokenReviewStatus) { s.User.Extra = nil }},
		"a token with two pod UIDs": {change: func(s *authenticationv1.TokenReviewStatus) {
			s.User.Extra[podUIDExtra] = authenticationv1.ExtraValue{"1", "2"}
		}},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			a := &fakeAPI{respond: func(string) (authenticationv1.TokenReviewStatus, error) {
				status := validStatus()
				test.change(&status)
				return status, nil
			}}
			got, err := newAuthenticator(t, a, clocktesting.NewFakeClock(time.Now())).Authenticate(t.Context(), "token", podAddress)
			if diff := cmp.Diff(test.want, got); diff != "" {
				t.Errorf("identity (-want +got):\n%s", diff)
			}
			if refused := test.want == (Identity{}); refused != errors.Is(err, ErrRejected) {
				t.Errorf("error = %v, want ErrRefused only for an invalid token", err)
			}
		})
	}
}

func TestResultsAreCachedUntilTTL(t *testing.T) {
	tests := map[string]struct {
		status authenticationv1.TokenReviewStatus
		ttl    time.Duration
	}{
		"a valid token":    {status: validStatus(), ttl: time.Minute},
		"an invalid token": {status: authenticationv1.TokenReviewStatus{}, ttl: 10 * time.Second},
	}
	for name, test := range tests {
		t.Run(name, func(t *testing.T) {
			a := &fakeAPI{respond: func(string) (authenticationv1.TokenReviewStatus, error) { return test.status, nil }}
			clk := clocktesting.NewFakeClock(time.Now())
			authenticator := newAuthenticator(t, a, clk)
			authenticateTwice := func(want int32) {
				t.Helper()
				first, err := authenticator.Authenticate(t.Context(), "token", podAddress)
				if again, err2 := authenticator.Authenticate(t.Context(), "token", podAddress); again != first || !errors.Is(err2, err) {
					t.Errorf("second result = %v, %v, want %v, %v", again, err2, first, err)
				}
				if got := a.reviews.Load(); got != want {
					t.Errorf("reviews = %d, want %d", got, want)
				}
			}
			authenticateTwice(1)
			clk.Step(test.ttl - time.Millisecond)
			authenticateTwice(1)
			clk.Step(time.Millisecond)
			authenticateTwice(2)
		})
	}
}

func TestAPIErrorsAreNotCached(t *testing.T) {
	fails := true
	a := &fakeAPI{respond: func(string) (authenticationv1.TokenReviewStatus, error) {
		if fails {
			return authenticationv1.TokenReviewStatus{}, errors.New("no leader in etcd")
		}
		return validStatus(), nil
	}}
	authenticator := newAuthenticator(t, a, clocktesting.NewFakeClock(time.Now()))
	if _, err := authenticator.Authenticate(t.Context(), "token", podAddress); !errors.Is(err, ErrBusy) {
		t.Errorf("error = %v, want ErrBusy", err)
	}
	fails = false
	if _, err := authenticator.Authenticate(t.Context(), "token", podAddress); err != nil {
		t.Errorf("error = %v, want nil", err)
	}
}

func TestConcurrentCallsShareOneReview(t *testing.T) {
	release := make(chan struct{})
	a := &fakeAPI{respond: func(string) (authenticationv1.TokenReviewStatus, error) {
		<-release
		return validStatus(), nil
	}}
	authenticator := newAuthenticator(t, a, clocktesting.NewFakeClock(time.Now()))
	canceled, cancel := context.WithCancel(t.Context())
	var callers sync.WaitGroup
	callers.Go(func() {
		if _, err := authenticator.Authenticate(canceled, "token", podAddress); !errors.Is(err, ErrBusy) {
			t.Errorf("canceled caller: error = %v, want ErrBusy", err)
		}
	})
	for a.reviews.Load() == 0 {
		time.Sleep(time.Millisecond)
	}
	cancel()
	for range 50 {
		callers.Go(func() {
			if _, err := authenticator.Authenticate(t.Context(), "token", podAddress); err != nil {
				t.Errorf("other caller: error = %v, want nil", err)
			}
		})
	}
	close(release)
	callers.Wait()
	if got := a.reviews.Load(); got != 1 {
		t.Errorf("reviews = %d, want 1", got)
	}
}

func TestOnlyUncachedTokensAreRateLimited(t *testing.T) {
	a := &fakeAPI{respond: func(string) (authenticationv1.TokenReviewStatus, error) { return validStatus(), nil }}
	clk := clocktesting.NewFakeClock(time.Now())
	authenticator := newAuthenticator(t, a, clk)
	for _, token := range []string{"1", "2", "3", "4", "5"} {
		if _, err := authenticator.Authenticate(t.Context(), token, podAddress); err != nil {
			t.Fatalf("token %s: %v", token, err)
		}
	}
	if _, err := authenticator.Authenticate(t.Context(), "6", podAddress); !errors.Is(err, ErrBusy) {
		t.Errorf("token above the limit: error = %v, want ErrBusy", err)
	}
	if _, err := authenticator.Authenticate(t.Context(), "1", podAddress); err != nil {
		t.Errorf("cached token: error = %v, want nil", err)
	}
	clk.Step(time.Second)
	if _, err := authenticator.Authenticate(t.Context(), "6", podAddress); err != nil {
		t.Errorf("one second later: error = %v, want nil", err)
	}
}

func TestInvalidTokenLengthSkipsReview(t *testing.T) {
	a := &fakeAPI{respond: func(string) (authenticationv1.TokenReviewStatus, error) { return validStatus(), nil }}
	authenticator := newAuthenticator(t, a, clocktesting.NewFakeClock(time.Now()))
	for _, token := range []string{"", string(make([]byte, maxTokenLength+1))} {
		if _, err := authenticator.Authenticate(t.Context(), token, podAddress); !errors.Is(err, ErrRejected) {
			t.Errorf("token of %d bytes: error = %v, want ErrRefused", len(token), err)
		}
	}
	if got := a.reviews.Load(); got != 0 {
		t.Errorf("reviews = %d, want 0", got)
	}
}

func TestInvalidTokensLeaveReviewsForOtherAddresses(t *testing.T) {
	a := &fakeAPI{respond: func(token string) (authenticationv1.TokenReviewStatus, error) {
		if strings.HasPrefix(token, "valid") {
			return validStatus(), nil
		}
		return authenticationv1.TokenReviewStatus{}, nil
	}}
	clk := clocktesting.NewFakeClock(time.Now())
	authenticator := newAuthenticator(t, a, clk)
	authenticator.budget = newReviewBudget(10, 200)
	for second := range 30 {
		for i := range 300 {
			if _, err := authenticator.Authenticate(t.Context(), fmt.Sprint("invalid", second, i), fmt.Sprint("198.51.100.", i%2)); err == nil {
				t.Fatal("an invalid token was accepted")
			}
		}
		if _, err := authenticator.Authenticate(t.Context(), fmt.Sprint("valid", second), fmt.Sprint("192.0.2.", second)); err != nil {
			t.Fatalf("after %d seconds of invalid tokens from two other addresses: %v", second, err)
		}
		clk.Step(time.Second)
	}
	if got, limit := a.reviews.Load(), int32(200+10*30); got > limit {
		t.Errorf("reviews = %d, want at most %d", got, limit)
	}
}
