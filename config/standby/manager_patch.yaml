apiVersion: apps/v1
kind: Deployment
metadata:
  name: spawnery-manager
  namespace: spawnery-system
spec:
  replicas: 2
  template:
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector:
              matchLabels:
                app.kubernetes.io/name: spawnery-operator
                app.kubernetes.io/component: manager
            # Only pods of the same revision avoid each other, so a rolling update
            # needs no third node.
            matchLabelKeys: [pod-template-hash]
