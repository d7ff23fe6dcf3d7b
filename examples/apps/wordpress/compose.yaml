name: wordpress

services:
  web:
    image: wordpress:7
    environment:
      WORDPRESS_DB_HOST: db
      WORDPRESS_DB_NAME: wordpress
      WORDPRESS_DB_USER: wordpress
      WORDPRESS_DB_PASSWORD_FILE: /run/secrets/db-password
    secrets: [db-password]
    volumes:
      - site:/var/www/html
    depends_on:
      db: { condition: service_healthy }
    healthcheck:
      # This page needs PHP but not the database, whose outage a restart would not repair.
      test: [CMD, curl, -fsS, "http://localhost/wp-includes/version.php"]
      interval: 5s
    deploy:
      labels:
        swarmkit.ts.routes: ${SITE_HOST:?set it to the host name of the site}:80
        swarmkit.ts.backup: "@hourly"
        swarmkit.ts.backup-method: live

  db:
    image: mariadb:13
    environment:
      MARIADB_DATABASE: wordpress
      MARIADB_USER: wordpress
      MARIADB_PASSWORD_FILE: /run/secrets/db-password
      MARIADB_ROOT_PASSWORD_FILE: /run/secrets/db-root-password
    secrets: [db-password, db-root-password]
    volumes:
      - db:/var/lib/mysql
    healthcheck:
      test: [CMD, healthcheck.sh, --connect, --innodb_initialized]
      interval: 5s
    deploy:
      labels:
        swarmkit.ts.backup: "@hourly"
        swarmkit.ts.backup-method: mariadb

volumes:
  site:
  db:

secrets:
  db-password:
    environment: DB_PASSWORD
  db-root-password:
    environment: DB_ROOT_PASSWORD
