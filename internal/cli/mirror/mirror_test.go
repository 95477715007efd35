// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/apimachinery/pkg/watch"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/overview"
)

func TestOmittedKindCountsAsWatched(t *testing.T) {
	const kind = overview.KindJoinRule
	for cause, omitted := range map[error]bool{
		&apimeta.NoKindMatchError{}:                                          true,
		apierrors.NewNotFound(schema.GroupResource{}, ""):                    true,
		apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no")): true,
		apierrors.NewServiceUnavailable("down"):                              false,
	} {
		m := &Mirror{kinds: Kinds{CanOmit: overview.CanOmit}, listed: map[string]bool{}, watched: map[string]bool{}, failures: map[string]error{}, omitted: map[string]error{}}
		m.record(kind, cause)
		if _, err := m.State(); (err == nil) != omitted || m.watched[kind] != omitted || (m.Omitted(kind) != nil) != omitted {
			t.Errorf("%v: the watch has the error %v, watches %v and omits %v", cause, err, m.watched, m.omitted)
		}
		m.record(kind, nil)
		if _, err := m.State(); err != nil || m.Omitted(kind) != nil {
			t.Errorf("%v: after a watch has started, the error is %v, and it omits %v", cause, err, m.omitted)
		}
	}
}

// coldServer is an API server whose cache has not started. It lists in pages of one object.
type coldServer struct{ client.WithWatch }

func (coldServer) List(_ context.Context, list client.ObjectList, options ...client.ListOption) error {
	sent := new(client.ListOptions).ApplyOptions(options).AsListOptions()
	if sent.Limit == 0 {
		return apierrors.NewTooManyRequests("storage is (re)initializing", 1)
	}
	servers := list.(*v1alpha1.ServerList)
	servers.Items = make([]v1alpha1.Server, 1)
	if servers.Items[0].Name = "page" + sent.Continue; sent.Continue == "" {
		servers.Continue = "2"
	}
	return nil
}

func (coldServer) Watch(ctx context.Context, _ client.ObjectList, _ ...client.ListOption) (watch.Interface, error) {
	<-ctx.Done()
	return watch.NewEmptyWatch(), nil
}

func TestObjectsAreListedBeforeTheirWatchStarts(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := Start(t.Context(), coldServer{}, Kinds{Lists: map[string]client.ObjectList{"Server": &v1alpha1.ServerList{}}, CanOmit: overview.CanOmit})
		synctest.Wait()
		var servers v1alpha1.ServerList
		err := m.Fill(map[string]client.ObjectList{"Server": &servers})
		if watched, _ := m.State(); err != nil || watched || !m.Listed() || len(servers.Items) != 2 {
			t.Errorf("got %d servers and %v; listed is %t, and watched is %t", len(servers.Items), err, m.Listed(), watched)
		}
	})
}
