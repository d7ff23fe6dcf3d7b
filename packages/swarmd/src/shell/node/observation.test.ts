// A node's HTTP listeners, as those see them who ask.
import { afterEach, expect, test } from "vitest";
import type { LogFields, Logger } from "../base/log.ts";
import { silentLogger } from "../base/log.ts";
import { Observation } from "./observation.ts";

const anyPort = { host: "127.0.0.1", port: 0 };
let observation: Observation | undefined;
let ports: Record<string, unknown>;

const log: Logger = {
  ...silentLogger,
  info: (_message: string, { flag, port }: LogFields = {}) => {
    ports[String(flag)] = port;
  },
};

async function open(flags: { metrics?: boolean; debug?: boolean }): Promise<Observation> {
  ports = {};
  observation = new Observation();
  const listenMetrics = flags.metrics ? anyPort : undefined;
  const listenDebug = flags.debug ? anyPort : undefined;
  await observation.open({ listenMetrics, listenDebug }, log);
  return observation;
}

async function get(flag: string, path: string, init: RequestInit = {}): Promise<Response> {
  return await fetch(`http://127.0.0.1:${ports[flag]}${path}`, init);
}

afterEach(() => observation?.close());

test("metrics and profiles are disabled by default", async () => {
  await open({});
  expect(ports).toEqual({});
});

test("metrics are served only at /metrics", async () => {
  const { meter } = await open({ metrics: true });
  meter.observe("store_write_tx_latency", 20);
  const response = await get("--listen-metrics", "/metrics");
  expect(response.headers.get("content-type")).toContain("text/plain; version=0.0.4");
  expect(await response.text()).toContain(
    'swarm_store_write_tx_latency_seconds_bucket{le="0.025"} 1',
  );
  const others = [get("--listen-metrics", "/"), get("--listen-metrics", "/debug/vars")];
  expect((await Promise.all(others)).map(({ status }) => status)).toEqual([404, 404]);
  const posted = await get("--listen-metrics", "/metrics", { method: "POST" });
  expect(posted.status).toBe(405);
});

test("profiles are in V8's format", async () => {
  await open({ debug: true });
  const record = (kind: string) => get("--listen-debug", `/debug/pprof/${kind}?seconds=0.01`);
  expect(Object.keys((await (await record("profile")).json()) as object)).toContain("samples");
  expect(Object.keys((await (await record("heap")).json()) as object)).toContain("head");
});

test("debug variables expose neither the command line nor the environment", async () => {
  await open({ debug: true });
  const variables = (await (await get("--listen-debug", "/debug/vars")).json()) as object;
  expect(Object.keys(variables)).toEqual([
    "version",
    "node",
    "uptimeSeconds",
    "memoryBytes",
    "cpuMicroseconds",
    "eventLoopDelayMs",
    "activeResources",
  ]);
});

test("an address that is in use is refused with the flag's name", async () => {
  await open({ debug: true });
  const address = { host: "127.0.0.1", port: Number(ports["--listen-debug"]) };
  const second = new Observation().open({ listenMetrics: address, listenDebug: undefined }, log);
  await expect(second).rejects.toMatchObject({
    code: "address-in-use",
    message: `cannot listen on 127.0.0.1:${address.port}: the address is already in use; stop the program that is using it, or choose another --listen-metrics`,
  });
});
