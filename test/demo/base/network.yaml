apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata:
  name: production
  namespace: minecraft
spec:
  # There is no session server here: a player is whoever he says he is, and that
  # a grant holds all the same has to be said by each group on the way to it.
  onlineMode: false
  permissions:
  - name: moderators
    trustOfflineNames: true
    permissions: [spawnery.cloud.read]
  - name: admins
    trustOfflineNames: true
    players: [Nora]
    inherits: [moderators]
