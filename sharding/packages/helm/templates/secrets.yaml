{{- include "akkord.addDefaults" . -}}
{{- $generated := dict }}
{{- if not .Values.clusterSecretName }}
{{- with include "akkord.clusterSecret" . }}{{ $_ := set $generated . (dict "secret" (randAlphaNum 64 | b64enc)) }}{{ end }}
{{- end }}
{{- if not .Values.scram.secretName }}
{{- with include "akkord.adminSecret" . }}{{ $_ := set $generated . (dict "password" (randAlphaNum 32 | b64enc)) }}{{ end }}
{{- end }}
{{- range $name, $data := $generated }}
{{- $installed := lookup "v1" "Secret" $.Release.Namespace $name }}
---
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "akkord.labels" $ | nindent 4 }}
  annotations:
    # The volumes outlive the release too, and their data belongs to this secret.
    helm.sh/resource-policy: keep
# Where Helm cannot read the cluster, each rendering has a new value. Kubernetes then refuses it, and the nodes keep theirs.
immutable: true
data: {{ $installed.data | default $data | toJson }}
{{- end }}
