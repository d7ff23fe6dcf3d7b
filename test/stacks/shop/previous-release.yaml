# Added to examples/shop/compose.yaml: the previous release runs no hooks, so the migration is a job.
services:
  web:
    x-pre_deploy: !reset null
    depends_on:
      migrate: { condition: service_completed_successfully }

  migrate:
    image: shop-web:preloaded
    command: [python3, migrate.py]
    secrets: [db-password]
    networks: [backend]
    depends_on:
      db: { condition: service_healthy }
