// Measures moving a PostgreSQL database of 1 GB between two hosts while a client writes to it, compared with
// `tar | ssh tar` and `sync` for the same files. Each of the three hosts is a manager, and the third is the leader.
import { mkdirSync, rmSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow, say } from "../lib/base/run.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { startSshServer } from "../lib/hosts/own-ssh.ts";
import { buildPostgresImage } from "../lib/images/postgres-image.ts";
import { importImage } from "../lib/images/test-image.ts";
import type { Place } from "./managers.ts";
import { findSwarmdPids, watchGrowth } from "./memory-growth.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const what = "volume-move";
/** Rows of 160 bytes. Their hexadecimal digests compress only to about half, whereas pgbench's rows would flatter a move. */
const fillerRow = "encode(sha512(random()::text::bytea), 'hex')";
/** Inserted in batches, because each command has a timeout. */
const fillerBatches = 21;
const rowsPerBatch = 300_000;
/** Prints the ID of each committed row. The timeout ends a connection attempt that reached no task. */
const writer = `while :; do
  timeout 1 psql -qAt -c 'INSERT INTO writes DEFAULT VALUES RETURNING id' 2> /dev/null; sleep 0.1
done`;

interface Round {
  readonly moveMs: number;
  readonly downMs: number;
  readonly tarMs: number;
  readonly growthMib: number;
}

export async function measureVolumeMove(
  { signal, swarmd }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  const isPossible =
    hasGoEngine(what) && hasNetworkLabFor(what) && hasProgramsFor(what, ["rsync", "sshd"]);
  if (!isPossible) return [];
  const hosts = await ContainerHosts.start("bvm", ["leader", "left", "right"], {
    ...productionHeartbeat,
    managers: 3,
    swarmd,
  });
  try {
    await deploy(hosts);
    const results: Round[] = [];
    for (let round = 0; round < rounds; round += 1) {
      signal.throwIfAborted();
      const [from, to] = round % 2 === 0 ? ["left", "right"] : ["right", "left"];
      const tarFirstMs = round % 2 === 0 ? await timeTar(hosts, from, to) : undefined;
      const move = await timeMove(hosts, to);
      results.push({ tarMs: tarFirstMs ?? (await timeTar(hosts, to, from)), ...move });
      await hosts.local.mustCtl("volume", "rm", "--node", from, "data");
      say(`${what}: ${JSON.stringify(results.at(-1))}`);
    }
    await checkOutcome(hosts);
    return toFigures(results);
  } finally {
    await hosts.destroy();
  }
}

async function deploy(hosts: ContainerHosts): Promise<void> {
  const image = await buildPostgresImage();
  for (const { socketPath } of hosts.engines.values()) await importImage(socketPath, image);
  for (const node of hosts.local.nodes) await node.waitUntilReady();
  const ctl = (line: string, ...more: readonly string[]): Promise<string> =>
    hosts.local.mustCtl(...line.split(" "), ...more);
  await ctl("network create --driver overlay db");
  await ctl("node pause right");
  await ctl(
    "service create --name db --network db --volume data:/var/lib/postgresql/data --sticky-volumes",
    ...["--constraint", "node.hostname!=leader", "--stop-signal", "SIGINT"],
    ...["--env", "POSTGRES_USER=bench", "--env", "POSTGRES_PASSWORD_FILE=/proc/sys/kernel/ostype"],
    image.name,
  );
  await ctl("node activate right");
  const create = "CREATE TABLE writes (id serial, at timestamptz DEFAULT clock_timestamp())";
  await hosts.until("PostgreSQL", () => query(hosts, create), /^$/);
  await query(hosts, "ALTER SYSTEM SET max_wal_size = '64MB'", "SELECT pg_reload_conf()");
  await query(hosts, "CREATE TABLE filler (digest text)");
  const fill = `INSERT INTO filler SELECT ${fillerRow} FROM generate_series(1, ${rowsPerBatch})`;
  for (let batch = 0; batch < fillerBatches; batch += 1) await query(hosts, fill);
  await query(hosts, "CHECKPOINT");
  await ctl(
    "service create --name writer --network db --constraint node.hostname==leader",
    ...["--env", "PGHOST=db", "--env", "PGUSER=bench", "--env", "PGPASSWORD=Linux"],
    ...[image.name, "sh", "-c", writer],
  );
}

