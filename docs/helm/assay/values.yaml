# Each service reads its configuration and keys from a Secret that holds the files of `assay ROLE init`.
# See docs/operate/kubernetes.md.

# Settings of every pod. Each can be overridden in `oracle`, `agent` or `coordinator`, and for one oracle or agent.
pod:
  image:
    # Push the image of `./assay package` to your registry, and name it here.
    repository: assay
    # Default: the chart's appVersion.
    tag: ""
    pullPolicy: IfNotPresent
  imagePullSecrets: []
  # More variables, such as ASSAY_JAVA_OPTS or any setting of docs/reference/configuration.md.
  env: {}
  resources:
    requests: {cpu: 500m, memory: 1Gi}
    limits: {memory: 2Gi}
  podSecurityContext:
    runAsNonRoot: true
    runAsUser: 10001
    runAsGroup: 10001
    fsGroup: 10001
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: {type: RuntimeDefault}
  securityContext:
    allowPrivilegeEscalation: false
    readOnlyRootFilesystem: true
    capabilities: {drop: [ALL]}
  # Ten minutes to start: an agent's first stake can be slow.
  startupProbe: {periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 120}
  livenessProbe: {periodSeconds: 10, timeoutSeconds: 5, failureThreshold: 6}
  readinessProbe: {periodSeconds: 5, timeoutSeconds: 5, failureThreshold: 3}
  ports:
    # Probes and Prometheus metrics. No Service exposes it.
    management: 9090
  annotations: {}
  nodeSelector: {}
  tolerations: []
  affinity: {}

# Settings of every oracle.
oracle:
  ports: {ingress: 7701, peer: 7702, telemetry: 7704}
  # Use LoadBalancer if agents or other oracles run outside the cluster.
  service: {type: ClusterIP}
  # The claim is `size`, plus what the whole network's inference requests need. Set these before the first install.
  persistence: {size: 20Gi, requestsPerS: 0, promptKb: 10}

# One entry for each oracle key. Never give two entries, or an entry and another machine, the same key.
oracles: {}
#  one:
#    secret: oracle-one

# Settings of every agent.
agent:
  # The same, for the requests of one device.
  persistence: {size: 20Gi, requestsPerS: 0, promptKb: 10}

# One entry for each device key.
agents: {}
#  one:
#    secret: agent-one

coordinator:
  # Setting this enables the coordinators.
  secret: ""
  replicas: 2
  # Default: a rolling update that stops a pod only after its replacement is ready.
  strategy: {}
  # Six hours to start: a migration may build an index, or wait for a backup, while the old pods serve.
  startupProbe: {failureThreshold: 4320}
  ports: {http: 8480, grpc: 8481}
  # The agents' gRPC port. Use LoadBalancer for agents outside the cluster. It must not terminate TLS.
  service: {type: ClusterIP}
  # The HTTP API and the web pages.
  ingress:
    host: ""
    className: ""
    tlsSecret: ""
    annotations: {}
  database:
    # jdbc:postgresql://HOST/NAME
    url: ""
    user: assay
    passwordSecret: {name: "", key: password}
  # Large inputs and results, shared by all replicas: a bucket, an existing claim, or else a new claim.
  objects:
    s3:
      endpoint: ""
      bucket: ""
      region: us-east-1
      keyId: ""
      keySecret: {name: "", key: secret}
    existingClaim: ""
    persistence: {size: 25Gi, accessMode: ReadWriteMany}
  # Services at HTTPS addresses; see docs/operate/services.md.
  services:
    # Setting this enables them. Point *.DOMAIN at the Service below.
    domain: ""
    # An init container copies /usr/bin/caddy from this image.
    caddyImage: caddy:2.11.2
    # Ports 443 and 80. It must not terminate TLS.
    service: {type: LoadBalancer}
    # Wallets and host names. A change needs no restart.
    blocked: []
    # Caddy's certificates: an existing ReadWriteMany claim, or else a new claim. Several replicas need ReadWriteMany.
    existingClaim: ""
    persistence: {size: 1Gi, accessMode: ReadWriteOnce}
