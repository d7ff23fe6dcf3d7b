# A cluster whose members know each other by hostname only.
services:
  member:
    image: etcd:3
    hostname: "etcd-{{.Task.Slot}}"
    environment:
      ETCD_NAME: "etcd-{{.Task.Slot}}"
      ETCD_DATA_DIR: /tmp/etcd
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS: "http://etcd-{{.Task.Slot}}:2380"
      ETCD_ADVERTISE_CLIENT_URLS: "http://etcd-{{.Task.Slot}}:2379"
      ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
    healthcheck:
      test: [CMD, etcdctl, endpoint, health]
      start_period: 60s
      start_interval: 2s
    deploy:
      replicas: 3
      placement:
        max_replicas_per_node: 1
