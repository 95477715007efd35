// SPDX-License-Identifier: Apache-2.0

//go:build envtest

package reconcilers

const (
	inNetwork   = `networkRef: {name: production}, `
	gameFields  = inNetwork + `image: "itzg/minecraft-server:java25", maxPlayers: 50, env: [{name: VERSION, value: "26.1.2"}], `
	proxyFields = inNetwork + `routing: {fallbackGroups: [survival]}, `
	byCluster   = `expose: {type: ClusterIP, clusterIP: {address: play.example.org}}`
)

// The objects that the rows edit. The Secret, the ConfigMap and the claim named "own" exist beside them.
var (
	theNetwork = &target{kind: "Network", name: "production", with: []*target{theWorld, theHub, theProxies, theExternal}}
	theWorld   = &target{kind: "ServerGroup", name: "survival", spec: gameFields + `type: Persistent, replicas: 1, storage: {size: 1Gi}, server: {acceptEula: true}`}
	theHub     = &target{kind: "ServerGroup", name: "hub", spec: gameFields + `type: Ephemeral, scaling: {minReplicas: 1, maxReplicas: 4, spareSlots: 0}`}
	thePlots   = &target{
		kind: "ServerGroup", name: "plots",
		spec: gameFields + `type: Persistent, replicas: 2, storage: {size: 1Gi}, sleep: {afterSeconds: 600}, privateWorlds: {maxAwake: 1}`,
	}
	theProxies  = &target{kind: "ProxyGroup", name: "front", spec: proxyFields + byCluster, with: []*target{theWorld}}
	theUpstream = &target{
		kind: "ProxyGroup", name: "behind", with: []*target{theWorld},
		spec: proxyFields + byCluster + `, upstream: {secretRef: {name: velocity}, trustedCIDRs: [10.0.0.0/8]}`,
	}
	theExternal = &target{kind: "ExternalServer", name: "modded", spec: inNetwork + `address: "modded.example.org:25565", maxPlayers: 40, forwardingSecretRef: {name: modded}`}
	theRule     = &target{kind: "JoinRule", name: "rule", spec: inNetwork + `type: Ban, players: [Griefer]`, with: []*target{theProxies, theWorld}}
	theBoost    = &target{kind: "ScaleBoost", name: "event", spec: `groupRef: {name: hub}, replicas: 1`, with: []*target{theHub}}
	thePlot     = &target{
		kind: "WorldAssignment", name: "plots-0", spec: `groupRef: {name: plots}, ordinal: 0, title: castle, players: [` + playerID + `]`,
		with: []*target{thePlots, theProxies, theWorld},
	}
)

// kindsWithoutRows gives the reason for each kind that the comparison leaves out.
var kindsWithoutRows = map[string]string{
	"Server":  "The manager writes its spec.",
	"Backup":  "Its whole spec is immutable.",
	"Restore": "Its whole spec is immutable.",
}

// differencesOfEveryRow are the values that no comparison looks at.
var differencesOfEveryRow = []exception{
	{` metadata\.(uid|resourceVersion|generation|creationTimestamp|ownerReferences\.\d+\.uid)$`, "The API server sets them."},
	{`^Pod \S+ metadata\.annotations\.spawnery\.cloud/created-for$`, "It is the UID of the Server."},
	{`^Pod \S+ spec\.nodeName$`, "The scheduler chooses the node of a new pod."},
	{`^Server \S+ spec\.groupGeneration$`, "It counts the edits of the group."},
	{`^ConfigMap spawnery-join-rules metadata\.annotations\.spawnery\.cloud/summary\.digest$`, "It covers the generations of the JoinRules."},
	{`^Server \S+ metadata\.annotations\.spawnery\.cloud/surge$`, "It records that a rollout has created the server."},
}

