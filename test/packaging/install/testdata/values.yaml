image: {tag: v2, pullPolicy: Always}
imagePullSecrets: [{name: registry}]
resources:
  limits: {memory: 1Gi}
nodeSelector: {pool: system}
tolerations: [{key: system, operator: Exists}]
affinity:
  podAntiAffinity:
    requiredDuringSchedulingIgnoredDuringExecution:
    - topologyKey: rack
      labelSelector: {matchLabels: {app: database}}
topologySpreadConstraints:
- {maxSkew: 1, topologyKey: zone, whenUnsatisfiable: ScheduleAnyway}
priorityClassName: system-cluster-critical
podLabels: {team: games}
podAnnotations: {example.com/owner: games}
standby: {enabled: true}
metrics: {enabled: true}
extraArgs: [--startup-deadline=10m]
admissionPolicy: {enabled: false}
