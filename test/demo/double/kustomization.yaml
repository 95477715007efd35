# The demo's network on a machine that cannot build Minestom. Every server runs the test double.
resources:
- ../base
- backups.yaml
patches:
- path: servergroup_survival.yaml
# Only the end-to-end tests need Node.js.
- patch: |
    $patch: delete
    apiVersion: spawnery.cloud/v1alpha1
    kind: ServerGroup
    metadata:
      name: npm
      namespace: minecraft
