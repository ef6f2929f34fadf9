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

# How many SQL queries a node runs at a time, each in a process of up to 1 GiB.
sqlQueries: 2

# Memory: 1 GiB for a node with the default heap, and 1 GiB for each of `sqlQueries`. Add 1 GiB for each process of live queries or
# Iceberg tables. Set no lower limit: Kubernetes ends the whole node when one of its processes exceeds it.
resources:
  requests: {cpu: 500m, memory: 3Gi}

storage:
  # May be raised if the class allows volume expansion: a Job then grows the claims.
  size: 20Gi
  # Default: the cluster's default class. It cannot be changed later.
  className: ""
  # The size at the first installation. Needed to raise `size` only where Helm cannot read the cluster (`helm template`, Argo CD).
  initialSize: ""

# How long a deleted or evicted pod keeps serving while its stop would refuse writes. Then it stops anyway. 0: it does not wait.
stopWaitSeconds: 1800

# true: the chart generates no administrator, and clients do not log in. Every pod that reaches the nodes may then read and delete
# everything. An upgrade cannot change this.
trustedNetwork: false

# A Secret with the key `secret`, by which the nodes authenticate each other. Default: the chart generates RELEASE-cluster.
# Where Helm cannot read the cluster (`helm template`, Argo CD), name Secrets of your own here and in `scram`.
clusterSecretName: ""

tls:
  # A Secret with tls.key, tls.crt and ca.crt. The certificate must name *.RELEASE-nodes.NAMESPACE.svc.CLUSTER-DOMAIN and the
  # names that clients use. The nodes pick up a renewed one without a restart.
  secretName: ""
  # none, requested or required. Unless it is none, the nodes' certificate must be valid for clients, too.
  clientAuth: none

scram:
  # A Secret with the key `password`, of the first user. It turns on logins and ACLs. Default: the chart generates RELEASE-admin,
  # unless `trustedNetwork` is true or client certificates are required.
  secretName: ""
  # That user's name. It is a super user.
  admin: admin

# Optional protocols to open on their usual ports, such as [stomp], or all of them. They have the TLS and logins of the gRPC port.
# RabbitMQ's management API opens only if `protocols` has `management`.
protocols: []
allProtocols: false

# A Service for each pod and one to bootstrap from, for clients outside Kubernetes.
external:
  enabled: false
  # LoadBalancer, NodePort, or ClusterIP behind a proxy of yours.
  type: LoadBalancer
  # The address of each pod, in order. Without them pod N is RELEASE-N.DOMAIN; a NodePort needs neither, and uses its machine's IP.
  hosts: []
  domain: ""
  # The Kafka port of the Services.
  port: 9094
  # With NodePort: the port to bootstrap from. Pod N has this one + 1 + N.
  nodePort: 30090
  # Also offers gRPC, HTTP and the console at the bootstrap Service.
  grpc: false
  # Also offers the optional protocols at the bootstrap Service.
  protocols: false
  # Of all these Services, and further ones for each pod's, in order.
  annotations: {}
  podServiceAnnotations: []
  loadBalancerSourceRanges: []
  # Without logins or required client certificates, the chart refuses external access unless this is true.
  allowAnonymous: false

# For the Prometheus Operator.
serviceMonitor:
  enabled: false
  interval: 30s
  labels: {}
  # With logins: a Secret with the keys `username` and `password`, of a user who may describe everything.
  basicAuthSecretName: ""
  # Further fields of the endpoint, such as metricRelabelings.
  endpoint: {}

# Further names under which HTTP clients ask for the nodes, such as that of an Ingress. ".example.org": all that end so.
allowedHosts: []

# Added to application.conf. A change restarts the nodes one by one.
config: ""

# A Secret whose files appear in /run/secrets/akkord, for settings in `config`.
secretName: ""

# Further variables of the nodes, in Kubernetes' own form. For a bucket's keys: envFrom: [{secretRef: {name: bucket-keys}}].
env: []
envFrom: []

# The nodes' account, to which a cloud's role can be bound. Without `create` and `name` it is the namespace's default account.
serviceAccount:
  create: false
  # With `create`, the default is the release's name.
  name: ""
  # Of a created account, such as eks.amazonaws.com/role-arn.
  annotations: {}

# Added to the chart's security contexts, which pass Kubernetes' `restricted` policy. On OpenShift, set fsGroup to null.
podSecurityContext:
  fsGroup: 10001
  fsGroupChangePolicy: OnRootMismatch
securityContext: {}

# Only for TLS that is set up in `config`: HTTPS, and the paths of a client certificate and its key (PEM) if the port requires one.
probeScheme: HTTP
probeCert: ""
probeKey: ""

# Lets only the nodes reach the cluster port.
networkPolicy: true

clusterDomain: cluster.local
# Of all objects and the nodes' pods, and of those pods alone.
labels: {}
podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
