{{- include "akkord.addDefaults" . -}}
{{- $external := .Values.external }}
{{- if $external.enabled }}
{{- /* -1 is the Service to bootstrap from. */}}
{{- range $ordinal := untilStep -1 (int .Values.nodes) 1 }}
{{- $ofPod := ge $ordinal 0 }}
{{- $name := ternary (printf "%s-%d" $.Release.Name $ordinal) $.Release.Name $ofPod }}
{{- $annotations := deepCopy $external.annotations }}
{{- if and $ofPod (lt $ordinal (len $external.podServiceAnnotations)) }}
{{- $annotations = mergeOverwrite $annotations (index $external.podServiceAnnotations $ordinal) }}
{{- end }}
{{- if $external.domain }}
{{- $annotations = merge $annotations (dict "external-dns.alpha.kubernetes.io/hostname" (print $name "." $external.domain)) }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ $name }}-external
  labels: {{- include "akkord.labels" $ | nindent 4 }}
  annotations: {{ toJson $annotations }}
spec:
  type: {{ $external.type }}
  {{- if eq $external.type "LoadBalancer" }}
  loadBalancerSourceRanges: {{ toJson $external.loadBalancerSourceRanges }}
  {{- end }}
  # A pod may lead partitions while it catches up with others, and while it waits to stop.
  publishNotReadyAddresses: {{ $ofPod }}
  selector:
    {{- include "akkord.selector" $ | nindent 4 }}
    {{- if $ofPod }}
    statefulset.kubernetes.io/pod-name: {{ $name }}
    {{- end }}
  ports:
    - name: kafka
      port: {{ $external.port }}
      targetPort: external
      {{- if eq $external.type "NodePort" }}
      nodePort: {{ add $external.nodePort 1 $ordinal }}
      {{- end }}
    {{- if and $external.grpc (not $ofPod) }}
    - {name: grpc, port: 8080, targetPort: grpc}
    {{- end }}
    {{- if and $external.protocols (not $ofPod) }}
    {{- range $protocol, $port := include "akkord.optionalPorts" $ | fromJson }}
    - {name: {{ $protocol }}, port: {{ $port }}, targetPort: {{ $protocol }}}
    {{- end }}
    {{- end }}
{{- end }}
{{- end }}
