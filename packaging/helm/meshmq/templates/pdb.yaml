{{- if dig "enabled" true .Values.podDisruptionBudget }}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.name" .)) | nindent 2 }}
spec:
  maxUnavailable: {{ .Values.podDisruptionBudget.maxUnavailable }}
  selector:
    matchLabels:
      {{- include "meshmq.selector" . | nindent 6 }}
{{- end }}
