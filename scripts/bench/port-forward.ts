// Measures `swarmctl port-forward` against `ssh -L`, from a machine outside the swarm to tasks on a worker. swarmctl
// reaches the manager over SSH, and `ssh -L` goes straight to the worker.
import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync } from "node:fs";
import { join } from "node:path";
import { runOrThrow, say } from "../lib/base/run.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import { startSshServer } from "../lib/hosts/own-ssh.ts";
import { buildPostgresImage } from "../lib/images/postgres-image.ts";
import { importImage } from "../lib/images/test-image.ts";
import { startPortForward } from "../lib/swarm/port-forward.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const what = "port-forward";
/** About 200 MB in a dump. */
const fill = `CREATE TABLE filler AS SELECT n, encode(sha512(n::text::bytea), 'hex') FROM generate_series(1, 1500000) AS n`;
/** The client's machine is new, so these ports are free. */
const ports = { ours: 15_432, ssh: 25_432 } as const;

const urlOf = (port: number): string => `postgresql://bench:Linux@127.0.0.1:${port}/bench`;

/** Shell commands whose output comes through the port. */
const downloads: Readonly<Record<string, (port: number) => string>> = {
  pg_dump: (port) => `pg_dump ${urlOf(port)}`,
  // The server does next to nothing for these rows, so the tunnel is the limit.
  "psql, rows of 1 MB": (port) =>
    `psql ${urlOf(port)} -c "COPY (SELECT repeat('x', 1000000) FROM generate_series(1, 200)) TO STDOUT (FORMAT binary)"`,
};

export async function measurePortForward(
  { signal, swarmd }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  if (!(hasGoEngine(what) && hasNetworkLabFor(what) && hasProgramsFor(what, ["psql", "sshd"])))
    return [];
  const options = { ...productionHeartbeat, swarmd };
  const hosts = await ContainerHosts.start("bpf", ["manager", "worker"], options);
  const stops: (() => void)[] = [];
  try {
    await deploy(hosts);
    await openTunnels(hosts, stops);
    const figures: Figure[] = [];
    for (const [name, toScript] of Object.entries(downloads)) {
      const [ours, ssh]: [number[], number[]] = [[], []];
      for (let round = 0; round < rounds; round += 1) {
        signal.throwIfAborted();
        ssh.push(await measureRate(hosts, toScript(ports.ssh)));
        ours.push(await measureRate(hosts, toScript(ports.ours)));
        say(`${what}: ${name}: ${ours.at(-1)?.toFixed()} MB/s, ssh -L ${ssh.at(-1)?.toFixed()}`);
      }
      figures.push(
        { name: `${name}, port-forward`, unit: "MB/s", summary: summarize(ours) },
        { name: `${name}, ssh -L`, unit: "MB/s", summary: summarize(ssh) },
        {
          name: `${name}, port-forward / ssh -L`,
          unit: "×",
          summary: summarize(ratios(ours, ssh)),
        },
      );
    }
    return figures;
  } finally {
    for (const stop of stops) stop();
    await hosts.destroy();
  }
}

async function deploy(hosts: ContainerHosts): Promise<void> {
  const image = await buildPostgresImage();
  await importImage(hosts.engine("worker").socketPath, image);
  await hosts.local.mustCtl(
    ...["service", "create", "--name", "db", "--constraint", "node.hostname==worker"],
    ...["--env", "POSTGRES_USER=bench", "--env", "POSTGRES_PASSWORD_FILE=/proc/sys/kernel/ostype"],
    image.name,
  );
  const query = (sql: string): Promise<string> =>
    hosts.exec("db", "psql", "-U", "bench", "-c", sql);
  await hosts.until("PostgreSQL", () => query("SELECT 'ready'"), /\(1 row\)/);
  for (const sql of [fill, "VACUUM", "CHECKPOINT"]) await query(sql);
}

async function openTunnels(hosts: ContainerHosts, stops: (() => void)[]): Promise<void> {
  const outside = await hosts.launcherOutside();
  const keep = (child: ChildProcess): number => stops.push(() => child.kill());
  const startServer = async (name: string): Promise<string> => {
    const dir = join(hosts.local.directory, `ssh-${name}`);
    mkdirSync(dir);
    keep(await startSshServer(dir, hosts.engine(name)));
    const greet = () => hosts.runOutside(`${dir}/bin/ssh`, "target", "echo", "ready");
    await hosts.until("sshd", greet, /^ready/);
    return `${dir}/bin`;
  };
  const line = `--host ssh://target${hosts.local.manager.controlSocket} db ${ports.ours}:5432`;
  const PATH = `${await startServer("manager")}:${process.env["PATH"]}`;
  stops.push((await startPortForward(line, { PATH }, outside)).stop);
  const tunnel = `127.0.0.1:${ports.ssh}:${await hosts.addressOf("db")}:5432`;
  const [program = "", ...words] = [...outside, `${await startServer("worker")}/ssh`];
  keep(spawn(program, [...words, "-N", "-L", tunnel, "target"], { stdio: "ignore" }));
  const ask = () => hosts.runOutside("psql", urlOf(ports.ssh), "-c", "SELECT 1");
  await hosts.until("ssh -L", ask, /\(1 row\)/);
}

/** Returns MB/s, including the time to connect. */
async function measureRate(hosts: ContainerHosts, script: string): Promise<number> {
  const [program = "", ...words] = [...(await hosts.launcherOutside()), "bash", "-o", "pipefail"];
  const start = performance.now();
  const { stdout } = await runOrThrow(program, [...words, "-c", `${script} | wc -c`], {
    timeoutMs: 600_000,
  });
  return Number(stdout) / 1000 / (performance.now() - start);
}
