import { getCodec } from "@swarmkit/proto";
import { floatingIpPolicy } from "@swarmkit/spec/floating-ip";
import { reportedLabels } from "@swarmkit/spec/labels";
import { readPolicy, withPolicy } from "@swarmkit/spec/policies";
import { expect, test } from "vitest";
import type { Handlers } from "../../testing/fake-client.ts";
import { fakeCluster } from "../../testing/fake-cluster.ts";
import { runSwarmctl } from "../../testing/run-swarmctl.ts";

const address = "192.0.2.100";
const other = "192.0.2.99";

test.each([
  { before: other, role: "holder", exitCode: 0, after: address },
  { before: other, role: "elected", exitCode: 1, after: other },
  { before: address, role: "holder", exitCode: 0, after: address },
  { before: address, role: "none", exitCode: 1, after: address },
])("--floating-ip succeeds only with a holder: %j", async ({ after, before, exitCode, role }) => {
  const empty = getCodec("ClusterSpec").create({ annotations: { name: "default" } });
  let spec = withPolicy(empty, floatingIpPolicy, before);
  const labels = { [reportedLabels.floatingIp]: JSON.stringify({ address, role }) };
  const handlers: Handlers = {
    ...fakeCluster({ clusters: [{ id: "id", spec }] }),
    ListNodes: () => ({ nodes: [{ id: "one", description: { engine: { labels } } }] }),
    UpdateCluster: (request) => {
      spec = request.spec ?? spec;
      return { cluster: { id: "id", spec } };
    },
    async *watch() {
      yield {};
      await new Promise(() => undefined);
    },
  };
  const run = await runSwarmctl(`cluster update --floating-ip ${address}`, { handlers });
  expect(run.stderr).toContain("Waiting for a node");
  expect(run.exitCode, run.stderr).toBe(exitCode);
  expect(readPolicy(floatingIpPolicy, spec)).toBe(after);
});

test.each([
  { before: other, wanted: "none" },
  { before: "", wanted: "none" },
  { before: other, wanted: address },
  { before: address, wanted: address },
])("only candidates that do not confirm a release are named: %j", async ({ before, wanted }) => {
  const empty = getCodec("ClusterSpec").create({ annotations: { name: "default" } });
  const spec = withPolicy(empty, floatingIpPolicy, before);
  const toNode = (id: string, report: object | undefined, index = 1) => {
    const labels = report ? { [reportedLabels.floatingIp]: JSON.stringify(report) } : {};
    return { id, meta: { version: { index } }, description: { hostname: id, engine: { labels } } };
  };
  const old = { address: other, source: "192.0.2.1", role: "standby" };
  const confirmed = wanted === "none" ? undefined : { ...old, address, role: "holder" };
  const nodes = [
    toNode("slow", old),
    toNode("silent", old),
    toNode("spare", { ...old, address: "" }),
    toNode("remote", { ...old, source: "" }),
  ];
  const handlers: Handlers = {
    ...fakeCluster({ clusters: [{ id: "id", spec }] }),
    ListNodes: () => ({ nodes }),
    UpdateCluster: (request) => ({ cluster: { id: "id", spec: request.spec ?? spec } }),
    async *watch() {
      yield {};
      const node = toNode("slow", confirmed, 2);
      yield { events: [{ action: "WATCH_ACTION_UPDATE", object: { node } }] };
      await new Promise(() => undefined);
    },
  };
  const run = await runSwarmctl(`cluster update --floating-ip ${wanted}`, { handlers });
  expect(run.stderr).toContain(`Warning: silent did not confirm the release of ${other}`);
  expect(run.exitCode).toBe(0);
});
