apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: spawnery-booster
rules:
- apiGroups:
  - spawnery.cloud
  resources:
  - networks
  - proxygroups
  - servergroups
  - servers
  - externalservers
  - scaleboosts
  - joinrules
  - worldassignments
  - backups
  - restores
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - scaleboosts
  verbs:
  - create
  - delete
