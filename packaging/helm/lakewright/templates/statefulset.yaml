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
        checksum/settings: {{ pick .Values "settings" "tls" "cluster" "metrics" | toJson | sha256sum }}
        {{- if .Values.metrics.enabled }}
        prometheus.io/scrape: "true"
        prometheus.io/port: "7403"
        {{- end }}
    spec:
      serviceAccountName: {{ $name }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      topologySpreadConstraints:
        {{- range list "kubernetes.io/hostname" "topology.kubernetes.io/zone" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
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
      containers:
        - name: lakewright
          image: "{{ .Values.image.repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}"
          imagePullPolicy: {{ .Values.image.pullPolicy }}
          workingDir: /etc/lakewright
          command:
            - sh
            - -ec
            - |
              id=$(cut -d ' ' -f $((${POD_NAME##*-} + 1)) settings/node-ids)
              data=$LAKEWRIGHT_DATA_DIR
              rm -f "$data/addresses.json"
              # Some volume drivers give fsGroup access to the key, which the node refuses.
              if [ -e "$data/cluster.key" ]; then chmod 600 "$data/cluster.key"; fi
              until [ "$id" = 1 ] || [ -e "$data/instance" ] || [ -s "join/node-$id" ]; do
                echo "waiting for a join token under the key node-$id of the Secret {{ $name }}-join"
                sleep 5
              done
              if [ -s "join/node-$id" ]; then
                export LAKEWRIGHT__CLUSTER__JOIN_TOKEN="$(cat "join/node-$id")"
              fi
              exec lakewright node --config settings/cluster.toml --node "$id"
          env:
            - {name: LAKEWRIGHT_DATA_DIR, value: /var/lib/lakewright}
            - {name: POD_NAME, valueFrom: {fieldRef: {fieldPath: metadata.name}}}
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
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: {drop: [ALL]}
          volumeMounts:
            - {name: data, mountPath: /var/lib/lakewright}
            - {name: tmp, mountPath: /tmp}
            - {name: settings, mountPath: /etc/lakewright/settings}
            - {name: join, mountPath: /etc/lakewright/join}
            {{- range $volume, $values := pick .Values "tls" "cluster" }}
            {{- if $values.secretName }}
            - {name: {{ $volume }}, mountPath: /etc/lakewright/{{ $volume }}}
            {{- end }}
            {{- end }}
      volumes:
        - {name: tmp, emptyDir: {}}
        - {name: settings, configMap: {name: {{ $name }}}}
        - {name: join, secret: {secretName: {{ $name }}-join, optional: true}}
        {{- range $volume, $values := pick .Values "tls" "cluster" }}
        {{- with $values.secretName }}
        - {name: {{ $volume }}, secret: {secretName: {{ quote . }}}}
        {{- end }}
        {{- end }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.persistence.storageClassName }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.persistence.size }}
