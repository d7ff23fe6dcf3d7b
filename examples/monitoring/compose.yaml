name: monitoring

services:
  prometheus:
    image: prom/prometheus:v3.5.0
    command:
      - --config.file=/etc/prometheus/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=15d
      - --storage.tsdb.retention.size=5GB
    # The image's user, in the group that owns the Docker API socket.
    user: "65534:${DOCKER_API_GID:-0}"
    # Prometheus has no authentication, so only its own node can reach it.
    ports: ["127.0.0.1:9090:9090"]
    configs:
      - { source: prometheus, target: /etc/prometheus/prometheus.yml }
      - { source: alerts, target: /etc/prometheus/alerts.yml }
    volumes:
      - prometheus-data:/prometheus
      - ${DOCKER_API_DIR:-/run/swarmd-api}:/run/swarmd-api:ro
    deploy:
      labels:
        swarmkit.ts.sticky-volumes: "true"
      placement:
        constraints: [node.role == manager]

  grafana:
    image: grafana/grafana:12.1.0
    environment:
      GF_SECURITY_ADMIN_PASSWORD__FILE: /run/secrets/grafana-password
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /etc/grafana/dashboards/swarm.json
      GF_ANALYTICS_REPORTING_ENABLED: "false"
      GF_ANALYTICS_CHECK_FOR_UPDATES: "false"
    ports: ["3000:3000"]
    secrets: [grafana-password]
    configs:
      - { source: datasources, target: /etc/grafana/provisioning/datasources/swarm.yml }
      - { source: dashboards, target: /etc/grafana/provisioning/dashboards/swarm.yml }
      - { source: dashboard, target: /etc/grafana/dashboards/swarm.json }
    volumes:
      - grafana-data:/var/lib/grafana
    deploy:
      labels:
        swarmkit.ts.sticky-volumes: "true"

configs:
  prometheus: { file: prometheus/prometheus.yml }
  alerts: { file: prometheus/alerts.yml }
  datasources: { file: grafana/datasources.yml }
  dashboards: { file: grafana/dashboards.yml }
  dashboard: { file: grafana/swarm.json }

secrets:
  grafana-password: { file: grafana-password.txt }

volumes:
  prometheus-data:
  grafana-data:
