name: ha

# libpq tries each member until it finds the primary, so clients need no proxy.
x-client: &client
  PGHOST: db-1,db-2,db-3
  PGTARGETSESSIONATTRS: read-write
  PGCONNECT_TIMEOUT: "2"
  PGUSER: notes

# etcd and Patroni do their own failover. The swarm only keeps one member on each host, with its data.
x-members: &members
  replicas: 3
  endpoint_mode: dnsrr
  placement:
    max_replicas_per_node: 1
  labels:
    swarmkit.ts.sticky-volumes: "true"
    swarmkit.ts.replace-after: never
    # A member is unhealthy while it has no quorum or is catching up, and a restart helps with neither.
    swarmkit.ts.health-action: unroute

services:
  web:
    image: ha-web
    build: web
    pull_policy: build
    environment: *client
    secrets: [app-password]
    x-pre_deploy:
      command: [python3, migrate.py]
    networks: [database]
    depends_on:
      db: { condition: service_healthy }
    healthcheck:
      test: [CMD, curl, -fsS, "http://localhost:8000/"]
      interval: 5s
      start_period: 60s
    deploy:
      mode: global
      labels:
        swarmkit.ts.routes: ${HA_HOST:?set it to the host name of the site}:8000
      update_config:
        order: start-first
        failure_action: rollback

  db:
    image: ha-db
    build: db
    pull_policy: build
    hostname: "db-{{.Task.Slot}}"
    environment:
      PATRONI_NAME: "db-{{.Task.Slot}}"
    secrets: [app-password, patroni-password, postgres-password]
    networks: [consensus, database]
    volumes:
      - db-data:/data
    depends_on:
      etcd: { condition: service_healthy }
    healthcheck:
      test: [CMD, curl, -fsS, "http://localhost:8008/readiness"]
      interval: 5s
      # A new member copies the whole database first.
      start_period: 1h
    stop_grace_period: 30s
    deploy: *members

  etcd:
    image: ha-etcd
    build: etcd
    pull_policy: build
    hostname: "etcd-{{.Task.Slot}}"
    environment:
      ETCD_NAME: "etcd-{{.Task.Slot}}"
      ETCD_DATA_DIR: /data
      ETCD_LISTEN_CLIENT_URLS: http://0.0.0.0:2379
      ETCD_LISTEN_PEER_URLS: http://0.0.0.0:2380
      ETCD_ADVERTISE_CLIENT_URLS: "http://etcd-{{.Task.Slot}}:2379"
      ETCD_INITIAL_ADVERTISE_PEER_URLS: "http://etcd-{{.Task.Slot}}:2380"
      ETCD_INITIAL_CLUSTER: etcd-1=http://etcd-1:2380,etcd-2=http://etcd-2:2380,etcd-3=http://etcd-3:2380
      # db/patroni.yaml says why.
      ETCD_ENABLE_V2: "true"
      # Keeps a member that returns from a partition from forcing an election.
      ETCD_PRE_VOTE: "true"
    networks: [consensus]
    volumes:
      - etcd-data:/data
    healthcheck:
      test: [CMD, curl, -fsS, "http://localhost:2379/health"]
      interval: 5s
      start_period: 60s
    deploy: *members

  # A client without a volume can run on any host, so backups continue while a host is down.
  backup:
    image: ha-db
    command: [sleep, infinity]
    stop_signal: SIGKILL
    restart: always
    environment: *client
    secrets: [app-password]
    networks: [database]
    depends_on:
      web: { condition: service_healthy }
    deploy:
      labels:
        swarmkit.ts.backup: "@hourly"
        swarmkit.ts.backup-command: sh backup.sh dump
        swarmkit.ts.restore-command: sh backup.sh rehearse
        swarmkit.ts.verify-command: psql --host /tmp --command "SELECT 1 / count(*) FROM notes"

networks:
  # etcd has no authentication, so only the database can reach it.
  consensus:
    internal: true
  database:
    internal: true

volumes:
  db-data:
    name: "ha_db-{{.Task.Slot}}"
  etcd-data:
    name: "ha_etcd-{{.Task.Slot}}"

secrets:
  app-password:
    file: app-password.txt
  patroni-password:
    file: patroni-password.txt
  postgres-password:
    file: postgres-password.txt
