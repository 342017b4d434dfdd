# Gives the pods their names and lets nodes discover each other, also before they are ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.headless" .)) | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector:
    {{- include "meshmq.selector" . | nindent 4 }}
  ports:
    - name: dist
      port: 6369
      targetPort: dist
---
# For MQTT clients.
apiVersion: v1
kind: Service
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.name" .) .Values.service.labels) | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations:
    {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  {{- with .Values.service.externalTrafficPolicy }}
  externalTrafficPolicy: {{ . }}
  {{- end }}
  {{- with .Values.service.loadBalancerClass }}
  loadBalancerClass: {{ quote . }}
  {{- end }}
  {{- with .Values.service.loadBalancerIP }}
  loadBalancerIP: {{ quote . }}
  {{- end }}
  {{- with .Values.service.loadBalancerSourceRanges }}
  loadBalancerSourceRanges:
    {{- toYaml . | nindent 4 }}
  {{- end }}
  selector:
    {{- include "meshmq.selector" . | nindent 4 }}
  ports:
    {{- range $name, $port := include "meshmq.clientPorts" . | fromYaml }}
    - name: {{ $name }}
      port: {{ get (default dict $.Values.service.ports) $name | default $port }}
      targetPort: {{ $name }}
      {{- with get (default dict $.Values.service.nodePorts) $name }}
      nodePort: {{ . }}
      {{- end }}
    {{- end }}
