# docs/running/kubernetes.md explains the chart. values.schema.json refuses unknown keys.

# 1 to 7; an odd number survives the most failures for its size. 0 pauses the cluster.
replicas: 3

image:
  # Required: where you have pushed the image of the Containerfile.
  repository: ""
  # By default the version of the chart's mokv.
  tag: ""
  pullPolicy: IfNotPresent
  pullSecrets: []

# Request and limit of each node, 512Mi or more, in Mi or Gi. The limits of the node follow from it.
memory: 1Gi
# A request only. A node that is throttled misses heartbeats.
cpu: 250m

# Kubernetes does not let an upgrade change these two.
storage:
  size: 8Gi
  # By default that of the cluster.
  className: ""

certificates:
  # job: a Job makes a CA and the certificates, and a CronJob renews them.
  # cert-manager: Certificates for issuerRef.
  issuedBy: job
  # For example {kind: Issuer, name: mokv-ca}. Whoever gets a certificate for "root" from it is the administrator.
  issuerRef: {}
  # The CA of an issuer must outlive them.
  days: 365
  # More names of the servers, beside those of the Service.
  hosts: []
  # More users beside root. Each gets the Secret <name>-user-<user>, and needs lines in `policy`.
  users: []

# The access rules. The nodes read a change without a restart.
policy: |
  p, root, *, produce
  p, root, *, consume
  p, root, cluster, admin
  p, root, cluster, observe

# More keys of `mokv serve`, for example {log-level: debug}. A change restarts the pods, one by one.
config: {}

backup:
  enabled: false
  every: 24h
  keep: 7
  # A volume that all pods can write, for example {persistentVolumeClaim: {claimName: backups}}.
  # Without one, a backup lies on the data volume of the pod that has saved it.
  volume: {}

service:
  type: ClusterIP
  annotations: {}

networkPolicy:
  enabled: true
  # Who may call the client port and the metrics port, as `from` of a NetworkPolicy. Empty: everybody.
  clients:
    - podSelector: {}
  metrics: []

monitoring:
  # Both need the Prometheus operator.
  podMonitor: false
  rules: false
  # Labels by which your Prometheus selects them.
  labels: {}

# required: never two pods on one machine. preferred: only if there are too few machines.
antiAffinity: preferred

# How long a pod may wait until the cluster can spare it. Then it is killed, even if that costs the quorum.
terminationGracePeriodSeconds: 3600

# null where the platform chooses the user, as OpenShift does.
runAsUser: 65532

# kubernetes.io/arch defaults to amd64, which the Containerfile builds. Set it to "" for a multi-architecture image.
nodeSelector: {}
tolerations: []
priorityClassName: ""
podLabels: {}
podAnnotations: {}
clusterDomain: cluster.local
fullnameOverride: ""
