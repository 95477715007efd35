// SPDX-License-Identifier: Apache-2.0

package controllers

import (
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr/funcr"
	ctrl "sigs.k8s.io/controller-runtime"
)

func TestSweepLogsTimeoutButNotShutdown(t *testing.T) {
	for name, test := range map[string]struct {
		shutdownAfter time.Duration
		wantLogged    bool
	}{
		"the sweep times out": {2 * sweepTimeout, true},
		"the manager stops":   {sweepTimeout / 2, false},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				var log string
				logger := funcr.New(func(_, line string) { log += line }, funcr.Options{})
				ctx, stop := context.WithCancel(ctrl.LoggerInto(t.Context(), logger))
				defer time.AfterFunc(test.shutdownAfter, stop).Stop()
				new(sweepRunner).runOnce(ctx, "expired boosts", func(ctx context.Context) error {
					<-ctx.Done()
					return ctx.Err()
				})
				if logged := strings.Contains(log, "expired boosts"); logged != test.wantLogged {
					t.Errorf("log = %q, want an entry for the sweep: %v", log, test.wantLogged)
				}
			})
		})
	}
}
