# A private world.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: islands
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Persistent
  image: spawnery.test/double:dev
  maxPlayers: 4
  replicas: 3
  privateWorlds:
    maxAwake: 1
  sleep:
    afterSeconds: 5
  storage:
    size: 16Mi
  server:
    acceptEula: true
---
apiVersion: spawnery.cloud/v1alpha1
kind: WorldAssignment
metadata:
  name: islands-0
  namespace: minecraft
spec:
  groupRef:
    name: islands
  ordinal: 0
  title: isle
  players: [Ida]
