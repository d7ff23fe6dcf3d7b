import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";
import { ProbePace, restAfterMs, roundMs } from "../../worker/agent/probe-pace.ts";
import { ClientEntry } from "./client-entry.ts";

async function start() {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  const clock = new ManualClock();
  const node = { isRouting: true };
  const pace = new ProbePace(clock);
  const entry = new ClientEntry({
    clock,
    pace,
    file: "/nonexistent/floating-ip.json",
    flags: { listenHealth: { host: "127.0.0.1", port } } as SwarmdFlags,
    log: silentLogger,
    swarmId: "swarm",
    changed: () => undefined,
    countSilentNodes: () => 0,
    facts: () => ({ faults: [], isRouting: node.isRouting, tasks: [] }),
  });
  await entry.open();
  onTestFinished(() => entry.stop({ releases: false }));
  const check = async () => (await fetch(`http://127.0.0.1:${port}/ready`)).status;
  return { check, clock, entry, node, pace };
}

test("tasks wait for a load balancer only if the node has just stopped being ready", async () => {
  const { check, clock, entry, node } = await start();
  expect(await check()).toBe(200);
  await entry.handOver();
  node.isRouting = false;
  expect(await check()).toBe(503);
  const handover = entry.handOver();
  clock.advance(9999);
  expect(await Promise.race([handover, setImmediate("waiting")])).toBe("waiting");
  clock.advance(1);
  await handover;
  await entry.handOver();
});

test("the disk probes of a node do not rest while its faults decide where clients go", async () => {
  const { check, clock, pace } = await start();
  clock.advance(restAfterMs);
  void pace.next(new AbortController().signal);
  expect(await clock.untilTimer()).toBeGreaterThan(roundMs);
  await check();
  expect(await clock.untilTimer()).toBe(roundMs);
});
