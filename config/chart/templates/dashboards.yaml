{{- /* Renders the ConfigMap of config/grafana. The values of an older release have no metrics.dashboards. */ -}}
{{- $dashboards := .Values.metrics.dashboards | default dict }}
{{- if $dashboards.enabled }}
apiVersion: v1
kind: ConfigMap
metadata:
  name: spawnery-dashboards
  namespace: {{ $dashboards.namespace | default .Release.Namespace | quote }}
  labels:
    {{- $labels := $dashboards.labels | default (dict "grafana_dashboard" "1") }}
    {{- merge (include "spawnery.labels" . | fromYaml) $labels | toYaml | nindent 4 }}
  {{- with $dashboards.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
data:
  {{- (.Files.Glob "files/grafana/*.json").AsConfig | nindent 2 }}
{{- end }}
