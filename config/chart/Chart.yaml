# `make chart` sets both versions from the file VERSION, and adds the manifests
# of config/ as files/. The templates adapt those manifests to the values.
apiVersion: v2
name: spawnery-operator
description: Runs Minecraft networks on Kubernetes, with proxies, autoscaled servers and persistent worlds.
type: application
version: 0.0.0
appVersion: 0.0.0
kubeVersion: ">=1.33.0-0"
home: https://github.com/spawnery/spawnery-operator
keywords: [minecraft, operator, game-server]
annotations:
  artifacthub.io/license: Apache-2.0
  artifacthub.io/operator: "true"
