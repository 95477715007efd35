apiVersion: spawnery.cloud/v1alpha1
kind: JoinRule
metadata:
  name: griefers
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Ban
  players: [Mallory]
  reason: Griefing the spawn
