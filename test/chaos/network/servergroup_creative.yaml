apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: creative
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
    timeoutSeconds: 30
  server:
    acceptEula: true
  terminationGracePeriodSeconds: 20
