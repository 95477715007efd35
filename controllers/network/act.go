// SPDX-License-Identifier: Apache-2.0

package network

import (
	"cmp"
	"context"
	"crypto/sha256"
	"encoding/base64"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/manager/kube"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/rejection"
	"github.com/spawnery/spawnery-operator/internal/manager/kube/result"
	"github.com/spawnery/spawnery-operator/internal/manager/podspec"
	"github.com/spawnery/spawnery-operator/internal/objects/joinrules"
	"github.com/spawnery/spawnery-operator/internal/objects/naming"
)

// errNoCertificate means that the manager's certificate has not been issued yet.
var errNoCertificate = errors.New("the manager has no certificate yet")

// errUnmanaged means that an object with the required name exists, but the operator does not manage
// it.
var errUnmanaged = errors.New("the operator does not manage it")

// certificateRetryDelay is the delay between checks for the manager's certificate.
const certificateRetryDelay = time.Second

// secretBytes is the number of random bytes in a generated secret.
const secretBytes = sha256.Size

// actResult holds the results of the writes of one reconcile.
type actResult struct {
	// prepareErr is the error from creating the ServiceAccounts, the ConfigMap and the ticket key.
	prepareErr error
	// secretErr is the error from creating the forwarding secret.
	secretErr error
	// omittedRules are the JoinRules that exceed the limit and were not sent.
	omittedRules []string
	rulesProblem rulesProblem
	recheck      time.Duration
}

// retryableErr returns the errors that an immediate retry may fix. Other errors, such as a rejected
// write, are reported in the status and retried after a delay.
func (d actResult) retryableErr() error {
	var errs []error
	for _, err := range []error{d.prepareErr, d.secretErr, d.rulesProblem.err} {
		if err != nil && rejection.Reason(err) == "" && !errors.Is(err, errNoCertificate) && !errors.Is(err, errUnmanaged) {
			errs = append(errs, err)
		}
	}
	return errors.Join(errs...)
}

func (r *Reconciler) act(ctx context.Context, network *v1alpha1.Network, observed observation, decided plan) actResult {
	if !decided.accepted {
		return actResult{}
	}
	// The directory comes first, so that a slow API server does not delay it.
	acted := actResult{omittedRules: r.publish(network, observed)}
	acted.recheck, acted.prepareErr = r.prepareNamespace(ctx, network, observed.now)
	if acted.rulesProblem = r.keepRules(ctx, network, observed); observed.inherited.closed {
		acted.recheck = result.Soonest(acted.recheck, closedRetryDelay)
	} else if rejection.Reason(acted.rulesProblem.err) != "" {
		acted.recheck = result.Soonest(acted.recheck, kube.RejectedRetryDelay)
	}
	if network.Spec.ForwardingSecretRef.Name == "" {
		acted.secretErr = r.ensureSecret(ctx, network, observed, podspec.BuildForwardingSecret)
	}
	acted.prepareErr = cmp.Or(acted.prepareErr, r.ensureSecret(ctx, network, observed, podspec.BuildTicketSecret))
	if observed.volumesOverdue || rejection.Reason(acted.secretErr) != "" {
		acted.recheck = result.Soonest(acted.recheck, secretRetryInterval)
	}
	switch {
	case acted.prepareErr == nil:
	case errors.Is(acted.prepareErr, errNoCertificate):
		acted.recheck = certificateRetryDelay
	case errors.Is(acted.prepareErr, errUnmanaged), rejection.Reason(acted.prepareErr) != "":
		acted.recheck = result.Soonest(acted.recheck, kube.RejectedRetryDelay)
	}
	return acted
}

// publish sends the directory to the proxies, which admit no player without one. It returns the rules that exceed the limit.
func (r *Reconciler) publish(network *v1alpha1.Network, observed observation) []string {
	if observed.inherited.closed {
		return nil
	}
	key, directory := types.NamespacedName{Namespace: network.Namespace, Name: network.Name}, buildDirectory(observed)
	r.forecasts.addTo(directory, key, observed)
	addExternals(&directory, observed)
	var omitted []string
	directory.Rules, omitted = joinrules.Build(append(slices.Clip(observed.rules), observed.inherited.rules...))
	directory.Rules.PrivateWorlds = observed.privateWorlds
	r.Sessions.SetDirectory(key, directory)
	return omitted
}

// rulesProblem is zero if the copy of the JoinRules is in order. err is nil while the Network is closed, which has its own delay.
type rulesProblem struct {
	err             error
	reason, message string
}

