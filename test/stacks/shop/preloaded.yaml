# Added to examples/shop/compose.yaml: uses an image that the hosts already have, instead of building one.
services:
  web:
    image: shop-web:preloaded
    pull_policy: missing
