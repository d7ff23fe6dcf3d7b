// Sequences in which a host is away at the wrong moment, or has only a part of the data. The worlds' oracles judge every step.
import { expect, test } from "vitest";
import { toBackupSequence } from "./backup-sequences.ts";
import { runSequence } from "./sequences.ts";

test("a stack's home is where the writer of a shared path can run, even while that host is down", async () => {
  const steps = ["shut-down h1", "wait 20", "deploy prod h1 pinned reader ./data:/a"];
  const { log } = await runSequence({ seed: 1, steps });
  expect(log.join("\n")).toMatch(/Relative bind mounts refer to \S+ on h1/);
});

test("a lost task does not return to a volume that a restore has given up", async () => {
  const steps = [
    "deploy staging h1 pause on-share sticky part:/a /var/lib/app:/b data:/data:ro",
    ...["wait 5", "backup run staging_db", "deploy prod h2 dump part:/a /var/lib/app:/b"],
    ...["backup run prod_db", "backup run -d prod_db", "wait 2"],
    "service update -d prod_db --volume spare-prod_db-{{.Task.Slot}}:/a",
    ...["repository up", "power-off h2", "wait 40", "backup restore prod_db --node h1", "wait 8"],
    ...["shut-down h1", "wait 18", "power-on h2", "wait 20", "volume ls --local"],
  ];
  const { log } = await runSequence(toBackupSequence(700_005, steps));
  expect(log.join("\n")).toMatch(/spare-prod_db-1 +h2 +discarded/);
});

test("a dump is not restored away from a directory that its replica needs", async () => {
  const deploy = "deploy staging h1 dump pair sticky ./shard:/a part:/c";
  const steps = [deploy, "backup run staging_db", "node drain h2", "backup restore staging_db"];
  const { log } = await runSequence(toBackupSequence(1, steps));
  expect(log.join("\n")).toMatch(
    /h3 lacks \/srv\/shop\/shard, which is not in.*its data is unchanged/s,
  );
});

test("a stack's home is where the writer of a shared path has its other data", async () => {
  const steps = [
    "deploy prod h2 reader /var/lib/app:/a",
    "wait 5",
    "deploy prod h2 reader ./data:/a /var/lib/app:/b",
    "wait 20",
  ];
  const { log } = await runSequence({ seed: 1, steps });
  expect(log.join("\n")).toMatch(/that node runs db, web/);
});
