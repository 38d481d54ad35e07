# See docs/operations/kubernetes.md.
image:
  # Build packaging/Containerfile and push the image to your own registry.
  repository: localhost/lakewright
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# More than one node requires settings.storage.url, and cluster.secretName or tls.insecure.
replicaCount: 1
# The node ID of each pod; 1, 2, 3 and so on by default. A pod that lost its volume needs a new ID.
nodeIds: []

# Sections and keys of cluster.toml, such as {storage: {url: "s3://company-lake/prod"}}.
settings: {}
# A Secret with environment variables, such as LAKEWRIGHT__STORAGE__SECRET_ACCESS_KEY.
environmentSecretName: ""
# Must exceed node.shutdown_delay and node.shutdown_timeout together by 15 seconds.
terminationGracePeriodSeconds: 45

# Unless one of these is set, clients can connect only through `kubectl port-forward`.
tls:
  # A Secret with tls.crt and tls.key.
  secretName: ""
  # Accept unencrypted connections on listeners that have no certificate.
  insecure: false

cluster:
  # A Secret with ca.pem, and with node-N.pem and node-N.key for each node.
  secretName: ""

metrics:
  # Serve /metrics to the pod network, without TLS or authentication.
  enabled: false

service:
  type: ClusterIP
  annotations: {}

serviceAccount:
  # For example, eks.amazonaws.com/role-arn for access to S3.
  annotations: {}

persistence:
  size: 50Gi
  storageClassName: ""

# The node derives its query memory budget from the limit.
resources:
  requests: {cpu: "1", memory: 4Gi}
  limits: {memory: 8Gi}

nodeSelector: {}
tolerations: []
