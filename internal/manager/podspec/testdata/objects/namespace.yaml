data:
  ca.crt: |
    PEM
  endpoint: manager.test:9443
  image: ""
metadata:
  labels:
    spawnery.cloud/managed-by: spawnery-operator
  name: spawnery-channel
  namespace: minecraft
---
data:
  secret: bm90LXNvLXNlY3JldA==
metadata:
  labels:
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/network: production
  name: production-forwarding
  namespace: minecraft
type: Opaque
---
data:
  ticket-key: bm90LXNvLXNlY3JldA==
metadata:
  labels:
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/network: production
  name: production-tickets
  namespace: minecraft
type: Opaque
---
automountServiceAccountToken: false
metadata:
  labels:
    spawnery.cloud/managed-by: spawnery-operator
  name: spawnery-server
  namespace: minecraft
---
automountServiceAccountToken: false
metadata:
  labels:
    spawnery.cloud/managed-by: spawnery-operator
  name: spawnery-proxy
  namespace: minecraft
