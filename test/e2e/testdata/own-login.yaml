# A second network, in online mode. Its specs add the group world, whose game logs its players in.
apiVersion: v1
kind: Namespace
metadata:
  name: own-login
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production, namespace: own-login}
spec:
  onlineMode: true
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: hub, namespace: own-login}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/double:dev
  maxPlayers: 10
  scaling: {minReplicas: 1, maxReplicas: 1, spareSlots: 0}
  server: {acceptEula: true}
  resources:
    requests: {cpu: 10m}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: edge, namespace: own-login}
spec:
  networkRef: {name: production}
  replicas: 1
  expose:
    type: ClusterIP
    clusterIP: {address: play.example.org}
  routing:
    fallbackGroups: [hub]
    forcedHosts:
    - {host: world.example.org, groups: [world]}
  config:
    # All bots connect from one machine, so its address is exempt from rate limits.
    rateLimits:
      exemptCIDRs: [10.0.0.0/8, 172.16.0.0/12]
  resources:
    requests: {cpu: 10m}
