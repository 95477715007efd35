// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"time"

	"k8s.io/client-go/util/workqueue"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"
)

// ControllerOptions returns the options that every controller starts from.
func ControllerOptions() controller.Options {
	return controller.Options{
		ReconciliationTimeout: time.Minute,
		EnableWarmup:          new(true),
		// The default backoff grows to about 15 minutes, and would keep users waiting long after they
		// fixed the cause.
		RateLimiter: workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](10*time.Millisecond, 30*time.Second),
	}
}
