name: gitea

services:
  server:
    image: gitea/gitea:28.4.0
    environment:
      GITEA__server__ROOT_URL: https://${SITE_HOST:?set it to the host name of the site}/
      GITEA__server__SSH_DOMAIN: ${SITE_HOST}
      GITEA__server__SSH_PORT: "2222"
      GITEA__server__SSH_LISTEN_PORT: "22"
      GITEA__database__DB_TYPE: sqlite3
      # Without these, the first visitor could make themselves the administrator.
      GITEA__security__INSTALL_LOCK: "true"
      GITEA__service__DISABLE_REGISTRATION: "true"
    ports: ["2222:22"]
    volumes:
      - data:/data
    healthcheck:
      test: [CMD, curl, -fsS, "http://localhost:3000/api/healthz"]
      interval: 5s
    deploy:
      labels:
        swarmkit.ts.routes: ${SITE_HOST}:3000
        swarmkit.ts.backup: "@hourly"
        # The SQLite database and the repositories must be saved at the same moment.
        swarmkit.ts.backup-method: pause

volumes:
  data:
