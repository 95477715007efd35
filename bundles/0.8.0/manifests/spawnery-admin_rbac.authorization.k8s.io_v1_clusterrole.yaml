apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: spawnery-admin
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
  - externalservers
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
  - patch
  - delete
  - deletecollection
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
  - list
  - watch
  - create
  - delete
- apiGroups:
  - ""
  resources:
  - pods/exec
  verbs:
  - get
  - create
- apiGroups:
  - ""
  resources:
  - pods/log
  - namespaces
  verbs:
  - get
- apiGroups:
  - ""
  resourceNames:
  - spawnery-channel
  - spawnery-crashes
  - spawnery-join-rules
  resources:
  - configmaps
  verbs:
  - get
- apiGroups:
  - ""
  - events.k8s.io
  resources:
  - events
  verbs:
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - events
  verbs:
  - create
- apiGroups:
  - ""
  resources:
  - persistentvolumeclaims
  - resourcequotas
  - services
  verbs:
  - get
  - list
