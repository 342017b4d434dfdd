{{/* Takes (list PREFIX MAP): a line `key = value` for each value of the nested map. */}}
{{- define "meshmq.settingLines" -}}
{{- $prefix := first . -}}
{{- range $name, $value := last . -}}
{{- $key := print $prefix $name -}}
{{- if kindIs "map" $value -}}
{{- include "meshmq.settingLines" (list (print $key ".") $value) -}}
{{- else if not (kindIs "invalid" $value) -}}
{{- printf "%s = %s\n" $key (include "meshmq.settingValue" (list $key $value)) -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/*
Takes (list KEY VALUE). Helm reads every number of a values file as a float and would print 1024000 as 1.024e+06.
It reads `on` as true, which the broker accepts in its place. What YAML may have changed beyond repair is refused.
*/}}
{{- define "meshmq.settingValue" -}}
{{- $key := first . -}}
{{- $value := last . -}}
{{- if kindIs "string" $value -}}
{{- if regexMatch "[\r\n]|(^|[ \t])#" (trim $value) -}}
{{- fail (printf "%s: a value in meshmq.conf cannot contain a line break, or a # at its start or after a space; set it through extraEnv" $key) -}}
{{- end -}}
{{- trim $value -}}
{{- else if regexMatch "([._](password|cookie)|\\.(secret|mode)|\\.headers\\.[^.]+|^auth\\.[^.]+\\.proxy)$" $key -}}
{{- /* Not every secret key: released values files may have an unquoted token or psk. */ -}}
{{- fail (printf "%s: put the value in quotes or use --set-string; YAML changes values such as 0660, 1e3 and no" $key) -}}
{{- else if and (kindIs "float64" $value) (eq (floor $value) $value) -}}
{{- printf "%.0f" $value -}}
{{- else -}}
{{- $value -}}
{{- end -}}
{{- end -}}

{{/* Takes a key: "true" if its value is a credential. */}}
{{- define "meshmq.isSecret" -}}
{{- if regexMatch (include "meshmq.secretKeys" . | replace "\n" "|" | printf "^(%s)$") . }}true{{ end -}}
{{- end -}}

{{/* Takes (list $ SECRET): the lines of `config` that are credentials (true), or the others (false). */}}
{{- define "meshmq.configLines" -}}
{{- $secret := last . -}}
{{- range include "meshmq.settingLines" (list "" (first .).Values.config) | splitList "\n" | compact -}}
{{- /* URLs, PEM keys, and the passwords of EMQ X keys that the schema lacks. */ -}}
{{- $holdsCredential := regexMatch "[._](password|cookie|secret) = |://[^ ]*[@/?][^ ]|PRIVATE KEY-----" . -}}
{{- if eq $secret (or $holdsCredential (splitList " " . | first | include "meshmq.isSecret" | eq "true")) -}}
{{- println . -}}
{{- end -}}
{{- end -}}
{{- end -}}

{{/* secrets.conf, which meshmq.conf includes from a Secret; empty if there is nothing to hide. */}}
{{- define "meshmq.secretSettings" -}}
{{- include "meshmq.configLines" (list . true) -}}
{{- include "meshmq.settingLines" (list "" .Values.secretConfig) -}}
{{- end -}}

