// SPDX-License-Identifier: Apache-2.0

package worlds

import (
	"context"
	"fmt"
	"maps"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/cluster"
	"github.com/spawnery/spawnery-operator/internal/manager/model"
)

// MaxWake is the longest request to keep a world awake.
const MaxWake = 7 * 24 * time.Hour

// Request keeps worlds awake for a time.
type Request struct {
	From time.Time
	For  time.Duration
}

// Until returns the end of the request, as an annotation can hold it.
func (r Request) Until() time.Time { return r.From.Add(r.For + time.Second - 1).Truncate(time.Second) }

// Check says why the selected worlds cannot be woken, or returns nil.
func (r Request) Check(s Selection) error {
	name := s.Group.Name
	switch one := s.Ordinal != nil; {
	case r.For < time.Second || r.For > MaxWake:
		return fmt.Errorf("a world can be kept awake for any duration from one second to seven days, but not for %s; for longer, use a window of spec.sleep.awake", r.For)
	case one && !s.Worlds()[0].Exists():
		return checkExists(s.Worlds()[0])
	case one && s.Worlds()[0].IsStopped():
		return fmt.Errorf("%s is stopped, and a stopped world cannot be woken; to start it: kubectl spawnery start %[1]s", s.Name())
	case one && s.Worlds()[0].IsUnassigned():
		return &cluster.NoServerError{World: s.Worlds()[0]}
	case !s.Group.Sleeps():
		return fmt.Errorf("%s has no spec.sleep, so its worlds run all the time; if you have set that field, check the CRDs with kubectl spawnery doctor", name)
	case len(s.Wakeable()) == 0:
		return fmt.Errorf("%s has no world to wake; start a stopped world, or raise spec.replicas", name)
	}
	return nil
}

// Wake keeps the selected worlds awake, except stopped ones. The request replaces their earlier ones.
func Wake(ctx context.Context, c client.Client, s Selection, request Request) error {
	_, err := edit(ctx, c, s.Group, func() error {
		pruneExpired(s.Group, request.From)
		for _, world := range s.Wakeable() {
			metav1.SetMetaDataAnnotation(&s.Group.ObjectMeta, annotationOf(world), model.FormatTime(request.Until()))
		}
		return request.Check(s)
	})
	return err
}

// EndWake ends the requests for the selected worlds. It returns how many were in force.
func EndWake(ctx context.Context, c client.Client, s Selection, now time.Time) (int, error) {
	var ended int
	_, err := edit(ctx, c, s.Group, func() error {
		pruneExpired(s.Group, now)
		before := len(s.Group.Annotations)
		maps.DeleteFunc(s.Group.Annotations, func(key, _ string) bool {
			world, isRequest := strings.CutPrefix(key, v1alpha1.AnnotationAwakePrefix)
			return isRequest && (s.Ordinal == nil || world == s.Name())
		})
		ended = before - len(s.Group.Annotations)
		return nil
	})
	return ended, err
}

// RequestedUntil returns the end of the request for a world. It is zero if there is no valid one.
func RequestedUntil(world cluster.World) time.Time {
	until, _ := time.Parse(time.RFC3339, world.Group.Annotations[annotationOf(world)])
	return until
}

func annotationOf(world cluster.World) string { return v1alpha1.AnnotationAwakePrefix + world.Name() }

// pruneExpired removes the requests that have ended, because the manager does not edit the group.
func pruneExpired(group *v1alpha1.ServerGroup, now time.Time) {
	maps.DeleteFunc(group.Annotations, func(key, value string) bool {
		until, err := time.Parse(time.RFC3339, value)
		return strings.HasPrefix(key, v1alpha1.AnnotationAwakePrefix) && err == nil && !until.After(now)
	})
}
