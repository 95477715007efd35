apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: spawnery-manager
  namespace: spawnery-system
spec:
  maxUnavailable: 1
  unhealthyPodEvictionPolicy: AlwaysAllow
  selector:
    matchLabels:
      app.kubernetes.io/name: spawnery-operator
      app.kubernetes.io/component: manager
