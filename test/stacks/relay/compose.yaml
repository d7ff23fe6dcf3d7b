# Each request crosses the routing mesh, reads a secret, and reaches a second service by name on an overlay network.
services:
  front:
    image: swarmkit-test:latest
    ports: ["8080:80"]
    secrets: [greeting]
    configs:
      - { source: relay, target: /www/cgi-bin/relay, mode: 0555 }
    healthcheck:
      test: [CMD, wget, -qO-, "http://127.0.0.1/cgi-bin/relay"]
      interval: 5s
      start_period: 1m
    deploy:
      replicas: 2
  back:
    image: swarmkit-test:latest
    volumes: ["pages:/www"]
    deploy:
      replicas: 2

configs:
  relay: { file: relay.sh }
secrets:
  greeting: { file: greeting.txt }
volumes:
  pages:
