apiVersion: v1
kind: ConfigMap
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.name" .)) | nindent 2 }}
data:
  {{- include "meshmq.configFiles" . | nindent 2 }}
