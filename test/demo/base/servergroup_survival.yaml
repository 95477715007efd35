apiVersion: spawnery.cloud/v1alpha1
kind: ServerGroup
metadata:
  name: survival
  namespace: minecraft
spec:
  image: spawnery.test/double:dev
  env: null
  startupDeadlineSeconds: null
  replicas: 1
  storage:
    size: 16Mi
  drain:
    timeoutSeconds: 30
  server:
    acceptEula: true
  terminationGracePeriodSeconds: 20
  resources: null
