// Whenever the leader changes, a restore swaps each copy once, names its previous data, and only moves forward.

import { expect, test } from "vitest";
import { restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { repeatableActivationFeature } from "../../../packages/spec/src/local-data/index.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { scratchPrefix } from "../../../packages/swarmd/src/core/local-data/volume-request.ts";
import { changeRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { server } from "./directory-hosts.ts";
import { InterruptedRestore, sources } from "./interrupted-restore.ts";

/** The agent of release 0.5.0 cannot repeat an activation. */
class OlderHosts extends InterruptedRestore {
  override addNode(node) {
    const features = node.engineLabels["swarmkit.ts.features"].replace(
      repeatableActivationFeature,
      "",
    );
    return super.addNode({
      ...node,
      engineLabels: { ...node.engineLabels, "swarmkit.ts.features": features },
    });
  }
}

const undisturbed = await (await new InterruptedRestore().backUp()).restore(0);
const points = undisturbed.listPoints();
/** Every third of the points at which the plan is stored. */
const latePoints = points.slice(undisturbed.replacingAt).filter((it) => it % 3 === 0);

function expectForward(seen: readonly string[], order: readonly string[]): void {
  expect(seen).toEqual(seen.toSorted((left, right) => order.indexOf(left) - order.indexOf(right)));
}

/** Returns the sources whose previous data the notes name. */
async function expectDone(hosts: InterruptedRestore) {
  await hosts.expectRestored();
  expectForward(hosts.phases, ["waiting", "loading", "replacing", "done"]);
  for (const states of hosts.states.values()) expectForward(states, ["staged", "ready", "swapped"]);
  // A verification of the backup that follows the restore may have begun.
  const volumes = hosts.host.listVolumes().filter((it) => !it.startsWith(scratchPrefix));
  expect(volumes.filter((it) => it.includes(".incoming-"))).toEqual([]);
  return hosts.expectNotesTrue();
}

test("a restore has many points at which to interrupt it", () => {
  expect(points.length).toBeGreaterThan(40);
});

test.each(points)("a leader change at point %i leaves one swap for each copy", async (point) => {
  const hosts = await new InterruptedRestore().backUp();
  await hosts.restore(point);
  expect(await expectDone(hosts)).toEqual(sources);
  expect(sources.map((it) => hosts.listKept(it).length)).toEqual([1, 1, 1]);
});

test.each(latePoints)(
  "the first kept volumes are named if the node restarts too, at point %i",
  async (point) => {
    const hosts = await new InterruptedRestore().backUp();
    await hosts.restore(point, () => {
      hosts.changeLeader();
      hosts.host.restart();
    });
    // Only the swap that was under way can be in doubt.
    expect((await expectDone(hosts)).length).toBeGreaterThanOrEqual(2);
  },
);

test.each(latePoints)(
  "a node of 0.5.0 is not asked to repeat a swap after point %i",
  async (point) => {
    const hosts = await new OlderHosts().backUp();
    await hosts.restore(point);
    const named = await expectDone(hosts);
    expect(Math.max(...hosts.activations.values())).toBe(1);
    expect(named.length).toBeGreaterThanOrEqual(2);
  },
);

async function failAtSwap(when: "before" | "after", count: number): Promise<InterruptedRestore> {
  const hosts = await new InterruptedRestore().backUp();
  let left = count;
  hosts.host[when].activate = () =>
    --left === 0 && Promise.reject(new Error("the connection is lost"));
  hosts.requestRestore("shop_db");
  await hosts.work(() => hosts.restoreOf("shop_db").phase === "failed");
  return hosts;
}

test.each([
  ["before", 2],
  ["after", 2],
  ["after", 3],
])(
  "a restore that fails %s swap %i, and is repeated, names the first kept volumes",
  async (when, count) => {
    const hosts = await failAtSwap(when, count);
    for (const kept of sources.flatMap((it) => hosts.listKept(it)))
      expect(hosts.notes).toContain(kept);
    expect(await expectDone(await hosts.restore(0))).toEqual(sources.toSpliced(count - 1, 1));
  },
);

test("a repeated restore also names what the user has put back in between", async () => {
  const hosts = await failAtSwap("before", 2);
  hosts.host.remove(hosts.listKept("shop_a")[0]);
  hosts.host.write("shop_a", { file: "repaired" });
  await hosts.restore(0);
  const [kept] = hosts.listKept("shop_a");
  expect(hosts.host.read(kept)).toEqual({ file: "repaired" });
  expect(hosts.notes).toContain(`volume ${kept} has whatever a later attempt found in shop_a`);
});

test("the repetition of a restore that has failed under 0.5.0 names no wrong volume", async () => {
  const hosts = await failAtSwap("before", 2);
  hosts.swarm.write((tx) => succeed(changeRecord(tx, restoreRecords, "shop_db", { kept: [] })));
  expect(await expectDone(await hosts.restore(0))).toEqual([]);
});

test("a new leader finishes the restore that has stopped its service before it loads another", async () => {
  const hosts = await new InterruptedRestore().backUp();
  await hosts.ctl("service create -d --name a --volume other:/a --backup-method live web");
  await hosts.restore(undisturbed.replacingAt + 1, () => {
    hosts.requestRestore("a");
    hosts.repository.isStalled = true;
    hosts.changeLeader();
  });
  // The repository is stalled, so the other restore would never have made way.
  expect([hosts.restoreOf("shop_db").phase, hosts.restoreOf("a").phase]).toEqual([
    "done",
    "loading",
  ]);
});

test("a stack with a half-restored service is removed only after the user has given the restore up", async () => {
  const hosts = await failAtSwap("before", 2);
  await hosts.ctl("service create -d --name shop_aux --label com.docker.stack.namespace=shop web");
  expect(await hosts.ctl("stack rm -y shop", "", server, 1)).toContain("restore shop_db --cancel");
  expect(hosts.view.find("service", { by: "all" })).toHaveLength(2);
  await hosts.ctl("backup restore shop_db --cancel");
  await hosts.ctl("stack rm -y shop");
});
