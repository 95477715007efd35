# A network in online mode, beside the demo's, with room for 300 players.
apiVersion: v1
kind: Namespace
metadata:
  name: online
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production, namespace: online}
spec:
  onlineMode: true
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: hub, namespace: online}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/double:dev
  # Full to the last seat: whoever changes proxies must get their own one back.
  maxPlayers: 100
  scaling: {minReplicas: 3, maxReplicas: 3, spareSlots: 0}
  server: {acceptEula: true}
  resources:
    requests: {cpu: 100m}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: edge, namespace: online}
spec:
  networkRef: {name: production}
  replicas: 2
  expose:
    type: ClusterIP
    clusterIP: {address: play.example.org}
  routing: {fallbackGroups: [hub]}
  update: {withdrawSeconds: 10}
  config:
    sessionServerLimits: {burst: 300}
    # All bots come from one machine.
    rateLimits:
      exemptCIDRs: [10.0.0.0/8, 172.16.0.0/12]
  resources:
    requests: {cpu: 100m}
