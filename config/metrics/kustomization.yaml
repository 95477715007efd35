# Serves the manager's metrics over HTTPS, to clients that have the ClusterRole
# spawnery-metrics-reader. See docs/operations/monitoring.md.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- service.yaml
patches:
- path: manager_patch.yaml
  target:
    kind: Deployment
    name: spawnery-manager
