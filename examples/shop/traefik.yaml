# Add this file to compose.yaml to run your own Traefik on port 80, instead of the gateway.
services:
  traefik:
    image: traefik:v3.7
    command:
      - --entrypoints.http.address=:80
      - --providers.swarm.endpoint=unix:///run/swarmd-api/docker.sock
      - --providers.swarm.exposedbydefault=false
      - --providers.swarm.network=shop_frontend
      - --global.checknewversion=false
      - --global.sendanonymoususage=false
      - --ping
    ports: ["80:80"]
    networks: [frontend]
    volumes:
      - ${DOCKER_API_DIR:-/run/swarmd-api}:/run/swarmd-api:ro
    healthcheck:
      test: [CMD, traefik, healthcheck, --ping]
      interval: 5s
    deploy:
      mode: global
      placement:
        constraints: [node.role == manager]

  web:
    deploy:
      labels:
        traefik.enable: "true"
        traefik.http.routers.web.rule: PathPrefix(`/`)
        traefik.http.services.web.loadbalancer.server.port: "8000"
        # Route through the service's virtual IP, because Traefik's task list can be 15 seconds out of date.
        traefik.swarm.lbswarm: "true"
