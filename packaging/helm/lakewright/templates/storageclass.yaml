{{- if .Values.persistence.provisioner -}}
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata:
  name: {{ include "lakewright.storageClass" . | quote }}
  labels: {{- include "lakewright.labels" . | nindent 4 }}
provisioner: {{ quote .Values.persistence.provisioner }}
parameters: {{ toJson .Values.persistence.parameters }}
# The volume is created in the zone that the scheduler chooses for the pod.
volumeBindingMode: WaitForFirstConsumer
allowVolumeExpansion: true
{{- end }}
