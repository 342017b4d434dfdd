{{- if not .Values.cookie.existingSecret }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.name" .)) | nindent 2 }}
type: Opaque
stringData:
  cookie: {{ include "meshmq.cookie" . | quote }}
  previousCookie: {{ default "" .Values.cookie.previous | quote }}
{{- end }}
{{- with include "meshmq.secretSettings" . }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "meshmq.metadata" (list $ (print (include "meshmq.name" $) "-config")) | nindent 2 }}
type: Opaque
stringData:
  secrets.conf: {{ toJson . }}
{{- end }}
