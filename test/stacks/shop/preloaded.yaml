# Added to examples/shop/compose.yaml: uses an image that the hosts already have, instead of building one.
x-preloaded: &preloaded
  image: shop-web:preloaded
  pull_policy: missing

services:
  web: *preloaded
  migrate: *preloaded
