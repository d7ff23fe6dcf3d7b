// Cron jobs whose schedule an earlier release has stored.
import { expect, test } from "vitest";
import { cronRecords } from "../../../packages/spec/src/releases/index.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { findRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { aService } from "../../../packages/swarmd/src/testing/builders.ts";
import { Swarm } from "./user-swarm.ts";

test.each([
  ["cron-zone", "0 9 * * *", "BST", /T03:00:00/],
  ["cron", "0 12 * * ? *", "UTC", /:12:00\./],
  ["cron", "0 0 30 2 */2", "UTC", /-02-\d\dT00:00/],
])("a stored --%s that is now invalid stays in force: %s in %s", async (flag, cron, zone, next) => {
  const swarm = new Swarm();
  const labels = { "swarmkit.ts.cron": cron, "swarmkit.ts.cron-zone": zone };
  const spec = { annotations: { name: "dump", labels }, replicated: { replicas: 0 } };
  swarm.swarm.write((tx) => succeed(tx.create("service", aService({ id: "dump-id", spec }))));
  swarm.advance(1000);
  const value = flag === "cron" ? cron : zone;
  const warning = `Warning: dump keeps its schedule, but --${flag} '${value}' is no longer accepted`;
  expect(await swarm.ctl("service update dump --image db:2")).toContain(warning);
  const listed = await swarm.ctl("job ls");
  expect(listed).toContain(`${cron} (${zone})`);
  expect(listed).toContain(warning);
  const nextAt = findRecord(swarm.view, cronRecords, "dump-id")?.nextAt ?? 0;
  expect(nextAt).toBeGreaterThan(swarm.swarm.now);
  expect(new Date(nextAt).toISOString()).toMatch(next);
  expect(
    await swarm.ctl("service update dump --cron @daily --cron-zone Europe/London"),
  ).not.toContain("Warning");
});
