// Tests `swarmctl up --upgrade` on hosts with systemd and Docker Engine. An earlier release's own swarmctl installs the
// swarm, and creates a stack, the gateway, a sticky database, a directory, a cron job, a held canary, a user and a
// backup. The tests run in order.
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterAll, beforeAll, describe, expect, test, vi } from "vitest";
import {
  installEngine,
  installLargeImage,
  installRsync,
} from "../../scripts/debian-hosts/debian-engine-host.ts";
import { DebianHosts, hasDebianHostsFor } from "../../scripts/debian-hosts/debian-hosts.ts";
import { say } from "../../scripts/lib/base/run.ts";
import { hasCondaProgramsFor } from "../../scripts/lib/debian/conda-programs.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../scripts/lib/hosts/go-engine.ts";
import { Minio, minioCredentials } from "../../scripts/lib/hosts/minio.ts";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { ensureTestImage } from "../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "../../scripts/lib/images/traefik-image.ts";
import { buildInstallTree, hasReleaseFor } from "../../scripts/lib/swarm/previous-release.ts";
import { ownArchitecture } from "../../scripts/release/pinned-node.ts";
import { readTree } from "../../scripts/release/read-tree.ts";
import { startPebble } from "../lib/apps/debian-pebble.ts";
import type { Pebble } from "../lib/apps/pebble.ts";
import { SteadyCaller } from "../lib/apps/steady-caller.ts";
import { startWriter } from "../lib/apps/steady-writer.ts";
import { Operator } from "../lib/hosts/operator.ts";
import { offerRestic, removeLibatomic } from "../lib/hosts/package-source.ts";

const releases = [
  { version: "0.4.0", commit: "1fc9b518", directory: "/srv/files/data", flags: "" },
  { version: "0.5.0", commit: "871faf7f", directory: "./data", flags: "--home host-2:/srv/files" },
];
const title = "a swarm of an earlier release with an application";
const isPossible =
  hasGoEngine("up-upgrade.test.ts") &&
  hasProgramsFor(title, ["openssl", "pebble", "psql", "restic", "rsync"]) &&
  hasCondaProgramsFor(title, ["minio", "traefik"]) &&
  (await hasReleaseFor(title, releases[0].commit)) &&
  (await hasDebianHostsFor(title));

/** On a new machine, this includes a build of the previous release. */
const setupTimeoutMs = 900_000;
const polling = { timeout: 120_000, interval: 1000 };
const names = ["host-1", "host-2", "host-3", "host-4"];
const databaseHosts = ["host-1", "host-4"];
const shop = "shop.example.com";
const cronSeconds = 15;
const swarmctl = "swarmctl --host ssh://host-1 --timeout 3m";
const deploy = `${swarmctl} stack deploy --resolve-image never -f test/stacks/relay/compose.yaml app`;
const create = `${swarmctl} service create --no-resolve-image`;
const createServices = `
${create} --name db --sticky-volumes --mount type=volume,source=data,target=/var/lib/postgresql/data \
  --constraint node.hostname!=host-2 --constraint node.hostname!=host-3 -p 5432:5432 \
  --backup-command 'pg_dump -U app app' --restore-command 'psql -U app -v ON_ERROR_STOP=1 app' \
  -e POSTGRES_USER=app -e POSTGRES_PASSWORD_FILE=/proc/sys/kernel/ostype postgres:17
${create} --name shop --replicas 3 --route ${shop}:80 swarmkit-test:latest
${swarmctl} service update shop --no-resolve-image --image swarmkit-test:2 --update-canary 1 --update-canary-weight 10%
${create} --name tick --cron '*/${cronSeconds} * * * * *' --cron-overlap allow -e 'RUN={{.Service.Name}}' \
  --mount type=bind,source=/srv,target=/srv swarmkit-test:latest sh -c 'echo $RUN $(date +%s) >> /srv/runs'`;

let hosts: DebianHosts;
let operator: Operator;
let pebble: Pebble;
let minio: Minio;
let credential: string;
let backupId: string;
let certificates: readonly string[];
let acknowledged: readonly string[];

