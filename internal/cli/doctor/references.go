// SPDX-License-Identifier: Apache-2.0

package doctor

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	apimeta "k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/spawnery/spawnery-operator/api/v1alpha1"
	"github.com/spawnery/spawnery-operator/internal/cli/installation"
	"github.com/spawnery/spawnery-operator/internal/manager/status/catalogue"
)

// target is an object that a spec can name, and whose absence a dry run of the pod does not find.
type target struct{ kind, name string }

func secret(name string) target    { return target{"Secret", name} }
func configMap(name string) target { return target{"ConfigMap", name} }
func claim(name string) target     { return target{"PersistentVolumeClaim", name} }

// effect says what happens while a target is missing.
type effect struct {
	severity catalogue.Severity
	text     string
}

var (
	blocksPods    = effect{catalogue.Error, "New pods cannot start"}
	blocksBackups = effect{catalogue.Error, "Backups and restores cannot run"}
	blocksLogins  = effect{catalogue.Error, "Players cannot log in to the server"}
	limitsPulls   = effect{catalogue.Warning, "Nodes cannot pull an image that needs these credentials"}
	limitsProxies = effect{catalogue.Warning, "The proxies run without this setting"}
)

// reference is a field that names a target.
type reference struct {
	target
	effect        effect
	object, field string
}

// lookup is the result of looking for a target.
type lookup struct {
	missing bool
	gap     installation.Gap
}

// lookUpTargets requests only metadata, and keeps none of it.
func lookUpTargets(ctx context.Context, reader client.Reader, namespace *Namespace) map[target]lookup {
	lookups := map[target]lookup{}
	for _, ref := range namespace.references() {
		if _, known := lookups[ref.target]; known {
			continue
		}
		object := &metav1.PartialObjectMetadata{}
		object.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind(ref.kind))
		err := reader.Get(ctx, client.ObjectKey{Namespace: namespace.Name, Name: ref.name}, object)
		lookups[ref.target] = lookup{missing: apierrors.IsNotFound(err), gap: installation.GapOf(err, "get "+strings.ToLower(ref.kind)+"s", namespace.Name)}
	}
	return lookups
}

func checkReferences(_ *Facts, namespace *Namespace, found *findings) {
	for _, ref := range namespace.references() {
		if result := namespace.Targets[ref.target]; !found.skip(result.gap) && result.missing {
			found.reporterFor(ref.effect.severity)(ref.object,
				fmt.Sprintf("%s names %s %s, which does not exist. %s.", ref.field, ref.kind, ref.name, ref.effect.text),
				fmt.Sprintf("Create the %s in namespace %s, or correct the name.", ref.kind, namespace.Name))
		}
	}
	for i := range namespace.Networks {
		network := &namespace.Networks[i]
		if problem := apimeta.FindStatusCondition(network.Status.Conditions, v1alpha1.ConditionReferencesResolved); problem != nil && problem.Status == metav1.ConditionFalse {
			found.reporterFor(catalogue.Lookup(*problem).Severity)(describe("Network", network), "The manager reports that "+sentence(problem.Message),
				"To list the groups, run: kubectl spawnery status -n "+namespace.Name)
		}
	}
}

// MissingSecrets returns a sentence for each Secret or ConfigMap that a group's pods need, and that does not exist
// or that the caller may not look for.
func MissingSecrets(ctx context.Context, reader client.Reader, group *v1alpha1.ServerGroup) []string {
	namespace := &Namespace{Name: group.Namespace, ServerGroups: []v1alpha1.ServerGroup{*group}}
	lookups := lookUpTargets(ctx, reader, namespace)
	var sentences []string
	for _, ref := range namespace.references() {
		switch result := lookups[ref.target]; {
		case ref.target == claim(ref.name):
		case result.missing:
			sentences = append(sentences, fmt.Sprintf("%s names %s %s, which does not exist. %s until you create it in namespace %s.",
				ref.field, ref.kind, ref.name, ref.effect.text, group.Namespace))
		case result.gap != "" && ref.effect == blocksPods:
			sentences = append(sentences, fmt.Sprintf("%s names %s %s. Make sure that it exists. It was not checked, because %s.",
				ref.field, ref.kind, ref.name, result.gap))
		}
		// Several variables often come from one Secret.
		delete(lookups, ref.target)
	}
	return sentences
}

// references lists what the namespace's specs name, except for the references that are marked as optional.
func (n *Namespace) references() []reference {
	var c collector
	for i := range n.Networks {
		c.addNetwork(&n.Networks[i])
	}
	for i := range n.ProxyGroups {
		c.addProxyGroup(&n.ProxyGroups[i])
	}
	for i := range n.ServerGroups {
		c.addServerGroup(&n.ServerGroups[i])
	}
	for i := range n.Externals {
		c.object = describe("ExternalServer", &n.Externals[i])
		c.add("forwardingSecretRef", secret(n.Externals[i].Spec.ForwardingSecretRef.Name), blocksLogins)
	}
	return c.references
}

