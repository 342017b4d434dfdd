{{/* Refuses combinations in which a value would have no effect. values.schema.json checks each value by itself. */}}
{{- define "meshmq.validate" -}}
{{- $v := .Values -}}
{{- if and $v.cookie.existingSecret $v.cookie.previous -}}
{{- fail "cookie.previous has no effect with cookie.existingSecret: add the key previousCookie to that Secret" -}}
{{- end -}}
{{- if and ($v.acl).rules ($v.acl).existingConfigMap -}}
{{- fail "set acl.rules or acl.existingConfigMap, not both" -}}
{{- end -}}
{{- $settings := print (include "meshmq.settingLines" (list "" $v.config)) (include "meshmq.settingLines" (list "" $v.secretConfig)) -}}
{{- if and (or ($v.acl).rules ($v.acl).existingConfigMap) (regexMatch "(?m)^acl_file =" $settings) -}}
{{- fail "set acl_file in config, or the values under acl, not both" -}}
{{- end -}}
{{- if regexMatch "(?m)^node\\.(name|cookie) =" $settings -}}
{{- fail "config cannot set node.name or node.cookie: the chart names the nodes, and the cookie is cookie.value" -}}
{{- end -}}
{{- if eq (toString $v.partitionHandling) "pause_minority" -}}
{{- if regexMatch "(?m)^cluster\\.partition_handling =" $settings -}}
{{- fail "set cluster.partition_handling in config, or partitionHandling, not both" -}}
{{- end -}}
{{- if not $v.persistence.enabled -}}
{{- fail "partitionHandling: pause_minority needs persistence.enabled, or a new pod forgets who the members are" -}}
{{- end -}}
{{- end -}}
{{- if and ($v.rack).from (regexMatch "(?m)^node\\.rack =" $settings) -}}
{{- fail "set node.rack in config, or rack.from, not both" -}}
{{- end -}}
{{- if and (not $v.management.enabled) (or $v.metrics.serviceMonitor.enabled $v.metrics.grafanaDashboard.enabled) -}}
{{- fail "metrics.serviceMonitor and metrics.grafanaDashboard need management.enabled" -}}
{{- end -}}
{{- if and (eq $v.service.type "ClusterIP") (or $v.service.externalTrafficPolicy $v.service.nodePorts) -}}
{{- fail "service.externalTrafficPolicy and service.nodePorts need service.type NodePort or LoadBalancer" -}}
{{- end -}}
{{- $ports := include "meshmq.clientPorts" . | fromYaml -}}
{{- range keys (default dict $v.service.ports) (default dict $v.service.nodePorts) -}}
{{- if not (hasKey $ports .) -}}
{{- fail (printf "service.ports, service.nodePorts: %s is not an enabled port; enabled: %s" . (keys $ports | sortAlpha | join ", ")) -}}
{{- end -}}
{{- end -}}
{{- end -}}
