# MeshMQ on Kubernetes without Helm: kubectl apply -n NAMESPACE -f meshmq.yaml, after these changes:
# the cookie (Secret), the image (StatefulSet), and the namespace `default` everywhere.
# Written by tools/check_chart.py --update from the chart; docs/kubernetes.md explains it.
---
apiVersion: v1
kind: ConfigMap
metadata:
  name: meshmq
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
data:
  meshmq.conf: |
    ## node.name and node.cookie come from the environment of each pod.
    node.data_dir = /var/lib/meshmq
    ## Each pod has an address of its own: one port, and no EPMD.
    node.epmd = off
    node.dist_listen_min = 6369
    node.dist_listen_max = 6369
    cluster.name = meshmq
    cluster.discovery = k8s
    cluster.k8s.service_name = meshmq-headless
    cluster.k8s.namespace = default
    cluster.k8s.address_type = hostname
    cluster.k8s.app_name = meshmq
    cluster.k8s.suffix = svc.cluster.local
    listener.tcp.external = 0.0.0.0:1883
    #dashboard.listener.http = 0.0.0.0:18083
    log.to = console
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: meshmq
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
spec:
  maxUnavailable: 1
  selector:
    matchLabels:
      app.kubernetes.io/name: meshmq
      app.kubernetes.io/instance: meshmq
---
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  name: meshmq
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
rules:
  # Where the other nodes are; nothing else.
  - apiGroups: [discovery.k8s.io]
    resources: [endpointslices]
    verbs: [get, list, watch]
  - apiGroups: [""]
    resources: [endpoints]
    verbs: [get, list, watch]
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata:
  name: meshmq
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: meshmq
subjects:
  - kind: ServiceAccount
    name: meshmq
    namespace: default
---
apiVersion: v1
kind: Secret
metadata:
  name: meshmq
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
type: Opaque
stringData:
  cookie: "CHANGE-ME"
---
# The nodes among each other: names of pods, and where discovery finds them, ready or not.
apiVersion: v1
kind: Service
metadata:
  name: meshmq-headless
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
  ports:
    - name: dist
      port: 6369
      targetPort: dist
---
# Clients.
apiVersion: v1
kind: Service
metadata:
  name: meshmq
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
spec:
  type: ClusterIP
  selector:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
  ports:
    - name: mqtt
      port: 1883
      targetPort: mqtt
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: meshmq
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: meshmq
  namespace: default
  labels:
    app.kubernetes.io/name: meshmq
    app.kubernetes.io/instance: meshmq
    app.kubernetes.io/version: "0.2.0"
    app.kubernetes.io/managed-by: Helm
    helm.sh/chart: meshmq-0.2.0
spec:
  serviceName: meshmq-headless
  replicas: 3
  # Nobody waits for anybody: each node serves at once and finds its cluster.
  podManagementPolicy: Parallel
  selector:
    matchLabels:
      app.kubernetes.io/name: meshmq
      app.kubernetes.io/instance: meshmq
  template:
    metadata:
      labels:
        app.kubernetes.io/name: meshmq
        app.kubernetes.io/instance: meshmq
      annotations:
        # Pods are renewed when their configuration changes.
        checksum/config: 44136fa355b3678a1146ad16f7e8649e94fb4fc21fe77e8310c060f61caaff8a
    spec:
      serviceAccountName: meshmq
      terminationGracePeriodSeconds: 60
      securityContext:
        fsGroup: 1000
        runAsNonRoot: true
        runAsUser: 1000
        seccompProfile:
          type: RuntimeDefault
      containers:
        - name: meshmq
          image: "meshmq/meshmq:0.2.0"
          imagePullPolicy: IfNotPresent
          command: [meshmq, foreground, --config, /etc/meshmq/meshmq.conf]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MESHMQ_NODE__NAME
              value: "meshmq@$(POD_NAME).meshmq-headless.default.svc.cluster.local"
            - name: MESHMQ_NODE__COOKIE
              valueFrom:
                secretKeyRef:
                  name: meshmq
                  key: cookie
          ports:
            - name: mqtt
              containerPort: 1883
            - name: dist
              containerPort: 6369
          # Ready is who has met the pods that can be reached, and has their routes; no pod waits for the others to be.
          startupProbe:
            exec:
              command: [meshmq, ping, --data-dir, /var/lib/meshmq]
            periodSeconds: 2
            timeoutSeconds: 12
            # 300 seconds, as the systemd unit gives.
            failureThreshold: 150
          readinessProbe:
            exec:
              command: [meshmq_ctl, --data-dir, /var/lib/meshmq, status, ready]
            periodSeconds: 10
            timeoutSeconds: 12
          livenessProbe:
            exec:
              command: [meshmq, ping, --data-dir, /var/lib/meshmq]
            periodSeconds: 30
            timeoutSeconds: 12
            failureThreshold: 4
          lifecycle:
            preStop:
              exec:
                command: [sleep, "5"]
          securityContext:
            allowPrivilegeEscalation: false
            capabilities:
              drop:
              - ALL
            readOnlyRootFilesystem: true
          volumeMounts:
            - name: config
              mountPath: /etc/meshmq
            - name: data
              mountPath: /var/lib/meshmq
      affinity:
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    app.kubernetes.io/name: meshmq
                    app.kubernetes.io/instance: meshmq
      volumes:
        - name: config
          configMap:
            name: meshmq
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests:
            storage: 1Gi
