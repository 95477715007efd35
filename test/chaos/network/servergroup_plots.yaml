apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: plots
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Persistent
  image: spawnery.test/double:dev
  maxPlayers: 30
  replicas: 5
  privateWorlds:
    maxAwake: 2
  storage:
    size: 16Mi
    storageClassName: shared
  sleep:
    afterSeconds: 5
  drain:
    timeoutSeconds: 30
  server:
    acceptEula: true
  terminationGracePeriodSeconds: 20
  failedRetentionSeconds: 10
