apiVersion: spawnery.cloud/v1alpha1
kind: Network
metadata:
  name: production
  namespace: minecraft
spec:
  onlineMode: true
  permissions:
  - name: moderators
    permissions: [spawnery.cloud.read]
  - name: admins
    # A placeholder that matches no account. Replace it with your own UUID.
    players: [ffffffff-ffff-ffff-ffff-ffffffffffff]
    inherits: [moderators]
    permissions: [spawnery.*]
