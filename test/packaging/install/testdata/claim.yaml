apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: survival-0-data
  labels:
    spawnery.cloud/managed-by: spawnery-operator
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests: {storage: 1Gi}
