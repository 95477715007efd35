// SPDX-License-Identifier: Apache-2.0

package kube_test

import (
	"context"
	"errors"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/utils/clock"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/manager"

	"github.com/spawnery/spawnery-operator/internal/manager/kube"
)

// halfUpgraded is an API server on which a list in the namespace "late" fails until upgraded is set.
type halfUpgraded struct {
	client.Reader
	err      error
	upgraded atomic.Bool
}

func (h *halfUpgraded) List(_ context.Context, _ client.ObjectList, options ...client.ListOption) error {
	if h.upgraded.Load() || new(client.ListOptions).ApplyOptions(options).Namespace != "late" {
		return nil
	}
	return h.err
}

// runningManager starts each runnable as soon as it is added.
type runningManager struct {
	manager.Manager
	t   *testing.T
	api client.Reader
}

func (m runningManager) GetAPIReader() client.Reader { return m.api }
func (runningManager) GetLogger() logr.Logger        { return logr.Discard() }
func (m runningManager) Add(runnable manager.Runnable) error {
	go func() { _ = runnable.Start(logr.NewContext(m.t.Context(), logr.Discard())) }()
	return nil
}

func TestExternalServersAreIgnoredUntilTheUpgradeIsComplete(t *testing.T) {
	for name, cause := range map[string]error{
		"the CRD is missing": &apimeta.NoKindMatchError{},
		"a role is old":      apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no rule")),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				api := &halfUpgraded{err: cause}
				externals, err := kube.FindExternalServers(t.Context(), runningManager{t: t, api: api}, []string{"early", "late"}, clock.RealClock{})
				if err != nil {
					t.Fatal(err)
				}
				time.Sleep(time.Minute)
				if _, err := externals.List(t.Context(), api, "late", "production"); err != nil || externals.Available() {
					t.Errorf("List() = %v and Available() = %t before the upgrade, want nil and false", err, externals.Available())
				}
				api.upgraded.Store(true)
				time.Sleep(time.Minute)
				if !externals.Available() {
					t.Error("the kind is not available after the upgrade")
				}
			})
		})
	}
}

// Otherwise the proxies would get a directory without the external servers that their players are on.
func TestAnOutageIsNotTakenForAMissingKind(t *testing.T) {
	api := &halfUpgraded{err: apierrors.NewServiceUnavailable("etcd is down")}
	if _, err := kube.FindExternalServers(t.Context(), runningManager{t: t, api: api}, []string{"late"}, clock.RealClock{}); !apierrors.IsServiceUnavailable(err) {
		t.Errorf("FindExternalServers() = %v, want the outage", err)
	}
}
