# A lobby for the Network "production" of config/samples.
apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: lobby
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Ephemeral
  image: registry.example.com/lobby:1
  server:
    acceptEula: true # You accept the Minecraft EULA: https://aka.ms/MinecraftEULA
    template:
    - fromGameImage: /content
  resources:
    limits:
      memory: 4Gi
  maxPlayers: 40
  slowRetrySeconds: 600
  update:
    minReadySeconds: 30
  scaling:
    minReplicas: 1
    maxReplicas: 8
    spareSlots: 20
