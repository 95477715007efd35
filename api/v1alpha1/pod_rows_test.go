// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package v1alpha1_test

import (
	"fmt"
	"maps"
	"strings"
)

// podRow is a short form of admissionRow. spec is a template with one %s, which accept and reject
// replace. The error is about the field, and a %s in want stands for that field's path.
type podRow struct{ spec, accept, reject, field, want string }

func expand(base string, short []podRow) map[string]admissionRow {
	rows := map[string]admissionRow{}
	for _, row := range short {
		rejected := fmt.Sprintf(row.spec, row.reject)
		rows[base+" rejects "+rejected] = admissionRow{
			base:   base,
			accept: "spec: {" + fmt.Sprintf(row.spec, row.accept) + "}",
			reject: "spec: {" + rejected + "}",
			want:   row.field + ": " + strings.ReplaceAll(row.want, "%s", row.field),
		}
	}
	return rows
}

// valueRow returns a case whose error repeats the rejected string.
func valueRow(spec, accept, reject, field, message string) podRow {
	return podRow{spec, `"` + accept + `"`, `"` + reject + `"`, field, `Invalid value: "` + reject + `": ` + message}
}

const (
	matchesLabel    = "%s in body should match '^[a-z0-9]([-a-z0-9]*[a-z0-9])?$'"
	matchesVariable = "%s in body should match '^[A-Za-z_][A-Za-z0-9_.-]*$'"
	matchesClass    = "%s in body should match '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?/)?[A-Za-z0-9]([-A-Za-z0-9_.]{0,61}[A-Za-z0-9])?$'"
	ownVariables    = "names beginning SPAWNERY_ belong to the operator"
)

// podExtensionRows returns the test cases for the fields that extend a pod.
func podExtensionRows() map[string]admissionRow {
	rows := expand("proxygroup", podMetadataRows())
	maps.Copy(rows, expand("network", storagePodRows()))
	for _, part := range [][]podRow{
		{{"imagePullPolicy: %s", "Always", "Once", "spec.imagePullPolicy", `Unsupported value: "Once": supported values: "Always", "IfNotPresent", "Never"`}},
		podMetadataRows(), minigameRows(), volumeRows(), serviceRows(), exposeRows(), containerRows("initContainers"), containerRows("sidecars"),
		envFromRows("%s", "spec"), volumeMountRows("%s", "spec", "volumeMounts"),
	} {
		maps.Copy(rows, expand("ephemeral", part))
	}
	maps.Copy(rows, expand("persistent", []podRow{{
		"volumes: [{name: a, persistentVolumeClaim: {claimName: %s}}]", "under-test-old-0-data", "under-test-12-data",
		"<nil>", "Invalid value: spec.volumes must not use a claim of the group's own worlds; mount the volume named data",
	}}))
	return rows
}

func podMetadataRows() []podRow {
	const labels, annotations = "podMetadata: {labels: {%s}}", "podMetadata: {annotations: {%s}}"
	const labelsField, annotationsField = "spec.podMetadata.labels", "spec.podMetadata.annotations"
	const autoscalers = "Invalid value: cluster-autoscaler.kubernetes.io/safe-to-evict and karpenter.sh/do-not-disrupt belong to the operator, " +
		"which sets them while a pod has players"
	return []podRow{
		{labels, "app.kubernetes.io/name: a", "a b: c", labelsField, "Invalid value: the key of a label must be a qualified name, such as example.org/team"},
		{labels, "notspawnery.cloud/role: a", "spawnery.cloud/role: proxy", labelsField, "Invalid value: labels of spawnery.cloud belong to the operator"},
		valueRow("podMetadata: {labels: {team: %s}}", "", "a b", labelsField+".team", "%s in body should match '^([A-Za-z0-9]([-A-Za-z0-9_.]*[A-Za-z0-9])?)?$'"),
		{annotations, "a: b c", "a b: c", annotationsField, "Invalid value: an annotation has a qualified name as its key, and a value of at most 4096 characters"},
		{annotations, "prometheus.io/scrape: a", "spawnery.cloud/sidecars: agent", annotationsField, "Invalid value: annotations of spawnery.cloud belong to the operator"},
		{annotations, "karpenter.sh/other: a", "karpenter.sh/do-not-disrupt: a", annotationsField, autoscalers},
		{annotations, "kubectl.kubernetes.io/default-container: a", "cluster-autoscaler.kubernetes.io/safe-to-evict: a", annotationsField, autoscalers},
		{
			annotations, "kubernetes.io/egress-bandwidth: 10M", "container.apparmor.security.beta.kubernetes.io/server: unconfined",
			annotationsField, "Invalid value: annotations must not select an AppArmor or seccomp profile",
		},
	}
}

