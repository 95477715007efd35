// SPDX-License-Identifier: Apache-2.0

// Package live is the scorecard test that needs an installed operator. It creates a Network and a
// ServerGroup from the bundle's examples, waits until the group is Ready, and deletes both.
package live

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/operator-framework/api/pkg/manifests"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/dynamic"
	"k8s.io/client-go/rest"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// Name is the name of the Network and of the ServerGroup. It is fixed, so that the Role in
// config/scorecard/rbac.yaml can forbid reading and deleting all others.
const Name = "spawnery-scorecard"

// A run ends within 150 seconds: it waits for Ready, and then has cleanupTimeout for everything else.
const (
	readyTimeout   = 115 * time.Second
	cleanupTimeout = 30 * time.Second
	// stopTimeout is the part of cleanupTimeout in which the server may stop.
	stopTimeout  = 22 * time.Second
	pollInterval = 500 * time.Millisecond
)

// Test holds the settings of the live test.
type Test struct {
	Config    *rest.Config
	Namespace string
	// GameImage replaces the image of the example, if it is set.
	GameImage string
}

// run is one run of the test.
type run struct {
	networks, groups, secrets dynamic.ResourceInterface
	// cleanups delete what the run has created. They are called in reverse order.
	cleanups []func(context.Context) error
	log      strings.Builder
}

// Run runs the test and returns its log. It deletes its objects even if ctx is canceled.
func (t Test) Run(ctx context.Context, bundle *manifests.Bundle) (string, error) {
	examples, err := buildObjects(bundle, t.GameImage)
	if err != nil {
		return "", err
	}
	client, err := dynamic.NewForConfig(t.Config)
	if err != nil {
		return "", fmt.Errorf("create a client: %w", err)
	}
	r := &run{
		networks: client.Resource(v1alpha1.GroupVersion.WithResource("networks")).Namespace(t.Namespace),
		groups:   client.Resource(v1alpha1.GroupVersion.WithResource("servergroups")).Namespace(t.Namespace),
		secrets:  client.Resource(corev1.SchemeGroupVersion.WithResource("secrets")).Namespace(t.Namespace),
	}
	err = r.start(ctx, examples)

	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), cleanupTimeout)
	defer cancel()
	for _, cleanup := range slices.Backward(r.cleanups) {
		err = errors.Join(err, cleanup(ctx))
	}
	return r.log.String(), err
}

// start creates the objects and waits until the group is Ready.
func (r *run) start(ctx context.Context, examples objects) error {
	ctx, cancel := context.WithTimeout(ctx, readyTimeout)
	defer cancel()
	if err := r.create(ctx, r.networks, examples.network); err != nil {
		return err
	}
	r.cleanups = append(r.cleanups, r.deleteNetwork)
	if err := r.create(ctx, r.groups, examples.group); err != nil {
		return err
	}
	r.cleanups = append(r.cleanups, r.deleteGroup)
	return r.waitForReady(ctx)
}

func (r *run) create(ctx context.Context, client dynamic.ResourceInterface, object *unstructured.Unstructured) error {
	_, err := client.Create(ctx, object, metav1.CreateOptions{FieldValidation: metav1.FieldValidationStrict})
	remedy := ""
	switch {
	case err == nil:
		fmt.Fprintf(&r.log, "Created the %s %s.\n", object.GetKind(), Name)
		return nil
	case apierrors.IsForbidden(err):
		remedy = "; apply config/scorecard/rbac.yaml and pass --service-account " + Name
	case apierrors.IsNotFound(err):
		remedy = "; install the operator first"
	case apierrors.IsAlreadyExists(err):
		remedy = "; wait until the other run has ended, or delete the object"
	}
	return fmt.Errorf("create the %s of alm-examples: %w%s", object.GetKind(), err, remedy)
}

// deleteGroup deletes the group and gives its server time to stop. A slow stop is no failure, because
// Kubernetes completes the deletion.
func (r *run) deleteGroup(ctx context.Context) error {
	foreground := metav1.DeleteOptions{PropagationPolicy: new(metav1.DeletePropagationForeground)}
	if err := ignoreNotFound(r.groups.Delete(ctx, Name, foreground)); err != nil {
		return fmt.Errorf("delete the ServerGroup %s: %w", Name, err)
	}
	outcome := "Deleted the ServerGroup.\n"
	if wait.PollUntilContextTimeout(ctx, pollInterval, stopTimeout, true, r.groupIsGone) != nil {
		outcome = "The ServerGroup is still being deleted.\n"
	}
	r.log.WriteString(outcome)
	return nil
}

func (r *run) groupIsGone(ctx context.Context) (bool, error) {
	_, err := r.groups.Get(ctx, Name, metav1.GetOptions{})
	return apierrors.IsNotFound(err), nil
}

// deleteNetwork deletes the Network and its Secrets, which the operator would keep.
func (r *run) deleteNetwork(ctx context.Context) error {
	err := cmp.Or(
		ignoreNotFound(r.networks.Delete(ctx, Name, metav1.DeleteOptions{})),
		ignoreNotFound(r.secrets.Delete(ctx, naming.ForwardingSecretName(Name), metav1.DeleteOptions{})),
		ignoreNotFound(r.secrets.Delete(ctx, naming.TicketSecretName(Name), metav1.DeleteOptions{})),
	)
	if err != nil {
		return fmt.Errorf("delete the Network %s and its Secrets: %w", Name, err)
	}
	r.log.WriteString("Deleted the Network and its Secrets.\n")
	return nil
}

func ignoreNotFound(err error) error {
	if apierrors.IsNotFound(err) {
		return nil
	}
	return err
}
