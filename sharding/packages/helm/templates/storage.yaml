{{- include "akkord.addDefaults" . -}}
{{- /* A StatefulSet does not resize its claims, and creates new ones in its initial size. This Job sets them to storage.size. */ -}}
{{- $size := toString .Values.storage.size }}
{{- $claims := list }}
{{- range until (int .Values.nodes) }}
{{- $name := printf "data-%s-%d" $.Release.Name . }}
{{- $claim := lookup "v1" "PersistentVolumeClaim" $.Release.Namespace $name }}
{{- $present := include "akkord.initialSize" $ }}
{{- if $claim }}{{ $present = $claim.spec.resources.requests.storage }}{{ end }}
{{- if ne $present $size }}{{ $claims = append $claims $name }}{{ end }}
{{- end }}
{{- if $claims }}
{{- $name := print .Release.Name "-grow" }}
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ $name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: {{ $name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
rules:
  - apiGroups: [""]
    resources: [persistentvolumeclaims]
    resourceNames: {{ toJson $claims }}
    verbs: [patch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: {{ $name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
roleRef: {apiGroup: rbac.authorization.k8s.io, kind: Role, name: {{ $name }}}
subjects:
  - {kind: ServiceAccount, name: {{ $name }}, namespace: {{ quote .Release.Namespace }}}
---
apiVersion: batch/v1
kind: Job
metadata:
  # A Job cannot be changed, so each revision and each set of values has its own.
  name: {{ trunc 54 $name }}-{{ list .Release.Revision .Chart.Version .Values | toJson | sha256sum | trunc 8 }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
spec:
  backoffLimit: 10
  template:
    # Its pod lacks the nodes' labels, so that Services and the disruption budget do not count it.
    spec:
      restartPolicy: OnFailure
      serviceAccountName: {{ $name }}
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext: {{ include "akkord.podSecurityContext" . }}
      containers:
        - name: grow
          image: {{ include "akkord.image" . | quote }}
          command:
            - bash
            - -c
            - | {{- .Files.Get "scripts/grow-claims.sh" | trim | nindent 14 }}
          args: {{ concat (list "grow-claims" $size) $claims | toJson }}
          resources:
            requests: {cpu: 10m, memory: 32Mi}
          securityContext: {{ include "akkord.securityContext" . }}
{{- end }}
