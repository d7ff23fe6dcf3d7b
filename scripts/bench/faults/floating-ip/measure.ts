// Runs the rows of the floating IP one after the other on one swarm, and prints their table.
import { type ChildProcess, spawn } from "node:child_process";
import { join } from "node:path";
import { createInterface } from "node:readline";
import { setTimeout as pause } from "node:timers/promises";
import { say } from "../../../lib/base/run.ts";
import { ensureNewestEngine } from "../../../lib/debian/debian-engine.ts";
import { hasProgramsFor } from "../../../lib/debian/test-programs.ts";
import { ContainerHosts, productionHeartbeat } from "../../../lib/hosts/container-hosts.ts";
import { toLine } from "../table.ts";
import type { Sighting } from "./client-program.ts";
import { type AddressRow, routerAddress } from "./rows.ts";

const names = ["one", "two", "three"];
const address = "192.0.2.100";
const port = "7000";
/** Outlasts the holds with which a repaired node is avoided. */
const healMs = 180_000;
/** Outlasts the client's timeout, and the time in which a repaired host could take the address back. */
const watchMs = 5000;
const titles = [
  "Row",
  "Moves after, s",
  "Later moves",
  "Holders before the lift",
  "New connections fail until, s",
  "Failed",
  "Most resets of one connection",
  "Problems",
];

/** A host has added the address. */
interface Claim {
  readonly atMs: number;
  readonly host: string;
}

interface Observation {
  readonly children: readonly ChildProcess[];
  readonly sightings: readonly Sighting[];
  readonly claims: readonly Claim[];
}

export async function measureAddress(
  rows: readonly AddressRow[],
  swarmd: string,
  signal: AbortSignal,
): Promise<void> {
  if (!hasProgramsFor("the floating IP", ["conntrack", "keepalived"])) return;
  await using cleanup = new AsyncDisposableStack();
  const engine = await ensureNewestEngine();
  const options = { ...productionHeartbeat, engine, swarmd, managers: names.length };
  const hosts = await ContainerHosts.start("ip", names, options);
  cleanup.defer(async () => {
    // A graceful shutdown would wait for leadership transfers.
    await Promise.all(hosts.local.nodes.map((node) => node.stop("SIGKILL")));
    await hosts.destroy();
  });
  const service = `service create --name echo --mode global --publish ${port}:7 --no-resolve-image swarmkit-test:latest nc -ll -p 7 -e cat`;
  for (const line of [service, `cluster update --floating-ip ${address}`])
    await hosts.local.mustCtl(...line.split(" "));
  process.stdout.write(`The floating IP on Docker Engine ${engine.version}.\n\n`);
  process.stdout.write(toLine(titles) + toLine(titles.map(() => "---")));
  for (const row of rows) process.stdout.write(toLine(await runRow(hosts, row, signal)));
  process.stdout.write("\n");
}

async function runRow(
  hosts: ContainerHosts,
  { afflict, hasRouter, holdSeconds, name }: AddressRow,
  signal: AbortSignal,
): Promise<readonly (string | number)[]> {
  const route = hasRouter ? `replace default via ${routerAddress}` : "flush exact 0/0";
  for (const host of names) await hosts.runOn(host, "ip", "route", ...route.split(" "));
  const holder = await untilHealthy(hosts);
  const [first = "", second = ""] = names.filter((it) => it !== holder);
  await using cleanup = new AsyncDisposableStack();
  const { children, claims, sightings } = await observe(hosts, cleanup);
  // Also lets the hosts learn that their router answers.
  await pause(hasRouter ? 20_000 : 1000, undefined, { signal });
  const startMs = Date.now();
  const lift = await afflict(hosts.engine(holder), [hosts.engine(first), hosts.engine(second)]);
  await pause(holdSeconds * 1000, undefined, { signal });
  const holders = await listHolders(hosts);
  const status = await readStatus(hosts);
  await lift();
  await pause(watchMs, undefined, { signal });
  await untilHealthy(hosts);
  if (children.some(({ exitCode, signalCode }) => (exitCode ?? signalCode) !== null))
    throw new Error("the client or an address monitor has exited");
  const toSeconds = (atMs: number | undefined): string =>
    atMs === undefined ? "-" : ((atMs - startMs) / 1000).toFixed(1);
  const moves = claims.map(({ atMs, host }) => `, on ${host} after ${toSeconds(atMs)} s`);
  say(`faults: ${name}: the address was on ${holder}${moves.join("")}\n${status}`);
  const calls = sightings.filter(({ atMs, kind }) => atMs >= startMs && kind !== "reset");
  const failed = calls.filter(({ kind }) => kind === "failed");
  const resets = Map.groupBy(
    sightings.filter(({ kind }) => kind === "reset"),
    ({ line }) => line,
  );
  return [
    name,
    toSeconds(claims[0]?.atMs),
    Math.max(0, claims.length - 1),
    holders.join(", "),
    toSeconds(failed.length === 0 ? undefined : Math.max(...failed.map(({ atMs }) => atMs))),
    `${failed.length} of ${calls.length}`,
    Math.max(0, ...resets.values().map(({ length }) => length)),
    [...status.matchAll(/^\s*(?:ERROR|WARNING)\W+(.*)/gim)].map((it) => it[1]).join("; "),
  ];
}

async function listHolders(hosts: ContainerHosts): Promise<readonly string[]> {
  const lists = await Promise.all(names.map((name) => hosts.runOn(name, "ip", "-o", "address")));
  return names.filter((_, index) => lists[index]?.includes(`${address}/`));
}

/** Asks all managers, because any of them may be unable to answer. */
function readStatus({ local }: ContainerHosts): Promise<string> {
  const answers = local.nodes.map(async (node) => {
    const { stdout } = await local.ctlOn(node, "--timeout", "5s", "status");
    if (!stdout.includes("Floating IP")) throw new Error(stdout);
    return stdout;
  });
  return Promise.any(answers).catch(() => "");
}

/** Returns the holder. */
async function untilHealthy(hosts: ContainerHosts): Promise<string> {
  const healthy = /100 on (\w+)\n.*none/s;
  const status = await hosts.until(
    "a healthy swarm",
    () => hosts.local.mustCtl("status"),
    healthy,
    healMs,
  );
  return healthy.exec(status)?.[1] ?? "";
}

/** Starts the client. */
async function observe(hosts: ContainerHosts, cleanup: AsyncDisposableStack): Promise<Observation> {
  const children: ChildProcess[] = [];
  const follow = (
    [program = "", ...words]: readonly string[],
    take: (line: string) => void,
  ): void => {
    const child = spawn(program, words, { stdio: ["ignore", "pipe", "inherit"], detached: true });
    children.push(child);
    cleanup.defer(() => void child.kill());
    createInterface(child.stdout).on("line", take);
  };
  const sightings: Sighting[] = [];
  const claims: Claim[] = [];
  const script = join(import.meta.dirname, "client-program.ts");
  follow([...(await hosts.launcherOutside()), process.execPath, script, address, port], (line) =>
    sightings.push(JSON.parse(line)),
  );
  for (const name of names) {
    const target = String(hosts.engine(name).pid);
    follow(["nsenter", "--target", target, "--net", "ip", "-o", "monitor", "address"], (line) => {
      if (line.includes(`${address}/`) && !line.startsWith("Deleted"))
        claims.push({ atMs: Date.now(), host: name });
    });
  }
  return { children, sightings, claims };
}
