# A pool of private worlds, and one assignment. See docs/guides/private-worlds.md.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: islands
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Persistent
  image: docker.io/itzg/minecraft-server:2026.12.2-java25
  env:
  - {name: TYPE, value: PAPER}
  - {name: VERSION, value: "26.3"}
  - {name: MODRINTH_PROJECTS, value: "viaversion?"} # Lets newer clients join.
  server:
    acceptEula: true # You accept the Minecraft EULA: https://aka.ms/MinecraftEULA
  # The first visit downloads Paper and generates a world.
  startupDeadlineSeconds: 600
  slowRetrySeconds: 900 # Each wake needs PaperMC's download service, so keep trying through an outage.
  maxPlayers: 8
  replicas: 200 # At most 200 worlds exist,
  privateWorlds:
    maxAwake: 20 # and at most 20 run.
    assignedBy: [hub]
  storage:
    size: 2Gi
  resources:
    requests:
      cpu: 500m
      memory: 2Gi
    limits:
      memory: 2Gi
---
apiVersion: spawnery.cloud/v1alpha1
kind: WorldAssignment
metadata:
  name: islands-17
  namespace: minecraft
spec:
  groupRef:
    name: islands
  ordinal: 17
  title: ada-and-ben
  players: [Ada, Ben]
