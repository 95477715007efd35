# config/samples on a machine without registry and accounts: images that are
# loaded there, names instead of accounts, and numbers small enough to watch.
# The end-to-end tests use it as it is. The demo changes it in the folder above.
resources:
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
# The boost of the samples is over; whoever shows one makes one that is not.
- patch: |
    $patch: delete
    apiVersion: spawnery.cloud/v1alpha1
    kind: ScaleBoost
    metadata:
      name: hub-friday
      namespace: minecraft
# A pin of a group that the demo does not have.
- patch: |
    $patch: delete
    apiVersion: spawnery.cloud/v1alpha1
    kind: ScaleBoost
    metadata:
      name: lobby-pause
      namespace: minecraft
