{{- $name := include "lakewright.name" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ $name }}
  labels: {{- include "lakewright.labels" . | nindent 4 }}
spec:
  serviceName: {{ $name }}-nodes
  replicas: {{ .Values.replicaCount }}
  # After a full outage, the first node needs the others for a quorum.
  podManagementPolicy: Parallel
  minReadySeconds: 10
  selector:
    matchLabels: {{- include "lakewright.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "lakewright.labels" . | nindent 8 }}
      annotations:
        # Restarts the nodes when their settings change, but not when a node is added.
        checksum/settings: {{ pick .Values "settings" "tls" "cluster" "metrics" "ingress" | toJson | sha256sum }}
        kubectl.kubernetes.io/default-container: lakewright
        {{- range $key, $value := .Values.podAnnotations }}
        {{ quote $key }}: {{ quote $value }}
        {{- end }}
        {{- if .Values.metrics.enabled }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "7403"
        {{- end }}
    spec:
      serviceAccountName: {{ .Values.serviceAccount.name | default $name }}
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      affinity: {{ toJson .Values.affinity }}
      topologySpreadConstraints:
        {{- range $key, $rule := .Values.spread }}
        - topologyKey: {{ $key }}
          maxSkew: 1
          whenUnsatisfiable: {{ $rule }}
          labelSelector:
            matchLabels: {{- include "lakewright.selector" $ | nindent 14 }}
        {{- end }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 10001
        runAsGroup: 10001
        fsGroup: 10001
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: {type: RuntimeDefault}
      initContainers: {{ toJson .Values.initContainers }}
      containers:
        - name: lakewright
          {{- include "lakewright.container" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              id=$(sh settings/node-id)
              data=$LAKEWRIGHT_DATA_DIR
              rm -f "$data/addresses.json"
              # Some volume drivers give fsGroup access to the key, which the node refuses.
              if [ -e "$data/cluster.key" ]; then chmod 600 "$data/cluster.key"; fi
              {{- if .Values.cluster.secretName }}
              until [ -e cluster/ca.pem ]; do sleep 1; done
              {{- end }}
              {{- if .Values.maintenance }}
              trap 'exit 0' TERM
              while sleep 1; do :; done
              {{- else }}
              exec lakewright node --config settings/cluster.toml --node "$id"
              {{- end }}
          env:
            - {name: LAKEWRIGHT_DATA_DIR, value: /var/lib/lakewright}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
            {{- if not (contains "\"zone\":" (toJson .Values.settings)) }}
            - name: LAKEWRIGHT__NODE__ZONE
              valueFrom: {fieldRef: {fieldPath: "metadata.labels['topology.kubernetes.io/zone']"}}
            {{- end }}
            {{- if include "lakewright.sharesLake" . }}
            - name: LAKEWRIGHT__CLUSTER__JOIN_SECRET
              valueFrom:
                secretKeyRef:
                  name: {{ .Values.cluster.joinSecretName | default (print $name "-peers") | quote }}
                  key: join-secret
            {{- end }}
            {{- range .Values.extraEnv }}
            - {{ toJson . }}
            {{- end }}
          {{- with .Values.environmentSecretName }}
          envFrom:
            - secretRef: {name: {{ quote . }}}
          {{- end }}
          ports:
            {{- range $listener, $port := include "lakewright.clientPorts" . | fromYaml }}
            - {name: {{ $listener }}, containerPort: {{ $port }}}
            {{- end }}
            - {name: metrics, containerPort: 7403}
            - {name: cluster, containerPort: 7404}
          {{- if not .Values.maintenance }}
          # An httpGet probe could not reach a loopback listener.
          readinessProbe:
            exec:
              command: [bash, /etc/lakewright/settings/probe, readyz, /var/lib/lakewright]
            periodSeconds: 5
            timeoutSeconds: 5
            failureThreshold: 2
          livenessProbe:
            exec:
              command: [bash, /etc/lakewright/settings/probe, livez, /var/lib/lakewright]
            periodSeconds: 20
            timeoutSeconds: 10
            failureThreshold: 6
          {{- end }}
          resources: {{ toJson .Values.resources }}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lakewright}
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /etc/lakewright/settings}
            {{- range $volume, $values := pick .Values "tls" "cluster" }}
            {{- if $values.secretName }}
            - {name: {{ $volume }}, mountPath: /etc/lakewright/{{ $volume }}}
            {{- end }}
            {{- end }}
            {{- range .Values.extraVolumeMounts }}
            - {{ toJson . }}
            {{- end }}
        {{- if .Values.cluster.secretName }}
        # Gives the node only its own key, and passes on renewals.
        - name: certificates
          {{- include "lakewright.container" . | nindent 10 }}
          command:
            - sh
            - -ec
            - |
              trap 'exit 0' TERM
              id=$(sh settings/node-id)
              while :; do
                for file in "node-$id.key" "node-$id.pem" ca.pem; do
                  cp -f "nodes/$file" cluster/.new
                  mv -f cluster/.new "cluster/$file"
                done
                sleep 5
              done
          env:
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
          resources: {requests: {cpu: 10m, memory: 32Mi}, limits: {memory: 32Mi}}
          volumeMounts:
            {{- range list "settings" "cluster" "nodes" }}
            - {name: {{ . }}, mountPath: /etc/lakewright/{{ . }}}
            {{- end }}
        {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: settings, configMap: {name: {{ $name }}}}
        {{- with .Values.tls.secretName }}
        - {name: tls, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- with .Values.cluster.secretName }}
        - {name: nodes, secret: {secretName: {{ quote . }}}}
        - {name: cluster, emptyDir: {medium: Memory}}
        {{- end }}
        {{- range .Values.extraVolumes }}
        - {{ toJson . }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with include "lakewright.storageClass" . }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
