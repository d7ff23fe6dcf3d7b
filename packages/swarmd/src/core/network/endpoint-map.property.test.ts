// Random histories: what is looked up in indexes, or kept from before, is what one finds who goes through everything.
import { getCodec } from "@swarmkit/proto";
import type { CarriedEndpoint, CarriedService, EndpointsMessage } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { planNetworks } from "../../testing/endpoint-world.ts";
import { listSeeds } from "../../testing/seeds.ts";
import { createPrng, type Prng } from "../lib/prng.ts";
import { bare } from "./addresses.ts";
import { EndpointMap } from "./endpoint-map.ts";
import { listKnownNames } from "./known-names.ts";
import { Names } from "./names.ts";
import { NetworkPlanner } from "./network-planner.ts";

const seeds = listSeeds("0+8");
const [networkCount, taskCount, serviceCount, nodeCount] = [3, 8, 3, 3];

const upTo = (prng: Prng, max: number): number => Math.floor(prng() * (max + 1));
const some = <T>(prng: Prng, items: readonly T[], share = 0.4): readonly T[] =>
  items.filter(() => prng() < share);
const numbers = (count: number): readonly number[] => [...Array(count).keys()];

/** Somebody's address is never another one's. */
const addressOf = (prng: Prng, network: number, owner: number): string =>
  `10.${network}.${upTo(prng, 1)}.${owner + 2}/16`;

function aPlace(prng: Prng, network: number, owner: number): CarriedEndpoint {
  const networkId = `x${network}`;
  const node = owner < taskCount ? upTo(prng, nodeCount - 1) : owner - taskCount;
  const service = owner % serviceCount;
  const task = {
    taskId: `t${owner}`,
    taskName: `Web${service}.${owner % 2}`,
    serviceId: `s${service}`,
    state: (["REACHABLE", "ACTIVE", "DRAINING"] as const)[upTo(prng, 2)] ?? "ACTIVE",
  };
  return getCodec("CarriedEndpoint").create({
    id: `o${owner}.${networkId}`,
    networkId,
    address: addressOf(prng, network, owner),
    nodeId: `n${node}`,
    nodeAddress: `192.0.2.${node + 1}`,
    ...(owner < taskCount && task),
  });
}

function aMessage(prng: Prng): EndpointsMessage {
  const places = numbers(networkCount).flatMap((network) =>
    numbers(taskCount + nodeCount).map((owner) => aPlace(prng, network, owner)),
  );
  // Often a single thing changes, or none.
  const share = prng() < 0.5 ? 0.4 : 0.04;
  return getCodec("EndpointsMessage").create({
    isComplete: prng() < 0.1,
    networks: some(prng, numbers(networkCount), share).map((network) => ({
      id: `x${network}`,
      name: `net${upTo(prng, 1)}`,
      subnets: [{ subnet: `10.${network}.0.0/16`, vxlanId: 4096 + network }],
      version6Subnet: prng() < 0.5 ? `fd00:${network}::/64` : "",
    })),
    removedNetworkIds: prng() < 0.1 ? ["x0"] : [],
    endpoints: some(prng, places, share),
    removedEndpointIds: some(prng, places, share / 4).map(({ id }) => id),
    services: some(prng, numbers(serviceCount), share).map((service) => ({
      id: `s${service}`,
      name: `Web${service}`,
      places: some(prng, numbers(networkCount)).map((network) => ({
        networkId: `x${network}`,
        aliases: some(prng, [`WWW${service}`, `old${service}`]),
        virtualAddress: prng() < 0.7 ? addressOf(prng, network, 100 + service) : "",
      })),
    })),
    removedServiceIds: prng() < 0.2 ? [`s${upTo(prng, serviceCount - 1)}`] : [],
  });
}

/** The answer by a scan of one network; none when the name is unknown there. */
function answersOn(map: EndpointMap, networkId: string, name: string): readonly string[][] {
  const wanted = name.toLowerCase().replace(/^tasks\./, "");
  const isCalled = ({ name: own, places }: CarriedService): boolean =>
    places
      .filter((place) => place.networkId === networkId)
      .some(({ aliases }) => [own, ...aliases].some((each) => each.toLowerCase() === wanted));
  const tasks = [...map.endpoints.values()].filter(
    (endpoint) => endpoint.networkId === networkId && endpoint.taskId !== "",
  );
  const service = [...map.services.values()].find(isCalled);
  if (service !== undefined) {
    const place = service.places.find((each) => each.networkId === networkId);
    if (place?.virtualAddress && name === wanted) return [[bare(place.virtualAddress)]];
    const active = tasks.filter((task) => task.serviceId === service.id && task.state === "ACTIVE");
    return [active.map(({ address }) => bare(address)).sort()];
  }
  const named = tasks.filter(({ taskId, taskName }) =>
    [taskName, `${taskName}.${taskId}`].some((own) => own.toLowerCase() === wanted),
  );
  return ["ACTIVE", "REACHABLE", "DRAINING"]
    .map((best) => named.filter(({ state }) => state === best).map(({ address }) => bare(address)))
    .filter((addresses) => addresses.length > 0)
    .slice(0, 1)
    .map((addresses) => addresses.sort());
}

function checkNames(map: EndpointMap): void {
  const names = new Names(map);
  const wanted = numbers(serviceCount).flatMap((service) =>
    [`web${service}`, `tasks.web${service}`, `www${service}`].concat(
      numbers(2).flatMap((slot) => [`web${service}.${slot}`, `web${service}.${slot}.t${slot}`]),
    ),
  );
  for (const { address, networkId, taskId, taskName } of map.endpoints.values()) {
    const asker = bare(address);
    const scope = names.scopeOf([asker]);
    if (taskId === "") {
      expect(names.find("web0", scope)).toBeUndefined();
      continue;
    }
    const network = map.networks.get(networkId);
    expect(names.findOwner(asker, scope)).toBe(network && `${taskName}.${taskId}.${network.name}`);
    const own = [...map.endpoints.values()].filter(
      (other) => other.taskId === taskId && map.networks.has(other.networkId),
    );
    const known = scope.networks.flatMap((each) => listKnownNames(map, each));
    for (const name of wanted) {
      const all = own.flatMap((other) => answersOn(map, other.networkId, name));
      const found = names.find(name, scope);
      // The kernel has to hold back these names while swarmd restarts.
      const isHeld = known.some((pattern) => `${name}.`.startsWith(pattern.toLowerCase()));
      if (found !== undefined) expect(isHeld).toBe(true);
      if (all.length === 0) expect(found).toBeUndefined();
      else expect(all).toContainEqual([...(found ?? ["nothing"])].sort());
    }
  }
}

test.each(seeds)("incremental names and plans equal a full recomputation (seed %d)", (seed) => {
  const prng = createPrng(seed);
  const map = new EndpointMap();
  const planner = new NetworkPlanner();
  for (let count = 0; count < 20; count += 1) {
    map.take(aMessage(prng));
    checkNames(map);
    const nodeId = prng() < 0.9 ? "n0" : "n1";
    const plans = planner.plan(map, nodeId);
    expect(plans).toEqual(planNetworks(map, nodeId));
    const again = planner.plan(map, nodeId);
    expect(again.every((plan, position) => plan === plans[position])).toBe(true);
  }
});
