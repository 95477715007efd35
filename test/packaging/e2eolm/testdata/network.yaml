# The network of each run. It must use only fields that the previous release has.
apiVersion: v1
kind: Namespace
metadata:
  name: minecraft
  labels:
    pod-security.kubernetes.io/enforce: restricted
---
apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata:
  name: production
  namespace: minecraft
spec:
  onlineMode: false
  permissions:
  - name: moderators
    trustOfflineNames: true
    players: [Anna]
    permissions: [spawnery.cloud.read]
---
apiVersion: spawnery.cloud/v1alpha1
kind: ProxyGroup
metadata:
  name: edge
  namespace: minecraft
spec:
  networkRef:
    name: production
  replicas: 1
  expose:
    type: NodePort
    nodePort:
      port: 30565
  routing:
    fallbackGroups: [hub]
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: hub
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Ephemeral
  image: spawnery.test/double:dev
  maxPlayers: 20
  scaling:
    minReplicas: 1
    maxReplicas: 4
    spareSlots: 1
  server:
    acceptEula: true
    properties:
      white-list: "false"
---
apiVersion: spawnery.cloud/v1alpha1
kind: ScaleBoost
metadata:
  name: second-lobby
  namespace: minecraft
spec:
  groupRef:
    name: hub
  replicas: 1
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: shop
  namespace: minecraft
data:
  prices: "bread: 1"
---
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: survival
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Persistent
  image: spawnery.test/double:dev
  maxPlayers: 20
  replicas: 1
  configOverlay:
  - configMap: {name: shop}
    items: [{key: prices, path: plugins/prices.yml}]
  rolloutOnConfigMapChange: true
  storage:
    size: 16Mi
  server:
    acceptEula: true
    properties:
      white-list: "false"
