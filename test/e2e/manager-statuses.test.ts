// Tests the manager statuses that are reported while one manager is down and after it returns.
import { expect, test } from "vitest";
import type { Node } from "../../packages/proto/gen/types.ts";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { startManagers } from "../lib/swarm/own-world.ts";

test("every manager reports a stopped follower or leader as DOWN and UNREACHABLE until it returns", async () => {
  const world = await startManagers(3, { heartbeatSeconds: 2 });
  const { local } = world;
  const [leader, follower, other] = await world.order();
  if (follower === undefined || other === undefined) throw new Error("there are three");

  /** Waits until every running manager reports these statuses, and checks them in `node ls`. */
  const show = async (expected: Readonly<Record<string, string>>): Promise<void> => {
    for (const asked of world.managers.filter(({ isRunning }) => isRunning)) {
      const caller = world.caller(asked);
      // Reachability is not in the store, so a watch would miss it.
      await world.swarm.until(`${asked.name} to report ${JSON.stringify(expected)}`, async () => {
        const end = await caller.call("ListNodes", {});
        const statuses = new Map(end.kind === "ok" ? end.value.nodes.map(toStatus) : []);
        return (
          Object.entries(expected).every(([name, status]) => statuses.get(name) === status) ||
          undefined
        );
      });
      const table = await local.mustCtlOn(asked, "node", "ls");
      expect(readStatuses(table, world.managers), `node ls on ${asked.name}`).toMatchObject(
        expected,
      );
    }
  };

  await other.stop();
  await show({
    [leader.name]: "READY LEADER",
    [follower.name]: "READY REACHABLE",
    [other.name]: "DOWN UNREACHABLE",
  });
  await world.restart(other);
  await show({
    [leader.name]: "READY LEADER",
    [follower.name]: "READY REACHABLE",
    [other.name]: "READY REACHABLE",
  });

  await leader.stop();
  await show({ [leader.name]: "DOWN UNREACHABLE" });
  await world.restart(leader);
  await show({ [leader.name]: "READY REACHABLE" });
});

function toStatus({ description, managerStatus, status }: Node): [string, string] {
  const role = managerStatus?.leader === true ? "LEADER" : managerStatus?.reachability;
  return [description?.hostname ?? "", `${status.state} ${role}`];
}

/** Columns are: id, name, membership, status, availability, manager status, executor. */
function readStatuses(table: string, managers: readonly LocalNode[]): Record<string, string> {
  const rows = table.split("\n").map((line) => line.trim().split(/\s+/));
  return Object.fromEntries(
    rows
      .filter(([, name]) => managers.some((manager) => manager.name === name))
      .map(([, name = "", , status = "", , managerStatus = ""]) => [
        name,
        `${status} ${managerStatus}`,
      ]),
  );
}
