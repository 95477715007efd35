// SPDX-License-Identifier: Apache-2.0

package mirror

import (
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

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
		m := &Mirror{kinds: Kinds{CanOmit: overview.CanOmit}, watched: map[string]bool{}, failures: map[string]error{}, omitted: map[string]error{}}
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
