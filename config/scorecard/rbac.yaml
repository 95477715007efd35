# The account of the scorecard's live test. It is not part of the bundle.
# Apply it to the namespace in which the scorecard runs.
apiVersion: v1
kind: ServiceAccount
metadata:
  name: spawnery-scorecard
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: spawnery-scorecard
rules:
# RBAC cannot limit create to a name.
- apiGroups: [spawnery.cloud]
  resources: [networks, servergroups]
  verbs: [create]
# The test waits for its own objects, and deletes them.
- apiGroups: [spawnery.cloud]
  resources: [networks, servergroups]
  resourceNames: [spawnery-scorecard]
  verbs: [get, delete]
# The operator creates these Secrets for the test's Network, and would keep them.
- apiGroups: [""]
  resources: [secrets]
  resourceNames: [spawnery-scorecard-forwarding, spawnery-scorecard-tickets]
  verbs: [delete]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: spawnery-scorecard
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: spawnery-scorecard
subjects:
- kind: ServiceAccount
  name: spawnery-scorecard