func storagePodRows() []podRow {
	rows := podMetadataRows()
	for i, row := range rows {
		rows[i].spec = strings.Replace(row.spec, "podMetadata", "defaults: {storagePods", 1) + "}"
		rows[i].field = strings.Replace(row.field, "podMetadata", "defaults.storagePods", 1)
	}
	return append(rows, valueRow("defaults: {storagePods: {priorityClassName: %s}}", "low", "Low", "spec.defaults.storagePods.priorityClassName",
		"priorityClassName must be the name of a PriorityClass: lower case letters, digits, dashes and dots"))
}

func volumeRows() []podRow {
	const named = "volumes: [{name: %s, emptyDir: {}}]"
	const claim = "{name: a, persistentVolumeClaim: {claimName: maps}}"
	rows := []podRow{
		valueRow(named, "a-1", "A", "spec.volumes[0].name", matchesLabel),
		{
			"volumes: [{name: a, %s}]", "secret: {secretName: a, optional: true}", "emptyDir: {}, configMap: {name: a}", "spec.volumes[0]",
			"Invalid value: exactly one of the fields in [emptyDir persistentVolumeClaim secret configMap] must be set",
		},
		{"volumes: [{name: a, emptyDir: {medium: %s}}]", "Memory", "Disk", "spec.volumes[0].emptyDir.medium", `Unsupported value: "Disk": supported values: "Memory"`},
		{
			"volumes: [" + claim + ", {name: b, persistentVolumeClaim: {claimName: %s}}]", "other", "maps", "spec.volumes",
			"Invalid value: a claim can be in only one volume; mount that volume several times",
		},
		{
			"volumes: [" + claim + "], server: {template: [{persistentVolumeClaim: {name: %s}}]}", "other", "maps", "spec",
			"Invalid value: volumes and server.template must not use the same claim",
		},
		{
			"initContainers: [{name: a, image: a}], sidecars: [{name: %s, image: a}]", "b", "a", "spec",
			"Invalid value: initContainers and sidecars must not share a name",
		},
	}
	for _, name := range []string{"data", "tmp", "spawnery-token", "mount-0", "layer-1", "overlay-10"} {
		rows = append(rows, valueRow(named, "my-"+name, name, "spec.volumes[0].name",
			"the names data, tmp, spawnery-*, mount-N, layer-N and overlay-N belong to the operator"))
	}
	return rows
}

