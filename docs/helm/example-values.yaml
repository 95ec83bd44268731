# Four oracles, an agent and three coordinators. docs/operate/kubernetes.md shows how to create the Secrets.
pod:
  image: {repository: registry.example/assay}

oracle:
  persistence: {requestsPerS: 500}

oracles:
  one: {secret: oracle-one}
  two: {secret: oracle-two}
  three: {secret: oracle-three}
  four: {secret: oracle-four}

agents:
  one:
    secret: agent-one
    resources:
      requests: {cpu: "4", memory: 4Gi}
      limits: {memory: 4Gi}

coordinator:
  secret: coordinator
  replicas: 3
  service: {type: LoadBalancer}
  ingress: {host: assay.example, tlsSecret: assay-example-tls}
  database:
    url: jdbc:postgresql://postgres.example/assay
    passwordSecret: {name: assay-database}
