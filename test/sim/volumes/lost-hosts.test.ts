// Sequences in which a host is away at the wrong moment, or has only a part of the data. The worlds' oracles judge every step.
import { expect, test } from "vitest";
import { toBackupSequence } from "./backup-sequences.ts";
import { create, runSequence } from "./sequences.ts";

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

test("a choice outlasts an import that the chosen node finishes before it has written that choice", async () => {
  const steps = [
    `${create} app --sticky-volumes --volume data:/a --volume logs:/b box`,
    ...["wait 3", "shut-down h1", "volume choose logs --node h3 --force"],
    ...["volume import logs /shop/a.tar --node h3", "power-on h1", "wait 20", "volume ls --local"],
  ];
  const { log } = await runSequence({ seed: 920_477, steps });
  expect(log.join("\n")).toMatch(/logs +h1 +discarded/);
});

test("a backup reads a directory where it was last used, though the replica's other one is elsewhere", async () => {
  const deploy = "deploy prod h3 live pair /var/lib/shard:/a ./shard:/b";
  const steps = [
    ...["deploy staging h2 live pair sticky /var/lib/shard:/a /mnt/share/files:/b", "wait 5"],
    ...[deploy, "backup run prod_db", "service update -d prod_db --volume spare-{{.Task.Slot}}:/a"],
    ...["power-off h3", "wait 40", "backup restore prod_db", deploy],
    ...["power-on h3", "wait 20", "backup run prod_db --force"],
  ];
  const { log } = await runSequence(toBackupSequence(920_083, steps));
  expect(log.join("\n")).toMatch(/Saved prod_db.*Saved prod_db/s);
});

test("a dump is loaded into the staging volume under both spellings of a volume", async () => {
  const mounts = "--volume part-{{.Task.Slot}}:/a --volume part-1:/b";
  const steps = [
    `${create} app ${mounts} --backup-command dump --restore-command load box`,
    ...["wait 3", "backup run app", "lose-response h1", "backup restore app", "backup restore app"],
  ];
  const { log } = await runSequence(toBackupSequence(1, steps));
  expect(log.join("\n")).toMatch(/app: volume part-1 is on h1.*1\/1 tasks running/s);
});

test("a replica stays with its own directory when it mounts a share that it once had elsewhere", async () => {
  const deploy = (mounts) => `deploy staging h2 pair sticky ${mounts}`;
  const steps = [
    ...[`${create} web --sticky-volumes --volume logs:/a:ro --volume part-1:/b box`, "wait 3"],
    ...[deploy("/mnt/share/files:/a"), "wait 3", "stack rm staging", "power-off h3", "wait 20"],
    ...[deploy("./shard:/a"), deploy("/mnt/share/files:/a /var/lib/shard:/b ./shard:/c")],
    ...["provide h3 /srv/shop/shard", "power-on h3", "wait 20", "service ps staging_db"],
  ];
  const { log } = await runSequence({ seed: 930_179, steps });
  expect(log.at(log.indexOf("$ service ps staging_db") + 1)).not.toMatch(/RUNNING.* h3/);
});

test("a new service does not start apart from a volume that is being restored on a lost host", async () => {
  const steps = [
    ...[`${create} app --volume data:/a --backup-method live box`, "backup run -d app", "wait 4"],
    ...["backup restore app --node h1 -d", "await activation", "leave h1"],
    `${create} db --sticky-volumes --volume logs:/a box`,
    ...[`${create} web --volume data:/a --volume logs:/b box`, "rejoin h1", "wait 20"],
  ];
  const { log } = await runSequence(toBackupSequence(970_049, steps));
  expect(log.join("\n")).toMatch(/^data current$/m);
});

test("a restore to another host stops no reader of the same path on a third one", async () => {
  const steps = [
    "deploy staging h2 dump reader sticky ./data:/a /var/lib/app:/app:ro",
    "deploy prod h3 pause on-share sticky /var/lib/app:/a",
    ...["wait 5", "backup run prod_db", "wait 20", "backup restore prod_db --node h3"],
  ];
  const { log } = await runSequence(toBackupSequence(1_000_083, steps));
  expect(log.join("\n")).toContain("volume /var/lib/app is on h3");
});
