image:
  # Built from the Containerfile beside this chart, and pushed to a registry of yours.
  repository: akkord
  # Default: the chart's appVersion.
  tag: ""
  pullSecrets: []

# Pod N is node N + 1. Drain and remove the last nodes before you lower this.
nodes: 3

# So many of the first nodes vote in the journal: 3 or 5. Never lower it.
controllers: 3

heap: 320m
jvmOptions: ""
resources:
  requests: {cpu: 500m, memory: 1Gi}

storage:
  size: 20Gi
  # Default: the cluster's default class.
  className: ""

# Added to application.conf. A change restarts the nodes one by one.
config: ""

# A Secret whose files appear in /run/secrets/akkord: certificates, the cluster's secret.
secretName: ""

# HTTPS where the gRPC port has TLS.
probeScheme: HTTP

# Lets only the nodes reach the cluster port.
networkPolicy: true

clusterDomain: cluster.local
podAnnotations: {}
nodeSelector: {}
tolerations: []
