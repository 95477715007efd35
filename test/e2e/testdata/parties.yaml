# A second network on Minestom. The arena runs the lobby's game, so that no round ends during a test.
apiVersion: v1
kind: Namespace
metadata:
  name: parties
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production, namespace: parties}
spec:
  onlineMode: false
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: hub, namespace: parties}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/minestom:dev
  server: {flavor: Custom}
  env:
  - {name: GAME, value: Lobby}
  - {name: MINIGAME_GROUP, value: arena}
  - name: FORWARDING_SECRET
    valueFrom:
      secretKeyRef: {name: production-forwarding, key: secret}
  resources:
    requests: {cpu: 10m, memory: 256Mi}
    limits: {memory: 768Mi}
  maxPlayers: 300
  scaling: {minReplicas: 1, maxReplicas: 1, spareSlots: 0}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: arena, namespace: parties}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/minestom:dev
  server: {flavor: Custom}
  env:
  - {name: GAME, value: Lobby}
  - name: FORWARDING_SECRET
    valueFrom:
      secretKeyRef: {name: production-forwarding, key: secret}
  resources:
    requests: {cpu: 10m, memory: 256Mi}
    limits: {memory: 768Mi}
  maxPlayers: 100
  playableSlots: 4
  scaling: {minReplicas: 3, maxReplicas: 5, spareSlots: 0}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: edge, namespace: parties}
spec:
  networkRef: {name: production}
  replicas: 2
  expose:
    type: ClusterIP
    clusterIP: {address: play.example.org}
  routing: {fallbackGroups: [hub], holdSeconds: 120}
  config:
    # All bots connect from one machine, so its address is exempt from rate limits.
    rateLimits:
      exemptCIDRs: [10.0.0.0/8, 172.16.0.0/12]
  resources:
    requests: {cpu: 10m}