describe.runIf(isPossible).each(releases)(`${title}: $version`, { timeout: 600_000 }, (release) => {
  beforeAll(() => installOldRelease(release), setupTimeoutMs);

  afterAll(async () => {
    pebble?.stop();
    await minio?.kill();
    operator?.remove();
    await hosts?.destroy();
  });

  test("is upgraded with no task restarted and no request failed", expectSeamlessUpgrade);

  test("has run the cron job once for every scheduled time", async () => {
    const runs = await listRuns();
    const times = runs.map(({ due }) => due);
    expect(times).toEqual(times.map((_, index) => times[0] + index * cronSeconds));
    expect(runs.filter(({ due, ran }) => ran < due || ran > due + 2 * cronSeconds)).toEqual([]);
    await sh(`${swarmctl} service rm tick`);
  });

  test("accepts the user's credential, with the same rights", async () => {
    const asUser = `SWARM_CREDENTIAL=${credential} ${hosts.launcher.join(" ")} swarmctl`;
    expect(await sh(`${asUser} whoami`)).toMatch(/\bci\b.*deployer/s);
    await sh(`${asUser} config create --label com.docker.stack.namespace=app app_new LICENSE`);
    expect(await sh(`! ${asUser} service rm db 2>&1`)).toContain("service db not found");
  });

  test("restarts no task when the same file is deployed again", async () => {
    const containers = await listContainers();
    await sh(deploy);
    expect(await listContainers()).toEqual(containers);
  });

  test("connects old tasks to new ones", async () => {
    await sh(`${swarmctl} service update --force app_back`);
    await expectAnswers();
  });

  test("has every acknowledged row, before and after the database moves", async () => {
    const readRows = async () => (await query("SELECT id FROM writes")).split("\n").sort();
    const findDatabase = async () => (await listContainers()).filter((it) => it.includes("/db."));
    expect(await readRows()).toEqual(acknowledged);
    const [source] = await findDatabase();
    const target = databaseHosts.find((name) => !source.startsWith(name));
    await sh(`${swarmctl} service move db.1 ${target}`);
    expect(await findDatabase()).toEqual([expect.stringContaining(`${target} `)]);
    expect(await vi.waitFor(readRows, polling)).toEqual(acknowledged);
  });

  test("restores the backup of the previous release, and then a new one", async () => {
    const count = () => query("SELECT note, (SELECT count(*) FROM writes) FROM notes");
    const newId = await saveDatabase();
    await sh(`${swarmctl} backup restore db --id ${backupId}`);
    expect(await vi.waitFor(count, polling)).toBe("saved|0");
    await sh(`${swarmctl} backup restore db --id ${newId}`);
    expect(await vi.waitFor(count, polling)).toBe(`saved|${acknowledged.length}`);
  });

  test("holds the canary with its share of the traffic until it is promoted", async () => {
    expect(await sh(`${swarmctl} service ps shop 2>&1`)).toContain("held");
    await expectCanaryShare(10);
    await sh(`${swarmctl} service promote shop`);
    await expectCanaryShare(100);
  });

  test("keeps its certificate, and gets one for a new route", async () => {
    expect(await readCertificates(shop)).toEqual(certificates);
    await sh(`${swarmctl} service update shop --route ${shop}:80,new.example.com:80`);
    await vi.waitFor(() => readCertificates("new.example.com"), polling);
    await expectCanaryShare(100, "new.example.com");
  });

  test("keeps its certificate when the gateway is enabled again", async () => {
    const status = await sh(`${swarmctl} gateway enable; ${swarmctl} gateway status`);
    expect(status).toContain("read timeout 10m");
    expect(status).not.toContain("Warning");
    expect(await vi.waitFor(() => readCertificates(shop), polling)).toEqual(certificates);
  });

  test(
    "switches to safe defaults with no task restarted and no request failed",
    expectSeamlessSwitch,
  );

  test("then keeps a replica with its directory", async () => {
    await sh(`${swarmctl} service update files_app --force --constraint-rm node.hostname==host-2`);
    const starts = await collectLines("cat /srv/files/data/starts 2>/dev/null || true");
    expect(starts).toEqual(["host-2 started", "host-2 started"]);
  });
});

async function expectSeamlessUpgrade(): Promise<void> {
  const containers = await listContainers();
  expect(containers, containers.join("\n")).toHaveLength(13);
  await operator.installBuilt(await readTree(ownArchitecture()));
  const stopClients = startClients();
  const upgrade = await operator.run(["up", "--upgrade", ...names]);
  // Outlasts the time that the last leader gives nodes to reconnect.
  await awaitRuns(3).finally(stopClients);
  expect(upgrade.status, upgrade.stderr).toBe(0);
  expect(upgrade.stderr.match(/\S+: installed libatomic$/gm)).toEqual([
    "host-3: installed libatomic",
  ]);
  expect(upgrade.stderr.match(/: upgraded$/gm)).toHaveLength(names.length);
  expect(await listContainers()).toEqual(containers);
}

