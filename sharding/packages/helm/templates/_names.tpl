{{- define "akkord.labels" -}}
app.kubernetes.io/name: akkord
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* What follows a pod's name in its address. */}}
{{- define "akkord.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}
