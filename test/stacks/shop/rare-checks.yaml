# Added to examples/shop/compose.yaml: each health check costs CPU, so they are frequent only until the first passes.
x-rare: &rare
  healthcheck: { interval: 30s, start_period: 60s, start_interval: 1s }
  deploy:
    update_config: { monitor: 1s }

services:
  web: *rare
  db: *rare
  redis: *rare
