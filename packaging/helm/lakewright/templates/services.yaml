apiVersion: v1
kind: Service
metadata:
  name: {{ include "lakewright.name" . }}-nodes
  labels: {{- include "lakewright.labels" . | nindent 4 }}
spec:
  clusterIP: None
  # Nodes must find each other before any of them is ready.
  publishNotReadyAddresses: true
  selector: {{- include "lakewright.selector" . | nindent 4 }}
  ports:
    - {name: metrics, port: 7403}
    - {name: cluster, port: 7404}
{{- if include "lakewright.acceptsClients" . }}
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "lakewright.name" . }}
  labels: {{- include "lakewright.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  # Sessions are local to a node.
  sessionAffinity: {{ .Values.service.sessionAffinity | default (ternary "None" "ClientIP" (eq .Values.service.type "LoadBalancer")) }}
  selector: {{- include "lakewright.selector" . | nindent 4 }}
  ports:
    {{- range $listener, $port := include "lakewright.clientPorts" . | fromYaml }}
    - {name: {{ $listener }}, port: {{ $port }}}
    {{- end }}
{{- else if or (ne .Values.service.type "ClusterIP") (.Values.ingress).host }}
{{- fail "the nodes listen only on loopback; set tls.secretName or tls.insecure" }}
{{- end }}
