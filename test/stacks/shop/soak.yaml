# Added to compose.yaml and backup.yaml of examples/shop by the soak test: frequent dumps and backups, optional canaries, a
# service that autoscales, and two services that write to one volume.
x-file-server: &file-server
  image: swarmkit-test:latest
  networks: [frontend]
  volumes: ["files:/files"]
  configs:
    - { source: save, target: /www/cgi-bin/save, mode: 0o555 }

services:
  web:
    environment:
      # Requests that need no store must be served while others wait for one, and while the disk takes no writes.
      GUNICORN_CMD_ARGS: --threads 32 --keep-alive 0 --worker-tmp-dir /dev/shm
    deploy:
      labels:
        swarmkit.ts.update-canary: ${CANARIES:-0}

  db:
    deploy:
      labels:
        swarmkit.ts.backup: "*/3 * * * *"
        swarmkit.ts.backup-keep: "3"

  uploads:
    <<: *file-server
    # Clients can reach it only through the sidecar.
    environment: { PORT: "127.0.0.1:81" }
    ports: ["8001:80"]
    deploy:
      labels:
        swarmkit.ts.backup: "*/3 * * * *"
        swarmkit.ts.backup-method: pause
        swarmkit.ts.backup-keep: "3"

  proxy:
    image: swarmkit-test:latest
    network_mode: service:uploads
    init: true
    command: nc -ll -p 80 -e nc 127.0.0.1 81

  invoices:
    <<: *file-server
    # With the same command as uploads, the swarm would report a second writer.
    command: web invoices
    ports: ["8002:80"]

  dump:
    deploy:
      labels:
        swarmkit.ts.cron: "* * * * *"
        swarmkit.ts.cron-timeout: 50s
        swarmkit.ts.backup: none

  worker:
    image: swarmkit-test:latest
    networks: [backend]
    deploy:
      labels:
        swarmkit.ts.autoscale: min=1,max=3,cpu=50,stabilization=1m,warmup=30s
      resources:
        reservations: { cpus: "0.05" }
        limits: { cpus: "0.1" }

volumes:
  files:

configs:
  save:
    # Handles /cgi-bin/save?NAME=CONTENT.
    content: |
      #!/bin/sh
      name=$${QUERY_STRING%=*}
      if echo "$${QUERY_STRING#*=}" > "/files/$$name" && sync "/files/$$name"; then
        printf 'Content-Type: application/json\r\n\r\n{"file": %s}' "$$name"
      else
        printf 'Status: 507 Insufficient Storage\r\n\r\n'
      fi
