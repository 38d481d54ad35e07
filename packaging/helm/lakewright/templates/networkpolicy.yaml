{{- if (.Values.networkPolicy).enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: {{ include "lakewright.name" . }}
  labels: {{- include "lakewright.labels" . | nindent 4 }}
spec:
  podSelector:
    matchLabels: {{- include "lakewright.selector" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "lakewright.selector" . | nindent 14 }}
    {{- /* A rule with no peers would admit everyone. */}}
    {{- with .Values.networkPolicy.clients }}
    - from: {{ toJson . }}
      ports:
        {{- range include "lakewright.clientPorts" $ | fromYaml }}
        - port: {{ . }}
        {{- end }}
    {{- end }}
    {{- with .Values.networkPolicy.metrics }}
    - from: {{ toJson . }}
      ports: [{port: 7403}]
    {{- end }}
{{- end }}
