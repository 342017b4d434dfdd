{{- if .Values.metrics.serviceMonitor.enabled }}
apiVersion: monitoring.coreos.com/v1
kind: ServiceMonitor
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.name" .) .Values.metrics.serviceMonitor.labels) | nindent 2 }}
spec:
  # The shipped alerts select job="meshmq", whatever the release is called.
  jobLabel: meshmq/job
  selector:
    matchLabels:
      {{- include "meshmq.selector" . | nindent 6 }}
      app.kubernetes.io/component: management
  endpoints:
    - port: http
      path: /metrics
      interval: {{ .Values.metrics.serviceMonitor.interval }}
{{- end }}
{{- if .Values.metrics.grafanaDashboard.enabled }}
---
apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "meshmq.metadata" (list . (print (include "meshmq.name" .) "-dashboard") .Values.metrics.grafanaDashboard.labels) | nindent 2 }}
data:
  meshmq.json: |
    {{- .Files.Get "dashboards/meshmq.json" | nindent 4 }}
{{- end }}
