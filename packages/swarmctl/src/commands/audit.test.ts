import type { ListAuditRequest } from "@swarmkit/proto/types";
import { expect, test } from "vitest";
import { runSwarmctl, transcribe } from "../testing/run-swarmctl.ts";
import { smallAudit } from "../testing/small-audit.ts";

const { entries, sources } = smallAudit;

test("a list that is incomplete says so, and fails if a manager's log is missing", async () => {
  const lost = { type: "lost", count: 7, timeMs: entries[1].timeMs, manager: "manager-1" };
  const down = { manager: "manager-2", problem: "connection refused" };
  // The second manager fails for the newest page only.
  const ListAudit = ({ untilMs }: ListAuditRequest) =>
    untilMs === 0
      ? { entries: [lost, ...entries.slice(1)], hasMore: true, sources: [...sources, down] }
      : { entries: entries.slice(0, 1), sources: [...sources, { manager: down.manager }] };
  const lines = [
    "audit",
    "audit --tail 1 --format {{.User}}:{{.Result}}",
    "audit --type changes",
    "audit --kind secrets",
    "audit --since 1h --until 2h",
  ];
  await expect(await transcribe(lines, { handlers: { ListAudit } })).toMatchFileSnapshot(
    "../../testdata/audit.txt",
  );
});

test("the manager gets the filters", async () => {
  const line = "audit --since 1000 --until 2000 --user a,b --stack shop --type exec --kind task";
  const { calls } = await runSwarmctl(line, { handlers: { ListAudit: () => ({}) } });
  expect(calls.map(({ request }) => request)).toMatchObject([
    {
      sinceMs: 1e6,
      untilMs: 2e6,
      users: ["a", "b"],
      stacks: ["shop"],
      types: ["exec"],
      kinds: ["task"],
    },
  ]);
});