async function query(hosts: ContainerHosts, ...statements: readonly string[]): Promise<string> {
  const commands = statements.flatMap((statement) => ["-c", statement]);
  return (await hosts.exec("db", "psql", "-qAt", "-U", "bench", ...commands)).trim();
}

async function timeTar(hosts: ContainerHosts, from: string, to: string): Promise<number> {
  const [source, target] = [hosts.engine(from), hosts.engine(to)];
  const dir = join(target.path, "tar");
  mkdirSync(join(dir, "copy"), { recursive: true });
  const server = await startSshServer(dir, target);
  const ssh = `ssh -F ${dir}/ssh_config target`;
  const [nsenter = ""] = source.launcher;
  const onSource = async (script: string): Promise<string> => {
    const words = [...source.launcher.slice(1), "sh", "-c", script];
    return (await runOrThrow(nsenter, words, { timeoutMs: 600_000 })).stdout;
  };
  try {
    await hosts.until("sshd", () => onSource(`${ssh} echo ready`), /ready/);
    await runOrThrow("sync", ["-f", target.path]);
    const start = performance.now();
    await onSource(
      `tar -C ${source.path}/data/volumes/data/_data -c . | ${ssh} 'tar -C ${dir}/copy -x && sync -f ${dir}'`,
    );
    return performance.now() - start;
  } finally {
    server.kill();
    rmSync(dir, { recursive: true });
    await runOrThrow("sync", ["-f", target.path]);
  }
}

async function timeMove(hosts: ContainerHosts, to: string): Promise<Omit<Round, "tarMs">> {
  const findLastWrite = (): Promise<string> => query(hosts, "SELECT max(id) FROM writes");
  const first = await hosts.until("a write", findLastWrite, /^\d+$/);
  await runOrThrow("sync", ["-f", hosts.engine(to).path]);
  const stopWatching = watchGrowth(await findSwarmdPids(hosts));
  const start = performance.now();
  await hosts.local.mustCtl("service", "move", "db", to).catch((error: unknown) => {
    stopWatching();
    throw error;
  });
  const moveMs = performance.now() - start;
  const growthMib = stopWatching();
  const resumed = "SELECT count(*) > 0 FROM writes WHERE at > pg_postmaster_start_time()";
  await hosts.until("the writer to reconnect", () => query(hosts, resumed), /^t$/);
  const gaps = `SELECT at - lag(at) OVER (ORDER BY id) AS gap FROM writes WHERE id >= ${first}`;
  const longest = `SELECT round(1000 * extract(epoch FROM max(gap))) FROM (${gaps}) AS gaps`;
  return { moveMs, growthMib, downMs: Number(await query(hosts, longest)) };
}

/** A time is meaningless if the move lost data or disturbed the managers. */
async function checkOutcome(hosts: ContainerHosts): Promise<void> {
  const committed =
    (await hosts.local.mustCtl("service", "logs", "--raw", "writer")).match(/\d+/g) ?? [];
  const stored = new Set((await query(hosts, "SELECT id FROM writes")).split("\n"));
  const lost = committed.filter((id) => !stored.has(id));
  if (lost.length > 0 || new Set(committed).size < committed.length) {
    throw new Error(`committed rows were lost or overwritten: ${lost.join(", ")}`);
  }
  if (hosts.local.nodes.some((node) => node.hasLogged("this manager is no longer the leader"))) {
    throw new Error("the leader changed");
  }
  const size = await hosts.exec("db", "du", "-sm", "/var/lib/postgresql/data");
  say(`${what}: ${Number.parseInt(size, 10)} MiB, all ${committed.length} committed rows are kept`);
}

function toFigures(results: readonly Round[]): readonly Figure[] {
  const all = (key: keyof Round): readonly number[] => results.map((round) => round[key]);
  const rows: readonly (readonly [string, string, readonly number[]])[] = [
    ["service move, PostgreSQL with 1 GB", "ms", all("moveMs")],
    ["tar | ssh tar, and sync", "ms", all("tarMs")],
    ["service move / tar", "×", ratios(all("moveMs"), all("tarMs"))],
    ["longest gap between commits", "ms", all("downMs")],
    ["longest gap / service move", "×", ratios(all("downMs"), all("moveMs"))],
    ["largest memory growth of a swarmd", "MiB", all("growthMib")],
  ];
  return rows.map(([name, unit, values]) => ({ name, unit, summary: summarize(values) }));
}