{{/* meshmq.conf. The last line for a key takes precedence, so `config` can override the chart's settings. */}}
{{- define "meshmq.conf" -}}
## node.name and node.cookie come from the environment of each pod.
node.data_dir = /var/lib/meshmq
## Each pod has its own address, so one fixed port replaces EPMD.
node.epmd = off
node.dist_listen_min = 6369
node.dist_listen_max = 6369
{{- if .Values.distTls.enabled }}
cluster.proto_dist = inet_tls
node.ssl_dist_optfile = /etc/meshmq/ssl_dist.conf
{{- if .Values.distTls.allowPlaintext }}
cluster.allow_plaintext = on
{{- end }}
{{- end }}
cluster.name = {{ include "meshmq.name" . }}
{{- if eq (toString .Values.partitionHandling) "pause_minority" }}
cluster.partition_handling = pause_minority
{{- end }}
cluster.discovery = k8s
cluster.k8s.service_name = {{ include "meshmq.headless" . }}
cluster.k8s.namespace = {{ .Release.Namespace }}
cluster.k8s.address_type = hostname
cluster.k8s.app_name = meshmq
cluster.k8s.suffix = svc.{{ .Values.clusterDomain }}
{{- $ports := include "meshmq.clientPorts" . | fromYaml }}
{{- range $kind, $name := dict "tcp" "mqtt" "ssl" "mqtts" "ws" "ws" "wss" "wss" }}
{{- $secure := has $kind (list "ssl" "wss") }}
{{- if and (or (not $secure) $.Values.clientTls.enabled) (or (not (hasPrefix "ws" $kind)) ($.Values.websocket).enabled) }}
listener.{{ $kind }}.external = 0.0.0.0:{{ get $ports $name }}
{{- if $secure }}
listener.{{ $kind }}.external.certfile = /etc/meshmq-client-tls/tls.crt
listener.{{ $kind }}.external.keyfile = /etc/meshmq-client-tls/tls.key
{{- end }}
{{- end }}
{{- end }}
{{- if .Values.management.enabled }}
{{- $host := printf "%s.%s" (include "meshmq.management" .) .Release.Namespace }}
dashboard.listener.http = 0.0.0.0:18083
dashboard.hosts = {{ $host }}, {{ $host }}.svc, {{ $host }}.svc.{{ .Values.clusterDomain }}
{{- else }}
## Commenting this key out closes the listener.
#dashboard.listener.http = 0.0.0.0:18083
{{- end }}
{{- if (.Values.acl).rules }}
acl_file = /etc/meshmq/acl.conf
{{- else if (.Values.acl).existingConfigMap }}
acl_file = /etc/meshmq-acl/{{ default "acl.conf" .Values.acl.key }}
{{- end }}
log.to = console
{{ include "meshmq.configLines" (list . false) }}
{{- if include "meshmq.secretSettings" . -}}
include /etc/meshmq-secrets/secrets.conf
{{- end }}
{{- end -}}

{{/* The files of the ConfigMap. */}}
{{- define "meshmq.configFiles" -}}
meshmq.conf: |
  {{- include "meshmq.conf" . | trim | nindent 2 }}
{{- with (.Values.acl).rules }}
acl.conf: {{ toJson . }}
{{- end }}
{{- if .Values.distTls.enabled }}
ssl_dist.conf: |
  [{server, [{certfile,   "/etc/meshmq-dist-tls/tls.crt"},
             {keyfile,    "/etc/meshmq-dist-tls/tls.key"},
             {cacertfile, "/etc/meshmq-dist-tls/ca.crt"}]},
   {client, [{certfile,   "/etc/meshmq-dist-tls/tls.crt"},
             {keyfile,    "/etc/meshmq-dist-tls/tls.key"},
             {cacertfile, "/etc/meshmq-dist-tls/ca.crt"}]}].
{{- end }}
{{- end -}}

{{/* "true" if the release has an EMQX 5 configuration. */}}
{{- define "meshmq.hasEmqx" -}}
{{- if or (.Values.emqx).config (.Values.emqx).files (.Values.emqx).env }}true{{ end -}}
{{- end -}}

{{/* The files of /opt/emqx/etc, as JSON. base.hocon is always there: it marks the directory as one of EMQX 5. */}}
{{- define "meshmq.emqxFiles" -}}
{{- $files := dict "base.hocon" "node {}\n" -}}
{{- with .Values.emqx.config }}{{ $_ := set $files "emqx.conf" . }}{{ end -}}
{{- mergeOverwrite $files (default dict .Values.emqx.files) | toJson -}}
{{- end -}}
