{{- define "lakewright.name" -}}
{{- ternary .Release.Name (print .Release.Name "-lakewright") (contains "lakewright" .Release.Name) | trunc 52 | trimSuffix "-" -}}
{{- end }}

{{- define "lakewright.selector" -}}
app.kubernetes.io/name: lakewright
app.kubernetes.io/instance: {{ .Release.Name | quote }}
{{- end }}

{{- define "lakewright.labels" -}}
{{ include "lakewright.selector" . }}
app.kubernetes.io/version: {{ .Chart.AppVersion | quote }}
app.kubernetes.io/managed-by: {{ .Release.Service }}
{{- end }}

{{- define "lakewright.clientPorts" -}}
{console: 7400, admin: 7401, flight: 7402, postgres: 8432}
{{- end }}

{{- define "lakewright.storageClass" -}}
{{- if .Values.persistence.storageClassName }}{{ .Values.persistence.storageClassName }}
{{- else if .Values.persistence.provisioner }}{{ .Release.Namespace }}-{{ include "lakewright.name" . }}
{{- end -}}
{{- end }}

{{- define "lakewright.container" -}}
image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
imagePullPolicy: {{ .Values.image.pullPolicy }}
workingDir: /etc/lakewright
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities: {drop: [ALL]}
{{- end }}

{{/* Each of these is empty if false. */}}
{{- define "lakewright.sharesLake" -}}
{{- if hasPrefix "s3://" (dig "storage" "url" "" .Values.settings) }}yes{{ end -}}
{{- end }}

{{- define "lakewright.acceptsClients" -}}
{{- if or .Values.tls.secretName .Values.tls.insecure .Values.settings.tls }}yes{{ end -}}
{{- end }}

{{/* Writes a map as dotted TOML keys. toToml would write integers as floats. */}}
{{- define "lakewright.toml" -}}
{{- range $key, $value := .map }}
{{- $path := print $.prefix (ternary $key (quote $key) (regexMatch "^[\\w-]+$" $key)) }}
{{- if kindIs "map" $value }}
{{- include "lakewright.toml" (dict "map" $value "prefix" (print $path ".")) }}
{{- else if not (kindIs "invalid" $value) }}
{{ $path }} = {{ toRawJson $value }}
{{- end }}
{{- end }}
{{- end }}
