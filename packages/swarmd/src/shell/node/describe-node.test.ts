import { getCodec } from "@swarmkit/proto";
import { featureTable, listFeatures, negotiatedFeatureTable } from "@swarmkit/spec/features";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { expect, test } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { version } from "../base/version.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import { FakeExecutor } from "../worker/executor/fake.ts";
import { describeNode } from "./describe-node.ts";
import { parseFlags } from "./flags.ts";

async function describeAlpha() {
  const command = parseFlags(["--hostname", "alpha"]);
  if (command.kind !== "run") throw new Error("no flags");
  const identity = new SwarmAuthority().issue("swarm-worker");
  const executor = new FakeExecutor({ clock: new ManualClock(), hostname: "host" });
  const described = await executor.describe();
  const engine = { engineVersion: "26.1.5", labels: { rack: "r1" }, plugins: [] };
  executor.describe = async () => ({ ...described, engine });
  return await describeNode(executor, { identity, flags: command.flags });
}

test("a node reports its swarmd version along with the engine's labels", async () => {
  const description = await describeAlpha();
  expect(description).toMatchObject({ hostname: "alpha", engine: { labels: { rack: "r1" } } });
  expect(swarmdVersionOf(getCodec("Node").create({ description }))).toBe(version);
});

test("every feature in the features label has a row in exactly one table", async () => {
  const reported = listFeatures({ description: await describeAlpha() });
  const rows = [featureTable, negotiatedFeatureTable].flatMap(Object.keys);
  expect(reported.toSorted()).toEqual(rows.toSorted());
});
