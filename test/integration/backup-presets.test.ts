// Backs up and restores on one host: a removed stack from the presets' dumps, and the volume of an image.
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, onTestFinished, test } from "vitest";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { ContainerHosts } from "../../scripts/lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../scripts/lib/hosts/network-lab.ts";
import { buildMariadbImage } from "../../scripts/lib/images/mariadb-image.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { ensureTestImage, importImage } from "../../scripts/lib/images/test-image.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

const what = "database presets";
const isPossible = hasGoEngine(what) && hasNetworkLabFor(what) && hasProgramsFor(what, ["restic"]);

/** The table's row is a statement that the restore omits. The reader logs in with a password, and has access only through a role. */
const servers = {
  postgres: {
    build: buildPostgresImage,
    path: "/var/lib/postgresql/data",
    environment: { POSTGRES_USER: "shop", POSTGRES_PASSWORD_FILE: "/run/secrets/password" },
    // The server exits unless it can write its log, of which the backup has an archive.
    support: "/var/log/postgresql",
    prepare: "echo kept > /support/file",
    command: ["sh", "-c", "exec sh /entrypoint.sh 2>> /var/log/postgresql/log"],
    isProtected: true,
    health: "pg_isready -h 127.0.0.1",
    admin: 'psql -U shop -c "$1" "$0"',
    reader: 'PGPASSWORD=own psql -h 127.0.0.1 -U reader -At -c "$1" "$0"',
    configured: 'PGPASSWORD=$(cat /run/secrets/password) psql -h 127.0.0.1 -U shop -Atc "$0"',
    account: "CREATE USER reader PASSWORD 'own' IN ROLE readers",
    special: [
      "ALTER USER shop PASSWORD 'former'",
      "COPY (SELECT WHERE false) TO PROGRAM 'mkdir /tmp/space'",
      "CREATE TABLESPACE space LOCATION '/tmp/space'",
      "ALTER TABLE notes SET TABLESPACE space",
      "ALTER DATABASE wiki SET TABLESPACE space",
      "CREATE DATABASE archive ALLOW_CONNECTIONS false",
    ],
    warning: "a restore removes them: archive; allow connections",
  },
  mariadb: {
    build: buildMariadbImage,
    path: "/var/lib/mysql",
    environment: {
      MARIADB_DATABASE: "shop",
      MARIADB_USER: "shop",
      MARIADB_PASSWORD: "current",
      MARIADB_ROOT_PASSWORD_FILE: "/run/secrets/password",
    },
    // The server does not start on data that was initialized with another page size. The backup lacks this directory.
    support: "/etc/mysql",
    prepare:
      "printf '[mariadbd]\\ndatadir=/var/lib/mysql\\ninnodb_page_size=8k\\n' > /support/my.cnf",
    command: ["sh", "/entrypoint.sh"],
    isProtected: false,
    health: "mariadb --defaults-file=/var/lib/mysql/.my-healthcheck.cnf -h 127.0.0.1 -e 'DO 0'",
    admin: 'MYSQL_PWD=$(cat /run/secrets/password) mariadb -e "$1" "$0"',
    reader: 'mariadb -u reader -pown -N -e "$1" "$0"',
    configured: 'mariadb -u shop -pcurrent -N -e "$0"',
    account:
      "CREATE USER reader IDENTIFIED BY 'own'; GRANT readers TO reader; SET DEFAULT ROLE readers FOR reader",
    special: [
      "ALTER USER shop IDENTIFIED BY 'former'",
      "CREATE TABLE sizes (rounded FLOAT, scaled FLOAT(12, 2), exact DOUBLE)",
      "CREATE VIEW shown AS SELECT * FROM sizes",
    ],
    warning: "six significant digits: shop.sizes.rounded; change them to DOUBLE",
  },
};
const content = (database: string) => `
  CREATE TABLE notes AS SELECT 'CREATE ROLE shop;' AS note;
  CREATE FUNCTION place() RETURNS text RETURN '${database}';
  GRANT SELECT ON notes TO readers; GRANT EXECUTE ON FUNCTION place TO readers`;

