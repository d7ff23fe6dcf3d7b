# WordPress and its database, from Debian's packages.
services:
  wordpress:
    image: press:1
    command: ["php", "-S", "0.0.0.0:80", "-t", "/www"]
    environment:
      DB_HOST: db
      DB_PASSWORD_FILE: /run/secrets/password
      PHP_CLI_SERVER_WORKERS: 3
    configs: [{ source: settings, target: /www/wp-config.php }]
    secrets: [password]
    ports: ["8000:80"]
    healthcheck:
      test: [CMD, php, -r, "exit(fsockopen('127.0.0.1', 80) ? 0 : 1);"]
      start_period: 60s
      start_interval: 1s
    depends_on:
      db: { condition: service_healthy }
    deploy: { update_config: { monitor: 1s } }

  db:
    image: press-db:1
    entrypoint: ["sh", "/start.sh"]
    configs: [{ source: start, target: /start.sh }]
    secrets: [password]
    volumes: ["tables:/data"]
    healthcheck:
      test: [CMD, test, -S, /run/ready.sock]
      start_period: 60s
      start_interval: 1s
    deploy:
      placement:
        constraints: [node.hostname == two]

volumes:
  tables:

configs:
  settings: { file: ./wp-config.php }
  start: { file: ./start-db.sh }

secrets:
  password: { file: ./password }
