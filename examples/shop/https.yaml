# Add this file to compose.yaml to serve the shop over HTTPS, through the gateway.
services:
  web:
    deploy:
      labels:
        swarmkit.ts.routes: ${SHOP_HOST:?set it to the shop's host name}:8000
