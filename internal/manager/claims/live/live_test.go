// SPDX-License-Identifier: Apache-2.0

package live_test

import (
	"context"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/internal/manager/claims"
	"github.com/spawnery/spawnery-operator/internal/manager/claims/live"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/testing/testenv"
)

// clientFor returns a client that impersonates the named user.
func clientFor(t *testing.T, env *testenv.Env, name string) client.Reader {
	t.Helper()
	config := rest.CopyConfig(env.Config)
	config.Impersonate = rest.ImpersonationConfig{UserName: name, Groups: []string{"system:authenticated"}}
	reader, err := client.New(config, client.Options{Scheme: env.Scheme})
	if err != nil {
		t.Fatal(err)
	}
	return reader
}

func create(t *testing.T, env *testenv.Env, objects ...client.Object) {
	t.Helper()
	for _, object := range objects {
		if err := env.Client.Create(t.Context(), object); err != nil {
			t.Fatal(err)
		}
	}
}

// installUserRoles installs the user roles from config/rbac, and starts the controller that
// aggregates them into the ClusterRole view.
func installUserRoles(t *testing.T, env *testenv.Env) {
	t.Helper()
	env.StartControllers(t, "clusterrole-aggregation-controller")
	for _, role := range testenv.ReadManifests(t, testenv.Path(t, "config/rbac/user_roles.yaml")) {
		create(t, env, role)
	}
}

// bind binds ClusterRoles to a user in a namespace, and waits until the user has their permissions.
func bind(t *testing.T, env *testenv.Env, namespace, user string, roles ...string) {
	t.Helper()
	for _, role := range roles {
		create(t, env, &rbacv1.RoleBinding{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: user + "-" + role},
			RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "ClusterRole", Name: role},
			Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: user}},
		})
	}
	if err := env.WaitForPermissions(t.Context(), user); err != nil {
		t.Fatal(err)
	}
}

func claim(namespace, name string, labels map[string]string) *corev1.PersistentVolumeClaim {
	object := &corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: name, Labels: labels}}
	object.Spec.AccessModes = []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce}
	object.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}
	return object
}

// onlyClaims allows listing claims, but no access to Servers, ServerGroups or namespaces.
var onlyClaims = []rbacv1.PolicyRule{{APIGroups: []string{""}, Resources: []string{"persistentvolumeclaims"}, Verbs: []string{"list"}}}

func listOrphans(ctx context.Context, t *testing.T, reader client.Reader, namespace string) []string {
	t.Helper()
	inventory, err := live.Inventory(ctx, reader, namespace)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for _, orphan := range inventory.InState(claims.Orphaned) {
		names = append(names, orphan.Namespace+"/"+orphan.Name)
	}
	return names
}

func TestViewRoleAllowsReadingInventory(t *testing.T) {
	env := testenv.Start(t)
	installUserRoles(t, env)
	allowed, forbidden := env.Namespace(t), env.Namespace(t)
	for _, namespace := range []string{allowed, forbidden} {
		create(t, env, claim(namespace, "gone-0-data", podspec.ManagedLabels()), claim(namespace, "theirs-0-data", nil))
	}
	bind(t, env, allowed, "anna", "view")

	t.Run("reads the bound namespace", func(t *testing.T) {
		if got := listOrphans(t.Context(), t, clientFor(t, env, "anna"), allowed); !slices.Equal(got, []string{allowed + "/gone-0-data"}) {
			t.Errorf("orphans = %v, want only gone-0-data", got)
		}
	})
	t.Run("is refused in other namespaces", func(t *testing.T) {
		for namespace, want := range map[string]string{
			forbidden: "bind the ClusterRole view with a RoleBinding in namespace " + forbidden + ": listing persistentvolumeclaims in namespace " + forbidden,
			"":        "bind the ClusterRole view with a ClusterRoleBinding: listing persistentvolumeclaims in any namespace",
		} {
			if _, err := live.Inventory(t.Context(), clientFor(t, env, "anna"), namespace); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("error = %v, want %q", err, want)
			}
		}
	})
	t.Run("an administrator reads all namespaces", func(t *testing.T) {
		got := listOrphans(t.Context(), t, env.Client, "")
		if len(got) != 2 {
			t.Errorf("orphans = %v, want 2", got)
		}
	})
	t.Run("permission for claims alone is not enough", func(t *testing.T) {
		create(t, env, &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "claims"}, Rules: onlyClaims})
		bind(t, env, allowed, "bert", "claims")
		_, err := live.Inventory(t.Context(), clientFor(t, env, "bert"), allowed)
		if err == nil || !strings.Contains(err.Error(), "listing servers.spawnery.cloud in namespace "+allowed) {
			t.Errorf("error = %v, want a failure to list servers", err)
		}
	})
	t.Run("only lists the three resources", func(t *testing.T) {
		listOrphans(t.Context(), t, clientFor(t, env, "anna"), allowed)
		var used []string
		for _, call := range env.Calls(t, "anna") {
			used = append(used, call.Verb+" "+call.Resource)
		}
		slices.Sort(used)
		want := []string{"list persistentvolumeclaims", "list servergroups", "list servers"}
		if got := slices.Compact(used); !slices.Equal(got, want) {
			t.Errorf("API calls = %v, want %v", got, want)
		}
	})
}

func TestEmptyNamespaceDiffersFromMissingNamespace(t *testing.T) {
	env := testenv.Start(t)
	installUserRoles(t, env)
	empty := env.Namespace(t)
	bind(t, env, empty, "anna", "view")
	if got := listOrphans(t.Context(), t, clientFor(t, env, "anna"), empty); len(got) > 0 {
		t.Errorf("orphans = %v, want none", got)
	}
	_, err := live.Inventory(t.Context(), env.Client, "nowhere")
	if want := "namespace nowhere does not exist"; err == nil || err.Error() != want {
		t.Errorf("error = %v, want %q", err, want)
	}
	t.Run("a user who may not get namespaces receives an empty inventory", func(t *testing.T) {
		create(t, env, &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: "claims"}, Rules: onlyClaims})
		bind(t, env, empty, "carl", "claims", "spawnery-viewer")
		if got := listOrphans(t.Context(), t, clientFor(t, env, "carl"), empty); len(got) > 0 {
			t.Errorf("orphans = %v, want none", got)
		}
	})
}

func TestMissingCRDsReturnErrorWithRemedy(t *testing.T) {
	env := testenv.StartWith(t)
	namespace := env.Namespace(t)
	create(t, env, claim(namespace, "gone-0-data", podspec.ManagedLabels()))
	_, err := live.Inventory(t.Context(), env.Client, namespace)
	want := "cannot determine which claims are needed, because the Spawnery CRDs are not installed; install them, " +
		`or list all claims that the operator created with "kubectl get pvc -A -l spawnery.cloud/managed-by=spawnery-operator"`
	if err == nil || !strings.HasPrefix(err.Error(), want) {
		t.Errorf("error = %v, want prefix %q", err, want)
	}
}
