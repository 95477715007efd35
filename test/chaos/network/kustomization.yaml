# An online network for 100 players: two proxies, lobbies that scale, a world that is
# bound to one node and has backups (survival), one that every node can mount (creative),
# one that sleeps (island), private worlds (plots), and a world whose game logs its
# players in (vanilla). external.go adds an ExternalServer.
resources:
- ../../demo/base
- backups.yaml
- servergroup_creative.yaml
- servergroup_island.yaml
- servergroup_plots.yaml
- servergroup_vanilla.yaml
patches:
- patch: |
    apiVersion: spawnery.cloud/v1alpha1
    kind: Network
    metadata: {name: production, namespace: minecraft}
    spec:
      onlineMode: true
- patch: |
    $patch: delete
    apiVersion: spawnery.cloud/v1alpha1
    kind: ServerGroup
    metadata: {name: npm, namespace: minecraft}
- patch: |
    apiVersion: spawnery.cloud/v1alpha1
    kind: ProxyGroup
    metadata: {name: edge, namespace: minecraft}
    spec:
      replicas: 2
      config:
        sessionServerLimits: {requestsPerMinute: 6000, burst: 200}
      routing:
        forcedHosts:
        - {host: vanilla.example.org, groups: [vanilla]}
      update:
        transfer: Enabled
      scheduling:
        topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels:
              spawnery.cloud/role: proxy
- patch: |
    apiVersion: spawnery.cloud/v1alpha1
    kind: ServerGroup
    metadata: {name: hub, namespace: minecraft}
    spec:
      maxPlayers: 25
      scaling:
        maxReplicas: 10
        spareSlots: 30
        scaleDownStabilizationSeconds: 15
# Exceeding this limit makes the kubelet evict a pod.
- target: {kind: ServerGroup}
  patch: |
    apiVersion: spawnery.cloud/v1alpha1
    kind: ServerGroup
    metadata: {name: any}
    spec:
      resources: {limits: {ephemeral-storage: 16Mi}}
# The games of these groups are frozen, and this deadline ends a freeze. It is
# longer than an outage.
- target: {kind: ServerGroup, name: hub|creative|vanilla}
  patch: |
    - {op: add, path: /spec/startupDeadlineSeconds, value: 90}
# A killed backup leaves a lock for 30 minutes. A backup that must remove old
# snapshots waits for that lock, so keep is higher than the number of backups.
- patch: |
    apiVersion: spawnery.cloud/v1alpha1
    kind: ServerGroup
    metadata: {name: survival, namespace: minecraft}
    spec:
      backup:
        keep: 1000
        repository:
          secretRef: {name: backups}
          claimName: backups
          image: spawnery.test/restic:dev
