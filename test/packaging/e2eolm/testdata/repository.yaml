# A restic repository on a claim. Its password is public, because it protects only a test's world.
apiVersion: v1
kind: Secret
metadata:
  name: backups
  namespace: minecraft
stringData:
  RESTIC_PASSWORD: tests-only-password
---
apiVersion: v1
kind: PersistentVolumeClaim
metadata:
  name: backups
  namespace: minecraft
spec:
  accessModes: [ReadWriteOnce]
  resources:
    requests:
      storage: 64Mi
