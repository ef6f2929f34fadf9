{{- include "akkord.addDefaults" . -}}
{{- $external := .Values.external }}
{{- $hasLogins := include "akkord.adminSecret" . }}
{{- /* An update replaces one pod at a time, and that pod could not talk to the others. */}}
{{- with lookup "v1" "ConfigMap" .Release.Namespace .Release.Name }}
{{- $before := get (.data | default dict) "application.conf" }}
{{- $after := include (print $.Template.BasePath "/config.yaml") $ }}
{{- range $file := list "/run/secrets/akkord-admin/password" "/run/secrets/akkord-cluster/secret" }}
{{- if and (contains $file $after) (not (contains $file $before)) }}
{{- fail "this release runs without the chart's logins or cluster secret, and an upgrade cannot add them. To keep it as it is, set trustedNetwork=true. To secure it, run `helm uninstall`, which keeps the volumes, and install it again" }}
{{- end }}
{{- if and (contains $file $before) (not (contains $file $after)) }}
{{- fail "this release runs with logins or a cluster secret, and an upgrade cannot remove them. Keep its values, or run `helm uninstall`, which keeps the volumes, and install it again" }}
{{- end }}
{{- end }}
{{- end }}
{{- if not (has .Values.tls.clientAuth (list "none" "requested" "required")) }}
{{- fail "tls.clientAuth must be none, requested or required" }}
{{- end }}
{{- if and (ne .Values.tls.clientAuth "none") (not .Values.tls.secretName) }}
{{- fail "tls.clientAuth needs tls.secretName" }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled $hasLogins (not .Values.serviceMonitor.basicAuthSecretName) }}
{{- fail "Prometheus must log in: set serviceMonitor.basicAuthSecretName" }}
{{- end }}
{{- range .Values.protocols }}
{{- if not (hasKey (include "akkord.optionalPorts" $ | fromJson) .) }}
{{- fail (print "protocols: there is no optional protocol " .) }}
{{- end }}
{{- end }}
{{- if $external.enabled }}
{{- if not (has $external.type (list "LoadBalancer" "NodePort" "ClusterIP")) }}
{{- fail "external.type must be LoadBalancer, NodePort or ClusterIP" }}
{{- end }}
{{- if and $external.hosts (lt (len $external.hosts) (int .Values.nodes)) }}
{{- fail "external.hosts needs an address for each node" }}
{{- end }}
{{- if not (or $external.hosts $external.domain (eq $external.type "NodePort")) }}
{{- fail "clients need an address for each node: set external.domain or external.hosts" }}
{{- end }}
{{- if not (or $hasLogins (eq .Values.tls.clientAuth "required") $external.allowAnonymous) }}
{{- fail "external access would be open to anyone: leave trustedNetwork out, or set tls.clientAuth=required or external.allowAnonymous=true" }}
{{- end }}
{{- end }}
