# A second network on Minestom, whose lobby gives each player an island.
apiVersion: v1
kind: Namespace
metadata:
  name: islands
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production, namespace: islands}
spec:
  onlineMode: false
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: hub, namespace: islands}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/minestom:dev
  server: {flavor: Custom}
  env:
  - {name: GAME, value: Lobby}
  - {name: JAVA_TOOL_OPTIONS, value: "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms128m -Dminestom.chunk-view-distance=1"}
  - {name: FORWARDING_SECRET, valueFrom: {secretKeyRef: {name: production-forwarding, key: secret}}}
  resources: {requests: {cpu: 100m}, limits: {memory: 512Mi}}
  maxPlayers: 10
  scaling: {minReplicas: 1, maxReplicas: 1, spareSlots: 0}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: islands, namespace: islands}
spec:
  networkRef: {name: production}
  type: Persistent
  image: spawnery.test/minestom:dev
  server: {flavor: Custom}
  env:
  - {name: GAME, value: Island}
  - {name: JAVA_TOOL_OPTIONS, value: "-XX:TieredStopAtLevel=1 -XX:+UseSerialGC -Xms128m -Dminestom.chunk-view-distance=1"}
  - {name: FORWARDING_SECRET, valueFrom: {secretKeyRef: {name: production-forwarding, key: secret}}}
  resources: {requests: {cpu: 100m}, limits: {memory: 512Mi}}
  maxPlayers: 4
  replicas: 10
  privateWorlds: {maxAwake: 1, assignedBy: [hub]}
  sleep: {afterSeconds: 1}
  storage: {size: 64Mi}
  terminationGracePeriodSeconds: 60
---
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: edge, namespace: islands}
spec:
  networkRef: {name: production}
  replicas: 1
  expose:
    type: ClusterIP
    clusterIP: {address: play.example.org}
  routing: {fallbackGroups: [hub], holdSeconds: 120}
  resources:
    requests: {cpu: 10m}
