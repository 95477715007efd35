apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  labels:
    rbac.authorization.k8s.io/aggregate-to-admin: "true"
    rbac.authorization.k8s.io/aggregate-to-edit: "true"
    rbac.authorization.k8s.io/aggregate-to-view: "true"
  name: spawnery-viewer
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
