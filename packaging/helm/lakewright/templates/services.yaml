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
---
apiVersion: v1
kind: Service
metadata:
  name: {{ include "lakewright.name" . }}
  labels: {{- include "lakewright.labels" . | nindent 4 }}
  annotations: {{ toJson .Values.service.annotations }}
spec:
  type: {{ .Values.service.type }}
  # Sessions and query cancellation are local to a node.
  sessionAffinity: ClientIP
  selector: {{- include "lakewright.selector" . | nindent 4 }}
  ports:
    {{- range $listener, $port := include "lakewright.clientPorts" . | fromYaml }}
    - {name: {{ $listener }}, port: {{ $port }}}
    {{- end }}
