{{- if and (include "lakewright.sharesLake" .) (not .Values.cluster.joinSecretName) -}}
{{- $name := print (include "lakewright.name" .) "-peers" -}}
apiVersion: v1
kind: Secret
metadata:
  name: {{ $name }}
  labels: {{- include "lakewright.labels" . | nindent 4 }}
data:
  {{- /* Nodes with different secrets reject each other, so an upgrade keeps it. */}}
  join-secret: {{ lookup "v1" "Secret" .Release.Namespace $name | dig "data" "join-secret" (randAlphaNum 48 | b64enc) }}
{{- end }}
