{{- if .Values.rbac.create }}
apiVersion: rbac.authorization.k8s.io/v1
kind: Role
metadata:
  {{- include "meshmq.metadata" (list . (include "meshmq.name" .)) | nindent 2 }}
rules:
  # Discovery reads the addresses of the other nodes.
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
  {{- include "meshmq.metadata" (list . (include "meshmq.name" .)) | nindent 2 }}
roleRef:
  apiGroup: rbac.authorization.k8s.io
  kind: Role
  name: {{ include "meshmq.name" . }}
subjects:
  - kind: ServiceAccount
    name: {{ include "meshmq.serviceAccount" . }}
    namespace: {{ .Release.Namespace | quote }}
{{- end }}
