# Adds the Grafana dashboards as a ConfigMap with the label that Grafana's sidecar
# looks for. make manifests generates the JSON files from hack/dashboards.
apiVersion: kustomize.config.k8s.io/v1alpha1
kind: Component
configMapGenerator:
- name: spawnery-dashboards
  namespace: spawnery-system
  files:
  - spawnery-group.json
  - spawnery-network.json
  - spawnery-proxies.json
  options:
    disableNameSuffixHash: true
    labels:
      app.kubernetes.io/name: spawnery-operator
      grafana_dashboard: "1"