// containerRows returns the cases for the list of containers with the given name.
func containerRows(list string) []podRow {
	field, within := "spec."+list+"[0]", list+": [{name: a, image: a, %s}]"
	inside := func(part string) string { return fmt.Sprintf(within, part) }
	rows := []podRow{
		valueRow(list+": [{name: %s, image: a}]", "a-1", "a,b", field+".name", matchesLabel),
		valueRow(inside("workingDir: %s"), "/", "data", field+".workingDir", "%s in body should match '^/'"),
		valueRow(inside("env: [{name: %s}]"), "a.b", "1A", field+".env[0].name", matchesVariable),
		{inside("imagePullPolicy: %s"), "Never", "Once", field + ".imagePullPolicy", `Unsupported value: "Once": supported values: "Always", "IfNotPresent", "Never"`},
		{inside("env: [{name: %s}]"), "SERVER_PORT", "SPAWNERY_SERVER", field + ".env[0]", "Invalid value: " + ownVariables},
		{
			inside("env: [{name: A, valueFrom: {secretKeyRef: {name: a, key: a, optional: true}}, %s}]"), "", "value: a", field + ".env[0]",
			"Invalid value: value and valueFrom exclude each other",
		},
		{
			inside("env: [{name: A, valueFrom: {%s}}]"), "configMapKeyRef: {name: a, key: a}", "", field + ".env[0].valueFrom",
			"Invalid value: exactly one of secretKeyRef and configMapKeyRef is required",
		},
		{inside("resources: {%s}"), "limits: {cpu: 1}", "claims: [{name: gpu}]", field + ".resources", "Invalid value: claims are not allowed: the pod has no resource claims"},
	}
	for _, name := range []string{"install", "template", "prepare", "agent", "server", "spawnery-backup"} {
		rows = append(rows, valueRow(list+": [{name: %s, image: a}]", "my-"+name, name, field+".name",
			"the names install, template, prepare, agent, server and spawnery-* belong to the operator"))
	}
	return append(append(rows, envFromRows(within, field)...), volumeMountRows(within, field, "volumeMounts of "+list)...)
}

// envFromRows returns the cases for the envFrom of a field. within is a template of that field.
func envFromRows(within, field string) []podRow {
	prefixed := fmt.Sprintf(within, "envFrom: [{prefix: %s, secretRef: {name: a}}]")
	return []podRow{
		valueRow(prefixed, "DB_", "1_", field+".envFrom[0].prefix", matchesVariable),
		valueRow(prefixed, "MY_SPAWNERY_", "SPAWNERY_A", field+".envFrom[0].prefix", ownVariables),
		{
			fmt.Sprintf(within, "envFrom: [{%s}]"), "configMapRef: {name: a, optional: true}", "prefix: A", field + ".envFrom[0]",
			"Invalid value: exactly one of the fields in [secretRef configMapRef] must be set",
		},
	}
}

// volumeMountRows is like envFromRows, but for volumeMounts. subject names them in a message.
func volumeMountRows(within, field, subject string) []podRow {
	mount := func(part string) string {
		return "volumes: [{name: own, emptyDir: {}}], " + fmt.Sprintf(within, "volumeMounts: [{"+part+"}]")
	}
	field += ".volumeMounts[0]"
	at := mount("name: data, mountPath: %s")
	rows := []podRow{
		valueRow(at, "/a", "a/b", field+".mountPath", "%s in body should match '^(/[^/:]+)+$'"),
		valueRow(at, "/spawnery-a", "/spawnery/a", field+".mountPath", "/spawnery and everything below it belongs to the operator"),
		valueRow(at, "/a/..b", "/a/../spawnery", field+".mountPath", "mountPath must not contain . or .. as a part"),
		{
			mount("name: own, mountPath: /a, subPath: a, %s"), "readOnly: true", "subPathExpr: b", field,
			"Invalid value: at most one of the fields in [subPath subPathExpr] may be set",
		},
		{mount("name: %s, mountPath: /a"), "own", "spawnery-token", "spec", "Invalid value: " + subject + " must name data or an entry of volumes"},
	}
	for _, name := range []string{"subPath", "subPathExpr"} {
		for _, reject := range []string{"/a", "a/../.."} {
			rows = append(rows, valueRow(mount("name: own, mountPath: /a, "+name+": %s"), "a/..b", reject, field+"."+name,
				name+" must be a relative path without .. as a part"))
		}
	}
	return rows
}

