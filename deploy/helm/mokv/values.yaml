# See docs/running/kubernetes.md for a guide to this chart. values.schema.json rejects unknown keys.
# The settings in `config` are checked by the nodes, when they start.

# Number of nodes, from 1 to 7. Odd numbers give the best fault tolerance for their size. 0 pauses the cluster.
replicas: 3

image:
  # Required. The repository to which you pushed the image built from the Containerfile.
  repository: ""
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Keeps the cluster version, so that you can go back to the previous image. Set it when you change the image.
holdVersion: false

# Memory request and limit per node, in Mi or Gi (minimum 512Mi). The node derives its internal limits from this value.
memory: 1Gi
# CPU request per node. No limit is set, because a throttled node misses heartbeats.
cpu: 250m

# Data volume settings. Kubernetes does not allow changing them in an upgrade.
storage:
  size: 8Gi
  # Leave empty to use the cluster's default StorageClass.
  className: ""

tls:
  # Without TLS there are no logins either: anyone whom networkPolicy.clients admits is an administrator. The pods then
  # listen on port 2379 instead of 8400. To change this value, uninstall the release and install it again.
  enabled: true

certificates:
  # job: a Job creates a CA and issues the certificates, and a CronJob renews them.
  # cert-manager: cert-manager issues the certificates using issuerRef.
  issuedBy: job
  # For example {kind: Issuer, name: mokv-ca}. Anyone who can get a "root" certificate from the issuer has admin access.
  issuerRef: {}
  # Certificate lifetime in days. The issuer's CA must outlive the certificates.
  days: 365
  # Additional names for the server certificates. The Service names are always included.
  hosts: []
  # Users in addition to root. Each gets a Secret named <name>-user-<user> and needs rules in `policy`.
  users: []

# Access rules. Nodes pick up changes without a restart.
policy: |
  p, root, *, produce
  p, root, *, consume
  p, root, cluster, admin
  p, root, cluster, observe

# Additional `mokv serve` settings, for example {log-level: debug}. Changes trigger a rolling restart.
config: {}

backup:
  enabled: false
  every: 24h
  keep: 7
  # Also keep the first backup of each of this many days (UTC).
  keepDaily: 0
  # A volume writable by all pods, for example {persistentVolumeClaim: {claimName: backups}}.
  # If unset, each backup is stored on the data volume of the pod that created it.
  volume: {}

service:
  # Must be ClusterIP without TLS.
  type: ClusterIP
  # For a LoadBalancer or NodePort. Local preserves client addresses, which an ipBlock in networkPolicy.clients needs.
  externalTrafficPolicy: ""
  # etcd clients expect 2379. This changes only the Service, and restarts no pods.
  port: 8400
  annotations: {}

networkPolicy:
  # Required without TLS.
  enabled: true
  # Sources allowed to reach the client and metrics ports, in NetworkPolicy `from` format. An empty list allows all,
  # so it is rejected for clients without TLS. The default for clients admits all pods in the namespace, or all
  # sources if service.type is LoadBalancer or NodePort.
  clients:
    - podSelector: {}
  metrics: []

monitoring:
  # podMonitor and rules both require the Prometheus Operator.
  podMonitor: false
  rules: false
  # Labels that your Prometheus uses to select the PodMonitor and PrometheusRule.
  labels: {}

# Sidecars for each node's pod, as in a pod spec. They can mount `data`, `backups` (backup.volume) and extraVolumes.
extraContainers: []
extraVolumes: []

# required: never schedule two pods on the same machine. preferred: allow it only if there are too few machines.
antiAffinity: preferred

# How long a terminating pod may wait until it is safe to stop. After that it is killed, even if quorum is lost.
terminationGracePeriodSeconds: 3600

# Set to null on platforms that assign the user ID, such as OpenShift.
runAsUser: 65532

# kubernetes.io/arch defaults to amd64, which the Containerfile builds. Set it to "" for a multi-architecture image.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
clusterDomain: cluster.local
fullnameOverride: ""
