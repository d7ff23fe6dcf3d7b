# Added to compose.yaml and traefik.yaml of examples/shop: tasks on every node that resolve names all the time.
x-probe: &probe
  image: shop-web:release-1
  configs:
    - { source: probe, target: /probe.py }
  environment:
    # A lost query fails the lookup. By default glibc would hide it with a retry.
    RES_OPTIONS: attempts:1
    GENERATION: ${PROBE_GENERATION:-1}
  stop_signal: SIGKILL
  deploy:
    mode: global
    update_config: { parallelism: 0, monitor: 1s }

services:
  # As in rare-checks.yaml.
  traefik:
    healthcheck: { interval: 30s, start_period: 60s, start_interval: 2s }

  probe-both:
    <<: *probe
    command: [python3, /probe.py, db, redis, web, wiki.corp.test]
    networks: [frontend, backend]

  probe-frontend:
    <<: *probe
    command: [python3, /probe.py, web, wiki.corp.test]
    networks: [frontend]

configs:
  probe:
    file: probe.py
