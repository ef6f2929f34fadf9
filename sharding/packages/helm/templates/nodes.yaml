{{- include "akkord.addDefaults" . -}}
{{- $secrets := dict "akkord" .Values.secretName "akkord-tls" .Values.tls.secretName "akkord-admin" (include "akkord.adminSecret" .)
      "akkord-cluster" (include "akkord.clusterSecret" .) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.nodes }}
  # No node is ready before a majority runs, so OrderedReady would never get past the first pod.
  podManagementPolicy: Parallel
  # Time for clients to find a restarted node before the next one stops.
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "akkord.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{ merge (include "akkord.labels" . | fromYaml) .Values.podLabels | toJson }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      terminationGracePeriodSeconds: {{ add .Values.stopWaitSeconds 120 }}
      {{- with include "akkord.serviceAccount" . }}
      serviceAccountName: {{ quote . }}
      {{- end }}
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext: {{ include "akkord.podSecurityContext" . }}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "akkord.selector" . | nindent 20 }}
      containers:
        - name: akkord
          image: {{ include "akkord.image" . | quote }}
          command:
            - bash
            - -c
            - | {{- tpl (.Files.Get "scripts/start.sh") . | trim | nindent 14 }}
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            {{- if .Values.external.enabled }}
            - name: HOST_IP
              valueFrom: {fieldRef: {fieldPath: status.hostIP}}
            {{- end }}
            # For `akkord` commands in the pod.
            {{- if include "akkord.adminSecret" . }}
            - {name: AKKORD_USER, value: {{ quote .Values.scram.admin }}}
            - {name: AKKORD_PASSWORD_FILE, value: /run/secrets/akkord-admin/password}
            {{- end }}
            {{- if .Values.tls.secretName }}
            - {name: AKKORD_SERVER, value: "$(POD_NAME).{{ include "akkord.domain" . }}:8080"}
            - {name: AKKORD_TLS_CA, value: /run/secrets/akkord-tls/ca.crt}
            {{- end }}
            {{- if eq .Values.tls.clientAuth "required" }}
            - {name: AKKORD_TLS_CERT, value: /run/secrets/akkord-tls/tls.crt}
            - {name: AKKORD_TLS_KEY, value: /run/secrets/akkord-tls/tls.key}
            {{- end }}
            - name: AKKORD_HEAP
              value: {{ .Values.heap | quote }}
            # A pod comes back under its name with another address.
            - name: AKKORD_JVM_OPTS
              value: {{ print "-Dsun.net.inetaddr.ttl=2 " .Values.jvmOptions | quote }}
            {{- with .Values.env }}{{ toYaml . | nindent 12 }}{{ end }}
          {{- with .Values.envFrom }}
          envFrom: {{ toJson . }}
          {{- end }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: grpc, containerPort: 8080}
            - {name: cluster, containerPort: 25520}
            {{- range $protocol, $port := include "akkord.optionalPorts" . | fromJson }}
            - {name: {{ $protocol }}, containerPort: {{ $port }}}
            {{- end }}
            {{- if .Values.external.enabled }}
            - {name: external, containerPort: 9094}
            {{- end }}
          # No liveness probe: a node that waits for its cluster has its ports closed, and one that cannot go on ends by itself.
          readinessProbe:
            {{- if include "akkord.probeCertificate" . }}
            # The kubelet has no client certificate.
            exec:
              command: {{ print (include "akkord.curl" .) "/health/caught-up --fail" | splitList " " | toJson }}
            {{- else }}
            httpGet: {path: /health/caught-up, port: grpc, scheme: {{ include "akkord.scheme" . }}}
            {{- end }}
            periodSeconds: 5
            timeoutSeconds: 3
          lifecycle:
            preStop:
              exec:
                command:
                  - bash
                  - -c
                  - | {{- tpl (.Files.Get "scripts/pre-stop.sh") . | trim | nindent 20 }}
          resources: {{ toJson .Values.resources }}
          securityContext: {{ include "akkord.securityContext" . }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/akkord}
            - {name: config, mountPath: /etc/akkord/application.conf, subPath: application.conf}
            # The native libraries for sockets and compression are unpacked here.
            - {name: tmp, mountPath: /tmp}
            {{- range $folder, $secret := $secrets }}
            {{- if $secret }}
            - {name: {{ $folder }}, mountPath: /run/secrets/{{ $folder }}, readOnly: true}
            {{- end }}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ .Release.Name }}}
        - name: tmp
          emptyDir: {}
        {{- range $folder, $secret := $secrets }}
        {{- if $secret }}
        - name: {{ $folder }}
          secret: {secretName: {{ quote $secret }}, defaultMode: 0440}
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: {storage: {{ include "akkord.initialSize" . }}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "akkord.selector" . | nindent 6 }}
