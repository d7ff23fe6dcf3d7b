name: shop

services:
  web:
    image: shop-web
    build: web
    pull_policy: build
    secrets: [db-password]
    # Runs once with each new version, before any replica is replaced.
    x-pre_deploy:
      command: [python3, migrate.py]
    ports: ["8000:8000"]
    networks: [frontend, backend]
    depends_on:
      db: { condition: service_healthy }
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

  dump:
    image: postgres:17
    # Keeps one dump for each day of the week. A dump that fails leaves the earlier one in place.
    entrypoint: [sh, -ec]
    command:
      - |
        export PGPASSWORD="$$(cat /run/secrets/db-password)"
        pg_dump --host db --username shop --format custom --file /dumps/partial shop
        mv -v /dumps/partial "/dumps/shop-$$(date +%a).dump"
    user: root
    secrets: [db-password]
    networks: [backend]
    volumes:
      - db-dumps:/dumps
    deploy:
      labels:
        swarmkit.ts.cron: "30 2 * * *"
        swarmkit.ts.cron-timeout: 1h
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
  db-dumps:

secrets:
  db-password:
    file: db-password.txt
