# Added to examples/shop/compose.yaml: replaces the Python application with a static page, which is cheap to build and push.
services:
  web:
    build: small-web
    x-pre_deploy: !override
      command: [sh, /www/migrate.sh]
    healthcheck:
      test: [CMD, wget, -qO-, "http://127.0.0.1:8000/"]
    deploy:
      replicas: 1
      # Only one host then has to join the networks.
      placement: &placement { constraints: [node.labels.shop-db == true] }

  redis:
    deploy: { placement: *placement }
