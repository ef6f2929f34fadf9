{{- $replicas := min 3 .Values.nodes -}}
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
    }
    broker {
      default.replication.factor = {{ $replicas }}
      min.insync.replicas = {{ max 1 (sub $replicas 1) }}
    }
    {{- .Values.config | nindent 4 }}
