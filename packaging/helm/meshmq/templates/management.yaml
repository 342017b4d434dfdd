{{- if .Values.management.enabled }}
# API, dashboard and metrics.
apiVersion: v1
kind: Service
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.management" .) (dict "app.kubernetes.io/component" "management" "meshmq/job" "meshmq")) | nindent 2 }}
spec:
  selector:
    {{- include "meshmq.selector" . | nindent 4 }}
  ports:
    - name: http
      port: 18083
      targetPort: http
{{- if not .Values.management.existingSecret }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.managementSecret" .)) | nindent 2 }}
type: Opaque
stringData:
  apiSecret: {{ required "set management.apiSecret, or management.existingSecret" .Values.management.apiSecret | quote }}
  dashboardPassword: {{ required "set management.dashboardPassword, or management.existingSecret" .Values.management.dashboardPassword | quote }}
{{- end }}
{{- end }}
