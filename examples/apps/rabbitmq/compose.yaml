name: rabbitmq

services:
  rabbit:
    image: rabbitmq:4-management
    environment:
      RABBITMQ_DEFAULT_USER: admin
      RABBITMQ_DEFAULT_PASS: ${ADMIN_PASSWORD:?set it to the password of the user admin}
    configs:
      - { source: cluster, target: /etc/rabbitmq/conf.d/30-cluster.conf }
    secrets:
      - { source: cookie, target: /var/lib/rabbitmq/.erlang.cookie, uid: "999", mode: 0o400 }
    ports: ["5672:5672", "15672:15672"]
    volumes:
      - data:/var/lib/rabbitmq
    healthcheck:
      # A broker opens this port last, after it has joined its peers.
      test: [CMD, bash, -c, ": < /dev/tcp/127.0.0.1/5672"]
      interval: 5s
    stop_grace_period: 1m
    deploy:
      replicas: 3
      labels:
        swarmkit.ts.cluster: rabbitmq
        swarmkit.ts.backup: "@hourly"
        swarmkit.ts.backup-method: pause
        swarmkit.ts.backup-may-shrink: "true"

volumes:
  data:

configs:
  cluster:
    content: |
      cluster_formation.peer_discovery_backend = classic_config
      cluster_formation.classic_config.nodes.1 = rabbit@rabbit-1
      cluster_formation.classic_config.nodes.2 = rabbit@rabbit-2
      cluster_formation.classic_config.nodes.3 = rabbit@rabbit-3
      # A classic queue is stored on only one broker.
      default_queue_type = quorum

secrets:
  cookie:
    environment: ERLANG_COOKIE
