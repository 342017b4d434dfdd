{{- include "meshmq.validate" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.name" .)) | nindent 2 }}
spec:
  serviceName: {{ include "meshmq.headless" . }}
  replicas: {{ .Values.replicaCount }}
  # Nodes start in any order. Rolling updates still replace one pod at a time.
  podManagementPolicy: Parallel
  {{- with .Values.minReadySeconds }}
  minReadySeconds: {{ . }}
  {{- end }}
  {{- with .Values.updateStrategy }}
  updateStrategy:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- with .Values.persistentVolumeClaimRetentionPolicy }}
  persistentVolumeClaimRetentionPolicy:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    matchLabels:
      {{- include "meshmq.selector" . | nindent 6 }}
  template:
    metadata:
      labels:
        {{- include "meshmq.selectorWith" (list . .Values.podLabels) | nindent 8 }}
      annotations:
        # A change of the configuration or of a secret restarts the pods.
        checksum/config: {{ include "meshmq.configFiles" . | sha256sum }}
        checksum/secrets: {{ include "meshmq.secretsChecksum" . }}
        {{- if include "meshmq.hasEmqx" . }}
        checksum/emqx: {{ toJson .Values.emqx | sha256sum }}
        {{- end }}
        {{- with .Values.podAnnotations }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
    spec:
      serviceAccountName: {{ include "meshmq.serviceAccount" . }}
      # The variables for a Service called meshmq or emqx would look like settings.
      enableServiceLinks: false
      {{- with .Values.priorityClassName }}
      priorityClassName: {{ quote . }}
      {{- end }}
      terminationGracePeriodSeconds: {{ include "meshmq.gracePeriod" . }}
      {{- with .Values.imagePullSecrets }}
      imagePullSecrets:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      securityContext:
        {{- toYaml .Values.podSecurityContext | nindent 8 }}
      {{- with .Values.initContainers }}
      initContainers:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      containers:
        - name: meshmq
          image: {{ include "meshmq.image" . | quote }}
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          command: [meshmq, foreground, --config, /etc/meshmq/meshmq.conf]
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: MESHMQ_NODE__NAME
              value: "meshmq@$(POD_NAME).{{ include "meshmq.headless" . }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}"
            - name: MESHMQ_NODE__COOKIE
              valueFrom:
                secretKeyRef:
                  name: {{ include "meshmq.cookieSecret" . }}
                  key: cookie
            {{- if or .Values.cookie.previous .Values.cookie.existingSecret }}
            - name: MESHMQ_NODE__PREVIOUS_COOKIE
              valueFrom:
                secretKeyRef:
                  name: {{ include "meshmq.cookieSecret" . }}
                  key: previousCookie
                  optional: true
            {{- end }}
            {{- with (.Values.rack).from }}
            - name: MESHMQ_NODE__RACK
              valueFrom:
                fieldRef:
                  {{- if eq . "node" }}
                  fieldPath: spec.nodeName
                  {{- else }}
                  fieldPath: metadata.labels['{{ default "topology.kubernetes.io/zone" $.Values.rack.zoneLabel }}']
                  {{- end }}
            {{- end }}
            {{- if .Values.management.enabled }}
            - name: MESHMQ_MANAGEMENT__DEFAULT_APPLICATION__SECRET
              valueFrom:
                secretKeyRef:
                  name: {{ include "meshmq.managementSecret" . }}
                  key: apiSecret
            - name: MESHMQ_DASHBOARD__DEFAULT_USER__PASSWORD
              valueFrom:
                secretKeyRef:
                  name: {{ include "meshmq.managementSecret" . }}
                  key: dashboardPassword
            {{- end }}
            {{- with .Values.extraEnv }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- $envFrom := default list .Values.envFrom }}
          {{- if include "meshmq.hasEmqx" . }}
          {{- $envFrom = prepend $envFrom (dict "secretRef" (dict "name" (print (include "meshmq.name" .) "-emqx-env"))) }}
          {{- end }}
          {{- with $envFrom }}
          envFrom:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          ports:
            {{- range $name, $port := include "meshmq.clientPorts" . | fromYaml }}
            - name: {{ $name }}
              containerPort: {{ $port }}
            {{- end }}
            {{- if .Values.management.enabled }}
            - name: http
              containerPort: 18083
            {{- end }}
            - name: dist
              containerPort: 6369
          # The probes read a key from the data directory, so an expired certificate or a changed cookie does not fail them.
          # A start may take 300 seconds, as under systemd.
          startupProbe:
            exec:
              command: [meshmq, ping, --data-dir, /var/lib/meshmq]
            {{- mergeOverwrite (dict "periodSeconds" 2 "timeoutSeconds" 12 "failureThreshold" 150) (default dict .Values.startupProbe) | toYaml | nindent 12 }}
          readinessProbe:
            exec:
              command: [meshmq_ctl, --data-dir, /var/lib/meshmq, status, ready]
            {{- mergeOverwrite (dict "periodSeconds" 10 "timeoutSeconds" 12) (default dict .Values.readinessProbe) | toYaml | nindent 12 }}
          livenessProbe:
            exec:
              command: [meshmq, ping, --data-dir, /var/lib/meshmq]
            {{- mergeOverwrite (dict "periodSeconds" 30 "timeoutSeconds" 12 "failureThreshold" 4) (default dict .Values.livenessProbe) | toYaml | nindent 12 }}
          lifecycle:
            preStop:
              exec:
                command: [sleep, "{{ .Values.preStopSeconds }}"]
          securityContext:
            {{- toYaml .Values.securityContext | nindent 12 }}
          {{- with .Values.resources }}
          resources:
            {{- toYaml . | nindent 12 }}
          {{- end }}
          volumeMounts:
            - name: config
              mountPath: /etc/meshmq
            - name: data
              mountPath: /var/lib/meshmq
            {{- if .Values.distTls.enabled }}
            - name: dist-tls
              mountPath: /etc/meshmq-dist-tls
              readOnly: true
            {{- end }}
            {{- if .Values.clientTls.enabled }}
            - name: client-tls
              mountPath: /etc/meshmq-client-tls
              readOnly: true
            {{- end }}
            {{- if include "meshmq.secretSettings" . }}
            - name: secret-config
              mountPath: /etc/meshmq-secrets
              readOnly: true
            {{- end }}
            {{- if (.Values.acl).existingConfigMap }}
            - name: acl
              mountPath: /etc/meshmq-acl
              readOnly: true
            {{- end }}
            {{- if include "meshmq.hasEmqx" . }}
            - name: emqx
              mountPath: /opt/emqx/etc
              readOnly: true
            {{- end }}
            {{- with .Values.extraVolumeMounts }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
        {{- with .Values.extraContainers }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- with .Values.topologySpreadConstraints }}
      topologySpreadConstraints:
        {{- $own := dict "matchLabels" (include "meshmq.selector" $ | fromYaml) }}
        {{- range . }}
        {{- list (set (deepCopy .) "labelSelector" (default $own .labelSelector)) | toYaml | nindent 8 }}
        {{- end }}
      {{- end }}
      affinity:
        {{- if .Values.affinity }}
        {{- toYaml .Values.affinity | nindent 8 }}
        {{- else }}
        podAntiAffinity:
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm:
                topologyKey: kubernetes.io/hostname
                labelSelector:
                  matchLabels:
                    {{- include "meshmq.selector" . | nindent 20 }}
        {{- end }}
      {{- with .Values.nodeSelector }}
      nodeSelector:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      {{- with .Values.tolerations }}
      tolerations:
        {{- toYaml . | nindent 8 }}
      {{- end }}
      volumes:
        - name: config
          configMap:
            name: {{ include "meshmq.name" . }}
        {{- if .Values.distTls.enabled }}
        - name: dist-tls
          secret:
            secretName: {{ .Values.distTls.secret }}
        {{- end }}
        {{- if .Values.clientTls.enabled }}
        - name: client-tls
          secret:
            secretName: {{ .Values.clientTls.secret }}
        {{- end }}
        {{- if include "meshmq.secretSettings" . }}
        - name: secret-config
          secret:
            secretName: {{ include "meshmq.name" . }}-config
        {{- end }}
        {{- with (.Values.acl).existingConfigMap }}
        - name: acl
          configMap:
            name: {{ quote . }}
        {{- end }}
        {{- if include "meshmq.hasEmqx" . }}
        - name: emqx
          secret:
            secretName: {{ include "meshmq.name" . }}-emqx
            items:
              {{- range $name, $_ := include "meshmq.emqxFiles" . | fromJson }}
              - key: {{ quote $name }}
                path: {{ ternary "data/configs/cluster.hocon" $name (eq $name "cluster.hocon") | quote }}
              {{- end }}
        {{- end }}
        {{- if not .Values.persistence.enabled }}
        - name: data
          emptyDir: {}
        {{- end }}
        {{- with .Values.extraVolumes }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  {{- if .Values.persistence.enabled }}
  volumeClaimTemplates:
    - metadata:
        name: data
        {{- with .Values.persistence.annotations }}
        annotations:
          {{- toYaml . | nindent 10 }}
        {{- end }}
      spec:
        accessModes: {{ default (list "ReadWriteOnce") .Values.persistence.accessModes | toJson }}
        {{- with .Values.persistence.storageClass }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ quote .Values.persistence.size }}
  {{- end }}
