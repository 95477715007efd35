# One manager that watches only the namespaces in WATCH_NAMESPACES. All of its
# objects are in one namespace. See docs/getting-started/install-namespaces.md.
resources:
- ../../rbac
- ../../manager
patches:
# The Namespace is left out too, so that removing the manager cannot delete the
# worlds of a network in the same namespace.
- target:
    kind: ClusterRole|ClusterRoleBinding|Namespace
  patch: |
    $patch: delete
    kind: Any
    metadata: {name: any}
# The manager refuses to start until an overlay sets the variable.
- target:
    kind: Deployment
    name: spawnery-manager
  patch: |
    - op: add
      path: /spec/template/spec/containers/0/args/-
      value: --watch-namespaces=$(WATCH_NAMESPACES)
    - op: add
      path: /spec/template/spec/containers/0/env/-
      value: {name: WATCH_NAMESPACES, value: ""}
