name: shop

x-app: &app
  image: shop-web
  build: web
  pull_policy: build
  secrets: [db-password]

services:
  web:
    <<: *app
    ports: ["8000:8000"]
    networks: [frontend, backend]
    depends_on:
      migrate: { condition: service_completed_successfully }
      redis: { condition: service_healthy }
    healthcheck:
      test: [CMD, curl, -fsS, "http://localhost:8000/health"]
      interval: 3s
      start_period: 30s
    deploy:
      replicas: 3
      update_config:
        order: start-first
        failure_action: rollback

  migrate:
    <<: *app
    command: [python3, migrate.py]
    networks: [backend]
    depends_on:
      db: { condition: service_healthy }

  db:
    image: postgres:17
    environment:
      POSTGRES_USER: shop
      POSTGRES_PASSWORD_FILE: /run/secrets/db-password
    secrets: [db-password]
    networks: [backend]
    volumes:
      - db-data:/var/lib/postgresql/data
    healthcheck:
      test: [CMD, pg_isready, --host, localhost, --username, shop]
      interval: 3s
      start_period: 60s
    deploy:
      labels:
        # Keep the database on the node that holds its local volume.
        swarmkit.ts.sticky-volumes: "true"
      placement:
        constraints: [node.labels.shop-db == true]

  redis:
    image: redis:7
    networks: [backend]
    healthcheck:
      test: [CMD, redis-cli, ping]
      interval: 3s

networks:
  frontend:
  backend:
    internal: true

volumes:
  db-data:

secrets:
  db-password:
    file: db-password.txt
