---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: spawnery-manager-role
rules:
- apiGroups:
  - ""
  resourceNames:
  - spawnery-assignments
  resources:
  - configmaps
  verbs:
  - get
  - patch
- apiGroups:
  - ""
  resourceNames:
  - spawnery-channel
  resources:
  - configmaps
  verbs:
  - get
- apiGroups:
  - ""
  resourceNames:
  - spawnery-channel
  - spawnery-join-rules
  resources:
  - configmaps
  verbs:
  - get
  - patch
- apiGroups:
  - ""
  resourceNames:
  - spawnery-crashes
  resources:
  - configmaps
  verbs:
  - get
  - patch
- apiGroups:
  - ""
  resources:
  - configmaps
  - secrets
  - serviceaccounts
  verbs:
  - create
- apiGroups:
  - ""
  resources:
  - nodes
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - ""
  resources:
  - persistentvolumeclaims
  verbs:
  - create
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resources:
  - persistentvolumes
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - pods
  - services
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resourceNames:
  - spawnery-proxy
  - spawnery-server
  resources:
  - serviceaccounts
  verbs:
  - get
- apiGroups:
  - ""
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - authentication.k8s.io
  resources:
  - tokenreviews
  verbs:
  - create
- apiGroups:
  - authorization.k8s.io
  resources:
  - subjectaccessreviews
  verbs:
  - create
- apiGroups:
  - networking.k8s.io
  resources:
  - networkpolicies
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - backups
  - servers
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - backups/status
  - externalservers/status
  - networks/status
  - proxygroups/status
  - restores/status
  - servergroups/status
  - servers/status
  verbs:
  - get
  - patch
- apiGroups:
  - spawnery.cloud
  resources:
  - externalservers
  - networks
  - proxygroups
  - servergroups
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - joinrules
  - restores
  - scaleboosts
  verbs:
  - create
  - delete
  - get
  - list
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - worldassignments
  verbs:
  - create
  - get
  - list
  - watch
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: spawnery-manager-role
  namespace: spawnery-system
rules:
- apiGroups:
  - ""
  resources:
  - pods
  verbs:
  - get
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
- apiGroups:
  - ""
  resourceNames:
  - spawnery-manager-tls
  resources:
  - secrets
  verbs:
  - get
  - patch
  - update
- apiGroups:
  - coordination.k8s.io
  resources:
  - leases
  verbs:
  - create
- apiGroups:
  - coordination.k8s.io
  resourceNames:
  - spawnery-manager
  resources:
  - leases
  verbs:
  - get
  - patch
  - update
- apiGroups:
  - policy
  resources:
  - poddisruptionbudgets
  verbs:
  - create
- apiGroups:
  - policy
  resourceNames:
  - spawnery-manager
  resources:
  - poddisruptionbudgets
  verbs:
  - get
- apiGroups:
  - policy
  resourceNames:
  - spawnery-manager-drain
  resources:
  - poddisruptionbudgets
  verbs:
  - delete
  - get
