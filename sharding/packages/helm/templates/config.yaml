{{- include "akkord.addDefaults" . -}}
{{- $protocol := include "akkord.protocol" . -}}
{{- $external := .Values.external -}}
{{- $namespace := .Release.Namespace -}}
{{- $nodes := print .Release.Name "-nodes" -}}
{{- /* The node's defaults, and every form of the Services' and pods' names that a pod's search path resolves. */ -}}
{{- $hosts := list ".localhost" ".local" ".internal" ".svc" (print .Release.Name "." $namespace) (print $nodes "." $namespace)
      (print "." $nodes) (print "." $nodes "." $namespace)
      (print ".svc." .Values.clusterDomain) (print ".svc." .Values.clusterDomain ".") -}}
{{- if and $external.enabled $external.domain }}{{ $hosts = append $hosts (print .Release.Name "." $external.domain) }}{{ end -}}
apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
data:
  application.conf: |
    akkord {
      host = "0.0.0.0"
      advertised-host = ${POD_NAME}".{{ include "akkord.domain" . }}"
      data-folder = "/var/lib/akkord/data"
      # The first of them forms the cluster, once most of them are there and none has been in one.
      cluster.join = [
      {{- range until (int (min .Values.controllers .Values.nodes)) }}
        "{{ $.Release.Name }}-{{ . }}.{{ include "akkord.domain" $ }}:25520"
      {{- end }}
      ]
      http.allowed-hosts = {{ concat $hosts .Values.allowedHosts | toJson }}
      {{- range $name, $port := include "akkord.optionalPorts" . | fromJson }}
      {{ $name }}.port = {{ $port }}
      {{- end }}
      {{- with .Values.sqlQueries }}
      sql.running-max = {{ . }}
      {{- end }}
      {{- if include "akkord.clusterSecret" . }}
      cluster.secret-file = "/run/secrets/akkord-cluster/secret"
      {{- end }}
      {{- if include "akkord.adminSecret" . }}
      security.first-user { name = {{ toJson .Values.scram.admin }}, password-file = "/run/secrets/akkord-admin/password" }
      {{- end }}
    }
    broker {
      {{- if $external.enabled }}
      listeners = "{{ $protocol }}://0.0.0.0:9092,EXTERNAL://0.0.0.0:9094"
      advertised.listeners = "EXTERNAL://"${EXTERNAL_ADDRESS}
      listener.security.protocol.map = "{{ $protocol }}:{{ $protocol }},EXTERNAL:{{ $protocol }}"
      inter.broker.listener.name = {{ $protocol }}
      {{- else if ne $protocol "PLAINTEXT" }}
      security.inter.broker.protocol = {{ $protocol }}
      {{- end }}
      {{- if .Values.tls.secretName }}
      ssl.keystore { type = PEM, location = "/run/secrets/akkord-tls/tls.key,/run/secrets/akkord-tls/tls.crt" }
      ssl.truststore { type = PEM, location = "/run/secrets/akkord-tls/ca.crt" }
      {{- end }}
      {{- if ne .Values.tls.clientAuth "none" }}
      # For each listener, since one with SASL ignores the general setting.
      listener.name.{{ lower $protocol }}.ssl.client.auth = {{ .Values.tls.clientAuth }}
      {{- if $external.enabled }}
      listener.name.external.ssl.client.auth = {{ .Values.tls.clientAuth }}
      {{- end }}
      {{- end }}
      {{- if include "akkord.adminSecret" . }}
      authorizer.class.name = org.apache.kafka.metadata.authorizer.StandardAuthorizer
      super.users = {{ print "User:" .Values.scram.admin | toJson }}
      {{- end }}
    }
    {{- .Values.config | nindent 4 }}