async function expectSeamlessSwitch(): Promise<void> {
  const containers = await listContainers();
  const stopClients = startClients();
  const change = await operator.runScript(`${swarmctl} cluster update --defaults safe`);
  // Nothing signals that no task will restart, so this outlasts the nodes' reports of their data.
  await setTimeout(40_000).finally(stopClients);
  expect(change.status, change.stderr).toBe(0);
  expect(await listContainers()).toEqual(containers);
}

async function installOldRelease({ commit, directory, flags }): Promise<void> {
  const release = await buildInstallTree(commit);
  hosts = await DebianHosts.start(names);
  operator = await Operator.install(hosts, release);
  await prepareHosts();
  pebble = await startPebble(hosts, "host-2", operator.temporaryDirectory);
  await sh(`swarmctl up ${names.join(" ")} --setting listen-users=0.0.0.0:4243
      ${swarmctl} gateway enable --email ops@example.com ${pebble.gatewayFlags.join(" ")}
      ${deploy}${createServices}`);
  await deployDirectory(directory, flags);
  await vi.waitFor(() => query("CREATE TABLE writes (id uuid)"), polling);
  credential = (await sh(`${swarmctl} user add ci --role deployer --stack app`)).trim();
  await backUp();
  certificates = await vi.waitFor(() => readCertificates(shop), polling);
  await expectAnswers();
  await expectCanaryShare(10);
  await vi.waitUntil(async () => (await listRuns()).length > 0, polling);
}

/** Each task adds a line to a file. The constraint only places the first one. */
async function deployDirectory(directory: string, flags: string): Promise<void> {
  await hosts.host("host-2").run("mkdir", "-p", "/srv/files/data");
  const app = {
    image: "swarmkit-test:latest",
    init: true,
    command: ["sh", "-c", "echo started >> /data/starts; exec sleep 86400"],
    volumes: [`${directory}:/data`],
    deploy: { placement: { constraints: ["node.hostname==host-2"] } },
  };
  await sh(`mkdir ~/files; cd ~/files; echo '${JSON.stringify({ services: { app } })}' > compose.yaml
    ${swarmctl} stack deploy --resolve-image never ${flags} -f compose.yaml files`);
}

async function prepareHosts(): Promise<void> {
  const [traefik, postgres] = await Promise.all([buildTraefikImage(), buildPostgresImage()]);
  const prepare = async (name: string): Promise<void> => {
    const host = hosts.host(name);
    await installEngine(host);
    await installRsync(host);
    await offerRestic(host);
    await host.run("dpkg", "--install", "/srv/packages/restic.deb");
    if (name === "host-3") await removeLibatomic(host);
    await ensureTestImage(host.pathOf("/run/docker.sock"), "swarmkit-test:2");
    await installLargeImage(host, traefik);
    if (databaseHosts.includes(name)) await installLargeImage(host, postgres);
  };
  await Promise.all(names.map(prepare));
}

async function backUp(): Promise<void> {
  const directory = join(operator.temporaryDirectory, "bucket");
  minio = new Minio({ launcher: hosts.launcher, address: pebble.address, directory });
  await minio.start();
  await query("CREATE TABLE notes AS SELECT 'saved' AS note");
  const variables = Object.entries(minioCredentials).map((pair) => pair.join("="));
  await sh(
    `${variables.join(" ")} ${swarmctl} backup enable ${minio.locate("app")} --output ~/kit`,
  );
  backupId = await saveDatabase();
}

/** Returns the backup's ID. */
async function saveDatabase(): Promise<string> {
  await sh(`${swarmctl} backup run db`);
  return JSON.parse(await sh(`${swarmctl} backup ls db --format json | tail -n 1`)).id;
}

