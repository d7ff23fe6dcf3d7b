// A stand-in for the public mariadb image, built from Debian's packages.
import { buildDebianImage } from "./debian-image.ts";
import type { ImportOptions } from "./test-image.ts";

/** Like the public image, it initializes the data with a temporary server, and gives the health check a random password. */
const entrypoint = `
set -eu
if [ ! -d /var/lib/mysql/mysql ]; then
  mariadb-install-db --user=mysql --cross-bootstrap --skip-test-db --auth-root-authentication-method=normal
  mariadbd --user=mysql --skip-networking &
  until mariadb -e 'DO 0'; do sleep 1; done
  random=$(cat /proc/sys/kernel/random/uuid)
  printf '[client]\\nuser=healthcheck\\npassword=%s\\n' "$random" > /var/lib/mysql/.my-healthcheck.cnf
  [ -z "\${MARIADB_PASSWORD_FILE-}" ] || MARIADB_PASSWORD=$(cat "$MARIADB_PASSWORD_FILE")
  [ -z "\${MARIADB_USER-}" ] || mariadb -e "CREATE USER $MARIADB_USER IDENTIFIED BY '$MARIADB_PASSWORD';
    GRANT ALL ON $MARIADB_DATABASE.* TO $MARIADB_USER"
  mariadb -e "CREATE DATABASE $MARIADB_DATABASE; CREATE USER healthcheck@localhost IDENTIFIED BY '$random';
    SET PASSWORD = PASSWORD('$(cat "$MARIADB_ROOT_PASSWORD_FILE")'); SHUTDOWN"
  wait
fi
exec mariadbd --user=mysql
`;

const healthcheck = `#!/bin/sh
exec mariadb --defaults-file=/var/lib/mysql/.my-healthcheck.cnf -h 127.0.0.1 -e 'DO 0'
`;

export function buildMariadbImage(): Promise<ImportOptions> {
  return buildDebianImage({
    name: "mariadb:10",
    packages: ["mariadb-server-core", "mariadb-client", "sed", "grep"],
    setup: `
echo 'mysql:x:999:999::/var/lib/mysql:/bin/sh' >> /etc/passwd
echo 'mysql:x:999:' >> /etc/group
install -d -o mysql -g mysql /run/mysqld /var/lib/mysql
printf '[mariadbd]\\ndatadir=/var/lib/mysql\\n' > /etc/mysql/my.cnf
rm -rf /usr/lib/*/perl* /usr/share/perl*
`,
    files: { "/entrypoint.sh": entrypoint, "/usr/local/bin/healthcheck.sh": healthcheck },
    changes: ['CMD ["sh", "/entrypoint.sh"]'],
  });
}