// collector adds the references of one object after another.
type collector struct {
	object     string
	references []reference
}

func (c *collector) add(field string, to target, missing effect) {
	if to.name != "" {
		c.references = append(c.references, reference{target: to, effect: missing, object: c.object, field: "spec." + field})
	}
}

func (c *collector) addUnlessOptional(field string, to target, optional *bool) {
	if !ptr.Deref(optional, false) {
		c.add(field, to, blocksPods)
	}
}

func (c *collector) addNetwork(network *v1alpha1.Network) {
	c.object = describe("Network", network)
	c.add("forwardingSecretRef", secret(network.Spec.ForwardingSecretRef.Name), blocksPods)
	c.add("luckPerms.secretRef", secret(network.Spec.LuckPerms.SecretRef.Name), limitsProxies)
	for _, pull := range ptr.Deref(network.Spec.Defaults, v1alpha1.NetworkDefaults{}).ImagePullSecrets {
		c.add("defaults.imagePullSecrets", secret(pull.Name), limitsPulls)
	}
}

func (c *collector) addProxyGroup(group *v1alpha1.ProxyGroup) {
	c.object = describe("ProxyGroup", group)
	c.add("upstream.secretRef", secret(group.Spec.Upstream.SecretRef.Name), blocksPods)
	c.add("config.favicon", configMap(group.Spec.Config.Favicon.Name), limitsProxies)
	c.add("config.protocols", configMap(group.Spec.Config.Protocols.Name), limitsProxies)
	c.add("config.messages", configMap(group.Spec.Config.Messages.Name), limitsProxies)
}

func (c *collector) addServerGroup(group *v1alpha1.ServerGroup) {
	c.object = describe("ServerGroup", group)
	spec := &group.Spec
	for _, variable := range spec.Env {
		c.addVariable("env["+variable.Name+"]", variable.ValueFrom)
	}
	c.addEnvFrom("envFrom", spec.EnvFrom)
	c.addContainers("initContainers", spec.InitContainers)
	c.addContainers("sidecars", spec.Sidecars)
	for _, mount := range spec.Mounts {
		c.add("mounts["+mount.MountPath+"]", secret(mount.Secret.Name), blocksPods)
		c.add("mounts["+mount.MountPath+"]", configMap(mount.ConfigMap.Name), blocksPods)
	}
	for _, volume := range spec.Volumes {
		field := "volumes[" + volume.Name + "]"
		c.addUnlessOptional(field, secret(volume.Secret.SecretName), volume.Secret.Optional)
		c.addUnlessOptional(field, configMap(volume.ConfigMap.Name), volume.ConfigMap.Optional)
		c.add(field, claim(volume.PersistentVolumeClaim.ClaimName), blocksPods)
	}
	for _, overlay := range spec.ConfigOverlay {
		c.add("configOverlay", configMap(overlay.ConfigMap.Name), blocksPods)
	}
	for _, layer := range spec.Server.Template {
		c.add("server.template", claim(layer.PersistentVolumeClaim.Name), blocksPods)
	}
	for _, existing := range spec.Storage.ExistingClaims {
		if ptr.Deref(existing.Ordinal, 0) < ptr.Deref(spec.Replicas, 0) {
			c.add("storage.existingClaims", claim(existing.Name), blocksPods)
		}
	}
	c.add("backup.repository.secretRef", secret(spec.Backup.Repository.SecretRef.Name), blocksBackups)
	c.add("backup.repository.claimName", claim(spec.Backup.Repository.ClaimName), blocksBackups)
}

func (c *collector) addContainers(field string, containers []v1alpha1.Container) {
	for i := range containers {
		prefix := field + "[" + containers[i].Name + "]."
		for _, variable := range containers[i].Env {
			c.addVariable(prefix+"env["+variable.Name+"]", variable.ValueFrom)
		}
		c.addEnvFrom(prefix+"envFrom", containers[i].EnvFrom)
	}
}

func (c *collector) addVariable(field string, from *v1alpha1.EnvVarSource) {
	if from != nil {
		c.addUnlessOptional(field, secret(from.SecretKeyRef.Name), from.SecretKeyRef.Optional)
		c.addUnlessOptional(field, configMap(from.ConfigMapKeyRef.Name), from.ConfigMapKeyRef.Optional)
	}
}

func (c *collector) addEnvFrom(field string, sources []v1alpha1.EnvFromSource) {
	for _, source := range sources {
		c.addUnlessOptional(field, secret(source.SecretRef.Name), source.SecretRef.Optional)
		c.addUnlessOptional(field, configMap(source.ConfigMapRef.Name), source.ConfigMapRef.Optional)
	}
}
