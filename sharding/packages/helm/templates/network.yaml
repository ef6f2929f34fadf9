{{- include "akkord.addDefaults" . -}}
# Where clients begin.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
spec:
  selector: {{- include "akkord.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092, targetPort: kafka}
    - {name: grpc, port: 8080, targetPort: grpc}
    {{- range $protocol, $port := include "akkord.optionalPorts" . | fromJson }}
    - {name: {{ $protocol }}, port: {{ $port }}, targetPort: {{ $protocol }}}
    {{- end }}
---
# A name for each node, also before it is ready: it gets ready by finding the others.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels:
    {{- include "akkord.labels" . | nindent 4 }}
    app.kubernetes.io/component: nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "akkord.selector" . | nindent 4 }}
  ports:
    - {name: kafka, port: 9092}
    - {name: grpc, port: 8080}
    - {name: cluster, port: 25520}
{{- if .Values.networkPolicy }}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "akkord.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - ports: [{port: 9092}, {port: 8080}{{ if .Values.external.enabled }}, {port: 9094}{{ end }}
        {{- range include "akkord.optionalPorts" . | fromJson }}, {port: {{ . }}}{{ end }}]
    - from:
        - podSelector:
            matchLabels: {{- include "akkord.selector" . | nindent 14 }}
{{- end }}
