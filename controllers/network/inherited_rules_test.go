// SPDX-License-Identifier: Apache-2.0

package network

import (
	"errors"
	"fmt"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
)

// A rule that is deleted while its Network exists stays deleted, even before all others have come back.
func TestBanThatIsLiftedDuringTheRestorationStaysLifted(t *testing.T) {
	scheme, network := runtime.NewScheme(), &v1alpha1.Network{Namespace: "games", Name: "net", UID: "first"}
	check := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	check(errors.Join(v1alpha1.AddToScheme(scheme), corev1.AddToScheme(scheme)))
	api := fake.NewClientBuilder().WithScheme(scheme).WithObjects(network).Build()
	var bans []v1alpha1.JoinRule
	for i := range 250 {
		name := fmt.Sprint("griefer", i)
		bans = append(bans, v1alpha1.JoinRule{Name: name, Labels: joinrules.Labels("net", name), Spec: joinrules.NewSpec("net", v1alpha1.JoinRuleBan,
			[]string{name})})
	}
	check((&Reconciler{Client: api, Live: api}).saveRules(t.Context(), network, observation{now: now, rules: bans}))

	check(api.Delete(t.Context(), network))
	network = &v1alpha1.Network{Namespace: "games", Name: "net", UID: "second"}
	check(api.Create(t.Context(), network))
	reconcile := func() {
		// Each reconcile has a new manager.
		r := &Reconciler{Client: api, Live: api, Events: &events.FakeRecorder{}}
		var list v1alpha1.JoinRuleList
		check(api.List(t.Context(), &list))
		observed := observation{now: now, rules: list.Items, listedRules: list.Items}
		observed.inherited = r.observeInheritance(t.Context(), network, observed)
		check(r.keepRules(t.Context(), network, observed).err)
	}
	reconcile()
	lifted := &v1alpha1.JoinRule{Namespace: "games", Name: "griefer0"}
	check(api.Delete(t.Context(), lifted))
	reconcile()
	reconcile()
	expectBans := func(want int) {
		t.Helper()
		var list v1alpha1.JoinRuleList
		if check(api.List(t.Context(), &list)); len(list.Items) != want {
			t.Errorf("%d bans exist, want %d", len(list.Items), want)
		}
	}
	expectBans(len(bans) - 1)
	if api.Get(t.Context(), client.ObjectKeyFromObject(lifted), lifted) == nil {
		t.Error("the lifted ban is back")
	}

	// A Network that is deleted halfway takes its rules along, and has lifted none of them.
	for _, uid := range []types.UID{"third", "fourth"} {
		check(errors.Join(api.Delete(t.Context(), network), api.DeleteAllOf(t.Context(), &v1alpha1.JoinRule{}, client.InNamespace("games"))))
		network = &v1alpha1.Network{Namespace: "games", Name: "net", UID: uid}
		check(api.Create(t.Context(), network))
		reconcile()
	}
	reconcile()
	expectBans(len(bans) - 1)
}
