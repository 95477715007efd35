apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: vanilla
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Persistent
  image: spawnery.test/double:dev
  maxPlayers: 30
  replicas: 1
  storage:
    size: 16Mi
    storageClassName: shared
  drain:
    timeoutSeconds: 10
  server:
    acceptEula: true
    authentication: Game
    properties:
      white-list: "false"
  envFrom:
  - configMapRef:
      name: sessions
  terminationGracePeriodSeconds: 20
  failedRetentionSeconds: 10
