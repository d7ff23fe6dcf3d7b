# Each version has its own network between the worker and the web service, and its own container port for outside clients.
name: release

x-app: &app
  build: { context: app, args: { VERSION: "${VERSION}" } }
  pull_policy: build

services:
  web:
    <<: *app
    command:
      [gunicorn, --bind, ":8000", --bind, ":900${VERSION}", --workers, "2", "app:application"]
    environment: { MIGRATION: "${MIGRATION:-passes}" }
    x-pre_deploy: { command: [python3, app.py, migrate] }
    ports: ["8000:900${VERSION}", "810${VERSION}:900${VERSION}"]
    networks: ["version-${VERSION}", web-data]
    depends_on: { db: { condition: service_healthy } }
    healthcheck:
      test: [CMD, curl, -fsS, "http://localhost:8000/"]
      interval: 2s
      start_period: 60s
    deploy:
      replicas: 3
      labels: { swarmkit.ts.update-canary: "1" }
      update_config: { monitor: 1s }

  worker:
    <<: *app
    command: [python3, app.py, work]
    networks: ["version-${VERSION}", worker-data]
    depends_on: { web: { condition: service_healthy } }
    deploy:
      replicas: 2
      labels: { swarmkit.ts.update-canary: "1" }
      update_config: { monitor: 1s }

  report:
    <<: *app
    command: [python3, app.py, report]
    networks: [worker-data]
    deploy:
      labels: { swarmkit.ts.cron: "*/10 * * * * *" }

  db:
    image: postgres:17
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD_FILE: /proc/sys/kernel/ostype }
    networks: [web-data, worker-data]
    healthcheck:
      test: [CMD, pg_isready, --host, localhost, --username, app]
      interval: 2s
      start_period: 60s
    deploy:
      placement: { constraints: [node.labels.shop-db == true] }

networks:
  version-1:
  version-2:
  web-data:
  worker-data:
