import { getCodec } from "@swarmkit/proto";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { expect, test } from "vitest";
import { ManualClock } from "../../testing/manual-clock.ts";
import { version } from "../base/version.ts";
import { SwarmAuthority } from "../tls/testing/swarm-authority.ts";
import { FakeExecutor } from "../worker/executor/fake.ts";
import { ExecutorError } from "../worker/executor/port.ts";
import { describeNode, withEngineState } from "./describe-node.ts";
import { parseFlags } from "./flags.ts";

test("a node reports its swarmd version along with the engine's labels", async () => {
  const command = parseFlags(["--hostname", "alpha"]);
  if (command.kind !== "run") throw new Error("no flags");
  const identity = new SwarmAuthority().issue("swarm-worker");
  const executor = new FakeExecutor({ clock: new ManualClock(), hostname: "host" });
  const described = await executor.describe();
  const engine = { engineVersion: "26.1.5", labels: { rack: "r1" }, plugins: [] };
  executor.describe = async () => ({ ...described, engine });
  const description = await describeNode(executor, { identity, flags: command.flags });
  expect(description).toMatchObject({ hostname: "alpha", engine: { labels: { rack: "r1" } } });
  expect(swarmdVersionOf(getCodec("Node").create({ description }))).toBe(version);
});

test("a node reports that its engine is down until the engine responds again", async () => {
  const description = getCodec("NodeDescription").create({ engine: { labels: { rack: "r1" } } });
  const down = new ExecutorError("unavailable", "no engine");
  const errors = [down, undefined, down, new Error("other")];
  const describe = withEngineState(async () => {
    const error = errors.shift();
    if (error) throw error;
    return description;
  });
  await expect(describe()).rejects.toBe(down);
  await describe();
  expect((await describe()).engine?.labels).toEqual({
    rack: "r1",
    "swarmkit.ts.engine-down": "true",
  });
  await expect(describe()).rejects.toThrow("other");
  expect(await describe()).toBe(description);
});
