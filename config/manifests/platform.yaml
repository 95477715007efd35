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
        # This is podspec.DefaultResticImage, whose tag is 0.20.0.
        - name: RELATED_IMAGE_RESTIC
          value: docker.io/restic/restic@sha256:93999df80d4ac6cb148e82d2ef1fe6a81996f17ff535e772723538211b31555a
