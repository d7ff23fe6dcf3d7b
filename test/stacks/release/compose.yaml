# Each version has its own network between the worker and the web service, and its own container port for outside clients.
name: release

x-app: &app
  image: release:${VERSION}

x-rare-checks: &rare { interval: 30s, start_period: 60s, start_interval: 1s }

services:
  web:
    <<: *app
    command:
      [
        gunicorn,
        --preload,
        --bind,
        ":8000",
        --bind,
        ":900${VERSION}",
        --workers,
        "2",
        "app:application",
      ]
    environment: { MIGRATION: "${MIGRATION:-passes}" }
    x-pre_deploy: { command: [python3, app.py, migrate] }
    ports: ["8000:900${VERSION}", "810${VERSION}:900${VERSION}"]
    networks: ["version-${VERSION}", web-data]
    depends_on: { db: { condition: service_healthy } }
    healthcheck:
      test: [CMD, curl, -fsS, "http://localhost:8000/"]
      <<: *rare
    deploy:
      # One more than the worker, so that the last old worker stops before the last old replica on its network.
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
      labels: { swarmkit.ts.cron: "@yearly" }

  db:
    image: postgres:17
    environment: { POSTGRES_USER: app, POSTGRES_PASSWORD_FILE: /proc/sys/kernel/ostype }
    networks: [web-data, worker-data]
    healthcheck:
      test: [CMD, pg_isready, --host, localhost, --username, app]
      <<: *rare
    deploy:
      placement: { constraints: [node.labels.shop-db == true] }

networks:
  version-1:
  version-2:
  web-data:
  worker-data:
