# See docs/operations/kubernetes.md.
image:
  # Build packaging/Containerfile and push the image to your own registry.
  repository: localhost/lakewright
  # Defaults to the chart's appVersion.
  tag: ""
  pullPolicy: IfNotPresent
imagePullSecrets: []

# More than one node requires settings.storage.url.
replicaCount: 1
# With cluster.secretName, the node ID of each pod; 1, 2, 3 and so on by default.
nodeIds: []
# Start the pods without their nodes, for offline commands such as `backup restore`.
maintenance: false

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
  # Accept unencrypted connections on listeners that have no certificate. To keep encryption between
  # nodes, also set settings.cluster.auto_tls to true. After switching that encryption on or off,
  # delete all pods together.
  insecure: false

cluster:
  # A Secret with at least 32 random characters under the key join-secret. By default, the chart
  # creates one. Set this if you apply the output of `helm template`, as Argo CD does.
  joinSecretName: ""
  # To use your own CA, a Secret with ca.pem, and with node-N.pem and node-N.key for each node.
  secretName: ""

metrics:
  # Serve /metrics to the pod network, without TLS or authentication.
  enabled: false

service:
  type: ClusterIP
  annotations: {}
  # Defaults to ClientIP, and to None for a LoadBalancer, because EKS rejects ClientIP.
  sessionAffinity: ""

# An Ingress for the console, created if host is set.
ingress:
  host: ""
  className: ""
  annotations: {}
  tlsSecretName: ""

networkPolicy:
  # Admit only the nodes to port 7404, and only the peers below to the other ports.
  enabled: false
  # Add your Ingress controller or load balancer.
  clients: [{podSelector: {}}]
  metrics: [{podSelector: {}}]

serviceAccount:
  # An existing service account. By default, the chart creates one.
  name: ""
  # For example, eks.amazonaws.com/role-arn for access to S3.
  annotations: {}

persistence:
  size: 50Gi
  storageClassName: ""
  # Creates a StorageClass with this provisioner, such as ebs.csi.aws.com, and these parameters.
  provisioner: ""
  parameters: {}

# The node derives its query memory budget from the limit, and can use most of it.
resources:
  requests: {cpu: "1", memory: 8Gi}
  limits: {memory: 8Gi}

nodeSelector: {}
tolerations: []
affinity: {}
# With DoNotSchedule, a pod waits instead of binding its volume to a crowded zone or host.
spread:
  kubernetes.io/hostname: ScheduleAnyway
  topology.kubernetes.io/zone: ScheduleAnyway
podAnnotations: {}
# For a private CA, taps or a second cluster key.
extraVolumes: []
extraVolumeMounts: []
extraEnv: []
initContainers: []
