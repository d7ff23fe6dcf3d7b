# Added to examples/shop/compose.yaml: uses an image that the hosts already have, instead of building one.
services:
  web:
    image: shop-web:release-1
    pull_policy: missing
    # Imports the application once, instead of once per worker.
    environment: { GUNICORN_CMD_ARGS: --preload }
