apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
  name: spawnery-editor
rules:
- apiGroups:
  - spawnery.cloud
  resources:
  - networks
  - proxygroups
  - servergroups
  - scaleboosts
  - joinrules
  - worldassignments
  - backups
  - restores
  verbs:
  - create
  - update
  - patch
  - delete
  - deletecollection
- apiGroups:
  - spawnery.cloud
  resources:
  - servers
  verbs:
  - delete
  - deletecollection
