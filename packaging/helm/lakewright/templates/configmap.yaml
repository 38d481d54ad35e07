{{- $name := include "lakewright.name" . }}
{{- $replicas := int .Values.replicaCount }}
{{- $ids := .Values.nodeIds | default (untilStep 1 (add1 $replicas | int) 1) | toStrings }}
{{- if lt (len (uniq $ids)) (max $replicas (len $ids)) }}
{{- fail "set nodeIds to a different ID for each pod" }}
{{- end }}
{{- if and (gt $replicas 1) (not (include "lakewright.sharesLake" .)) }}
{{- fail "the nodes of a cluster share one lake; set settings.storage.url to s3://BUCKET/PREFIX" }}
{{- end }}

{{- /* The node serves metrics to other hosts only with tls.insecure, which disables no certificate. */}}
{{- $settings := dict "tls" (dict "insecure" (or .Values.tls.insecure .Values.metrics.enabled)) }}
{{- /* A Service takes a few seconds to stop sending clients to a deleted pod. */}}
{{- $_ := set $settings "node" (dict "shutdown_delay" "5s") }}
{{- if .Values.metrics.enabled }}
{{- $_ := set $settings "metrics" (dict "listen" "0.0.0.0:7403") }}
{{- end }}
{{- if .Values.tls.secretName }}
{{- $_ := merge $settings.tls (dict "cert" "tls/tls.crt" "key" "tls/tls.key") }}
{{- end }}
{{- $host := ternary "127.0.0.1" "0.0.0.0" (not (or .Values.tls.secretName .Values.tls.insecure)) }}
{{- range $listener, $port := include "lakewright.clientPorts" . | fromYaml }}
{{- $_ := set $settings $listener (dict "listen" (print $host ":" $port)) }}
{{- end }}
{{- with (.Values.ingress).host }}
{{- $_ := set $settings.console "hosts" (list .) }}
{{- end }}

{{- if include "lakewright.sharesLake" . }}
{{- $_ := set $settings "cluster" (dict "listen" "0.0.0.0:7404" "auto_tls" (not .Values.tls.insecure)) }}
{{- $_ := set $settings "nodes" dict }}
{{- range $ordinal := until $replicas }}
{{- $id := index $ids $ordinal }}
{{- $pod := printf "%s-%d" $name $ordinal }}
{{- $cluster := dict "advertise" (printf "%s.%s-nodes.%s.svc" $pod $name $.Release.Namespace) }}
{{- if $.Values.cluster.secretName }}
{{- $_ := merge $cluster (dict "ca" "cluster/ca.pem" "cert" (print "cluster/node-" $id ".pem") "key" (print "cluster/node-" $id ".key")) }}
{{- end }}
{{- $_ := set $settings.nodes $id (dict "cluster" $cluster "node" (dict "name" (dig "node" "name" $pod $.Values.settings))) }}
{{- end }}
{{- end -}}

apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ $name }}
  labels: {{- include "lakewright.labels" . | nindent 4 }}
data:
  node-ids: {{ join " " $ids | quote }}
  node-id: |
    cut -d ' ' -f $((${POD_NAME##*-} + 1)) settings/node-ids
  probe: |
    set -e
    # A node that still waits for its cluster or store must not be restarted.
    if [ ! -e "$2/addresses.json" ]; then exec test "$1" = livez; fi
    port=$(sed -E 's/.*"metrics":"[^"]*:([0-9]+)".*/\1/' "$2/addresses.json")
    exec 3<>"/dev/tcp/127.0.0.1/$port"
    printf 'GET /%s HTTP/1.0\r\n\r\n' "$1" >&3
    read -r _ status _ <&3
    tail -n 1 <&3
    test "$status" = 200
  cluster.toml: |
    {{- include "lakewright.toml" (dict "map" (mergeOverwrite $settings .Values.settings) "prefix" "") | trim | nindent 4 }}
