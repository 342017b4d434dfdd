{{/*
`helm upgrade --reuse-values` does not apply the defaults of a newer chart. Templates must therefore work when a value
that was added after the first release is missing: `(.Values.rack).from`, `default`.
*/}}

{{- define "meshmq.name" -}}
{{- $name := .Release.Name -}}
{{- if and .Values.nameOverride (not (contains .Values.nameOverride $name)) -}}
{{- $name = printf "%s-%s" $name .Values.nameOverride -}}
{{- end -}}
{{ default $name .Values.fullnameOverride | trunc 40 | trimSuffix "-" }}
{{- end -}}

{{- define "meshmq.headless" -}}
{{ include "meshmq.name" . }}-headless
{{- end -}}

{{- define "meshmq.management" -}}
{{ include "meshmq.name" . }}-management
{{- end -}}

{{- define "meshmq.managementSecret" -}}
{{ default (include "meshmq.management" .) .Values.management.existingSecret }}
{{- end -}}

{{- define "meshmq.cookieSecret" -}}
{{ default (include "meshmq.name" .) .Values.cookie.existingSecret }}
{{- end -}}

{{- define "meshmq.serviceAccount" -}}
{{ default (include "meshmq.name" .) .Values.serviceAccount.name }}
{{- end -}}

{{- define "meshmq.image" -}}
{{- if .Values.image.digest -}}
{{ .Values.image.repository }}@{{ .Values.image.digest }}
{{- else -}}
{{ .Values.image.repository }}:{{ default .Chart.AppVersion .Values.image.tag }}
{{- end -}}
{{- end -}}

{{- define "meshmq.selector" -}}
app.kubernetes.io/name: {{ default "meshmq" .Values.nameOverride | quote }}
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end -}}

{{/* Takes (list $ LABELS...): the selector, commonLabels and the given maps, of which later ones take precedence. */}}
{{- define "meshmq.selectorWith" -}}
{{- $root := first . -}}
{{- $selector := include "meshmq.selector" $root | fromYaml -}}
{{- $labels := dict -}}
{{- range prepend (rest .) $root.Values.commonLabels -}}
{{- range $key, $value := . -}}
{{- if and (hasKey $selector $key) (ne $value (get $selector $key)) -}}
{{- fail (printf "the label %s selects the pods and cannot be replaced; see nameOverride" $key) -}}
{{- end -}}
{{- $_ := set $labels $key $value -}}
{{- end -}}
{{- end -}}
{{ merge $labels $selector | toYaml }}
{{- end -}}

{{/* Takes (list $ NAME LABELS...): the name, namespace and labels of an object. */}}
{{- define "meshmq.metadata" -}}
{{- $root := first . -}}
{{- $standard := dict "app.kubernetes.io/version" $root.Chart.AppVersion "app.kubernetes.io/managed-by" $root.Release.Service -}}
{{- $_ := set $standard "helm.sh/chart" (printf "%s-%s" $root.Chart.Name $root.Chart.Version | replace "+" "_") -}}
name: {{ index . 1 | quote }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "meshmq.selectorWith" (concat (list $root $standard) (rest (rest .))) | nindent 2 }}
{{- end -}}

{{/* The ports for MQTT clients, as `name: container port`. */}}
{{- define "meshmq.clientPorts" -}}
{{- $ports := dict "mqtt" 1883 -}}
{{- if .Values.clientTls.enabled }}{{ $_ := set $ports "mqtts" 8883 }}{{ end -}}
{{- if (.Values.websocket).enabled -}}
{{- $_ := set $ports "ws" 8083 -}}
{{- if .Values.clientTls.enabled }}{{ $_ := set $ports "wss" 8084 }}{{ end -}}
{{- end -}}
{{- range .Values.service.extraPorts -}}
{{- if or (hasKey $ports .name) (has .name (list "dist" "http")) -}}
{{- fail (printf "service.extraPorts: the name %s is already in use" .name) -}}
{{- end -}}
{{- $_ := set $ports .name .port -}}
{{- end -}}
{{ toYaml $ports }}
{{- end -}}

{{/* The cookie that is installed now; empty if there is none, or no access to the cluster. */}}
{{- define "meshmq.installedCookie" -}}
{{ lookup "v1" "Secret" .Release.Namespace (include "meshmq.name" .) | dig "data" "cookie" "" | b64dec }}
{{- end -}}

{{/*
The given cookie, else the installed one, else a new one. A new cookie would lock restarted pods out of the cluster, so
one is generated only by an installation that can see that none exists. It is remembered for the other templates.
*/}}
{{- define "meshmq.cookie" -}}
{{- if not .Values.cookie.value -}}
{{- $cookie := include "meshmq.installedCookie" . -}}
{{- if and (not $cookie) .Release.IsInstall (lookup "v1" "Secret" .Release.Namespace "") -}}
{{- $cookie = randAlphaNum 40 -}}
{{- end -}}
{{- $_ := set .Values.cookie "value" $cookie -}}
{{- end -}}
{{ required "set cookie.value or cookie.existingSecret: only `helm install` with access to the cluster generates a cookie" .Values.cookie.value }}
{{- end -}}

{{/* Changes when a secret does that pods get through their environment. */}}
{{- define "meshmq.secretsChecksum" -}}
{{- $secrets := list .Values.cookie.previous .Values.management.apiSecret .Values.management.dashboardPassword -}}
{{- if not .Values.cookie.existingSecret }}{{ $secrets = append $secrets (include "meshmq.cookie" .) }}{{ end -}}
{{ append $secrets (include "meshmq.secretSettings" .) | compact | toJson | sha256sum }}
{{- end -}}