// keepRules restores the inherited rules, or saves the Network's own.
func (r *Reconciler) keepRules(ctx context.Context, network *v1alpha1.Network, observed observation) rulesProblem {
	const discard = "To do without those rules, run: kubectl delete configmap " + naming.JoinRulesConfigMap + " -n "
	inherited := observed.inherited
	switch err := inherited.err; {
	case inherited.closed:
		return rulesProblem{nil, v1alpha1.ReasonRulesNotRestored, fmt.Sprintf(
			"the proxies admit no player, because the JoinRules of an earlier Network cannot be read: %v. %s", err, discard+network.Namespace)}
	case len(inherited.rules) > 0:
		if err := r.restoreRules(ctx, network, inherited); err != nil {
			return rulesProblem{err, v1alpha1.ReasonRulesNotRestored, fmt.Sprintf(
				"the saved JoinRules are enforced, but cannot be restored as objects: %v. %s", err, discard+network.Namespace)}
		}
	default:
		if err == nil {
			err = r.saveRules(ctx, network, observed)
		}
		if errors.Is(err, errNoCRD) {
			return rulesProblem{err, v1alpha1.ReasonRulesNotRestored, err.Error() + ". Apply the operator's CRDs again"}
		} else if err != nil {
			return rulesProblem{err, v1alpha1.ReasonRulesNotSaved, fmt.Sprintf("the JoinRules are enforced, but a backup or a reinstallation would "+
				"not keep them: %v. Apply the manager's roles of this release, and check the namespace's quota", err)}
		}
	}
	return rulesProblem{}
}

func (r *Reconciler) ensureServiceAccounts(ctx context.Context, namespace string) error {
	accounts := r.Kube.CoreV1().ServiceAccounts(namespace)
	for _, account := range podspec.BuildServiceAccounts(namespace) {
		if _, err := accounts.Get(ctx, account.Name, metav1.GetOptions{}); !apierrors.IsNotFound(err) {
			if err != nil {
				return fmt.Errorf("read service account %s: %w", account.Name, err)
			}
			continue
		}
		_, err := accounts.Create(ctx, account, metav1.CreateOptions{FieldManager: string(fieldOwner)})
		if err != nil && !apierrors.IsAlreadyExists(err) {
			return fmt.Errorf("create service account %s: %w", account.Name, err)
		}
	}
	return nil
}

// ensureChannel writes the manager's endpoint and CA bundle to the namespace's ConfigMap. Agents
// and proxies read it each time they connect.
func (r *Reconciler) ensureChannel(ctx context.Context, namespace string, channel podspec.Channel) error {
	if len(channel.CA) == 0 {
		return errNoCertificate
	}
	desired := podspec.BuildChannelConfig(namespace, channel)
	configs := r.Kube.CoreV1().ConfigMaps(namespace)
	existing, err := configs.Get(ctx, desired.Name, metav1.GetOptions{})
	if apierrors.IsNotFound(err) {
		_, err = configs.Create(ctx, desired, metav1.CreateOptions{FieldManager: string(fieldOwner)})
		if err != nil && !apierrors.IsAlreadyExists(err) {
			return fmt.Errorf("create config map %s: %w", desired.Name, err)
		}
		return nil
	}
	if err != nil {
		return fmt.Errorf("read config map %s: %w", desired.Name, err)
	}
	if existing.Labels[naming.LabelManagedBy] != naming.ManagedBy {
		return fmt.Errorf("config map %s already exists and %w; delete it, or label it %s=%s",
			desired.Name, errUnmanaged, naming.LabelManagedBy, naming.ManagedBy)
	}
	if equality.Semantic.DeepEqual(existing.Data, desired.Data) {
		return nil
	}
	patch, err := json.Marshal(map[string]any{"metadata": map[string]any{"uid": existing.UID}, "data": desired.Data})
	if err != nil {
		return fmt.Errorf("encode the patch for config map %s: %w", desired.Name, err)
	}
	if _, err := configs.Patch(ctx, desired.Name, types.MergePatchType, patch, metav1.PatchOptions{}); err != nil {
		return fmt.Errorf("patch config map %s: %w", desired.Name, err)
	}
	return nil
}

// secretBuilder builds one Secret of a Network.
type secretBuilder func(namespace, network string, value []byte) *corev1.Secret

// ensureSecret creates a Secret with a random value. It tries once per process, and again once a
// minute while pods wait for their volumes. AlreadyExists counts as success. The operator cannot
// check for the Secret first, because it has no permission to read it.
func (r *Reconciler) ensureSecret(ctx context.Context, network *v1alpha1.Network, observed observation, build secretBuilder) error {
	id := networkSecret{network: network.UID, name: build(network.Namespace, network.Name, nil).Name}
	last, tried := r.secretAttempts.Get(id)
	if tried && (!observed.volumesOverdue || observed.now.Sub(last) < secretRetryInterval) {
		return nil
	}
	raw := make([]byte, secretBytes)
	if _, err := r.Random(raw); err != nil {
		return fmt.Errorf("generate the value of secret %s: %w", id.name, err)
	}
	secret := build(network.Namespace, network.Name, base64.RawURLEncoding.AppendEncode(nil, raw))
	_, err := r.Kube.CoreV1().Secrets(network.Namespace).Create(ctx, secret, metav1.CreateOptions{FieldManager: string(fieldOwner)})
	if err != nil && !apierrors.IsAlreadyExists(err) {
		return fmt.Errorf("create secret %s: %w", id.name, err)
	}
	r.secretAttempts.Set(id, observed.now)
	return nil
}

// secretName returns the name of the forwarding secret that the Network's pods mount.
func secretName(network *v1alpha1.Network) string {
	return cmp.Or(network.Spec.ForwardingSecretRef.Name, naming.ForwardingSecretName(network.Name))
}
