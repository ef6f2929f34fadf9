ordinal=${POD_NAME##*-}
if ((ordinal < {{ .Values.controllers }})); then roles=controller; else roles=; fi
{{- with .Values.external }}
{{- if .enabled }}
{{- if .hosts }}
hosts=({{ range .hosts }} {{ squote . }}{{ end }} )
host=${hosts[ordinal]}
{{- else if .domain }}
host=$POD_NAME.{{ .domain }}
{{- else }}
host=$HOST_IP
{{- end }}
if [[ $host == *:* ]]; then host=[$host]; fi
export EXTERNAL_ADDRESS=$host:{{ if eq .type "NodePort" }}$(({{ .nodePort }} + 1 + ordinal)){{ else }}{{ .port }}{{ end }}
{{- end }}
{{- end }}
exec akkord start --node-id "$((ordinal + 1))" "-Dakkord.cluster.roles=$roles"{{ if .Values.trustedNetwork }} --trusted-network{{ end }}
