# A network in online mode behind Velocity. The bots play Velocity's side.
apiVersion: v1
kind: Namespace
metadata:
  name: upstream
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: v1
kind: Secret
metadata: {name: velocity, namespace: upstream}
stringData: {secret: the secret of Velocity}
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production, namespace: upstream}
spec:
  onlineMode: true
  permissions:
  - {name: staff, players: [.Bedrock], permissions: [spawnery.command.send]}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: hub, namespace: upstream}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/double:dev
  # 100 players take all seats, so each must get the same seat back.
  maxPlayers: 50
  scaling: {minReplicas: 2, maxReplicas: 2, spareSlots: 0}
  server: {acceptEula: true}
  resources:
    requests: {cpu: 100m}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata: {name: edge, namespace: upstream}
spec:
  networkRef: {name: production}
  expose:
    type: ClusterIP
    clusterIP: {address: play.example.org}
  upstream:
    secretRef: {name: velocity}
    trustedCIDRs: [10.0.0.0/8, 172.16.0.0/12, 192.168.0.0/16]
  routing: {fallbackGroups: [hub]}
  update: {withdrawSeconds: 10}
  resources:
    requests: {cpu: 100m}
