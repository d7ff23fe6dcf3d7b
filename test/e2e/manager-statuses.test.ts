// Tests the manager statuses that are reported while one manager is down and after it returns.
import { expect, test } from "vitest";
import type { LocalNode } from "../../scripts/lib/swarm/local-swarm.ts";
import { startManagers } from "../lib/swarm/own-world.ts";

test("every manager shows which of them are there, whoever leads", async () => {
  const world = await startManagers(3, { heartbeatSeconds: 2 });
  const { local } = world;
  const [leader, follower, other] = await world.order();
  if (follower === undefined || other === undefined) throw new Error("there are three");

  /** Waits until `node ls` shows this by every socket; each node's status, and what it is among managers. */
  const show = async (expected: Readonly<Record<string, string>>): Promise<void> => {
    for (const asked of world.managers.filter(({ isRunning }) => isRunning)) {
      let last: Record<string, string> = {};
      const check = async (): Promise<true | undefined> => {
        last = readStatuses((await local.ctlOn(asked, "node", "ls")).stdout, world.managers);
        return (
          Object.entries(expected).every(([name, status]) => last[name] === status) || undefined
        );
      };
      // Ignore a timeout, because the comparison below shows the difference.
      await world.swarm.until(`${asked.name} to know them`, check, 60_000).catch(() => undefined);
      expect(last, `what ${asked.name} shows`).toMatchObject(expected);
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
