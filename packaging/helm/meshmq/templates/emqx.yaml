{{- if include "meshmq.hasEmqx" . }}
apiVersion: v1
kind: Secret
metadata:
  {{- include "meshmq.metadata" (list . (print (include "meshmq.name" .) "-emqx")) | nindent 2 }}
type: Opaque
stringData:
  {{- range $name, $text := include "meshmq.emqxFiles" . | fromJson }}
  {{ quote $name }}: {{ toJson $text }}
  {{- end }}
---
apiVersion: v1
kind: Secret
metadata:
  {{- include "meshmq.metadata" (list . (print (include "meshmq.name" .) "-emqx-env")) | nindent 2 }}
type: Opaque
stringData:
  {{- range $name, $value := .Values.emqx.env }}
  {{- if not (kindIs "invalid" $value) }}
  {{ quote $name }}: {{ ternary $value (toJson $value) (kindIs "string" $value) | toJson }}
  {{- end }}
  {{- end }}
  # The chart forms the cluster, whatever the EMQX configuration says about it.
  {{- $cluster := dict }}
  {{- range include "meshmq.conf" . | splitList "\n" }}
  {{- if regexMatch "^cluster\\.(name|discovery|proto_dist|k8s\\.[a-z_]+) = " . }}
  {{- $parts := splitn " = " 2 . }}
  {{- $_ := set $cluster $parts._0 $parts._1 }}
  {{- end }}
  {{- end }}
  {{- range $key, $value := $cluster }}
  MESHMQ_{{ $key | replace "." "__" | upper }}: {{ quote $value }}
  {{- end }}
{{- end }}
