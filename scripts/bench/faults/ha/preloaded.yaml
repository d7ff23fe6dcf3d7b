# Added to examples/ha/compose.yaml: uses the images that the hosts already have, instead of building them.
services:
  web: { pull_policy: missing }
  db: { pull_policy: missing }
  etcd: { pull_policy: missing }
