// Stand-ins for the images that examples/apps names, because tests reach no registry. Each has the official image's name,
// user, volumes, and the variables and paths that the example uses. The software is Debian's or conda-forge's version,
// with small heaps, and without update checks.
import { buildDebianImage, type DebianImage } from "./debian-image.ts";
import { buildMariadbImage } from "./mariadb-image.ts";
import { searchPath } from "./program-image.ts";
import type { ImportOptions } from "./test-image.ts";

interface StandIn extends DebianImage {
  readonly user: { readonly name: string; readonly id: number; readonly home: string };
  /** Shell commands that run before the container's command. `$as_user` is a prefix that drops root. */
  readonly entrypoint: string;
}

const tools = ["bash", "grep", "sed", "findutils", "libc-bin", "hostname", "curl"];
const smallJvm = "-XX:+UseSerialGC -XX:TieredStopAtLevel=1 -XX:-UsePerfData";
/** Debian's Java needs the link that its maintainer script would create. */
const linkJava = "ln -s /usr/lib/jvm/java-17-*/bin/java /usr/bin/java";

function buildStandIn({ user, entrypoint, ...image }: StandIn): Promise<ImportOptions> {
  const { name, id, home } = user;
  return buildDebianImage({
    ...image,
    packages: [...tools, ...image.packages],
    setup: `
echo '${name}:x:${id}:${id}::${home}:/bin/sh' >> /etc/passwd
echo '${name}:x:${id}:' >> /etc/group
install -d -o ${id} -g ${id} ${home}
${image.setup ?? ""}`,
    files: {
      ...image.files,
      "/entrypoint.sh": `#!/bin/bash
set -e
as_user='chroot --userspec=${id}:${id} --skip-chdir /'
${entrypoint}
`,
    },
    changes: [
      `ENV ${searchPath}:/opt/conda/bin`,
      'ENTRYPOINT ["/entrypoint.sh"]',
      ...image.changes,
    ],
  });
}

const apacheSettings = `ServerName localhost
Listen 80
User www-data
Group www-data
PidFile /tmp/apache.pid
ErrorLog /proc/self/fd/2
LoadModule mpm_prefork_module /usr/lib/apache2/modules/mod_mpm_prefork.so
LoadModule authz_core_module /usr/lib/apache2/modules/mod_authz_core.so
LoadModule dir_module /usr/lib/apache2/modules/mod_dir.so
LoadModule php_module /usr/lib/apache2/modules/libphp8.2.so
DocumentRoot /var/www/html
DirectoryIndex index.php
<Directory />
  AllowOverride None
</Directory>
<FilesMatch \\.php$>
  SetHandler application/x-httpd-php
</FilesMatch>
`;
const phpExtensions = ["opcache", "ctype", "tokenizer", "xml", "mysqlnd", "mysqli"];
const wordpressSettings = `<?php
foreach (['HOST', 'NAME', 'USER'] as $key) define("DB_$key", getenv("WORDPRESS_DB_$key"));
define('DB_PASSWORD', trim(file_get_contents(getenv('WORDPRESS_DB_PASSWORD_FILE'))));
foreach (['DISABLE_WP_CRON', 'AUTOMATIC_UPDATER_DISABLED'] as $key) define($key, true);
if (($_SERVER['HTTP_X_FORWARDED_PROTO'] ?? '') === 'https') $_SERVER['HTTPS'] = 'on';
$wp_filter['pre_http_request'][10][] = ['function' => fn() => new WP_Error('offline'), 'accepted_args' => 0];
$table_prefix = 'wp_';
require_once ABSPATH . 'wp-settings.php';
`;

export async function buildWordpressImages(): Promise<readonly ImportOptions[]> {
  const web = await buildStandIn({
    name: "wordpress:7",
    user: { name: "www-data", id: 33, home: "/var/www/html" },
    packages: ["wordpress", "apache2", "libapache2-mod-php", "php-mysql", "php-xml", "tzdata"],
    setup: `
rm -f /var/www/html/* /usr/share/wordpress/wp-config.php /usr/share/wordpress/.htaccess
find /usr/share/wordpress -xtype l -delete
cp -rL /usr/share/wordpress /usr/src-wordpress`,
    files: {
      "/etc/httpd.conf": apacheSettings,
      "/etc/wp-config.php": wordpressSettings,
      "/etc/php/8.2/apache2/php.ini": phpExtensions
        .map((name) => `${name === "opcache" ? "zend_" : ""}extension=${name}\n`)
        .join(""),
    },
    entrypoint: `[ -e wp-config.php ] || { $as_user cp -r /usr/src-wordpress/. . && $as_user cp /etc/wp-config.php .; }
exec "$@"`,
    changes: [
      "VOLUME /var/www/html",
      "WORKDIR /var/www/html",
      'CMD ["apache2", "-f", "/etc/httpd.conf", "-DFOREGROUND"]',
    ],
  });
  const db = await buildMariadbImage();
  const changes = [...(db.changes ?? []), "VOLUME /var/lib/mysql"];
  return [web, { ...db, name: "mariadb:13", changes }];
}

/** Gitea's own SSH server takes the place of the official image's OpenSSH. Both keep their host keys in the volume. */
const giteaSettings = `[server]
START_SSH_SERVER = true
OFFLINE_MODE = true
[cron.update_checker]
ENABLED = false
`;

