# Two worlds that sleep when they are empty. See docs/guides/sleeping-worlds.md.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: creative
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
  # The first start pulls the image, downloads Paper and generates a world.
  startupDeadlineSeconds: 600
  slowRetrySeconds: 900 # Each wake needs PaperMC's download service, so keep trying through an outage.
  maxPlayers: 30
  replicas: 2
  storage:
    size: 10Gi
  sleep:
    afterSeconds: 1800
    awake: # Both worlds run on Friday evenings, so that no player waits for a start.
    - {schedule: "0 18 * * 5", timeZone: Europe/Berlin, durationSeconds: 18000}
  drain:
    timeoutSeconds: 120
    returnSeconds: 600 # After a restart, the players are moved back.
  resources:
    requests:
      cpu: "1"
      memory: 4Gi
    limits:
      memory: 4Gi
