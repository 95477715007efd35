{{- /* Renders the objects of config/default, and of the components that the values turn on. */ -}}
{{- include "spawnery.validate" . }}
{{- $files := list "files/default.yaml" }}
{{- if .Values.watchNamespaces }}
  {{- $files = append $files "files/namespaced-roles.yaml" }}
{{- end }}
{{- if .Values.standby.enabled }}
  {{- $files = append $files "files/standby/budget.yaml" }}
{{- end }}
{{- if .Values.metrics.prometheusOperator.enabled }}
  {{- $files = concat $files (list "files/prometheus/monitor.yaml" "files/prometheus/rules.yaml") }}
{{- end }}

{{- /* The namespace is never part of the release, because deleting it would delete the claims in it. */}}
{{- $omitted := list "Namespace" }}
{{- if not .Values.admissionPolicy.enabled }}
  {{- $omitted = concat $omitted (list "ValidatingAdmissionPolicy" "ValidatingAdmissionPolicyBinding") }}
{{- end }}
{{- if .Values.watchNamespaces }}
  {{- $omitted = concat $omitted (list "ClusterRole/spawnery-manager-role" "ClusterRoleBinding/spawnery-manager") }}
{{- end }}
{{- if and .Values.metrics.enabled .Values.metrics.secure }}
  {{- $files = append $files "files/metrics/service.yaml" }}
  {{- if .Values.metrics.prometheusOperator.enabled }}
    {{- $files = append $files "files/prometheus-secure/monitor.yaml" }}
    {{- $omitted = append $omitted "PodMonitor/spawnery-manager" }}
  {{- end }}
{{- end }}

{{- range $file := $files }}
  {{- range $document := $.Files.Get $file | splitList "\n---\n" }}
    {{- $object := fromYaml $document }}
    {{- if and $object (not (has $object.kind $omitted)) (not (has (printf "%s/%s" $object.kind $object.metadata.name) $omitted)) }}
      {{- include "spawnery.adapt" (dict "root" $ "object" $object) }}
---
{{ toYaml $object }}
    {{- end }}
  {{- end }}
{{- end }}
