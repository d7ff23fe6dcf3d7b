import { afterAll, beforeAll, beforeEach, expect, test } from "vitest";
import {
  aCarriedNetwork,
  aCarriedService,
  aMapOf,
  aNodePlace,
  aTaskPlace,
  planNetworks,
} from "../../../testing/endpoint-world.ts";
import type { WantedNetworks } from "./kernel-networks.ts";
import { FakeHost } from "./testing/fake-host.ts";

const refuse = "echo refused >&2; exit 1";
const nothing: WantedNetworks = {
  plans: [],
  mesh: undefined,
  encryption: undefined,
  ipsec: undefined,
  drainingTaskIds: [],
};

let host: FakeHost;

beforeAll(() => {
  host = new FakeHost();
});
beforeEach(async () => {
  host.behave({});
  expect(await host.reconcile(nothing)).toMatchObject({ isDone: true });
});
afterAll(() => host.close());

/** A network with a service whose task runs on another node. */
function aPlan(name: string, { address = "10.0.1.5/24", isEncrypted = false } = {}) {
  const map = aMapOf({
    networks: [aCarriedNetwork()],
    services: [aCarriedService()],
    endpoints: [
      aNodePlace("here", "10.0.1.2/24", "192.0.2.1"),
      aNodePlace("there", "10.0.1.3/24", "192.0.2.2"),
      aTaskPlace({ taskId: "t1", nodeId: "there", nodeAddress: "192.0.2.2", address }),
    ],
  });
  const namespace = host.addNamespace(name);
  return planNetworks(map, "here").map((plan) => ({
    ...plan,
    id: name,
    name,
    namespace,
    isEncrypted,
  }));
}

/** Fails the call for one round, and checks that the retry repeats it. Returns the failed round. */
async function failOnce(wanted: WantedNetworks, call: string, how = refuse) {
  host.behave({ [call]: how });
  const failed = await host.reconcile(wanted);
  expect(failed.isDone).toBe(false);
  host.behave({});
  const ready = wanted.plans.map(({ name }) => name);
  expect(await host.reconcile()).toEqual({ isDone: true, ready, failures: {}, problems: [] });
  expect(host.calls()).toMatch(new RegExp(`^${call.replaceAll("*", ".*")}`, "m"));
  return failed;
}

test.each([
  ["fails", "ip *type vxlan", refuse, "ip: refused"],
  ["is missing", "sysctl", 'exec "not-installed"', "not found"],
  ["prints garbage", "bridge *fdb show", "echo garbage", "JSON"],
  ["is killed in a batch that tolerates errors", "bridge *-force", "kill -9 $$", "bridge: "],
])("a network is not ready until a retry succeeds, if a tool %s", async (_, call, how, reason) => {
  expect(await failOnce({ ...nothing, plans: aPlan("back") }, call, how)).toMatchObject({
    ready: [],
    failures: { back: expect.stringContaining(reason) },
  });
});

test("a network stays ready if an update fails, and the retry applies the update", async () => {
  await host.reconcile({ ...nothing, plans: aPlan("back") });
  const plans = aPlan("back", { address: "10.0.1.6/24" });
  expect(await failOnce({ ...nothing, plans }, "nft *10.0.1.6")).toMatchObject({ ready: ["back"] });
});

test("sender rules that could not be updated are reported and retried", async () => {
  const failed = await failOnce({ ...nothing, plans: aPlan("back") }, "nft *swarmkit-senders");
  expect(failed).toMatchObject({ ready: ["back"], problems: [expect.stringContaining("refused")] });
});

test("a network that keeps failing is reported, and does not block the others", async () => {
  host.behave({ "ip -netns */broken ": refuse });
  await host.reconcile({ ...nothing, plans: [...aPlan("broken"), ...aPlan("back")] });
  expect(await host.reconcile()).toMatchObject({
    ready: ["back"],
    problems: ["cannot configure network broken: ip: refused"],
  });
});

const peers = [{ publicKey: "peer", host: "192.0.2.2", endpoint: "192.0.2.2" }];
const wireGuard = {
  encryption: { host: "192.0.2.1", tunnelAddress: "246.0.0.1", mtu: 1420, peers },
};
const ipsec = { ipsec: { host: "192.0.2.1", others: ["192.0.2.2"], port: 4789, vxlanIds: [4097] } };

test.each([
  ["wg syncconf", wireGuard],
  ["ip *xfrm state add", ipsec],
])("an encrypted network is not set up while `%s` fails", async (call, encryption) => {
  const plans = aPlan("secret", { isEncrypted: true });
  expect(await failOnce({ ...nothing, ...encryption, plans }, call)).toMatchObject({ ready: [] });
});

test("a network that cannot become encrypted loses its plaintext tunnel", async () => {
  const link = { ifname: "vx4097", flags: [], linkinfo: { info_data: { port: 4790 } } };
  host.behave({ "wg syncconf": refuse, "ip *-details link": `echo '${JSON.stringify([link])}'` });
  await host.reconcile({ ...nothing, ...wireGuard, plans: aPlan("secret", { isEncrypted: true }) });
  expect(host.calls()).toContain("link del vx4097");
});

test.each([
  ["nft *table ip swarmkit-mesh", "ingress"],
  ["ip -json rule show", "host rules"],
])("the routing mesh is retried after `%s` fails", async (call, part) => {
  const mesh = { networkId: "front", ports: [], sourceIp: undefined };
  const { failures } = await failOnce({ ...nothing, mesh, plans: aPlan("front") }, call);
  expect(Object.keys(failures)).toEqual([part]);
});

test("a firewall that refuses changes is reported, and does not block the routing mesh", async () => {
  host.behave({ "iptables -w -S FORWARD": "echo -P FORWARD DROP", "iptables-restore": refuse });
  const mesh = { networkId: "front", ports: [], sourceIp: undefined };
  expect(await host.reconcile({ ...nothing, mesh, plans: aPlan("front") })).toMatchObject({
    isDone: true,
    problems: [expect.stringContaining("iptables-restore: refused")],
  });
});
