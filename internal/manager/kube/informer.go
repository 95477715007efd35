// SPDX-License-Identifier: Apache-2.0

package kube

import (
	"context"
	"errors"
	"fmt"
	"net"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/cache"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

// reconnectInterval is the time between two attempts to reach the API server.
const reconnectInterval = 2 * time.Second

// NewInformer returns an informer that catches up within seconds after an outage of the API server.
//
// A default informer waits up to a minute after a failed request, and as long again before it lists
// the objects anew (k8s.io/client-go v0.37.2, tools/cache/reflector.go). A leader would act on old
// data for that time, and create a server again that it cannot see. This informer retries network
// errors itself, so they do not lengthen that wait. It still backs off when the API server refuses.
func NewInformer(source cache.ListerWatcher, object runtime.Object, resync time.Duration, indexers cache.Indexers) cache.SharedIndexInformer {
	api := cache.ToListerWatcherWithContext(source)
	return cache.NewSharedIndexInformer(&cache.ListWatch{
		ListWithContextFunc:  untilReachable(object, api.ListWithContext),
		WatchFuncWithContext: untilReachable(object, api.WatchWithContext),
	}, object, resync, indexers)
}

// untilReachable returns a function that repeats a request for as long as it ends in a network error.
func untilReachable[T any](
	object runtime.Object, request func(context.Context, metav1.ListOptions) (T, error),
) func(context.Context, metav1.ListOptions) (T, error) {
	return func(ctx context.Context, options metav1.ListOptions) (T, error) {
		var result T
		logged := false
		err := wait.PollUntilContextCancel(ctx, reconnectInterval, true, func(ctx context.Context) (bool, error) {
			var err error
			result, err = request(ctx, options)
			if _, unreachable := errors.AsType[net.Error](err); !unreachable || ctx.Err() != nil {
				return true, err
			}
			if !logged {
				log.FromContext(ctx).Error(err, "The cache is waiting for the API server", "type", fmt.Sprintf("%T", object))
				logged = true
			}
			return false, nil
		})
		return result, err
	}
}
