# Bind this role to the account that scrapes the manager's secure metrics, with a
# ClusterRoleBinding. See docs/operations/monitoring.md.
apiVersion: rbac.authorization.k8s.io/v1
kind: ClusterRole
metadata:
  name: spawnery-metrics-reader
rules:
- nonResourceURLs: [/metrics]
  verbs: [get]
