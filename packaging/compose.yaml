# One node with Prometheus and Grafana. See docs/operations/deployment.md.
#   docker compose -f packaging/compose.yaml up --detach
name: lakewright

services:
  lakewright:
    image: localhost/lakewright
    build:
      context: ..
      dockerfile: packaging/Containerfile
    environment:
      LAKEWRIGHT__CONSOLE__LISTEN: 0.0.0.0:7400
      LAKEWRIGHT__ADMIN__LISTEN: 0.0.0.0:7401
      LAKEWRIGHT__FLIGHT__LISTEN: 0.0.0.0:7402
      LAKEWRIGHT__METRICS__LISTEN: 0.0.0.0:7403
      LAKEWRIGHT__POSTGRES__LISTEN: 0.0.0.0:8432
      # Configure TLS before you publish a port on another address than loopback.
      LAKEWRIGHT__TLS__INSECURE: "true"
    ports:
      - 127.0.0.1:7400:7400
      - 127.0.0.1:7401:7401
      - 127.0.0.1:7402:7402
      - 127.0.0.1:8432:8432
    volumes:
      - lake:/var/lib/lakewright
    healthcheck:
      test: [CMD, lakewright, status]
      interval: 10s
      start_period: 60s
    stop_grace_period: 45s
    restart: unless-stopped
    read_only: true
    tmpfs: [/tmp]
    cap_drop: [ALL]
    security_opt: ["no-new-privileges:true"]

  prometheus:
    image: docker.io/prom/prometheus:v3.5.0
    ports:
      - 127.0.0.1:9090:9090
    volumes:
      - ./monitoring/prometheus.yml:/etc/prometheus/prometheus.yml:ro,z
      - ./monitoring/rules.yml:/etc/prometheus/rules.yml:ro,z
      - prometheus:/prometheus
    restart: unless-stopped

  grafana:
    image: docker.io/grafana/grafana:12.1.0
    environment:
      PROMETHEUS_URL: http://prometheus:9090
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
      GF_ANALYTICS_CHECK_FOR_PLUGIN_UPDATES: "false"
    ports:
      - 127.0.0.1:3000:3000
    volumes:
      - ./monitoring/grafana:/etc/grafana/provisioning:ro,z
      - grafana:/var/lib/grafana
    depends_on: [prometheus]
    restart: unless-stopped

volumes:
  lake:
  prometheus:
  grafana:
