// SPDX-License-Identifier: Apache-2.0

package crdify_test

import (
	"slices"
	"strings"
)

// isSafe reports whether a change that OLM v1 refuses leaves every stored object valid.
func isSafe(refusal string) bool {
	return strings.HasSuffix(refusal, ": "+reworded) || slices.Contains(safeChanges, refusal)
}

// safeChanges are the reviewed refusals. They affect only the releases in upgradeWithoutCheck, as
// docs/known-issues.md tells users.
var safeChanges = []string{
	// These rules apply only if a field is set that 0.1.0 does not have.
	"Network ^.spec: rule added: !has(self.networkPolicyEgress) || self.networkPolicy == 'Strict'",
	"ProxyGroup ^.spec.expose: rule added: !has(self.loadBalancer) || self.type == 'LoadBalancer'",
	"ServerGroup ^.spec: rule added: !has(self.ports) || !self.ports.exists(one, one.protocol == 'TCP' && one.port == self.server.port)",
	"ServerGroup ^.spec: rule added: !has(self.server.overlayEnv) || self.server.overlayEnv.all(name, has(self.env) && " +
		"self.env.exists(variable, variable.name == name))",
	"ServerGroup ^.spec: rule added: !has(self.update) || !has(self.update.minAvailable) || !has(self.scaling) || " +
		"self.update.minAvailable < self.scaling.maxReplicas",
	"ServerGroup ^.spec: rule added: !has(self.update) || self.type == 'Ephemeral'",
	"ServerGroup ^: rule added: self.spec.type != 'Persistent' || !has(self.spec.server.template) || " +
		"!self.spec.server.template.exists(layer, has(layer.persistentVolumeClaim) && " +
		"layer.persistentVolumeClaim.name.endsWith('-data') && " +
		"layer.persistentVolumeClaim.name.startsWith(self.metadata.name + '-') && " +
		"layer.persistentVolumeClaim.name.substring(self.metadata.name.size() + 1).matches('^[0-9]+-data$'))",

	// These rules apply only to enum values and fields that 0.1.0 does not have.
	"ProxyGroup ^.spec.expose: rule added: has(self.hostPort) == (self.type == 'HostPort')",
	"ProxyGroup ^.spec.expose: rule added: self.type != 'LoadBalancer' || oldSelf.type != 'LoadBalancer' || " +
		"(has(self.loadBalancer) && has(self.loadBalancer.loadBalancerClass) ? self.loadBalancer.loadBalancerClass : '-') == " +
		"(has(oldSelf.loadBalancer) && has(oldSelf.loadBalancer.loadBalancerClass) ? oldSelf.loadBalancer.loadBalancerClass : '-')",
	"ServerGroup ^.spec: rule added: self.server.flavor != 'Fabric' || self.server.forwarding != 'Velocity' || !has(self.env) || " +
		"!self.env.exists(variable, variable.name.startsWith('FABRIC_PROXY_SECRET'))",

	// These rules apply only if storage.existingClaims is set, which 0.2.0 does not have.
	"ServerGroup ^: rule added: !has(self.spec.storage) || !has(self.spec.storage.existingClaims) || " +
		"self.spec.storage.existingClaims.all(one, !one.name.startsWith(self.metadata.name + '-') || " +
		"!one.name.substring(self.metadata.name.size() + 1).matches('^(0|[1-9][0-9]{0,2})-data$') || " +
		"int(one.name.substring(self.metadata.name.size() + 1, one.name.size() - 5)) in " +
		"self.spec.storage.existingClaims.map(other, other.ordinal))",
	"ServerGroup ^.spec: rule added: !has(self.storage) || !has(self.storage.existingClaims) || !has(self.server.template) || " +
		"!self.server.template.exists(layer, has(layer.persistentVolumeClaim) && " +
		"self.storage.existingClaims.exists(one, one.name == layer.persistentVolumeClaim.name))",
	"ServerGroup ^.spec: rule added: !has(self.storage) || !has(self.storage.existingClaims) || !has(self.volumes) || " +
		"!self.volumes.exists(volume, has(volume.persistentVolumeClaim) && " +
		"self.storage.existingClaims.exists(one, one.name == volume.persistentVolumeClaim.claimName))",

	// These rules apply only if a field is set that extends the pod. 0.2.0 has no such field.
	"ServerGroup ^.spec: rule added: !has(self.initContainers) || !has(self.sidecars) || !self.sidecars.exists(one, " +
		"self.initContainers.exists(other, other.name == one.name))",
	"ServerGroup ^.spec: rule added: !has(self.initContainers) || self.initContainers.all(one, !has(one.volumeMounts) || " +
		"one.volumeMounts.all(mount, mount.name == 'data' || has(self.volumes) && self.volumes.exists(volume, volume.name == " +
		"mount.name)))",
	"ServerGroup ^.spec: rule added: !has(self.service) || self.service.ports.all(one, has(self.ports) && self.ports.exists(other," +
		" other.name == one.name))",
	"ServerGroup ^.spec: rule added: !has(self.service) || self.service.type == 'ClusterIP' || !has(self.ports) || " +
		"!self.ports.exists(one, one.from != 'Anywhere' && self.service.ports.exists(other, other.name == one.name))",
	"ServerGroup ^.spec: rule added: !has(self.sidecars) || self.sidecars.all(one, !has(one.volumeMounts) || " +
		"one.volumeMounts.all(mount, mount.name == 'data' || has(self.volumes) && self.volumes.exists(volume, volume.name == " +
		"mount.name)))",
	"ServerGroup ^.spec: rule added: !has(self.volumeMounts) || self.volumeMounts.all(mount, mount.name == 'data' || " +
		"has(self.volumes) && self.volumes.exists(volume, volume.name == mount.name))",
	"ServerGroup ^.spec: rule added: !has(self.volumes) || !has(self.server.template) || !self.volumes.exists(volume, " +
		"has(volume.persistentVolumeClaim) && self.server.template.exists(layer, has(layer.persistentVolumeClaim) && " +
		"layer.persistentVolumeClaim.name == volume.persistentVolumeClaim.claimName))",
	"ServerGroup ^: rule added: self.spec.type != 'Persistent' || !has(self.spec.volumes) || !self.spec.volumes.exists(volume, " +
		"has(volume.persistentVolumeClaim) && volume.persistentVolumeClaim.claimName.startsWith(self.metadata.name + '-') && " +
		"volume.persistentVolumeClaim.claimName.substring(self.metadata.name.size() + 1).matches('^[0-9]+-data$'))",

	// These rules apply only if a field for backups or restarts is set, which 0.2.0 does not have.
	"ServerGroup ^.spec: rule added: !has(self.backup) || self.type == 'Persistent'",
	"ServerGroup ^.spec: rule added: !has(self.scheduledRestart) || self.type == 'Persistent'",
	// These rules apply only if upstream is set, which 0.2.0 does not have.
	"ProxyGroup ^.spec: rule added: has(self.upstream) == has(oldSelf.upstream)",
	"ProxyGroup ^.spec: rule added: !has(self.upstream) || !has(self.config.proxyProtocol)",
	"ProxyGroup ^.spec: rule added: !has(self.upstream) || !has(self.config.sessionServerLimits)",
	"ProxyGroup ^.spec: rule added: !has(self.upstream) || !has(self.update) || !has(self.update.transferAddress)",

	// The new pattern only adds an alternative, for Floodgate's names.
	"Network ^.spec.permissions.items.players.items: pattern: pattern changed : " +
		`"^([A-Za-z0-9_]{1,16}|[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12})$" -> ` +
		`"^([A-Za-z0-9_]{1,16}|[.][A-Za-z0-9_]{1,15}|[0-9a-fA-F]{8}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{4}-[0-9a-fA-F]{12})$"`,

	// In 0.1.0, replicas has a minimum of 1.
	"ScaleBoost ^.spec: rule added: self.mode != 'Add' || self.replicas >= 1",
}
