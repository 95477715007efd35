# A second network whose proxies scale with their players.
apiVersion: v1
kind: Namespace
metadata:
  name: proxy-scaling
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production, namespace: proxy-scaling}
spec:
  onlineMode: false
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: hub, namespace: proxy-scaling}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/double:dev
  maxPlayers: 100
  scaling: {minReplicas: 1, maxReplicas: 1, spareSlots: 0}
  server: {acceptEula: true}
  resources:
    requests: {cpu: 10m}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: edge, namespace: proxy-scaling}
spec:
  networkRef: {name: production}
  scaling: {minReplicas: 1, maxReplicas: 3, playersPerProxy: 30, scaleDownStabilizationSeconds: 10}
  expose:
    type: ClusterIP
    clusterIP: {address: play.example.org}
  routing: {fallbackGroups: [hub], allowedGroups: [hub]}
  update: {withdrawSeconds: 10}
  config:
    # All bots connect from one machine, so its address is exempt from rate limits.
    rateLimits:
      exemptCIDRs: [10.0.0.0/8, 172.16.0.0/12]
  resources:
    requests: {cpu: 10m}
