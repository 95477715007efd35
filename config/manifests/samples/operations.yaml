# These objects act as soon as they exist, so they are not in config/samples.
apiVersion: spawnery.cloud/v1alpha1
kind: Backup
metadata:
  name: survival-0-before-event
  namespace: minecraft
spec:
  groupRef:
    name: survival
  ordinal: 0
status:
  phase: Succeeded
  claimName: survival-0-data
  sizeBytes: 2147483648
---
apiVersion: spawnery.cloud/v1alpha1
kind: Restore
metadata:
  name: survival-0-restored
  namespace: minecraft
spec:
  groupRef:
    name: survival
  source:
    ordinal: 0
status:
  phase: Succeeded
  claimName: survival-0-restored
  sizeBytes: 2147483648
---
apiVersion: spawnery.cloud/v1alpha1
kind: JoinRule
metadata:
  name: survival-queue
  namespace: minecraft
spec:
  networkRef:
    name: production
  type: Queue
  groupRef:
    name: survival
---
apiVersion: spawnery.cloud/v1alpha1
kind: ExternalServer
metadata:
  name: modded
  namespace: minecraft
spec:
  networkRef:
    name: production
  address: modded.example.org:25565
  maxPlayers: 40
  forwardingSecretRef:
    name: modded-forwarding
status:
  players: 7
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
