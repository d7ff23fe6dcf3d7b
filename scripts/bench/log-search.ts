// Measures `service logs --grep` on a gigabyte of access log against `zgrep` on the same text, while the task exists and
// after it was removed. The node is also the leader, so its event loop delay bounds the delay of every heartbeat.
import { createWriteStream } from "node:fs";
import { join } from "node:path";
import { pipeline } from "node:stream/promises";
import { createGzip } from "node:zlib";
import { runOrThrow } from "../lib/base/run.ts";
import { ContainerHosts, productionHeartbeat } from "../lib/hosts/container-hosts.ts";
import { hasGoEngine } from "../lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../lib/hosts/network-lab.ts";
import type { Place } from "./managers.ts";
import type { Figure } from "./report.ts";
import { ratios, summarize } from "./statistics.ts";

const what = "log-search";
const logBytes = 1e9;
const needle = "status=503";
/** The host is new, so the port is free. */
const debugAddress = "127.0.0.1:6060";
const timeoutMs = 900_000;

export async function measureLogSearch(
  { signal, swarmd }: Place,
  rounds: number,
): Promise<readonly Figure[]> {
  if (!(hasGoEngine(what) && hasNetworkLabFor(what))) return [];
  const flags = ["--listen-debug", debugAddress];
  const hosts = await ContainerHosts.start("bls", ["one"], {
    ...productionHeartbeat,
    flags,
    swarmd,
  });
  const ctl = (line: string): Promise<string> => hosts.local.mustCtl(...line.split(" "));
  const list = (): Promise<string> =>
    hosts.engine("one").docker("ps", "-a", "--format", "{{.State}}");
  try {
    const path = join(hosts.local.directory, "access.log.gz");
    await pipeline(generateLog(), createGzip(), createWriteStream(path), { signal });
    await ctl("cluster update --log-max-size 4g");
    const mount = `--mount type=bind,source=${path},target=/log.gz`;
    await ctl(
      `service create -d --name web --restart-condition none ${mount} swarmkit-test:latest zcat /log.gz`,
    );
    await hosts.until("the whole log", list, /^exited/, timeoutMs);
    const current = await compare(hosts, path, "current task", rounds);
    await ctl("service rm web");
    await hosts.until("the container's removal", list, /^$/, timeoutMs);
    const archiving = summarize([await readDelayMs(hosts)]);
    return [
      ...current,
      { name: "archiving, longest event loop delay", unit: "ms", summary: archiving },
      ...(await compare(hosts, path, "removed task", rounds)),
    ];
  } finally {
    await hosts.destroy();
  }
}

function* generateLog(): Generator<string> {
  for (let bytes = 0, number = 0; bytes < logBytes;) {
    const text = Array.from({ length: 1000 }, () => toLine(number++)).join("");
    bytes += text.length;
    yield text;
  }
}

function toLine(number: number): string {
  const hash = Math.imul(number, 0x9e3779b1) >>> 0;
  const status = number % 10_000 === 0 ? needle : "status=200";
  const request = `method=GET path=/api/orders/${hash % 99_991} ${status} ms=${hash % 307}`;
  return `n=${number} level=info client=10.0.${hash % 251}.${hash % 241} ${request} trace=${hash.toString(16)} agent="Mozilla/5.0"\n`;
}

async function compare(
  hosts: ContainerHosts,
  path: string,
  name: string,
  rounds: number,
): Promise<readonly Figure[]> {
  const [ours, zgrep, delays]: [number[], number[], number[]] = [[], [], []];
  for (let round = 0; round < rounds; round += 1) {
    let start = performance.now();
    const { stdout } = await runOrThrow("zgrep", ["-F", needle, path], { timeoutMs });
    zgrep.push(performance.now() - start);
    await readDelayMs(hosts);
    start = performance.now();
    const found = await hosts.local.mustCtl("service", "logs", "web", "--raw", "--grep", needle);
    ours.push(performance.now() - start);
    delays.push(await readDelayMs(hosts));
    if (found !== stdout) throw new Error(`${what}: ${name}: the lines differ from zgrep's`);
  }
  return [
    { name: `${name}, service logs --grep`, unit: "ms", summary: summarize(ours) },
    { name: `${name}, zgrep`, unit: "ms", summary: summarize(zgrep) },
    {
      name: `${name}, service logs --grep / zgrep`,
      unit: "×",
      summary: summarize(ratios(ours, zgrep)),
    },
    { name: `${name}, longest event loop delay`, unit: "ms", summary: summarize(delays) },
  ];
}

/** Returns the maximum since the last call. It includes the monitor's interval of 10 ms. */
async function readDelayMs(hosts: ContainerHosts): Promise<number> {
  const page = await hosts.runOn("one", "curl", "-sS", `${debugAddress}/debug/vars`);
  return JSON.parse(page).eventLoopDelayMs.max;
}
