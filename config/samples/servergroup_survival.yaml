# Two worlds. Each has a PersistentVolumeClaim, which the operator never deletes.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: survival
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
  maxPlayers: 30
  replicas: 2
  storage:
    size: 10Gi
  drain:
    timeoutSeconds: 120
  resources:
    requests:
      cpu: "1"
      memory: 4Gi
    limits:
      memory: 4Gi
