# Added to examples/shop/compose.yaml by the soak test: frequent dumps, optional canaries, and a service that autoscales.
services:
  web:
    deploy:
      labels:
        swarmkit.ts.update-canary: ${CANARIES:-0}

  dump:
    deploy:
      labels:
        swarmkit.ts.cron: "* * * * *"
        swarmkit.ts.cron-timeout: 50s

  worker:
    image: swarmkit-test:latest
    networks: [backend]
    deploy:
      labels:
        swarmkit.ts.autoscale: min=1,max=3,cpu=50,stabilization=1m,warmup=30s
      resources:
        reservations: { cpus: "0.05" }
        limits: { cpus: "0.1" }
