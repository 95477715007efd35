# Like config/prometheus, but the manager serves the secure metrics of
# config/metrics. Use this component instead of those two.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
resources:
- monitor.yaml
components:
- ../prometheus
- ../metrics
patches:
# These remove the plain endpoint of config/prometheus. The indexes count from
# the end of each list, where the two components have added their items.
- target:
    kind: Deployment
    name: spawnery-manager
  patch: |
    - {op: test, path: /spec/template/spec/containers/0/args/-3, value: "--metrics-bind-address=:8080"}
    - {op: remove, path: /spec/template/spec/containers/0/args/-3}
    - {op: test, path: /spec/template/spec/containers/0/ports/-2/containerPort, value: 8080}
    - {op: remove, path: /spec/template/spec/containers/0/ports/-2}
- target:
    kind: PodMonitor
    name: spawnery-manager
  patch: |
    $patch: delete
    kind: Any
    metadata: {name: any}
