# A small lobby for trying minReplicas, maxReplicas and spareSlots:
# kubectl spawnery simulate -f config/samples/lobby.yaml --shape friday
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: lobby
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Ephemeral
  # Each new server downloads Paper. For production, build an image like examples/paper.
  image: docker.io/itzg/minecraft-server:2026.12.2-java25
  env:
  - {name: TYPE, value: PAPER}
  - {name: VERSION, value: "26.3"}
  - {name: MODRINTH_PROJECTS, value: "viaversion?"} # Lets newer clients join.
  server:
    acceptEula: true # You accept the Minecraft EULA: https://aka.ms/MinecraftEULA
  resources:
    limits:
      memory: 4Gi
  # After six failed starts, for example in a registry outage, try again every ten minutes.
  slowRetrySeconds: 600
  maxPlayers: 40
  update:
    # A rollout keeps the old servers until a new one has stayed up for this long.
    minReadySeconds: 30
  scaling:
    minReplicas: 1
    maxReplicas: 8
    spareSlots: 20
    consolidation: Enabled
