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