export function buildGiteaImage(): Promise<ImportOptions> {
  return buildStandIn({
    name: "gitea/gitea:28.4.0",
    user: { name: "git", id: 1000, home: "/data/git" },
    packages: [],
    conda: ["gitea=1.25"],
    setup: "chown git:git /data",
    files: { "/etc/app.ini": giteaSettings },
    entrypoint: `settings=$GITEA_CUSTOM/conf/app.ini
[ -e $settings ] || $as_user install -D -m 600 /etc/app.ini $settings
env | sed -n 's/^GITEA__\\(.*\\)__\\([A-Z_]*=\\)/[\\1]\\n\\2/p' >> $settings
exec $as_user "$@"`,
    changes: [
      "ENV USER=git HOME=/data/git GITEA_CUSTOM=/data/gitea GITEA_WORK_DIR=/data/gitea",
      "VOLUME /data",
      'CMD ["gitea", "web"]',
    ],
  });
}

export function buildRabbitmqImage(): Promise<ImportOptions> {
  const home = "/var/lib/rabbitmq";
  return buildStandIn({
    name: "rabbitmq:4-management",
    user: { name: "rabbitmq", id: 999, home },
    packages: [],
    conda: ["rabbitmq-server=4.2"],
    // conda-forge's build looks for all of its files below its prefix.
    setup: "sed -i 's/^SYS_PREFIX=.*/SYS_PREFIX=/' /opt/conda/lib/rabbitmq/sbin/rabbitmq-defaults",
    files: {
      "/etc/rabbitmq/enabled_plugins": "[rabbitmq_management].\n",
      "/etc/rabbitmq/conf.d/10-defaults.conf": "log.console = true\nlog.file = false\n",
    },
    entrypoint: `find ${home} ! -user rabbitmq -exec chown rabbitmq {} +
exec $as_user "$@"`,
    changes: [
      `ENV ${searchPath}:/opt/conda/lib/rabbitmq/sbin:/opt/conda/bin`,
      `ENV HOME=${home} LANG=C.UTF-8 RABBITMQ_LOG_BASE=/tmp RUNNING_UNDER_SYSTEMD=true`,
      'ENV ERL_FLAGS="+S 1:1 +sbwt none +sbwtdcpu none +sbwtdio none"',
      `VOLUME ${home}`,
      'CMD ["rabbitmq-server"]',
    ],
  });
}

export function buildRedisClusterImage(): Promise<ImportOptions> {
  return buildStandIn({
    name: "redis:8",
    user: { name: "redis", id: 999, home: "/data" },
    packages: [],
    conda: ["redis-server=8"],
    // The official image is compiled without protected mode.
    entrypoint: `[ "$1" != redis-server ] || exec $as_user "$@" --protected-mode no
exec "$@"`,
    changes: ["VOLUME /data", "WORKDIR /data", 'CMD ["redis-server"]'],
  });
}

export function buildZookeeperImage(): Promise<ImportOptions> {
  const java = `java -Xmx128m ${smallJvm} -cp /usr/share/java/zookeeper.jar:/usr/share/java/slf4j-simple.jar`;
  return buildStandIn({
    name: "zookeeper:3.10",
    user: { name: "zookeeper", id: 1000, home: "/data" },
    packages: ["zookeeper", "netcat-openbsd"],
    setup: `${linkJava}
ln -s /bin/nc.openbsd /usr/bin/nc
install -d -o zookeeper /conf /datalog /logs`,
    files: {
      "/usr/local/bin/zkServer.sh": `#!/bin/sh
exec ${java} org.apache.zookeeper.server.quorum.QuorumPeerMain /conf/zoo.cfg
`,
      "/usr/local/bin/zkCli.sh": `#!/bin/sh
exec ${java} -Dorg.slf4j.simpleLogger.defaultLogLevel=error org.apache.zookeeper.ZooKeeperMain "$@"
`,
    },
    entrypoint: `printf '%s\\n' dataDir=/data dataLogDir=/datalog tickTime=2000 initLimit=5 syncLimit=2 \\
  admin.enableServer=false $ZOO_SERVERS > /conf/zoo.cfg
[ -e /data/myid ] || echo "$ZOO_MY_ID" > /data/myid
exec $as_user "$@"`,
    changes: ["VOLUME /data /datalog /logs", 'CMD ["zkServer.sh", "start-foreground"]'],
  });
}

export function buildSparkImage(): Promise<ImportOptions> {
  return buildStandIn({
    name: "spark:4.3.0",
    user: { name: "spark", id: 185, home: "/opt/spark/work-dir" },
    packages: ["openjdk-17-jre-headless", "python3", "procps", "wget"],
    // The package has all of Spark. Its dependencies serve only Python's data frames.
    conda: ["--no-deps", "pyspark=4.1"],
    setup: `${linkJava}
mv /opt/conda/pyspark/bin /opt/conda/pyspark/jars /opt/conda/pyspark/python /opt/spark
rm -r /opt/conda
chmod +x /opt/spark/bin/*
: > /opt/spark/RELEASE`,
    entrypoint: 'exec "$@"',
    changes: [
      "ENV SPARK_HOME=/opt/spark SPARK_DAEMON_MEMORY=256m",
      `ENV JAVA_TOOL_OPTIONS="${smallJvm}"`,
      "WORKDIR /opt/spark/work-dir",
      "USER spark",
    ],
  });
}
