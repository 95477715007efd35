// SPDX-License-Identifier: Apache-2.0

package leaderrestart

import (
	"context"
	"errors"
	"fmt"
	"net"
	"net/http"
	"os"
	"strings"
	"syscall"
	"time"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	utilnet "k8s.io/apimachinery/pkg/util/net"
	coordinationv1 "k8s.io/client-go/kubernetes/typed/coordination/v1"
	"k8s.io/utils/clock"
	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/spawnery/spawnery-operator/internal/base/waiting"
)

const (
	requestTimeout = 10 * time.Second
	retryDelay     = time.Second
)

// IsDue reports whether a manager that has ended with err should call Exec. A former leader must do so at
// once. After a start that met an outage, IsDue first waits, so that restarts cannot spin.
func IsDue(ctx context.Context, err error, clk clock.Clock) bool {
	if err == nil || ctx.Err() != nil {
		return false
	}
	// sigs.k8s.io/controller-runtime v0.25.2 has no type for this error. The fence uses the same words.
	return strings.Contains(err.Error(), "leader election lost") || isOutage(err) && waiting.Sleep(ctx, clk, retryDelay) == nil
}

// Exec replaces the process with a new manager. Like an exit, that ends every goroutine and connection
// at once, so nothing that the old leader had decided is sent later. It returns only if it fails.
func Exec() error {
	program, err := os.Executable()
	if err == nil {
		err = syscall.Exec(program, os.Args, os.Environ())
	}
	return fmt.Errorf("restarting in place: %w", err)
}

// isOutage reports whether an error means that the API server is unreachable or overloaded.
func isOutage(err error) bool {
	return utilnet.IsTimeout(err) || utilnet.IsConnectionRefused(err) || utilnet.IsProbableEOF(err) || utilnet.IsHTTP2ConnectionLost(err) ||
		errors.Is(err, syscall.EHOSTUNREACH) || errors.Is(err, syscall.ENETUNREACH) || isOverload(err)
}

func isOverload(err error) bool {
	var status apierrors.APIStatus
	return apierrors.IsTooManyRequests(err) || errors.As(err, &status) && status.Status().Code >= http.StatusInternalServerError
}

// Candidate is a manager that has not joined the election yet.
type Candidate struct {
	Leases coordinationv1.LeaseInterface
	// Pod is as for ReleaseLease.
	Pod string
	// HealthAddress is where the kubelet sends its probes.
	HealthAddress string
	Clock         clock.Clock
}

// AwaitAPIServer calls ReleaseLease until the API server answers. Meanwhile the manager is alive, and not
// ready. It only logs other failures, because the Lease then expires by itself.
func (c Candidate) AwaitAPIServer(ctx context.Context) {
	// The address may turn the probes off. The manager reports one that is invalid.
	if listener, err := new(net.ListenConfig).Listen(ctx, "tcp", c.HealthAddress); err == nil {
		probes := http.NewServeMux()
		probes.HandleFunc("/healthz", func(http.ResponseWriter, *http.Request) {})
		server := &http.Server{Handler: probes, ReadHeaderTimeout: requestTimeout}
		go func() { _ = server.Serve(listener) }()
		defer func() { _, _ = listener.Close(), server.Close() }()
	}
	for {
		attempt, cancel := context.WithTimeout(ctx, requestTimeout)
		err := ReleaseLease(attempt, c.Leases, c.Pod)
		cancel()
		if err == nil {
			return
		}
		// A renewal that was stuck in the API server causes a conflict.
		retry := isOutage(err) || apierrors.IsConflict(err)
		logf.FromContext(ctx).Error(err, "Could not check the Lease at the API server", "retry", retry)
		if !retry || waiting.Sleep(ctx, c.Clock, retryDelay) != nil {
			return
		}
	}
}
