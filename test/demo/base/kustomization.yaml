# Adapts config/samples to a machine without a registry and Minecraft accounts.
# It uses locally loaded images, offline mode and small groups. The end-to-end
# tests change only the double's image. The demo patches it in the parent directory.
resources:
- namespace.yaml
- ../../../config/samples
- servergroup_npm.yaml
labels:
- pairs:
    spawnery.test/made-by: demo
patches:
- path: network.yaml
- path: proxygroup.yaml
- path: servergroup_hub.yaml
- path: servergroup_survival.yaml
# The sample boost has expired. The demo and the tests create their own boosts.
- patch: |
    $patch: delete
    apiVersion: spawnery.cloud/v1alpha1
    kind: ScaleBoost
    metadata:
      name: hub-friday
      namespace: minecraft
# The sample pin refers to a group that this network does not have.
- patch: |
    $patch: delete
    apiVersion: spawnery.cloud/v1alpha1
    kind: ScaleBoost
    metadata:
      name: lobby-pause
      namespace: minecraft
