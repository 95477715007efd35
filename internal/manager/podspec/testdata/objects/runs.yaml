metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    karpenter.sh/do-not-disrupt: "true"
    spawnery.cloud/repository: claim repository
    spawnery.cloud/server-pod: server-uid
  labels:
    spawnery.cloud/backup: nightly
    spawnery.cloud/claim: cba06b5736faf67e
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/role: backup
    spawnery.cloud/world-of: survival
    velero.io/exclude-from-backup: "true"
  name: backup-nightly-7551298f
  namespace: minecraft
  ownerReferences:
  - apiVersion: spawnery.cloud/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: Backup
    name: nightly
    uid: run-uid
spec:
  activeDeadlineSeconds: 43200
  affinity:
    nodeAffinity:
      requiredDuringSchedulingIgnoredDuringExecution:
        nodeSelectorTerms:
        - matchFields:
          - key: metadata.name
            operator: In
            values:
            - node1
  automountServiceAccountToken: false
  containers:
  - args:
    - backup
    command:
    - /spawnery/bin/agent
    env:
    - name: SPAWNERY_JOB
      value: '{"name":"nightly","world":{"namespace":"","group":""},"repositoryOnClaim":true,"agent":{"address":"[fd00::9]:9357","token":"58b847c74347916acbfffe18dbe849f9f39a37945b83e8102e1fa24d4cb16c6d"},"exclude":["$$(RESTIC_PASSWORD)"],"dataDir":"/srv/world"}'
    - name: HOME
      value: /scratch
    - name: TMPDIR
      value: /scratch
    envFrom:
    - secretRef:
        name: restic
    image: docker.io/restic/restic:0.20.0
    name: restic
    readinessProbe:
      exec:
        command:
        - /spawnery/bin/agent
        - probe
      failureThreshold: 2
      periodSeconds: 5
      timeoutSeconds: 5
    resources:
      requests:
        cpu: 50m
        memory: 128Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /world
      name: world
      readOnly: true
      subPath: games/mc
    - mountPath: /spawnery/bin
      name: spawnery-program
      readOnly: true
    - mountPath: /scratch
      name: scratch
    - mountPath: /repository
      name: repository
    - mountPath: /join-rules
      name: join-rules
      readOnly: true
    workingDir: /scratch
  enableServiceLinks: false
  initContainers:
  - args:
    - install
    command:
    - /agent
    image: images.test/spawnery-operator:v1.2.3
    name: install
    resources:
      limits:
        memory: 128Mi
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /spawnery/bin
      name: spawnery-program
  restartPolicy: Never
  securityContext:
    fsGroup: 10002
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 4711
    seccompProfile:
      type: RuntimeDefault
  serviceAccountName: spawnery-server
  tolerations:
  - effect: NoSchedule
    key: example.org/games
    operator: Exists
  - effect: NoSchedule
    key: node.kubernetes.io/unschedulable
    operator: Exists
  volumes:
  - name: world
    persistentVolumeClaim:
      claimName: old
      readOnly: true
  - emptyDir: {}
    name: spawnery-program
  - emptyDir: {}
    name: scratch
  - name: repository
    persistentVolumeClaim:
      claimName: repository
  - configMap:
      name: spawnery-join-rules
      optional: true
    name: join-rules
status: {}
---
metadata:
  annotations:
    cluster-autoscaler.kubernetes.io/safe-to-evict: "false"
    karpenter.sh/do-not-disrupt: "true"
    spawnery.cloud/repository: Secret restic
  labels:
    spawnery.cloud/claim: cba06b5736faf67e
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/restore: nightly
    spawnery.cloud/role: restore
    spawnery.cloud/world-of: survival
    velero.io/exclude-from-backup: "true"
  name: restore-nightly-7551298f
  namespace: minecraft
  ownerReferences:
  - apiVersion: spawnery.cloud/v1alpha1
    blockOwnerDeletion: false
    controller: true
    kind: Restore
    name: nightly
    uid: run-uid
spec:
  activeDeadlineSeconds: 43200
  automountServiceAccountToken: false
  containers:
  - args:
    - restore
    command:
    - /spawnery/bin/agent
    env:
    - name: SPAWNERY_JOB
      value: '{"name":"nightly","world":{"namespace":"","group":""}}'
    - name: HOME
      value: /scratch
    - name: TMPDIR
      value: /scratch
    envFrom:
    - secretRef:
        name: restic
    image: docker.io/restic/restic:0.20.0
    name: restic
    resources:
      requests:
        cpu: 50m
        memory: 128Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /world
      name: world
    - mountPath: /spawnery/bin
      name: spawnery-program
      readOnly: true
    - mountPath: /scratch
      name: scratch
    workingDir: /scratch
  enableServiceLinks: false
  initContainers:
  - args:
    - install
    command:
    - /agent
    image: images.test/spawnery-operator:v1.2.3
    name: install
    resources:
      limits:
        memory: 128Mi
      requests:
        cpu: 10m
        memory: 32Mi
    securityContext:
      allowPrivilegeEscalation: false
      capabilities:
        drop:
        - ALL
      readOnlyRootFilesystem: true
    terminationMessagePath: /dev/termination-log
    terminationMessagePolicy: FallbackToLogsOnError
    volumeMounts:
    - mountPath: /spawnery/bin
      name: spawnery-program
  restartPolicy: Never
  securityContext:
    fsGroup: 1000
    fsGroupChangePolicy: OnRootMismatch
    runAsGroup: 1000
    runAsNonRoot: true
    runAsUser: 1000
    seccompProfile:
      type: RuntimeDefault
  volumes:
  - name: world
    persistentVolumeClaim:
      claimName: old
  - emptyDir: {}
    name: spawnery-program
  - emptyDir: {}
    name: scratch
status: {}
---
metadata:
  annotations:
    spawnery.cloud/restore-uid: run-uid
  labels:
    spawnery.cloud/managed-by: spawnery-operator
    spawnery.cloud/restoring: rescued
    spawnery.cloud/world-of: survival
  name: rescued
  namespace: minecraft
spec:
  accessModes:
  - ReadWriteOncePod
  resources:
    requests:
      storage: 10Gi
  storageClassName: fast
status: {}