test.runIf(isPossible)(
  "whole servers come back with one command",
  { timeout: 600_000 },
  async () => {
    const dir = makeTestDir();
    onTestFinished(() => dir.remove());
    const hosts = await ContainerHosts.start("dbp", ["host"], { managers: 1 });
    onTestFinished(() => hosts.destroy());
    const ctl = (line: string, ...more: string[]) =>
      hosts.local.mustCtl(...line.split(" "), ...more);
    const services = {};
    const supportOf = (name: string) => join(dir.path, name);
    for (const [name, server] of Object.entries(servers)) {
      const { build, command, environment, health, isProtected, path, prepare, support } = server;
      const image = await build();
      await importImage(hosts.engine("host").socketPath, image);
      const bind = `${supportOf(name)}:/support`;
      await hosts
        .engine("host")
        .docker("run", "--rm", "--network=none", "-v", bind, image.name, "sh", "-c", prepare);
      services[name] = {
        command,
        image: image.name,
        environment,
        secrets: ["password"],
        volumes: [`${name}:${path}`, `${supportOf(name)}:${support}`],
        healthcheck: { test: health, interval: "2s", start_period: "2m" },
        deploy: {
          labels: {
            "swarmkit.ts.backup-method": name,
            "swarmkit.ts.backup-verify": "never",
            "swarmkit.ts.protect-data": String(isProtected),
            // Without a role, a path below /tmp is scratch space.
            "swarmkit.ts.mounts": `${support}=shared`,
          },
          update_config: { monitor: "1ms" },
        },
      };
    }
    const secrets = { password: { file: "password" } };
    const file = join(dir.path, "compose.json");
    writeFileSync(join(dir.path, "password"), 'a $b "c" *\n');
    writeFileSync(
      file,
      JSON.stringify({ services, secrets, volumes: { postgres: {}, mariadb: {} } }),
    );
    await ctl("backup enable", join(dir.path, "repository"), "--output", join(dir.path, "kit"));
    await ctl("stack deploy app --no-resolve-image -c", file);
    for (const [name, { admin, account, special, warning }] of Object.entries(servers)) {
      const run = (database, sql) => hosts.exec(`app_${name}`, "sh", "-c", admin, database, sql);
      for (const sql of ["CREATE DATABASE wiki", "CREATE ROLE readers", account])
        await run("shop", sql);
      for (const database of ["shop", "wiki"]) await run(database, content(database));
      for (const sql of special) await run("shop", sql);
      expect(await hosts.local.ctl("backup", "run", `app_${name}`)).toMatchObject({
        status: 0,
        stderr: expect.stringContaining(warning),
      });
    }

    await ctl("stack rm app");
    await ctl("volume rm --force --node host app_postgres app_mariadb");
    expect(await hosts.engine("host").docker("volume", "ls", "-q")).not.toMatch(/^app_\w+$/m);
    expect(await hosts.local.ctl("backup", "restore", "app")).toMatchObject({
      status: 0,
      stderr: expect.stringContaining("not in the backup: archive;"),
    });

    for (const [name, { configured, reader }] of Object.entries(servers)) {
      // The dump has another password for this account.
      expect(await hosts.exec(`app_${name}`, "sh", "-c", configured, "SELECT 6 * 7")).toContain(
        "42",
      );
      for (const database of ["shop", "wiki"]) {
        const run = (sql) => hosts.exec(`app_${name}`, "sh", "-c", reader, database, sql);
        expect(await run("SELECT concat(note, place()) FROM notes")).toContain(
          `CREATE ROLE shop;${database}`,
        );
        await expect(run("DELETE FROM notes")).rejects.toThrow("denied");
      }
    }
    expect(await hosts.exec("app_postgres", "cat", "/var/log/postgresql/file")).toContain("kept");

    await hosts.exec("app_mariadb", "sh", "-c", "echo no_such_setting=1 >> /etc/mysql/my.cnf");
    expect(await hosts.local.ctl("backup", "verify", "app_mariadb")).toMatchObject({
      status: 1,
      stderr: expect.stringMatching(/last log lines: .+/),
    });
  },
);

test.runIf(isPossible)(
  "a task's own volume is saved after the switch to safe defaults, and restored during prunes",
  { timeout: 300_000 },
  async () => {
    const dir = makeTestDir();
    onTestFinished(() => dir.remove());
    const hosts = await ContainerHosts.start("anb", ["host"], { managers: 1 });
    onTestFinished(() => hosts.destroy());
    const image = "swarmkit-test:declares";
    const engine = hosts.engine("host");
    const ctl = (line: string, ...more: string[]) =>
      hosts.local.mustCtl(...line.split(" "), ...more);
    const write = (text: string) =>
      hosts.exec("db", "sh", "-c", `echo ${text} | tee /data/f > /v/f`);
    await ensureTestImage(engine.socketPath, image, ["VOLUME /data"]);
    await ctl("backup enable", join(dir.path, "repository"), "--output", join(dir.path, "kit"));
    const flags = "--init --volume vol:/v --backup-method pause --backup-verify never";
    await ctl(`service create --name db --update-monitor 1ms ${flags} ${image} sleep 1000`);
    await write("saved");

    // Up to API 1.41, a prune includes named volumes, and has no such filter.
    const api = Number(await engine.docker("version", "--format", "{{.Client.APIVersion}}"));
    const prune = ["volume", "prune", "--force", ...(api > 1.41 ? ["--filter=all=1"] : [])];
    const pruneDuring = async (work: Promise<unknown>): Promise<void> => {
      let isOver = false;
      const ended = Promise.allSettled([work]).then(() => (isOver = true));
      while (!isOver) await engine.docker(...prune);
      await Promise.all([ended, work]);
    };
    const isKept = /db-anon\.1\..* current/;
    await pruneDuring(
      ctl("cluster update --defaults safe").then(() =>
        hosts.until("the volume to be kept", () => ctl("volume ls --local"), isKept),
      ),
    );
    await ctl("backup run db");
    await write("later");
    await pruneDuring(ctl("backup restore db"));
    expect(await hosts.exec("db", "cat", "/data/f", "/v/f")).toBe("saved\nsaved\n");
    const volumes = await engine.docker("volume", "ls", "-q");
    expect(volumes).not.toContain(".incoming-");
    expect(volumes.match(/\.replaced-/g)).toHaveLength(2);
  },
);
