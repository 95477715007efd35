# What all managers that watch only named namespaces share. A cluster administrator
# applies this once. See docs/getting-started/install-namespaces.md.
resources:
- ../../crd
- ../../admission
- ../../rbac
- roles.yaml
patches:
# Of config/rbac, only the roles for users and for readers of metrics are kept.
- target:
    name: spawnery-manager|spawnery-manager-role
  patch: |
    $patch: delete
    kind: Any
    metadata: {name: any}
