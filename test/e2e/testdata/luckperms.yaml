# A network in online mode with LuckPerms. The spec creates the Secret and the ProxyGroup.
apiVersion: v1
kind: Namespace
metadata:
  name: luckperms
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata: {name: production, namespace: luckperms}
spec:
  luckPerms:
    secretRef: {name: luckperms}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: hub, namespace: luckperms}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/double:dev
  maxPlayers: 10
  scaling: {minReplicas: 1, maxReplicas: 1, spareSlots: 0}
  server: {acceptEula: true}
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: arena, namespace: luckperms}
spec:
  networkRef: {name: production}
  type: Ephemeral
  image: spawnery.test/double:dev
  maxPlayers: 4
  playableSlots: 1
  enforcePlayableSlots: true
  scaling: {minReplicas: 1, maxReplicas: 1, spareSlots: 0}
  server: {acceptEula: true}
