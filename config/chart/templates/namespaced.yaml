{{- /* Binds the roles of config/namespaced/cluster, in place of the cluster-wide role. */ -}}
{{- if .Values.watchNamespaces }}
  {{- $bindings := list (dict "kind" "ClusterRoleBinding" "role" "spawnery-manager-cluster"
    "metadata" (dict "name" (printf "spawnery-manager-%s" .Release.Namespace))) }}
  {{- range prepend .Values.watchNamespaces .Release.Namespace | uniq }}
    {{- $bindings = append $bindings (dict "kind" "RoleBinding" "role" "spawnery-manager-namespaced"
      "metadata" (dict "name" "spawnery-manager-namespaced" "namespace" .)) }}
  {{- end }}

  {{- range $bindings }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: {{ .kind }}
metadata:
  {{- toYaml .metadata | nindent 2 }}
  labels:
    {{- include "spawnery.labels" $ | nindent 4 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: ClusterRole
  name: {{ .role }}
subjects:
- kind: ServiceAccount
  name: spawnery-manager
  namespace: {{ quote $.Release.Namespace }}
  {{- end }}
{{- end }}
