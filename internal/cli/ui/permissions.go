// SPDX-License-Identifier: Apache-2.0

package ui

import (
	"context"
	"strings"

	authorizationv1 "k8s.io/api/authorization/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/crashes"
)

// permission is a verb on a resource in the console's namespace. The name is optional.
type permission struct{ verb, group, resource, name string }

// may returns a permission on one of Spawnery's resources.
func may(verb, resource string) permission {
	return permission{verb: verb, group: v1alpha1.GroupName, resource: resource}
}

var (
	mayListPods   = permission{verb: "list", resource: "pods"}
	mayExec       = permission{verb: "create", resource: "pods/exec"}
	mayReadLogs   = permission{verb: "get", resource: "pods/log"}
	mayListEvents = permission{verb: "list", resource: "events"}
	mayGetClaims  = permission{verb: "get", resource: "persistentvolumeclaims"}

	mayReadCrashes = permission{verb: "get", resource: "configmaps", name: crashes.ConfigMap}
)

// String returns the arguments of kubectl auth can-i.
func (p permission) String() string {
	return p.verb + " " + strings.TrimSuffix(p.resource+"."+p.group, ".")
}

// access says whether the caller may do something. It only shapes the page. The API server decides.
type access struct {
	// Checking is true until the API server has answered.
	Checking bool
	// Missing is the first permission that the caller lacks.
	Missing string
}

// Granted reports whether a request is worth sending.
func (a access) Granted() bool { return a == access{} }

// check returns the access that needs all of the permissions. A role may grant them only for the named object.
func (c *console) check(name string, permissions ...permission) access {
	var result access
	for _, wanted := range permissions {
		allowed := c.review(wanted)
		if allowed.Known && !allowed.Value && name != "" && wanted.verb != "list" {
			wanted.name = name
			allowed.Value = c.review(wanted).Value
		}
		if allowed.Known && !allowed.Value {
			return access{Missing: wanted.String()}
		}
		result.Checking = result.Checking || !allowed.Known
	}
	return result
}

// review asks the API server. A failed review keeps the last answer. Without one it counts as a yes,
// so that it hides nothing.
func (c *console) review(p permission) answer[bool] {
	return c.allowed.get(p, func(ctx context.Context) (bool, error) {
		resource, subresource, _ := strings.Cut(p.resource, "/")
		review, err := c.api.Kube.AuthorizationV1().SelfSubjectAccessReviews().Create(ctx, &authorizationv1.SelfSubjectAccessReview{
			Spec: authorizationv1.SelfSubjectAccessReviewSpec{ResourceAttributes: &authorizationv1.ResourceAttributes{
				Namespace: c.api.Namespace, Verb: p.verb, Group: p.group, Resource: resource, Subresource: subresource, Name: p.name,
			}},
		}, metav1.CreateOptions{})
		return err != nil || review.Status.Allowed, err
	})
}

// reviewPermissions starts the usual reviews, so that the first page already has their answers.
func (c *console) reviewPermissions() {
	c.check("", mayReadLogs, mayListEvents, mayGetClaims)
	for _, a := range actions {
		c.check("", a.needs...)
	}
}
