import { expect, test } from "vitest";
import type { NetworkPlan } from "../../../core/network/network-plan.ts";
import { ManualClock } from "../../../testing/manual-clock.ts";
import type { EndpointSource } from "../executor/port.ts";
import { AttachedContainers } from "./attached-containers.ts";
import { ContainerPorts } from "./container-ports.ts";

const plan: NetworkPlan = {
  id: "backid",
  name: "back",
  namespace: "sk-backid",
  isIngress: false,
  isInternal: false,
  isEncrypted: false,
  hasVersion4: true,
  isAttachable: false,
  version6Address: undefined,
  mtu: 1450,
  address: "10.0.1.2/24",
  subnets: ["10.0.1.0/24", "10.0.2.0/24"],
  mac: "02:42:0a:00:01:02",
  tunnels: [],
  neighbors: [],
  peers: [],
  balancers: [],
  localAddresses: ["10.0.1.7"],
};

function open(first: readonly NetworkPlan[]) {
  const clock = new ManualClock();
  let plans = first;
  let round = Promise.withResolvers<void>();
  const networks = { find: () => undefined, nextRound: () => round.promise };
  const learn = (news: readonly NetworkPlan[]): void => {
    plans = news;
    round.resolve();
    round = Promise.withResolvers();
  };
  const engine = { readContainerNames: async () => undefined };
  const attached = new AttachedContainers({ clock, engine, signal: new AbortController().signal });
  return {
    attached,
    clock,
    learn,
    ports: new ContainerPorts({
      left: () => undefined,
      isMet: () => !first[0]?.isAttachable,
      attached,
      dns: {
        addressOf: () => undefined,
        join: async () => undefined,
        leave: async () => undefined,
      },
      clock,
      networks,
      plans: () => plans,
    }),
  };
}

test("a task's container gets its endpoint, even if the manager announces it slightly later", async () => {
  const { learn, ports } = open([plan]);
  expect(await ports.create("one", "10.0.1.7/24")).toEqual({ mac: "02:42:0a:00:01:07" });
  const later = ports.create("two", "10.0.1.8/24");
  learn([{ ...plan, localAddresses: ["10.0.1.7", "10.0.1.8"] }]);
  expect(await later).toEqual({ mac: "02:42:0a:00:01:08" });
});

test("a task can be in another subnet than its node", async () => {
  const { ports } = open([{ ...plan, localAddresses: ["10.0.2.7"] }]);
  expect(await ports.create("one", "10.0.2.7/24")).toEqual({ mac: "02:42:0a:00:02:07" });
});

test("a manually started container is rejected, because its address may be in use", async () => {
  const { clock, ports } = open([plan]);
  const refused = expect(ports.create("one", "10.0.1.3/24")).rejects.toThrow(
    "network back is not attachable, and 10.0.1.3 does not belong to a task on this node: run the container as a service",
  );
  clock.advance(5000);
  await refused;
});

test("an interface is needed however slowly its container starts, until it is abandoned", async () => {
  const { clock, learn, ports } = open([plan]);
  const needed = (): readonly string[] => ["skone", "sktwo"].filter((name) => ports.isNeeded(name));
  await ports.create("one", "10.0.1.7/24");
  clock.advance(600_000);
  expect(needed()).toEqual(["skone"]);
  await ports.create("two", "10.0.1.7/24");
  expect(needed()).toEqual(["sktwo"]);
  learn([{ ...plan, localAddresses: [] }]);
  expect(needed()).toEqual([]);
});

test("a standalone container is refused while no manager is reachable", async () => {
  const { ports } = open([{ ...plan, isAttachable: true }]);
  await expect(ports.create("one", "10.0.1.3/24")).rejects.toThrow("no manager is reachable");
});

test("a standalone container whose address is taken releases its attachment", async () => {
  const { attached, clock, ports } = open([{ ...plan, isAttachable: true }]);
  const released: string[] = [];
  const source: Partial<EndpointSource> = {
    attachNetwork: async () => ({ attachmentId: "attachment" }),
    detachNetwork: async ({ attachmentId }) => {
      released.push(attachmentId);
      throw new Error("no leader");
    },
  };
  attached.follow(source as EndpointSource);
  const refused = expect(ports.create("one", "10.0.1.3/24")).rejects.toThrow("already allocated");
  clock.advance(await clock.untilTimer());
  await refused;
  expect(released).toEqual(["attachment"]);
});
