replicaCount: 5
nameOverride: broker
commonLabels:
  team: iot
image:
  repository: registry.example.com/meshmq
  tag: "9.9"
  pullPolicy: Always
imagePullSecrets:
  - name: registry
cookie:
  existingSecret: cookie-of-mine
config:
  mqtt.max_packet_size: 2MB
  zone.external.max_inflight: 64
  cluster.autoheal: on
  listener.tcp.internal: 0.0.0.0:11883
  auth.user.1.username: device
  auth.user.1.password: of-the-device
secretConfig:
  auth.user.2.username: hidden
  auth.user.2.password: of-the-hidden
acl:
  existingConfigMap: rules-of-mine
rack:
  from: zone
websocket:
  enabled: true
clusterDomain: example.local
distTls:
  enabled: true
  secret: nodes
  allowPlaintext: true
clientTls:
  enabled: true
  secret: clients
management:
  enabled: true
  existingSecret: management-of-mine
metrics:
  serviceMonitor:
    enabled: true
    interval: 15s
    labels:
      release: prometheus
  grafanaDashboard:
    enabled: true
service:
  type: LoadBalancer
  labels:
    exposed: "yes"
  ports:
    wss: 443
  nodePorts:
    mqtt: 31883
  externalTrafficPolicy: Local
  loadBalancerClass: example.com/balancer
  loadBalancerSourceRanges: [192.0.2.0/24]
  extraPorts:
    - name: internal
      port: 11883
  annotations:
    example.com/internal: "true"
persistence:
  storageClass: fast
  size: 1.5Gi
  accessModes: [ReadWriteOncePod]
  annotations:
    example.com/backup: daily
persistentVolumeClaimRetentionPolicy:
  whenScaled: Delete
updateStrategy:
  type: OnDelete
minReadySeconds: 10
readinessProbe:
  periodSeconds: 3
priorityClassName: important
podLabels:
  tier: edge
extraEnv:
  - name: MESHMQ_LOG__LEVEL
    value: info
envFrom:
  - secretRef:
      name: settings-of-mine
extraVolumes:
  - name: authorities
    secret:
      secretName: authorities
extraVolumeMounts:
  - name: authorities
    mountPath: /etc/authorities
initContainers:
  - name: prepare
    image: registry.example.com/prepare
extraContainers:
  - name: sidecar
    image: registry.example.com/sidecar
topologySpreadConstraints:
  - maxSkew: 1
    topologyKey: topology.kubernetes.io/zone
    whenUnsatisfiable: DoNotSchedule
podDisruptionBudget:
  maxUnavailable: 2
preStopSeconds: 15
terminationGracePeriodSeconds: 120
serviceAccount:
  name: broker
  annotations:
    example.com/role: broker
podAnnotations:
  example.com/scrape: "true"
resources:
  requests:
    cpu: 500m
    memory: 512Mi
nodeSelector:
  disk: ssd
tolerations:
  - key: broker
    operator: Exists
affinity:
  nodeAffinity: {}
