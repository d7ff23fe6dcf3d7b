// A worker in the test's process that runs nothing, but reports an engine with overlay networks. A deployer's stack
// needs them, so it cannot run on a swarmd with `--executor fake`.
import { onTestFinished } from "vitest";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { systemClock as clock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { joinSwarm } from "../../../packages/swarmd/src/shell/identity/join/join.ts";
import { JoinAddresses } from "../../../packages/swarmd/src/shell/identity/join/join-addresses.ts";
import { toNodeIdentity } from "../../../packages/swarmd/src/shell/identity/node-identity.ts";
import { describeNode } from "../../../packages/swarmd/src/shell/node/describe-node.ts";
import { parseFlags } from "../../../packages/swarmd/src/shell/node/flags.ts";
import { connectDispatcher } from "../../../packages/swarmd/src/shell/node/manager-calls.ts";
import { Agent } from "../../../packages/swarmd/src/shell/worker/agent/agent.ts";
import { FakeExecutor } from "../../../packages/swarmd/src/shell/worker/executor/fake.ts";
import type { ExecutorDescription } from "../../../packages/swarmd/src/shell/worker/executor/port.ts";
import type { LocalSwarm } from "../../../scripts/lib/swarm/local-swarm.ts";

const hostname = "overlay-worker";

class OverlayExecutor extends FakeExecutor {
  override async describe(): Promise<ExecutorDescription> {
    const plugins = [{ type: "Network", name: "overlay" }];
    return {
      ...(await super.describe()),
      engine: { engineVersion: "28.5.2", labels: {}, plugins },
    };
  }
}

/** The worker stops when the current test finishes. */
export async function startOverlayWorker(swarm: LocalSwarm): Promise<void> {
  const address = swarm.managerAddress;
  const token = await swarm.joinToken("worker");
  const managers = new JoinAddresses([address]);
  const files = await joinSwarm({ managers, token, mustBeManager: false });
  const identity = toNodeIdentity(files, "the manager's response");
  const command = parseFlags(["--hostname", hostname]);
  if (command.kind !== "run") throw new Error("the flags do not run a node");
  const executor = new OverlayExecutor({ clock, hostname });
  const agent = new Agent({
    executor,
    journal: { load: async () => [], put: () => {}, delete: () => {}, flush: async () => {} },
    connect: () => connectDispatcher({ kind: "remote", address }, identity),
    describe: () => describeNode(executor, { identity, flags: command.flags }),
    clock,
    prng: createPrng(1),
    log: silentLogger,
  });
  await agent.start();
  onTestFinished(() => agent.stop());
  await swarm.api.until(hostname, ({ nodes }) =>
    nodes.find(({ description }) => description?.hostname === hostname),
  );
}
