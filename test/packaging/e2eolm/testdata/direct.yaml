# A world that players reach without a proxy.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata: {name: direct, namespace: minecraft}
spec:
  networkRef: {name: production}
  type: Persistent
  image: spawnery.test/double:dev
  maxPlayers: 20
  replicas: 1
  storage: {size: 16Mi}
  server: {acceptEula: true, authentication: Game, properties: {white-list: "false"}}
  expose: {type: NodePort, nodePort: 30566, confirmBypass: true}
