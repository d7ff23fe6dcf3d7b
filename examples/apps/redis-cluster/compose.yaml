name: redis-cluster

services:
  redis:
    image: redis:8
    command: [redis-server, /etc/redis.conf]
    configs:
      - { source: redis, target: /etc/redis.conf }
    volumes:
      - data:/data
    healthcheck:
      test: redis-cli cluster info | grep -q cluster_state:ok
      interval: 3s
    deploy:
      replicas: 6
      labels:
        swarmkit.ts.cluster: redis
        swarmkit.ts.backup: "@hourly"
        swarmkit.ts.backup-method: pause

  # Forms the cluster. After a failover, run it again to put one master on each host.
  arrange:
    image: redis:8
    command: [bash, /arrange.sh]
    configs:
      - { source: arrange, target: /arrange.sh }
    deploy:
      mode: replicated-job

volumes:
  data:

configs:
  redis:
    template_driver: golang
    content: |
      appendonly yes
      cluster-enabled yes
      cluster-node-timeout 5000
      # Tells arrange.sh which members share a host.
      cluster-announce-human-nodename {{.Node.Hostname}}
  arrange:
    file: arrange.sh
