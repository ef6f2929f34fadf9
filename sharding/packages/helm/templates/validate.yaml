{{- include "akkord.addDefaults" . -}}
{{- $external := .Values.external }}
{{- if and (or .Values.tls.secretName .Values.scram.secretName) (not .Values.clusterSecretName) }}
{{- fail "tls and scram need clusterSecretName: kubectl create secret generic akkord-cluster --from-literal=secret=$(openssl rand -hex 32)" }}
{{- end }}
{{- if not (has .Values.tls.clientAuth (list "none" "requested" "required")) }}
{{- fail "tls.clientAuth must be none, requested or required" }}
{{- end }}
{{- if and (ne .Values.tls.clientAuth "none") (not .Values.tls.secretName) }}
{{- fail "tls.clientAuth needs tls.secretName" }}
{{- end }}
{{- if and .Values.serviceMonitor.enabled .Values.scram.secretName (not .Values.serviceMonitor.basicAuthSecretName) }}
{{- fail "with scram, Prometheus must log in: set serviceMonitor.basicAuthSecretName" }}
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
{{- if not (or .Values.scram.secretName (eq .Values.tls.clientAuth "required") $external.allowAnonymous) }}
{{- fail "external access would be open to anyone: set scram.secretName, tls.clientAuth=required, or external.allowAnonymous=true" }}
{{- end }}
{{- end }}
