{{- include "akkord.addDefaults" . -}}
{{- if .Values.serviceMonitor.enabled }}
{{- $monitor := .Values.serviceMonitor }}
{{- $endpoint := dict "port" "grpc" "path" "/metrics" "interval" $monitor.interval "scheme" (include "akkord.scheme" . | lower) }}
{{- with .Values.tls.secretName }}
{{- /* Prometheus connects by IP address, so it is told a name that the certificate has. */}}
{{- $tls := dict "serverName" (print $.Release.Name "-0." (include "akkord.domain" $)) "ca" (dict "secret" (dict "name" . "key" "ca.crt")) }}
{{- if eq $.Values.tls.clientAuth "required" }}
{{- $tls = merge $tls (dict "cert" (dict "secret" (dict "name" . "key" "tls.crt")) "keySecret" (dict "name" . "key" "tls.key")) }}
{{- end }}
{{- $endpoint = set $endpoint "tlsConfig" $tls }}
{{- end }}
{{- with $monitor.basicAuthSecretName }}
{{- $endpoint = set $endpoint "basicAuth" (dict "username" (dict "name" . "key" "username") "password" (dict "name" . "key" "password")) }}
{{- end }}
{{- /* The labels by which Strimzi's dashboards select a cluster and its pods. */}}
{{- $endpoint = set $endpoint "relabelings" (list
      (dict "action" "replace" "targetLabel" "kubernetes_pod_name" "sourceLabels" (list "__meta_kubernetes_pod_name"))
      (dict "action" "replace" "targetLabel" "strimzi_io_cluster" "replacement" .Release.Name)
      (dict "action" "replace" "targetLabel" "strimzi_io_name" "replacement" (print .Release.Name "-kafka"))) }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  name: {{ .Release.Name }}
  labels:
    {{- include "akkord.labels" . | nindent 4 }}
    {{- with $monitor.labels }}{{ toYaml . | nindent 4 }}{{ end }}
spec:
  jobLabel: app.kubernetes.io/instance
  # Only the headless Service, so that each pod is scraped once, also while it is not ready.
  selector:
    matchLabels:
      {{- include "akkord.selector" . | nindent 6 }}
      app.kubernetes.io/component: nodes
  endpoints:
    - {{- mergeOverwrite $endpoint $monitor.endpoint | toYaml | nindent 6 }}
{{- end }}
