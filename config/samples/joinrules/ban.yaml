# Bans one player from the whole network until the rule expires.
apiVersion: spawnery.cloud/v1alpha1
kind: JoinRule
metadata:
  name: griefers
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Ban
  players:
    - 00000000-0000-0000-0000-000000000001 # replace with names or UUIDs
  reason: Griefing the spawn
  expiresAt: "2031-09-19T23:00:00Z"
