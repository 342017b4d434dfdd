# Number of MeshMQ nodes.
replicaCount: 3

# What a pod does while it cannot reach a majority: keep_serving, or pause_minority, which needs persistence.
partitionHandling: keep_serving

# Replaces `meshmq` in the label app.kubernetes.io/name, and is appended to the names of the objects.
nameOverride: ""
# The name of the objects. Default: the release's name. Neither override can change after the installation.
fullnameOverride: ""
# Added to every object.
commonLabels: {}

image:
  # An image with meshmq and meshmq_ctl in its PATH. In a source checkout, the default is only a placeholder.
  repository: meshmq/meshmq
  # Default: the chart's appVersion.
  tag: ""
  # sha256:...; takes precedence over the tag.
  digest: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# The secret with which nodes authenticate each other (node.cookie).
cookie:
  # Default: generated at the installation and kept by upgrades. Required where the chart is rendered without access to
  # the cluster (helm template, Argo CD), unless existingSecret is set.
  value: ""
  # The old cookie, during a rotation (node.previous_cookie).
  previous: ""
  # A Secret with the key `cookie` and, during a rotation, `previousCookie`.
  existingSecret: ""

# Settings of meshmq.conf, as `mqtt.max_packet_size: 1MB` or as nested maps. A change restarts the pods one by one.
# Passwords, secrets and HTTP headers go into a Secret, the others into a ConfigMap.
config: {}
# Like config, but all of them go into the Secret.
secretConfig: {}

# An EMQX 5 configuration, which the nodes translate at every start. It is stored in Secrets and overrides `config`,
# except that the chart names the nodes and forms the cluster. A change restarts the pods one by one.
emqx:
  # The text of emqx.conf, or of spec.config.data in the operator's resource.
  config: ""
  # Further files of ${EMQX_ETC_DIR} by name, such as acl.conf, and the dashboard's cluster.hocon.
  files: {}
  # Variables, as in emqxConfig of EMQX's chart: {EMQX_AUTHORIZATION__NO_MATCH: deny}.
  env: {}

# The ACL file (acl_file). Default: the built-in rules.
acl:
  # The text of the file. A change restarts the pods one by one.
  rules: ""
  # Or a ConfigMap that holds the file under `key`.
  existingConfigMap: ""
  key: acl.conf

# Sets node.rack, so that the replica of a session is placed in another failure domain.
rack:
  # "zone": the zone label of the Kubernetes node. "node": its name. "": no racks.
  from: ""
  # The pod label that holds the zone. Kubernetes 1.35 and later copy this one from the node to the pod.
  zoneLabel: topology.kubernetes.io/zone

# The DNS domain of the Kubernetes cluster.
clusterDomain: cluster.local

# TLS between nodes. The Secret holds tls.crt, tls.key and ca.crt. The certificate must be valid for
# *.<name>-headless.<namespace>.svc.<clusterDomain>.
distTls:
  enabled: false
  secret: ""
  # Also accept nodes without TLS (cluster.allow_plaintext): for the one upgrade that turns TLS on or precedes turning
  # it off.
  allowPlaintext: false

# MQTT over TLS on port 8883. The Secret holds tls.crt and tls.key.
clientTls:
  enabled: false
  secret: ""

# MQTT over WebSocket on port 8083, and with clientTls on port 8084.
websocket:
  enabled: false

# REST API, dashboard and metrics, on port 18083 of a separate Service.
management:
  enabled: false
  # The passwords of the API application `admin` and of the dashboard user `admin`.
  apiSecret: ""
  dashboardPassword: ""
  # Or a Secret with the keys `apiSecret` and `dashboardPassword`.
  existingSecret: ""

# Both need management.enabled.
metrics:
  # For the Prometheus Operator.
  serviceMonitor:
    enabled: false
    interval: 30s
    # The labels that your Prometheus selects.
    labels: {}
  # For Grafana's dashboard sidecar.
  grafanaDashboard:
    enabled: false
    labels:
      grafana_dashboard: "1"

# The Service for MQTT clients.
service:
  type: ClusterIP
  annotations: {}
  labels: {}
  # Ports of the Service by name, where they differ from mqtt: 1883, mqtts: 8883, ws: 8083, wss: 8084.
  ports: {}
  # Fixed node ports, by the same names.
  nodePorts: {}
  # "Local" preserves the clients' addresses, which ACL rules, bans and logs use. For NodePort and LoadBalancer.
  externalTrafficPolicy: ""
  loadBalancerClass: ""
  loadBalancerIP: ""
  loadBalancerSourceRanges: []
  # Ports of further listeners in `config`, opened on pods and Service: [{name: internal, port: 11883}].
  extraPorts: []

# The data directory: sessions, retained messages, users and membership. These values cannot change after the
# installation.
persistence:
  enabled: true
  # Default: the cluster's default class.
  storageClass: ""
  size: 1Gi
  accessModes: [ReadWriteOnce]
  annotations: {}
# Whether volumes are deleted with their pods: {whenScaled: Delete, whenDeleted: Retain}.
persistentVolumeClaimRetentionPolicy: {}

podDisruptionBudget:
  enabled: true
  maxUnavailable: 1
updateStrategy: {}
minReadySeconds: 0

# How long a terminating pod keeps serving, so that load balancers stop sending it new clients first.
preStopSeconds: 5
# If the values set cluster.handover_wait, this is raised to at least preStopSeconds + that wait + 60.
terminationGracePeriodSeconds: 60

# Overrides for the timing of the probes: {periodSeconds: 5, failureThreshold: 2}.
startupProbe: {}
readinessProbe: {}
livenessProbe: {}

serviceAccount:
  create: true
  # Default: the name of the other objects.
  name: ""
  annotations: {}
# The Role that lets nodes discover each other.
rbac:
  create: true

# Passed to the pod as they are. Every setting has a variable: MESHMQ_AUTH__PGSQL__PASSWORD is auth.pgsql.password.
extraEnv: []
envFrom: []
extraVolumes: []
extraVolumeMounts: []
initContainers: []
extraContainers: []

podLabels: {}
podAnnotations: {}
podSecurityContext:
  fsGroup: 1000
  runAsNonRoot: true
  runAsUser: 1000
  seccompProfile:
    type: RuntimeDefault
securityContext:
  allowPrivilegeEscalation: false
  capabilities:
    drop: [ALL]
  readOnlyRootFilesystem: true
# Set these in production: {requests: {cpu: 1, memory: 1Gi}, limits: {memory: 1Gi}}. Pods without requests are evicted
# first. Without limits, node.workers and node.memory_mark follow the size of the whole host.
resources: {}
priorityClassName: ""
nodeSelector: {}
tolerations: []
# Default: pods prefer different Kubernetes nodes.
affinity: {}
# A constraint without a labelSelector selects the pods of this release.
topologySpreadConstraints: []
