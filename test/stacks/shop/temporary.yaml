# A stack that the soak test deploys and removes. It uses each kind of resource that a node must release.
services:
  app:
    image: swarmkit-test:latest
    ports: ["8080:80"]
    secrets: [password]
    volumes: [/anonymous]
    deploy:
      mode: global

secrets:
  password:
    file: db-password.txt
