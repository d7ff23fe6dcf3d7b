// Random histories: whatever a node is told, in whatever portions, it knows what the store says of its networks.

import { getCodec } from "@swarmkit/proto";
import type { EndpointsMessage, Network } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { aCluster, aNode, aService, aTask } from "../../testing/builders.ts";
import { ComponentHarness } from "../../testing/component-harness.ts";
import { listSeeds } from "../../testing/seeds.ts";
import { createPrng, type Prng } from "../lib/prng.ts";
import { EndpointMap } from "../network/endpoint-map.ts";
import { EndpointFollower } from "./endpoint-follower.ts";
import { EndpointFollowers } from "./endpoint-followers.ts";
import { EndpointIndex } from "./endpoint-index.ts";

const seeds = listSeeds("0+8");
const nodeIds = ["n0", "n1", "n2"];
const networkIds = ["x0", "x1", "x2", "x3"];

const upTo = (prng: Prng, max: number): number => Math.floor(prng() * (max + 1));
const pick = <T>(prng: Prng, items: readonly T[]): T => items[upTo(prng, items.length - 1)] as T;
const some = <T>(prng: Prng, items: readonly T[]): readonly T[] => items.filter(() => prng() < 0.5);

function aNetwork(id: string, name: string): Network {
  return getCodec("Network").create({
    id,
    spec: { annotations: { name } },
    driverState: { name: "overlay" },
    ipam: { configs: [{ subnet: "10.0.0.0/24" }] },
  });
}

const attach = (id: string, address: string) => ({
  network: aNetwork(id, id),
  addresses: [address],
});

/** Writes anything that may be, and much that may not. */
function step(harness: ComponentHarness, prng: Prng): void {
  const address = `10.0.0.${upTo(prng, 250)}/24`;
  const networks = some(prng, networkIds).map((id) => attach(id, address));
  const objects = [
    () => ["network", aNetwork(pick(prng, networkIds), `name-${upTo(prng, 3)}`)] as const,
    () => {
      const labels = { "swarmkit.ts.encrypt-networks": String(prng() < 0.5) };
      return ["cluster", aCluster({ spec: { annotations: { name: "default", labels } } })] as const;
    },
    () => {
      const engine = { labels: { "swarmkit.ts.host-addrs": `192.0.2.${upTo(prng, 3)}` } };
      const status = {
        addr: `192.0.2.${upTo(prng, 3)}`,
        state: pick(prng, ["READY", "DOWN"] as const),
      };
      return [
        "node",
        aNode({ id: pick(prng, nodeIds), attachments: networks, status, description: { engine } }),
      ] as const;
    },
    () => {
      const virtualIps = some(prng, networkIds).map((networkId) => ({ networkId, addr: address }));
      return ["service", aService({ id: `s${upTo(prng, 3)}`, endpoint: { virtualIps } })] as const;
    },
    () => {
      const state = pick(prng, ["ASSIGNED", "RUNNING", "FAILED"] as const);
      const task = { id: `t${upTo(prng, 9)}`, nodeId: pick(prng, [...nodeIds, ""]), networks };
      return ["task", aTask({ ...task, status: { state } })] as const;
    },
  ];
  const [table, object] = pick(prng, objects)();
  harness.change((transaction) => {
    const known = transaction.get(table, object.id);
    if (known === undefined) transaction.create(table, object);
    else if (table !== "cluster" && prng() < 0.3) transaction.remove(table, object.id);
    else transaction.update(table, { ...object, meta: known.meta });
  });
}

function toPlain({ networks, endpoints, services }: EndpointMap): object {
  return [networks, endpoints, services].map((records) => Object.fromEntries(records));
}

test.each(seeds)("a node's endpoint map converges (seed %d)", (seed) => {
  const prng = createPrng(seed);
  const harness = new ComponentHarness([]);
  const followers = new EndpointFollowers();
  const nodes = nodeIds.map((id) => ({
    id,
    follower: followers.add(id, 0, harness.view),
    map: new EndpointMap(),
  }));
  let seen = 0;
  for (let count = 0; count < 200; count += 1) {
    step(harness, prng);
    for (const commit of harness.commits.slice(seen)) followers.handle(commit, harness.view);
    seen = harness.commits.length;
    for (const node of nodes) {
      const { id, map } = node;
      if (prng() < 0.6) continue;
      if (prng() < 0.1) {
        // The node asks anew.
        followers.remove(node.follower);
        node.follower = followers.add(id, map.index, harness.view);
      }
      const message = followers.nextMessage(node.follower, seen);
      if (message !== undefined) map.take(message);
      const fresh = new EndpointIndex();
      fresh.start(harness.view);
      const whole = new EndpointMap();
      whole.take(new EndpointFollower(id).toMessage(fresh, seen) as EndpointsMessage);
      expect(toPlain(map)).toEqual(toPlain(whole));
      const policy = harness.view.get("cluster", "cluster-1")?.spec.annotations.labels[
        "swarmkit.ts.encrypt-networks"
      ];
      for (const { options } of map.networks.values())
        expect("encrypted" in options).toBe(policy === "true");
    }
  }
});
