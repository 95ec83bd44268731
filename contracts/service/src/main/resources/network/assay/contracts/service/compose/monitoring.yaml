  prometheus:
    <<: *defaults
    image: prom/prometheus:v3.5.0
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --web.listen-address=127.0.0.1:9090
    volumes: ["./config/prometheus:/etc/prometheus:ro,z", "prometheus:/prometheus"]

  grafana:
    <<: *defaults
    image: grafana/grafana:13.2.0
    environment:
      # It listens on loopback, and shows the dashboards without a login.
      GF_SERVER_HTTP_ADDR: 127.0.0.1
      GF_AUTH_ANONYMOUS_ENABLED: "true"
      GF_AUTH_BASIC_ENABLED: "false"
      GF_AUTH_DISABLE_LOGIN_FORM: "true"
    volumes: ["./config/grafana:/etc/grafana/provisioning:ro,z"]

volumes:
  caddy:
  prometheus:
