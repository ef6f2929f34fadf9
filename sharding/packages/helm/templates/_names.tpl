{{- define "akkord.selector" -}}
app.kubernetes.io/name: akkord
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{/* Of the chart's objects. The selector's labels win over the user's. */}}
{{- define "akkord.labels" -}}
{{ merge (include "akkord.selector" . | fromYaml) .Values.labels | toYaml }}
{{- end }}

{{/* Empty for the namespace's default account. */}}
{{- define "akkord.serviceAccount" -}}
{{- if .Values.serviceAccount.name }}{{ .Values.serviceAccount.name }}
{{- else if .Values.serviceAccount.create }}{{ .Release.Name }}
{{- end }}
{{- end }}

{{/* The name of the Secret with the administrator's password; empty if clients do not log in with passwords. */}}
{{- define "akkord.adminSecret" -}}
{{- if .Values.scram.secretName }}{{ .Values.scram.secretName }}
{{- else if not (or .Values.trustedNetwork (eq .Values.tls.clientAuth "required")) }}{{ .Release.Name }}-admin
{{- end }}
{{- end }}

{{/* The name of the Secret that the nodes share; empty if they have none. */}}
{{- define "akkord.clusterSecret" -}}
{{- if .Values.clusterSecretName }}{{ .Values.clusterSecretName }}
{{- else if ne (include "akkord.protocol" .) "PLAINTEXT" }}{{ .Release.Name }}-cluster
{{- end }}
{{- end }}

{{/* What follows a pod's name in its address. */}}
{{- define "akkord.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "akkord.image" -}}
{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}
{{- end }}

{{/* Of all listeners and the gRPC port. */}}
{{- define "akkord.protocol" -}}
{{ if include "akkord.adminSecret" . }}SASL_{{ end }}{{ if .Values.tls.secretName }}SSL{{ else }}PLAINTEXT{{ end }}
{{- end }}

{{- define "akkord.scheme" -}}
{{ if .Values.tls.secretName }}HTTPS{{ else }}{{ .Values.probeScheme }}{{ end }}
{{- end }}

{{/* The arguments with which curl shows a client certificate; empty if the gRPC port requires none. */}}
{{- define "akkord.probeCertificate" -}}
{{- if .Values.probeCert -}}
--cert {{ .Values.probeCert }} --key {{ .Values.probeKey | default .Values.probeCert }}
{{- else if eq .Values.tls.clientAuth "required" -}}
--cert /run/secrets/akkord-tls/tls.crt --key /run/secrets/akkord-tls/tls.key
{{- end }}
{{- end }}

{{/* Asks the node in the same pod; a path must follow. The node's certificate does not name 127.0.0.1. */}}
{{- define "akkord.curl" -}}
curl --silent --show-error --insecure --noproxy 127.0.0.1 --max-time 2
{{- with include "akkord.probeCertificate" . }} {{ . }}{{ end }} {{ include "akkord.scheme" . | lower }}://127.0.0.1:8080
{{- end }}

{{/* The ports of the optional protocols that are on, by name, as JSON. */}}
{{- define "akkord.optionalPorts" -}}
{{- $on := dict -}}
{{- range $name, $port := dict "amqp" 5672 "management" 15672 "mqtt" 1883 "sql" 5432 "stomp" 61613 }}
{{- if or (and $.Values.allProtocols (ne $name "management")) (has $name $.Values.protocols) }}{{ $_ := set $on $name (toString $port) }}{{ end }}
{{- end }}
{{- toJson $on }}
{{- end }}

{{/* The security contexts of the pods and of their containers. The user's fields win over the chart's. */}}
{{- define "akkord.podSecurityContext" -}}
{{ mergeOverwrite (dict "runAsNonRoot" true "seccompProfile" (dict "type" "RuntimeDefault")) (deepCopy .Values.podSecurityContext) | toJson }}
{{- end }}

{{- define "akkord.securityContext" -}}
{{- $own := dict "readOnlyRootFilesystem" true "allowPrivilegeEscalation" false "capabilities" (dict "drop" (list "ALL")) -}}
{{ mergeOverwrite $own (deepCopy .Values.securityContext) | toJson }}
{{- end }}

{{/* The size in the StatefulSet's volumeClaimTemplates, which Kubernetes does not allow to change. */}}
{{- define "akkord.initialSize" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name -}}
{{- if $installed -}}
{{ (first $installed.spec.volumeClaimTemplates).spec.resources.requests.storage }}
{{- else -}}
{{ .Values.storage.initialSize | default .Values.storage.size }}
{{- end }}
{{- end }}

{{/* `helm upgrade --reuse-values` ignores values.yaml, so a release of the first chart lacks the later defaults. Every template begins with this. */}}
{{- define "akkord.addDefaults" -}}
{{- $defaults := dict "stopWaitSeconds" 1800 "allowedHosts" list "protocols" list "tls" (dict "clientAuth" "none") "scram" (dict "admin" "admin")
      "labels" dict "podLabels" dict "serviceAccount" (dict "annotations" dict) "securityContext" dict
      "serviceMonitor" (dict "interval" "30s" "endpoint" dict)
      "external" (dict "type" "LoadBalancer" "port" 9094 "nodePort" 30090 "annotations" dict "podServiceAnnotations" list "loadBalancerSourceRanges" list) -}}
{{- /* Not merged like the others, so that a user can remove fsGroup. */ -}}
{{- if not (hasKey .Values "podSecurityContext") }}
{{- $_ := set .Values "podSecurityContext" (dict "fsGroup" 10001 "fsGroupChangePolicy" "OnRootMismatch") }}
{{- end }}
{{- range $key, $default := $defaults }}
{{- if not (hasKey $.Values $key) }}{{ $_ := set $.Values $key $default }}
{{- else if kindIs "map" $default }}{{ $_ := merge (get $.Values $key) $default }}
{{- end }}
{{- end }}
{{- end }}
