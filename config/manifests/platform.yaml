# Sets the platforms for the bundle's labels and the images for its relatedImages.
# operator-sdk reads related images from RELATED_IMAGE_ variables.
apiVersion: apps/v1
kind: Deployment
metadata:
  name: spawnery-manager
  namespace: spawnery-system
spec:
  template:
    spec:
      affinity:
        nodeAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            nodeSelectorTerms:
            - matchExpressions:
              - key: kubernetes.io/arch
                operator: In
                values: [amd64, arm64]
              - key: kubernetes.io/os
                operator: In
                values: [linux]
      containers:
      - name: manager
        env:
        - name: RELATED_IMAGE_OPERATOR
          value: spawnery-operator
        # This is podspec.DefaultResticImage, whose tag is 0.18.1.
        - name: RELATED_IMAGE_RESTIC
          value: docker.io/restic/restic@sha256:39d9072fb5651c80d75c7a811612eb60b4c06b32ffe87c2e9f3c7222e1797e76
