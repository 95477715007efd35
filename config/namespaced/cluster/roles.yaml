# Generated from config/rbac/role.yaml by make manifests.
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: spawnery-manager-cluster
rules:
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
  - persistentvolumes
  verbs:
  - get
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
---
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: spawnery-manager-namespaced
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
  verbs:
  - create
- apiGroups:
  - ""
  resources:
  - secrets
  verbs:
  - create
- apiGroups:
  - ""
  resources:
  - serviceaccounts
  verbs:
  - create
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
  - pods
  verbs:
  - create
  - delete
  - get
  - list
  - patch
  - watch
- apiGroups:
  - ""
  resources:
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
  resources:
  - events
  verbs:
  - create
  - patch
- apiGroups:
  - events.k8s.io
  resources:
  - events
  verbs:
  - create
  - patch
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
  verbs:
  - get
  - patch
- apiGroups:
  - spawnery.cloud
  resources:
  - externalservers/status
  verbs:
  - get
  - patch
- apiGroups:
  - spawnery.cloud
  resources:
  - networks/status
  verbs:
  - get
  - patch
- apiGroups:
  - spawnery.cloud
  resources:
  - proxygroups/status
  verbs:
  - get
  - patch
- apiGroups:
  - spawnery.cloud
  resources:
  - restores/status
  verbs:
  - get
  - patch
- apiGroups:
  - spawnery.cloud
  resources:
  - servergroups/status
  verbs:
  - get
  - patch
- apiGroups:
  - spawnery.cloud
  resources:
  - servers/status
  verbs:
  - get
  - patch
- apiGroups:
  - spawnery.cloud
  resources:
  - externalservers
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - networks
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - proxygroups
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - servergroups
  verbs:
  - get
  - list
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - joinrules
  verbs:
  - create
  - delete
  - get
  - list
  - watch
- apiGroups:
  - spawnery.cloud
  resources:
  - restores
  verbs:
  - create
  - delete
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
