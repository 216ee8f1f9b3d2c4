# The demo with Prometheus and Grafana: docker compose up --build, then
#   http://localhost:8080  the demo's live page (the demo restarts every hour)
#   http://localhost:9090  Prometheus, with the alerts of docs/dashboards/alerts.yml
#   http://localhost:3000  Grafana, with the dashboard of docs/dashboards/holdfast.json
#
# All services share one network namespace, because the workers listen on random ports of 127.0.0.1.

services:
  redis:
    image: redis:8.6
    # Nothing is worth keeping.
    command: [redis-server, --save, '', --appendonly, 'no']
    # The ports of all services, published on localhost only.
    ports:
      - 127.0.0.1:8080:8080
      - 127.0.0.1:9090:9090
      - 127.0.0.1:3000:3000
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 1s
      timeout: 3s
      retries: 30

  demo:
    build:
      context: .
      dockerfile: docs/dashboards/compose/Dockerfile
    command: [--redis, 'redis://127.0.0.1', --host, 0.0.0.0, --seconds, '3600', --kill, --pause]
    network_mode: service:redis
    restart: always
    # Reaps the processes that are killed.
    init: true
    depends_on:
      redis:
        condition: service_healthy

  prometheus:
    image: prom/prometheus:v3.13.3
    command:
      - --config.file=/etc/holdfast/compose/prometheus.yml
      - --storage.tsdb.path=/prometheus
      - --storage.tsdb.retention.time=1d
    network_mode: service:redis
    volumes:
      - ./docs/dashboards:/etc/holdfast:ro
    depends_on:
      redis:
        condition: service_healthy

  grafana:
    image: grafana/grafana:11.4.0
    environment:
      # No login; the port is published on localhost only.
      GF_AUTH_ANONYMOUS_ENABLED: 'true'
      GF_DASHBOARDS_DEFAULT_HOME_DASHBOARD_PATH: /var/lib/grafana/dashboards/holdfast.json
      GF_ANALYTICS_REPORTING_ENABLED: 'false'
      GF_ANALYTICS_CHECK_FOR_UPDATES: 'false'
    network_mode: service:redis
    volumes:
      - ./docs/dashboards/compose/datasource.yml:/etc/grafana/provisioning/datasources/holdfast.yml:ro
      - ./docs/dashboards/compose/dashboards.yml:/etc/grafana/provisioning/dashboards/holdfast.yml:ro
      - ./docs/dashboards/holdfast.json:/var/lib/grafana/dashboards/holdfast.json:ro
    depends_on:
      redis:
        condition: service_healthy