// Values that several rows use.
const (
	playerID       = "069a79f4-44e9-4726-a5be-fca90e38aaf5"
	someResources  = `{requests: {memory: 1Gi, cpu: 500m}, limits: {memory: 2Gi}}`
	aboveLimit     = `{requests: {memory: 2Gi}, limits: {memory: 1Gi}}`
	someMetadata   = `{labels: {team: red}, annotations: {example.org/scrape: "true"}}`
	someUser       = `{policy: Fixed, uid: 2000, gid: 2000, fsGroup: 2000}`
	someScheduling = `{nodeSelector: {pool: games}, priorityClassName: system-cluster-critical, tolerations: [{key: games, operator: Exists}],
		affinity: {nodeAffinity: {preferredDuringSchedulingIgnoredDuringExecution: [{weight: 1, preference: {matchExpressions: [{key: ssd, operator: Exists}]}}]}},
		topologySpreadConstraints: [{maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}]}`
	someEnv = `[{name: VERSION, value: "26.1.2"}, {name: POD_IP, fieldRef: {fieldPath: status.podIP}},
		{name: TOKEN, valueFrom: {secretKeyRef: {name: own, key: secret, optional: true}}},
		{name: PLAIN, valueFrom: {configMapKeyRef: {name: own, key: plain, optional: true}}}]`
	someEnvFrom = `[{prefix: A_, secretRef: {name: own, optional: true}}, {configMapRef: {name: own, optional: true}}]`
	someMounts  = `[{name: data, mountPath: /maps, subPath: maps, readOnly: true}, {name: data, mountPath: /logs, subPathExpr: $(SPAWNERY_SERVER)}]`
	aContainer  = `[{name: helper, image: example.test/helper, imagePullPolicy: Always, command: [/helper], args: [run], workingDir: /maps,
		resources: ` + someResources + `, env: ` + someEnv + `, envFrom: ` + someEnvFrom + `, volumeMounts: ` + someMounts + `}]`
	somePorts = `ports: [{name: map, port: 8100, protocol: TCP, from: Anywhere}]`
	gameLogin = `server: {authentication: Game}, ` + somePorts

	lessThanLimit  = "must be less than or equal to memory limit"
	unknownClass   = "no PriorityClass with name typo"
	loginFilesStay = "The files of an earlier flavor or login mode stay, because a game that loses its forwarding settings accepts any name."
	kubeletFindsIt = "Only the kubelet looks for images, Secrets and ConfigMaps. The manager may not read the owner's."
)

var softwareHistory = []exception{{`^File \S+ \.spawnery-software$`, "It records which software has run the world."}}

// editRows is the table of edits. Each field of a spec needs a row whose edit sets it.
var editRows = []editRow{
	// Valid edits of a world.
	{of: theWorld, edit: `server: {properties: {white-list: "true", gamemode: creative, rcon.port: "25565"}}`, always: true},
	{of: theWorld, given: `server: {properties: {pvp: "false", difficulty: hard}}`, edit: `server: {properties: {pvp: null, difficulty: easy}}`},
	{
		of: theWorld, edit: `server: {properties: {level-name: event}}`,
		stays: []exception{{`^File \S+ event/`, "No world is ever deleted."}},
	},
	{of: theWorld, edit: `server: {acceptEula: false}`},
	{of: theWorld, given: `server: {acceptEula: false}`, edit: `server: {acceptEula: true}`},
	{of: theWorld, edit: `server: {port: 25570, dataDir: /srv/game, managementServer: Disabled, readinessGates: [maps]}, maxPlayers: 20`},
	{of: theWorld, edit: `server: {user: ` + someUser + `}`},
	{of: theWorld, edit: `server: {flavor: Fabric}`, stays: []exception{{`^File \S+ config/FabricProxy-Lite.toml$`, loginFilesStay}}},
	{of: theWorld, edit: `server: {authentication: Game}`, stays: []exception{{`^File \S+ bukkit.yml$`, loginFilesStay}}},
	{of: theWorld, edit: `server: {template: [{fromGameImage: /template, mode: Always}, {persistentVolumeClaim: {name: own}, path: /maps}]}`},
	{of: theWorld, edit: `server: {template: [{image: "example.test/maps@sha256:0123456789abcdef0123456789abcdef0123456789abcdef0123456789abcdef"}]}`, since: 35},
	{
		of: theWorld, given: `env: [{name: STORE, value: "1"}]`,
		edit: `server: {overlayEnv: [STORE]}, rolloutOnConfigMapChange: true,
			configOverlay: [{configMap: {name: own}, items: [{key: config, path: plugins/Store/config.yml, unknownKeys: Allow}]}]`,
		stays: []exception{{`^File \S+ plugins/Store/config.yml$`, "What an overlay wrote stays in a world, as the manual says."}},
	},
	{of: theWorld, edit: `image: "itzg/minecraft-server:java25-graalvm", imagePullPolicy: Always, command: [/start], args: [--nogui]`, stays: softwareHistory},
	{of: theWorld, edit: `env: ` + someEnv},
	{
		of: theWorld, edit: `env: [{name: VERSION, value: "26.1.2"}, {name: TYPE, value: MODRINTH}]`,
		stays: append([]exception{{`^File \S+ replaced-worlds/before-update(-\d+)?/`, "A world is copied before new software opens it."}}, softwareHistory...),
	},
	{of: theWorld, edit: `envFrom: ` + someEnvFrom},
	{of: theWorld, edit: `resources: ` + someResources + `, agentResources: ` + someResources + `, terminationGracePeriodSeconds: 120`},
	{of: theWorld, edit: `scheduling: ` + someScheduling},
	{of: theWorld, edit: `podMetadata: ` + someMetadata + `, serviceAccountName: spawnery-game-own`},
	{of: theWorld, edit: `initContainers: ` + aContainer},
	{of: theWorld, edit: `sidecars: ` + aContainer},
	{of: theWorld, edit: `mounts: [{mountPath: /data/plugins/Store/config.yml, subPath: plain, configMap: {name: own}}, {mountPath: /keys, secret: {name: own}}]`},
	{of: theWorld, edit: `volumeMounts: ` + someMounts + `, volumes: [{name: cache, emptyDir: {medium: Memory, sizeLimit: 64Mi}},
		{name: maps, persistentVolumeClaim: {claimName: own, readOnly: true}}, {name: keys, secret: {secretName: own, optional: true}},
		{name: texts, configMap: {name: own, optional: true}}]`},
	{of: theWorld, edit: somePorts + `, service: {type: LoadBalancer, loadBalancerClass: example.org/fast, externalTrafficPolicy: Cluster,
		annotations: {pool: a}, ports: [{name: map, port: 80, nodePort: 30011}]}`},
	{
		of: theWorld, given: somePorts + `, service: {ports: [{name: map}]}`,
		edit: `service: {type: LoadBalancer, loadBalancerClass: example.org/fast, annotations: {pool: a}, ports: [{name: map, port: 80}]}`,
	},
	{of: theWorld, given: gameLogin, edit: `expose: {type: LoadBalancer, loadBalancerClass: example.org/fast, externalTrafficPolicy: Cluster,
		annotations: {pool: a}, confirmBypass: true, port: 25566, nodePort: 30012, ports: [{name: map, port: 80, nodePort: 30013}]}`},
	{of: theWorld, given: gameLogin + `, expose: {type: NodePort, nodePort: 30012}`, edit: `expose: {type: LoadBalancer, nodePort: 30013, annotations: {pool: a}}`},
	{of: theWorld, edit: `displayName: Survival, playableSlots: 10, enforcePlayableSlots: true, joinPermission: {mode: Required, node: worlds.survival}`},
	{of: theWorld, edit: `drain: {timeoutSeconds: 5, returnSeconds: 30}, failedRetentionSeconds: 60, slowRetrySeconds: 600, startupDeadlineSeconds: 900`},
	{of: theWorld, edit: `deferUpdate: {until: Empty, maxDelaySeconds: 600}, maxPlayers: 20`},
	{of: theWorld, edit: `scheduledRestart: {schedule: LATER, timeZone: Etc/UTC, onlyWhenEmpty: true, warningSeconds: 60, updateSoftware: true}`},
	{of: theWorld, edit: `sleep: {afterSeconds: 604800, awake: [{schedule: LATER, timeZone: Etc/UTC, durationSeconds: 600}]}`},
	{of: theWorld, edit: `backup: {schedule: LATER, drillSchedule: LATER, timeZone: Etc/UTC, beforeImageChange: true, exclude: [logs],
		keep: 3, keepDaily: 3, keepWeekly: 3, keepMonthly: 3,
		repository: {secretRef: {name: own}, claimName: own, image: example.test/restic, resources: ` + someResources + `}}`},
	{
		of: theWorld, edit: `replicas: 2`,
		stays: []exception{{`^(PersistentVolumeClaim|File) survival-1-data `, "No claim is ever deleted."}},
	},
	{of: theWorld, edit: `replicas: 0`, stops: true},
	{of: theWorld, edit: `stoppedOrdinals: [0]`, stops: true},
	{
		of: theWorld, edit: `storage: {existingClaims: [{ordinal: 0, name: restored, subPath: servers/survival}]}`,
		stays: []exception{{`^File restored `, "The other claim keeps its world."}},
	},
	{of: theWorld, edit: `storage: {annotations: {example.org/tier: gold}}`},
	{of: theWorld, edit: `storage: {size: 2Gi}`, oneWay: "A claim cannot shrink."},
	{of: theWorld, edit: `storage: {storageClassName: fast}`, immutable: true},
	{of: theWorld, edit: `storage: {accessModes: [ReadWriteMany]}`, immutable: true},
	{of: theWorld, edit: `networkRef: {name: other}`, immutable: true},
	{of: theWorld, edit: `type: Ephemeral`, immutable: true},
	{of: thePlots, edit: `privateWorlds: {maxAwake: 2, assignedBy: [plots]}`},

	// Wrong edits of a world.
	{of: theWorld, edit: `resources: ` + aboveLimit, wrong: lessThanLimit},
	{of: theWorld, edit: `resources: {limits: {memroy: 1Gi}}`, wrong: "memroy"},
	{of: theWorld, edit: `agentResources: ` + aboveLimit, wrong: lessThanLimit},
	{of: theWorld, edit: `sidecars: [{name: helper, image: example.test/helper, resources: ` + aboveLimit + `}]`, wrong: lessThanLimit},
	{of: theWorld, edit: `initContainers: [{name: helper, image: example.test/helper, resources: ` + aboveLimit + `}]`, wrong: lessThanLimit},
	{of: theWorld, edit: `scheduling: {priorityClassName: typo}`, wrong: unknownClass, always: true},
	{of: theWorld, edit: `scheduling: {tolerations: [{key: games, operator: Exists, value: "yes"}]}`, wrong: "tolerations"},
	{of: theWorld, edit: `scheduling: {affinity: {nodeAffinity: {requiredDuringSchedulingIgnoredDuringExecution: {nodeSelectorTerms: []}}}}`, wrong: "nodeSelectorTerms"},
	{of: theWorld, edit: `scheduling: {topologySpreadConstraints: [{maxSkew: 0, topologyKey: zone, whenUnsatisfiable: DoNotSchedule}]}`, wrong: "maxSkew"},
	{of: theWorld, edit: `scheduling: {nodeSelector: {pool: "two words"}}`, wrong: "nodeSelector"},
	{of: theWorld, edit: `serviceAccountName: spawnery-game-typo`, wrong: "spawnery-game-typo"},
	{of: theWorld, edit: `env: [{name: POD_IP, value: a, fieldRef: {fieldPath: status.podIP}}]`, wrong: "fieldRef"},
	{of: theWorld, edit: `env: [{name: VERSION, value: "1.21.4"}]`, wrong: "VersionHeld"},
	{of: theWorld, edit: `mounts: [{mountPath: /data/server.properties, subPath: plain, configMap: {name: own}}]`, wrong: "InvalidMount"},
	{of: theWorld, edit: `server: {forwarding: None}`, wrong: "confirm-authentication"},
	{of: theWorld, edit: `storage: {existingClaims: [{ordinal: 0, name: typo}]}`, wrong: "typo"},
	{of: theWorld, given: somePorts, edit: `service: {type: NodePort, ports: [{name: map, nodePort: 80}]}`, wrong: "ServiceRefused"},
	{
		of: theWorld, meanwhile: func() { f.admission.limitPodMemory() }, edit: `maxPlayers: 21`, wrong: "maximum memory usage",
		stays: []exception{{`^ServerGroup survival status\.(Accepted|Stalled|StartBlocked)$`, "The LimitRange also refuses the pod of the earlier spec."}},
	},
	{of: theWorld, edit: `image: example.test/no-such`, wrong: noSuch},
	{of: theWorld, edit: `mounts: [{mountPath: /keys, secret: {name: no-such}}]`, wrong: noSuch},
	{of: theWorld, edit: `envFrom: [{configMapRef: {name: no-such}}]`, wrong: noSuch},
	{of: theWorld, edit: `volumes: [{name: maps, persistentVolumeClaim: {claimName: no-such}}]`, wrong: noSuch},
	{of: theWorld, edit: `configOverlay: [{configMap: {name: own}, items: [{key: typo, path: a.yml}]}]`, hidden: "Only the prepare container reads an overlay."},

	// An Ephemeral group.
	{of: theHub, edit: `scaling: {minReplicas: 2, maxReplicas: 3, spareSlots: 60, consolidation: Enabled, scaleDownStabilizationSeconds: 10}`},
	{of: theHub, edit: `scaling: {schedules: [{name: evening, schedule: LATER, timeZone: Etc/UTC, durationSeconds: 600, replicas: 2, spareSlots: 90}]}`},
	{of: theHub, edit: `routingStrategy: Adaptive`},
	{of: theHub, edit: `update: {strategy: RollingUpdate, maxUnavailable: 2, minAvailable: 1, minReadySeconds: 10, maxStaleSeconds: 60}, maxPlayers: 20`},
	{of: theHub, edit: `server: {flavor: Vanilla, forwarding: None, properties: {white-list: "true"}}`},
	{of: theHub, edit: `configOverlay: [{configMap: {name: own}, items: [{key: plain, path: plugins/Store/config.yml}]}]`},
	{of: theHub, edit: `resources: ` + aboveLimit, wrong: lessThanLimit},
	{of: theHub, edit: `image: example.test/no-such`, wrong: noSuch},

	// The Network.
	{of: theNetwork, edit: `defaults: {resources: ` + someResources + `, agentResources: ` + someResources + `, imagePullSecrets: [{name: own}],
		scheduling: ` + someScheduling + `, user: ` + someUser + `, seLinuxLevel: "s0:c25,c565"}, maxConcurrentRollouts: 1`},
	{of: theNetwork, edit: `defaults: {storagePods: {labels: {team: red}, annotations: {example.org/scrape: "true"}, priorityClassName: system-cluster-critical}}`},
	{of: theNetwork, edit: `forwardingSecretRef: {name: own}`},
	{of: theNetwork, edit: `luckPerms: {secretRef: {name: own}}`},
	{of: theNetwork, edit: `networkPolicy: Strict, networkPolicyEgress: [{cidr: 10.0.0.0/8, ports: [{port: 5432, protocol: TCP}]}]`},
	{of: theNetwork, edit: `networkPolicy: Disabled`},
	{of: theNetwork, edit: `permissions: [{name: staff}, {name: mods, inherits: [staff], permissions: [spawnery.cloud.read], players: [Mod], trustOfflineNames: true}]`},
	{of: theNetwork, edit: `onlineMode: false`, wrong: "confirm-online-mode"},
	{of: theNetwork, edit: `defaults: {resources: ` + aboveLimit + `}`, wrong: lessThanLimit, always: true},
	{of: theNetwork, edit: `defaults: {scheduling: {priorityClassName: typo}}`, wrong: unknownClass, always: true},
	{of: theNetwork, edit: `forwardingSecretRef: {name: no-such}`, hidden: kubeletFindsIt},

	// A ProxyGroup.
	{of: theProxies, edit: `config: {motd: Hello, playerLimit: 20, enforcePlayerLimit: true, maxHeld: 5, commands: [hub], proxyProtocol: {trustedCIDRs: [10.0.0.0/8]},
		rateLimits: {exemptCIDRs: [10.0.0.0/8], loginBurst: 2, loginsPerSecond: 2, statusBurst: 2, statusPerSecond: 2},
		sessionServerLimits: {burst: 2, requestsPerMinute: 2}}`},
	{of: theProxies, edit: `config: {favicon: {name: own, key: icon}, messages: {name: own, fallbackLocale: de_de}, protocols: {name: own}}`},
	{of: theProxies, edit: `routing: {fallbackGroups: [survival, hub], allowedGroups: [survival, hub], strategy: Fill, holdSeconds: 5, refuseUnknownHosts: true,
		forcedHosts: [{host: play.example.org, groups: [survival]}]}`},
	{of: theProxies, edit: `image: example.test/proxy, resources: ` + someResources + `, podMetadata: ` + someMetadata + `, scheduling: ` + someScheduling},
	{of: theProxies, edit: `replicas: 2`},
	{of: theProxies, edit: `drain: {timeoutSeconds: 5}`},
	{of: theProxies, edit: `scaling: {minReplicas: 2, maxReplicas: 3, playersPerProxy: 100, scaleDownStabilizationSeconds: 10}`},
	{of: theProxies, edit: `update: {transfer: Enabled, transferAddress: play.example.org, transfersPerSecond: 5, minReadySeconds: 10, withdrawSeconds: 10},
		image: example.test/proxy`},
	{of: theProxies, edit: `expose: {clusterIP: {address: other.example.org}}`},
	{of: theProxies, edit: `expose: {type: NodePort, clusterIP: null, nodePort: {port: 30014, externalTrafficPolicy: Cluster}}`},
	{of: theProxies, given: `expose: {type: NodePort, clusterIP: null, nodePort: {port: 30014}}`, edit: `expose: {nodePort: {port: 30015}}`},
	{of: theProxies, edit: `expose: {type: HostPort, clusterIP: null, hostPort: {port: 25577}}`},
	{of: theProxies, edit: `expose: {type: LoadBalancer, clusterIP: null,
		loadBalancer: {annotations: {pool: a}, externalTrafficPolicy: Cluster, loadBalancerClass: example.org/fast}}`},
	{
		of: theProxies, edit: `expose: {ipFamilyPolicy: PreferDualStack}`,
		stays: []exception{{`^Service front-proxy spec\.ipFamilyPolicy$`, "Without the field, the Service keeps its policy, and so its addresses."}},
	},
	{of: theUpstream, edit: `upstream: {secretRef: {name: own}, trustedCIDRs: [10.1.0.0/16], entries: [{name: smp, group: survival, port: 25600}]}`},
	{of: theProxies, edit: `networkRef: {name: other}`, immutable: true},
	{of: theProxies, edit: `resources: ` + aboveLimit, wrong: lessThanLimit},
	{of: theProxies, edit: `image: example.test/no-such`, wrong: noSuch},
	{of: theProxies, edit: `expose: {type: NodePort, clusterIP: null, nodePort: {port: 80}}`, wrong: "nodePort"},
	{of: theProxies, edit: `expose: {ipFamilyPolicy: RequireDualStack}`, wrong: "ipFamilyPolicy"},

	// The other kinds.
	{of: theExternal, edit: `address: "other.example.org:25565", maxPlayers: 10, forwardingSecretRef: {name: own}`},
	{of: theExternal, edit: `forwarding: None, forwardingSecretRef: null`},
	{of: theExternal, edit: `displayName: Modded, joinPermission: {mode: DenyOnly, node: worlds.modded}`},
	{of: theExternal, edit: `networkRef: {name: other}`, immutable: true},
	{of: theRule, edit: `players: [Other], reason: Griefing, expiresAt: "2999-01-01T00:00:00Z"`},
	{of: theRule, edit: `type: Maintenance, players: null, groupRef: {name: survival}, motd: Closed`},
	{of: theRule, edit: `type: Queue, players: null, groupRef: {name: survival}, maxLength: 10`},
	{of: theRule, edit: `type: BanName, players: null, names: [Griefer]`},
	{of: theRule, edit: `type: BanAddress, players: null, addresses: [203.0.113.0/24]`},
	{of: theRule, edit: `networkRef: {name: other}`},
	{of: theBoost, edit: `mode: Exact, replicas: 3, expiresAt: "2999-01-01T00:00:00Z"`},
	{of: theBoost, edit: `groupRef: {name: other}`},
	{of: thePlot, edit: `players: [853c80ef-3c37-49fd-aa49-938b674adae6]`},
	{of: thePlot, edit: `ordinal: 1`, immutable: true},
	{of: thePlot, edit: `groupRef: {name: other}`, immutable: true},
	{of: thePlot, edit: `title: tower`, immutable: true},
}
