// SPDX-License-Identifier: Apache-2.0

package network

import (
	"context"
	"errors"
	"testing"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
)

func TestRulesThatAreDeletedWithTheirCRDAreNotLifted(t *testing.T) {
	rules := schema.GroupResource{Group: v1alpha1.GroupName, Resource: "joinrules"}
	for name, test := range map[string]struct {
		answer error
		want   bool
	}{
		"the CRD exists":           {},
		"a quota is exhausted":     {answer: apierrors.NewForbidden(rules, "probe", errors.New("exceeded quota"))},
		"the CRD is being deleted": {apierrors.NewForbidden(rules, "probe", errors.New("create not allowed while custom resource definition is terminating")), true},
		"the CRD is gone":          {apierrors.NewNotFound(rules, ""), true},
	} {
		t.Run(name, func(t *testing.T) {
			scheme, network := runtime.NewScheme(), &v1alpha1.Network{ObjectMeta: metav1.ObjectMeta{Namespace: "games", Name: "net"}}
			if err := v1alpha1.AddToScheme(scheme); err != nil {
				t.Fatal(err)
			}
			api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(network).WithInterceptorFuncs(interceptor.Funcs{
				Create: func(context.Context, client.WithWatch, client.Object, ...client.CreateOption) error {
					return test.answer
				},
			}).Build()
			if got, err := (&Reconciler{Client: api, Live: api}).isBeingRemoved(t.Context(), network); got != test.want || err != nil {
				t.Errorf("isBeingRemoved() = %t, %v", got, err)
			}
		})
	}
}