/** Returns the function that stops the clients and checks their results. */
function startClients(): () => Promise<void> {
  const tls = { host: shop, rootsPath: pebble.path("root.pem") };
  const proxies = listAddresses().map((address) => `https://${address}/`);
  const callers = [
    new SteadyCaller(hosts.launcher, listUrls(), { everyMs: 100 }),
    new SteadyCaller(hosts.launcher, proxies, { everyMs: 200, tls }),
    new SteadyCaller(hosts.launcher, proxies, { everyMs: 200, tls, keeps: true }),
  ];
  const psql = [...hosts.launcher, ...toPsql()];
  const writers = [startWriter(psql, "kept"), startWriter(psql, "new")];
  return async () => {
    const calls = await Promise.all(callers.map((caller) => caller.stop()));
    const writes = await Promise.all(writers.map((stop) => stop()));
    acknowledged = writes.flatMap(({ rows }) => rows).sort();
    const counts = [...calls.map(({ done }) => done), ...writes.map(({ rows }) => rows.length)];
    say(`Requests that each client completed meanwhile: ${counts.join(", ")}`);
    expect.soft(calls).toMatchObject(calls.map(() => ({ failures: [], ended: 0 })));
    expect.soft(writes.map(({ errors }) => errors)).toEqual(["", ""]);
    expect.soft(Math.min(...counts)).toBeGreaterThan(100);
  };
}

async function sh(script: string): Promise<string> {
  const { status, stderr, stdout } = await operator.runScript(script);
  expect(status, stderr).toBe(0);
  return stdout;
}

/** Connects through the mesh, at a host that never has the database. */
function toPsql(): readonly string[] {
  const server = `postgres://app:Linux@${hosts.host("host-2").address}/app`;
  return ["psql", "-qAtX", `${server}?connect_timeout=5&tcp_user_timeout=5000`];
}

function query(sql: string): Promise<string> {
  return hosts.runOutside(...toPsql(), "-c", sql);
}

function listAddresses(): readonly string[] {
  return names.map((name) => hosts.host(name).address);
}

function listUrls(): readonly string[] {
  return listAddresses().map((address) => `http://${address}:8080/cgi-bin/relay`);
}

function readCertificates(host: string): Promise<readonly string[]> {
  return Promise.all(listAddresses().map((address) => pebble.readCertificate(address, host)));
}

async function expectAnswers(): Promise<void> {
  for (const url of listUrls()) {
    expect(await hosts.runOutside("curl", "-sS", "-m", "10", url)).toBe(
      "hello\nswarmkit-test:latest",
    );
  }
}

/** The proxies use weighted round-robin, so the share is exact but for the position in the cycle. */
async function expectCanaryShare(percent: number, host = shop): Promise<void> {
  for (const address of listAddresses()) {
    const bodies = await pebble.curl(address, `https://${host}/?[1-100]`);
    expect(bodies.match(/^swarmkit-test:/gm)).toHaveLength(100);
    const count = bodies.match(/:2$/gm)?.length ?? 0;
    expect(Math.abs(count - percent), `${count}% at ${address}`).toBeLessThanOrEqual(1);
  }
}

/** Runs a script on every host, and returns its lines with the host's name in front. */
async function collectLines(script: string): Promise<readonly string[]> {
  const read = async (name: string): Promise<readonly string[]> => {
    const output = await hosts.host(name).run("sh", "-c", script);
    return (output.match(/.+/g) ?? []).map((line) => `${name} ${line}`);
  };
  return (await Promise.all(names.map(read))).flat().sort();
}

/** The host, name and start time of every running container, except those of the cron job and of a backup's verification. */
function listContainers(): Promise<readonly string[]> {
  const inspect = "docker inspect -f '{{.Name}} {{.State.StartedAt}}'";
  return collectLines(
    `docker ps --format '{{.Names}}' | grep -v -e ^tick- -e ^db-verify- -e ^swarmkit-volume-keeper- | xargs -r ${inspect}`,
  );
}

/** What the cron job's containers have recorded on the hosts, in Unix time. */
async function listRuns(): Promise<readonly { due: number; ran: number }[]> {
  const runs = (await collectLines("touch /srv/runs; cat /srv/runs")).map((line) => {
    const [, name, ran] = line.split(" ");
    const due = name.replace(/tick-(....)(..)(..)-(..)(..)(..)/, "$1-$2-$3T$4:$5:$6Z");
    return { due: Date.parse(due) / 1000, ran: Number(ran) };
  });
  return runs.sort((left, right) => left.due - right.due);
}

async function awaitRuns(count: number): Promise<void> {
  const now = Date.now() / 1000;
  const countRuns = async () => (await listRuns()).filter(({ due }) => due > now).length;
  await vi.waitUntil(async () => (await countRuns()) >= count, polling);
}
