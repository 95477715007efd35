# A network for 100 players: two proxies, lobbies that scale, a world that is
# bound to one node (survival), and one that every node can mount (creative).
resources:
- ../../demo/base
- servergroup_creative.yaml
patches:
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
