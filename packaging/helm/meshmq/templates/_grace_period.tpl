{{/* Takes a duration of meshmq.conf, such as 1m30s: its seconds, rounded up. A plain number is in milliseconds. */}}
{{- define "meshmq.seconds" -}}
{{- $units := dict "" 0.001 "ms" 0.001 "s" 1 "m" 60 "h" 3600 "d" 86400 "w" 604800 "f" 1209600 -}}
{{- $sum := 0 -}}
{{- range regexFindAll "[0-9.]+[a-z]*" (lower .) -1 -}}
{{- $sum = regexFind "[a-z]+" . | get $units | mulf (regexFind "[0-9.]+" .) | addf $sum -}}
{{- end -}}
{{- ceil $sum | int64 -}}
{{- end -}}

{{/* cluster.handover_wait; empty if the values do not set it. */}}
{{- define "meshmq.handoverWait" -}}
{{- $wait := "" -}}
{{- range list .Values.config .Values.secretConfig -}}
{{- range regexFindAll "(?m)^cluster\\.handover_wait = .*" (include "meshmq.settingLines" (list "" .)) -1 -}}
{{- $wait = splitList " = " . | last -}}
{{- end -}}
{{- end -}}
{{- range .Values.extraEnv -}}
{{- if and (eq .name "MESHMQ_CLUSTER__HANDOVER_WAIT") .value }}{{ $wait = .value }}{{ end -}}
{{- end -}}
{{- $wait -}}
{{- end -}}

{{/* Like `meshmq stop`, the chart allows 60 seconds beyond the handover. */}}
{{- define "meshmq.gracePeriod" -}}
{{- with include "meshmq.handoverWait" . -}}
{{- add $.Values.preStopSeconds (include "meshmq.seconds" .) 60 | max $.Values.terminationGracePeriodSeconds -}}
{{- else -}}
{{- .Values.terminationGracePeriodSeconds -}}
{{- end -}}
{{- end -}}
