apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.nodes }}
  # No node is ready before a majority runs.
  podManagementPolicy: Parallel
  # Time for a restarted node to catch up before the next one stops.
  minReadySeconds: 30
  selector:
    matchLabels: {{- include "akkord.labels" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "akkord.labels" . | nindent 8 }}
      annotations:
        checksum/config: {{ include (print .Template.BasePath "/config.yaml") . | sha256sum | quote }}
        {{- with .Values.podAnnotations }}{{ toYaml . | nindent 8 }}{{ end }}
    spec:
      terminationGracePeriodSeconds: 120
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.image.pullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels: {{- include "akkord.labels" . | nindent 20 }}
      containers:
        - name: akkord
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          command:
            - bash
            - -c
            - |
              let "id = ${POD_NAME##*-} + 1"
              if [ "$id" -le {{ .Values.controllers }} ]; then roles=controller; else roles=; fi
              exec akkord start --node-id "$id" "-Dakkord.cluster.roles=$roles"
          env:
            - name: POD_NAME
              valueFrom: {fieldRef: {fieldPath: metadata.name}}
            - name: AKKORD_HEAP
              value: {{ .Values.heap | quote }}
            # A pod comes back under its name with another address.
            - name: AKKORD_JVM_OPTS
              value: {{ print "-Dsun.net.inetaddr.ttl=2 " .Values.jvmOptions | quote }}
          ports:
            - {name: kafka, containerPort: 9092}
            - {name: grpc, containerPort: 8080}
            - {name: cluster, containerPort: 25520}
          # No liveness probe: a node that waits for its cluster has its ports closed, and one that cannot go on ends by itself.
          readinessProbe:
            httpGet: {path: /health/ready, port: grpc, scheme: {{ .Values.probeScheme }}}
            periodSeconds: 5
            timeoutSeconds: 3
          resources: {{ toJson .Values.resources }}
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/akkord}
            - {name: config, mountPath: /etc/akkord/application.conf, subPath: application.conf}
            # The native libraries for sockets and compression are unpacked here.
            - {name: tmp, mountPath: /tmp}
            {{- if .Values.secretName }}
            - {name: secrets, mountPath: /run/secrets/akkord, readOnly: true}
            {{- end }}
      volumes:
        - name: config
          configMap: {name: {{ .Release.Name }}}
        - name: tmp
          emptyDir: {}
        {{- with .Values.secretName }}
        - name: secrets
          secret: {secretName: {{ quote . }}}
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
          requests: {storage: {{ .Values.storage.size }}}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "akkord.labels" . | nindent 4 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "akkord.labels" . | nindent 6 }}
