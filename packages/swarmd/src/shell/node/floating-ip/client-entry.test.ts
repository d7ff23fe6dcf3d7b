import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { setImmediate } from "node:timers/promises";
import { expect, onTestFinished, test } from "vitest";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { silentLogger } from "../../base/log.ts";
import type { SwarmdFlags } from "../../base/swarmd-flags.ts";
import { ClientEntry } from "./client-entry.ts";

test("tasks wait for a load balancer only if the node has just stopped being ready", async () => {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  const clock = new ManualClock();
  let isRouting = true;
  const entry = new ClientEntry({
    clock,
    file: "/nonexistent/floating-ip.json",
    flags: { listenHealth: { host: "127.0.0.1", port } } as SwarmdFlags,
    log: silentLogger,
    swarmId: "swarm",
    changed: () => undefined,
    countSilentNodes: () => 0,
    facts: () => ({ faults: [], isRouting, tasks: [] }),
  });
  await entry.open();
  onTestFinished(() => entry.stop({ releases: false }));
  const check = async () => (await fetch(`http://127.0.0.1:${port}/ready`)).status;
  expect(await check()).toBe(200);
  await entry.handOver();
  isRouting = false;
  expect(await check()).toBe(503);
  const handover = entry.handOver();
  clock.advance(9999);
  expect(await Promise.race([handover, setImmediate("waiting")])).toBe("waiting");
  clock.advance(1);
  await handover;
  await entry.handOver();
});