func serviceRows() []podRow {
	const ports = "ports: [{name: map, port: 8100}, {name: voice, port: 24454, from: Anywhere}], "
	const annotated = ports + "service: {ports: [{name: map}], annotations: {%s}}"
	const onlyExternal = "Invalid value: externalTrafficPolicy and nodePort are only allowed with type NodePort or LoadBalancer"
	rows := []podRow{
		{ports + "service: {ports: [{name: %s}]}", "map", "minecraft", "spec", "Invalid value: service.ports must name entries of ports"},
		{
			ports + "service: {type: LoadBalancer, ports: [{name: %s}]}", "voice", "map", "spec",
			"Invalid value: with service.type NodePort or LoadBalancer, each of its ports needs from: Anywhere in ports, or the NetworkPolicy blocks its clients",
		},
		{ports + "service: {type: %s, ports: [{name: voice, nodePort: 30000}]}", "NodePort", "ClusterIP", "spec.service", onlyExternal},
		{ports + "service: {ports: [{name: voice}], %s}", "", "externalTrafficPolicy: Local", "spec.service", onlyExternal},
		{
			ports + "service: {type: %s, ports: [{name: voice}]}", "NodePort", "ExternalName", "spec.service.type",
			`Unsupported value: "ExternalName": supported values: "ClusterIP", "NodePort", "LoadBalancer"`,
		},
		{
			ports + "service: {type: NodePort, externalTrafficPolicy: %s, ports: [{name: voice}]}", "Cluster", "Node", "spec.service.externalTrafficPolicy",
			`Unsupported value: "Node": supported values: "Local", "Cluster"`,
		},
		valueRow(ports+"service: {type: LoadBalancer, loadBalancerClass: %s, ports: [{name: voice}]}", "a.org/b", "a b", "spec.service.loadBalancerClass", matchesClass),
		{annotated, "a: b c", "a b: c", "spec.service.annotations", "Invalid value: an annotation has a qualified name as its key, and a value of at most 1024 characters"},
		{annotated, "metallb.io/pool: a", "spawnery.cloud/a: b", "spec.service.annotations", "Invalid value: annotations of spawnery.cloud belong to the operator"},
	}
	for _, name := range []string{"port", "nodePort"} {
		rows = append(rows, portRangeRows(ports+"service: {type: NodePort, ports: [{name: voice, "+name+": %s}]}", "spec.service.ports[0]."+name)...)
	}
	return rows
}

func exposeRows() []podRow {
	const annotated = "expose: {type: ClusterIP, annotations: {%s}}"
	rows := []podRow{
		{"server: {authentication: %s}", "Game", "Mojang", "spec.server.authentication", `Unsupported value: "Mojang": supported values: "Proxy", "Game"`},
		{
			"expose: {type: %s, nodePort: 30000, confirmBypass: true}", "NodePort", "ClusterIP", "spec.expose",
			"Invalid value: externalTrafficPolicy and nodePort are only allowed with type NodePort or LoadBalancer",
		},
		{"expose: {type: %s}", "LoadBalancer", "HostPort", "spec.expose.type", `Unsupported value: "HostPort": supported values: "ClusterIP", "NodePort", "LoadBalancer"`},
		{
			"expose: {type: NodePort, externalTrafficPolicy: %s}", "Cluster", "Node", "spec.expose.externalTrafficPolicy",
			`Unsupported value: "Node": supported values: "Local", "Cluster"`,
		},
		valueRow("expose: {type: LoadBalancer, loadBalancerClass: %s}", "a.org/b", "a b", "spec.expose.loadBalancerClass", matchesClass),
		{annotated, "a: b c", "a b: c", "spec.expose.annotations", "Invalid value: an annotation has a qualified name as its key, and a value of at most 1024 characters"},
		{annotated, "metallb.io/pool: a", "spawnery.cloud/a: b", "spec.expose.annotations", "Invalid value: annotations of spawnery.cloud belong to the operator"},
	}
	for name, text := range map[string]string{
		"port": "port: %s", "nodePort": "nodePort: %s", "ports[0].port": "ports: [{name: voice, port: %s}]", "ports[0].nodePort": "ports: [{name: voice, nodePort: %s}]",
	} {
		rows = append(rows, portRangeRows("expose: {type: NodePort, "+text+"}", "spec.expose."+name)...)
	}
	return rows
}

func portRangeRows(spec, field string) []podRow {
	return []podRow{
		{spec, "1", "0", field, "Invalid value: 0: %s in body should be greater than or equal to 1"},
		{spec, "65535", "65536", field, "Invalid value: 65536: %s in body should be less than or equal to 65535"},
	}
}
