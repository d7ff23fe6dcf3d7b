import type { CarriedEndpoint, CarriedNetwork } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import {
  aCarriedNetwork,
  aMapOf,
  aNodePlace,
  aTaskPlace,
  planNetworks,
} from "../../../testing/endpoint-world.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import { waitForNetwork } from "./wait-for-network.ts";

const own = aNodePlace("here", "10.0.1.2/24", "192.0.2.1");

/** Waits on a node without IPsec whose kernel never gets beyond the `applied` endpoints. */
function wait(
  networks: CarriedNetwork[],
  endpoints: CarriedEndpoint[],
  {
    signal = new AbortController().signal,
    stage = "applied",
    applied = [] as CarriedEndpoint[],
  } = {},
) {
  const map = aMapOf({ networks, endpoints });
  return waitForNetwork("x1", "10.0.1.5/24", {
    clock: new ManualClock({ isEager: true }),
    signal,
    stage,
    endpoints: { map, plans: () => planNetworks(map, "here") },
    kernel: {
      failures: new Map([["back", "nft: refused"]]),
      find: () => ({ plan: planNetworks(aMapOf({ networks, endpoints: applied }), "here")[0] }),
      nextChange: () => new Promise(() => undefined),
    },
    whyNoIpsec: () => "no IPsec",
  });
}

test.each([
  ["no manager has responded yet", true, [], []],
  ["use a network with a larger subnet", true, [aCarriedNetwork()], []],
  ["cannot set up network back on this node: nft: refused", true, [aCarriedNetwork()], [own]],
  ["no IPsec", false, [aCarriedNetwork({ options: { encrypted: "" } })], [own]],
])("a task stops waiting for its network: %s", async (reason, retryable, networks, endpoints) => {
  await expect(wait(networks, endpoints)).rejects.toMatchObject({
    message: expect.stringContaining(reason),
    retryable,
  });
});

test("a canceled task stops waiting for its network", async () => {
  const canceling = new AbortController();
  const waiting = wait([aCarriedNetwork()], [own], { signal: canceling.signal });
  canceling.abort(new Error("canceled"));
  await expect(waiting).rejects.toThrow("canceled");
});

test("a plan with the task's address is enough to create its container, but not to start it", async () => {
  const places = [own, aTaskPlace({ taskId: "t1", nodeId: "here", address: "10.0.1.5/24" })];
  const planned = { stage: "planned" };
  await wait([aCarriedNetwork()], places, planned);
  await expect(wait([aCarriedNetwork()], places)).rejects.toThrow("nft: refused");
  await expect(wait([aCarriedNetwork()], [own], planned)).rejects.toThrow("nft: refused");
  const encrypted = aCarriedNetwork({ options: { encrypted: "" } });
  await expect(wait([encrypted], places, planned)).rejects.toThrow("no IPsec");
});

test("a task does not start on a network that the kernel is about to remove or recreate", async () => {
  const task = aTaskPlace({ taskId: "t1", nodeId: "here", address: "10.0.1.5/24" });
  const applied = [own, task];
  await wait([aCarriedNetwork()], applied, { applied });
  for (const planned of [[], [own], [task], [{ ...own, address: "10.0.1.9/24" }, task]]) {
    await expect(wait([aCarriedNetwork()], planned, { applied })).rejects.toMatchObject({
      retryable: true,
    });
  }
});
