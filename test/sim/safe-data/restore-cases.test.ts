// Sequences about backups and old copies that the generator has found, reduced to their essential steps.
import { expect, test } from "vitest";
import { currentOn } from "../../../packages/spec/src/local-data/read-model/volume-index.ts";
import { isHeld } from "../../../packages/spec/src/local-data/task-moves.ts";
import { Scenario } from "./scenario.ts";
import { runSequence } from "./sequences.ts";

test.each([
  [
    "a backup has an image's volume whose scratch mark has been removed again",
    "safe; file accept web /a=anonymous image=store; grpc web roles=/b=scratch; file no web image=store; backup web; restore script web last",
    { saved: 1, restored: 1 },
  ],
  [
    "unmounted data is listed although another host's copy is in use",
    "safe; file accept db /a=/srv/photos; file accept web /a=own host=h3; flags accept web /b=/srv/photos; file accept web /b=none",
    { reverted: 0, accepted: 2 },
  ],
  [
    "a reader that was moved without its data starts again on the target",
    "files h3 /srv/files/sub; file accept db /a=/srv/files/sub image=store; safe; file accept db /a=own; file yes db /c=/srv/files/sub:ro; ctl yes service move shop_db.1 h3 --no-copy",
    { reverted: 1 },
  ],
  [
    "a reader that its constraints keep away does not hide an old copy",
    "safe; file accept db /a=./data host=h2; flags accept solo /a=./data roles=/a=shared host=h3; flags no solo /b=spare:ro; file accept db /b=spare; flags yes db rollback",
    { accepted: 3 },
  ],
  [
    "an old copy returns to the service that has had it",
    "file accept db /a=own image=store host=h2; file yes web /a=/srv/files/sub; safe; file accept web host=h3; docker db /c=spare; new-leader; file accept web /a=spare; docker db rollback",
    { reverted: 1 },
  ],
  [
    "two replicas' dumps do not go onto one share without --force",
    "safe; file accept db /a=anonymous /b=anonymous method=dump replicas=2; backup db; flags accept db /a=/mnt/share/files; restore yes db first",
    { saved: 1, restored: 0 },
  ],
  [
    "a dump does not displace the archive of a volume that has had another path",
    "safe; file accept db /c=part method=dump; flags accept db /a=own; wait 6; backup db; file accept db /c=none /a=part; grpc db /b=own; restore accept db first",
    { saved: 1, restored: 0 },
  ],
  [
    "two paths' archives do not go into one volume without --force",
    "safe; file accept db /a=/srv/photos /b=own method=dump; backup db; flags accept db /a=own; restore yes db last",
    { saved: 1, restored: 0 },
  ],
  [
    "the advice for a directory that a restore has displaced starts the replica",
    "safe; file accept db /a=/srv/files/sub /b=own method=dump; backup db; file accept db /a=/srv/files; restore accept db first; file yes db rollback",
    { restored: 1 },
  ],
  [
    "a rejoined host's directory is an old copy although another host has a reader",
    "safe; file accept db /b=./media; flags accept solo /a=./media:ro host=h2; file accept db /b=anonymous; wait 6; rejoin h1",
    { accepted: 2 },
  ],
  [
    "an old copy that had two paths returns to the one that still has a mount",
    "safe; file accept web /a=/srv/files/sub host=h1; file yes web /b=/srv/files/sub; flags accept web /a=none /b=/mnt/share/files",
    { reverted: 1 },
  ],
  [
    "a new leader keeps the path at which data was last mounted",
    "safe; file accept db /a=own image=store; flags script db version=2; flags accept db /a=none /b=own; flags yes db /b=/mnt/share/files; new-leader; wait 10",
    { reverted: 1 },
  ],
  [
    "an archive does not overwrite a part of another one's directory",
    "safe; files h1 /srv/files/sub; file accept db /a=own /c=/srv/files image=store method=dump; wait 4; backup db; flags yes db /b=/srv/files/sub; restore accept db last",
    { restored: 1 },
  ],
  [
    "an old copy returns to the replica that runs, and not to an idle slot",
    "file accept db /a=anonymous; flags yes db replicas=2; safe; file accept db /b=own; file accept db /b=part; wait 6",
    { reverted: 1 },
  ],
  [
    "a dump stays restorable after the service has gained a mount",
    "safe; file accept db /a=own /c=./media method=dump; backup db; flags yes db /b=anonymous; wait 6; restore accept db first",
    { restored: 1 },
  ],
  [
    "two replicas' archives do not go into one directory without --force",
    "safe; file accept web /a=anonymous /c=own replicas=2; backup web; flags yes web /a=./media; restore yes web first",
    { saved: 1, restored: 0 },
  ],
  [
    "a restore does not give a replica an empty directory in place of another service's",
    "safe; file accept db /a=./media; flags accept solo /a=/srv/files/sub; backup solo; flags accept solo /c=./media; restore accept solo first",
    { saved: 1, restored: 0 },
  ],
  [
    "a restore does not move a replica onto another service's separate directory",
    "file accept db /a=/srv/photos /c=own; flags accept solo /a=/srv/photos /c=spare replicas=2; safe; backup solo; ctl accept node drain h3; restore accept solo first",
    { saved: 1, restored: 0 },
  ],
  [
    "a reader on another host does not hide an old copy",
    "file accept db /a=own host=h1; file accept web /a=/srv/files:ro host=h3; safe; file accept db /a=/srv/files; file accept db /a=own",
    { reverted: 1 },
  ],
  [
    "an old copy of two services returns to the one that is left",
    "file accept db /a=./media image=store; file accept web /a=./media; file no db replicas=0; safe; file accept web /a=own; file yes db remove",
    { reverted: 1 },
  ],
  [
    "two replicas' dumps of one database are loaded once",
    "safe; file accept db /a=own image=store method=dump replicas=2; backup db; restore script db first",
    { restored: 1 },
  ],
  [
    "two replicas' dumps do not go into one volume without --force",
    "safe; file accept db /a=part method=dump replicas=2 host=h1; backup db; file accept db /a=own; wait 6; restore yes db first",
    { saved: 1, restored: 0 },
  ],
  [
    "a replica that mounts a volume again gets its own copy",
    "file accept db /a=own replicas=2; safe; flags accept db /a=anonymous; wait 6; ctl yes service move shop_db.1 h2; file accept db replicas=1",
    { reverted: 1 },
  ],
  [
    "two replicas' dumps do not go into one share without --force",
    "safe; file accept db /a=part method=dump replicas=2; backup db; file accept db /a=/mnt/share/files roles=/a=shared; wait 6; restore yes db first",
    { saved: 1, restored: 0 },
  ],
  [
    "an old copy returns to a directory that is only read",
    "file accept db /a=own /c=/srv/photos:ro; safe; flags accept db /c=none /a=/srv/photos; wait 12; undo; deploy yes",
    { reverted: 2 },
  ],
  [
    "data that was last only read becomes an old copy",
    "safe; file accept db /a=/srv/files; file accept db /a=/srv/files:ro; file accept db /a=own",
    { accepted: 1 },
  ],
  [
    "an image's volume that starts empty on another host leaves an old copy",
    "safe; file accept db /b=anonymous image=store host=h2; file accept db /b=none host=h1; wait 6",
    { accepted: 1 },
  ],
  [
    "an old copy of two services returns to the one that has a mount in its place",
    "safe; file accept web /a=spare; file accept db /a=anonymous /c=own; flags accept web /a=own; wait 6; crash db; wait 4; file accept db remove; wait 6",
    { reverted: 1 },
  ],
  [
    "an old copy returns to a volume that is also mounted at another path",
    "safe; file accept db /a=own /b=spare; file accept db /b=own; wait 6",
    { reverted: 1 },
  ],
  [
    "another stack's former use does not hide the directory that a move has left",
    "safe; file accept db /a=/srv/files roles=/a=scratch; flags accept solo /a=/srv/files; file accept db /a=none; ctl accept service move solo.1 h3 --no-copy",
    { reverted: 1 },
  ],
  [
    "an old copy returns to the service that has had it last",
    "safe; file accept db /a=/srv/files; file accept web /a=/srv/files; file accept db /a=own; file accept db replicas=0; file accept web /a=spare; wait 6",
    { reverted: 1 },
  ],
  [
    "an old copy stays one while its name is scratch space on another node",
    "safe; file accept db /a=own host=h1; file accept db /a=none; file accept db /a=own roles=/a=scratch host=h2; wait 6",
    { started: 3 },
  ],
  [
    "a restore fills a directory although the service no longer has a backup method",
    "safe; file accept db /a=own image=store host=h1; backup db; file accept db /a=none; docker db /a=/srv/photos; wait 6; restore accept db last",
    { restored: 1 },
  ],
  [
    "an unused copy does not draw its former writer away from the data",
    "safe; file accept web /c=own; wait 6; power-off h1; wait 45; power-on h1; file accept db /a=own; wait 6; backup db; restore yes db last; file accept web /c=none /a=anonymous; wait 6; file accept web /b=own:ro; wait 6",
    { restored: 1, started: 9 },
  ],
  [
    "a reader follows a writer that has moved without its directory",
    "safe; file accept web /a=/srv/files:ro; flags yes solo /a=/srv/files; wait 18; ctl yes service move solo.1 h3 --no-copy; wait 6; crash web; wait 6",
    { reverted: 1 },
  ],
  [
    "a move without a copy stands although its target fails",
    "wait 1; safe; file accept db /a=anonymous image=store; after 1 power-off h2; ctl accept service move shop_db.1 h2 --no-copy",
    { reverted: 1 },
  ],
  [
    "a directory that returns to a reader's path is no old copy",
    "safe; file accept db /a=/srv/photos; wait 6; file yes db /a=own; wait 6; docker db /b=/srv/photos:ro; wait 6; exchange /srv/photos; flags script db version=2; wait 8",
    { reverted: 0 },
  ],
  [
    "a move without a copy continues after its command has timed out",
    "wait 1; file accept web /a=part replicas=2; wait 6; safe; power-off h1; wait 36; ctl accept service move shop_web.2 h3 --no-copy; wait 6",
    { reverted: 1 },
  ],
  [
    "a directory around a reader's mount is no old copy",
    "safe; file accept db /a=/srv/files; wait 6; file accept web /a=/srv/files/sub:ro; wait 6; file accept db /a=own; wait 6",
    { reverted: 0 },
  ],
  [
    "a restore does not replace another service's directory beside a common volume",
    "wait 1; file accept db /a=spare /c=/srv/files/sub image=store replicas=2; flags accept solo /a=/srv/files/sub /c=own image=store; safe; backup db; restore yes db last; file accept db /a=own method=dump; restore no db last",
    { saved: 1 },
  ],
  [
    "a later replica waits if a rollback gives it volumes on two hosts",
    "wait 1; safe; file script db replicas=3; file accept db /c=anonymous; docker db /a=anonymous; wait 12; file yes db /b=own; wait 6; writing file accept db rollback",
    { reverted: 0 },
  ],
  [
    "a reader starts again after a restore has removed its empty directory",
    "safe; file accept db /b=/srv/files; backup db; file accept web /a=/srv/files/sub:ro; restore yes db first",
    { restored: 1 },
  ],
  [
    "first files that a restore on another node has skipped are an old copy",
    "wait 1; file accept db /c=own; wait 4; safe; wait 1; write; power-off h1; wait 45; backup db; restore yes db last",
    { restored: 1 },
  ],
  [
    "a read-only scratch mount does not hide the old copy of a writable one",
    "file accept db /a=part:ro roles=/a=scratch; safe; flags no db /b=part; file accept db /a=/srv/files",
    { accepted: 1 },
  ],
  [
    "a restore into fewer replicas needs --force",
    "safe; file accept db /a=part replicas=2; wait 4; backup db; flags accept db replicas=1; wait 4; restore script db last",
    { saved: 1, restored: 0 },
  ],
  [
    "a forced restore fills the replicas that there are",
    "safe; file accept db /a=part replicas=2; wait 4; backup db; flags accept db replicas=1; wait 4; restore accept db last",
    { saved: 1, restored: 1 },
  ],
  [
    "a restore does not replace a later mount inside its directory without --force",
    "safe; file accept db /a=/srv/files; backup db; file accept db /b=/srv/files/sub; restore script db last",
    { saved: 1, restored: 0 },
  ],
  [
    "a forced restore lets a later mount inside its directory start empty",
    "safe; file accept db /a=/srv/files; backup db; file accept db /b=/srv/files/sub; restore accept db last",
    { restored: 1 },
  ],
  [
    "a restore does not leave a later volume on a drained node",
    "safe; file accept db /a=own; backup db; file accept db /b=spare; wait 4; ctl script node drain h1; restore accept db last",
    { saved: 1, restored: 0 },
  ],
  [
    "a dump is restored into a mount inside another one",
    "safe; file accept db /a=/srv/files/sub /b=/srv/files method=dump; wait 4; backup db; restore script db last",
    { restored: 1 },
  ],
  [
    "a restore does not forget an inner directory on another node's disk",
    "file accept db /a=/srv/files method=dump; file accept web /a=/srv/files/sub; safe; backup db; restore accept db first; restore accept db last",
    { restored: 2 },
  ],
  [
    "a revert follows the replica that has moved on since a restore",
    "file accept db /a=own; file accept web /a=own replicas=2 host=h2; safe; backup db; restore script db first; writing ctl accept service move shop_db.1 h3",
    { reverted: 1 },
  ],
  [
    "a move brings a volume to the host on which a directory was restored",
    "safe; file accept db /a=/mnt/share/files; backup db; flags no db /b=anonymous; wait 6; power-off h1; wait 45; restore accept db last",
    { started: 4 },
  ],
  [
    "a recovery returns each replica to its own copy of a volume",
    "file accept db /a=own; flags accept solo /a=own replicas=2; file accept db version=2; wait 12; safe; recover new",
    { started: 7 },
  ],
  [
    "replicas that a restore has given separate copies keep them in another service's restore",
    "safe; file accept db /a=anonymous replicas=2; file accept web /a=./data image=store; backup db; file yes db /a=spare; restore script db first; backup web; flags accept web /a=spare; restore no web last",
    { saved: 2 },
  ],
  [
    "a reader that has run apart from its volume's separate copies starts again after a restore",
    "wait 1; file accept db /a=/srv/photos /c=own:ro; file accept web /a=own replicas=2; safe; backup db; restore accept db last; crash db; wait 6",
    { restored: 1, started: 6 },
  ],
  [
    "the volume of a slot that has been scaled away is no old copy, whichever service wrote it last",
    "wait 1; safe; file accept db /a=part; file accept db replicas=2; file yes db rename=store; after 1 power-off h2; file yes store rename=db; flags no db replicas=1; power-on h2; wait 10; undo; flags script db replicas=2; wait 6",
    { reverted: 0, started: 6 },
  ],
  [
    "a restore does not silently merge two hosts' copies in a directory that the replicas share now",
    "file accept db /a=spare replicas=2; safe; wait 6; backup db; file accept db /a=/srv/files/sub; restore script db first",
    { saved: 1, restored: 0 },
  ],
])("%s", async (_, steps, counts) => {
  const scenario = await runSequence({ seed: 1, steps: steps.split("; ") });
  expect(scenario.counts).toMatchObject(counts);
});

test.each([
  ["/a=part", "file script db /a=part", "already has data", "starts empty"],
  ["/a=spare", "file script db /a=none", "stay as an old copy", "volume revert"],
])("after %s, the warning about '%s' says '%s'", async (first, step, said, unsaid) => {
  const steps = ["safe", `file accept db ${first}`, "file accept db /a=own", step];
  const { world } = await runSequence({ seed: 1, steps });
  const warning = world.log[world.log.indexOf(`$ ${step}`) + 1];
  expect(warning).toContain(said);
  expect(warning).not.toContain(unsaid);
});

test.each([
  ["/b=/srv/photos", "backup restore shop_db", "/srv/photos is not in the backup, and would stay"],
  ["/a=spare", "volume revert shop_own --node h1", "h1 is paused, so shop_db could not start"],
])("after %s, '%s' is refused on a paused node", async (change, line, said) => {
  const steps = `safe; file accept db /a=own; wait 4; backup db; file accept db ${change}; wait 4; ctl script node update h1 --availability pause; ctl script ${line}`;
  const { world } = await runSequence({ seed: 1, steps: steps.split("; ") });
  expect(world.log.join("\n")).toContain(said);
});

test("a move's task that fails before its release leaves no copy on the target", async () => {
  const scenario = new Scenario(1);
  const { world } = scenario;
  const { onCommit } = world;
  let hasFailed = false;
  world.onCommit = (commit) => {
    onCommit(commit);
    for (const { object, table } of commit.events)
      if (table === "task" && isHeld(object) && object.status.state === "FAILED") hasFailed = true;
  };
  const steps =
    "safe; file accept db /a=./media; flags accept solo /a=own; file accept db /c=own; wait 6; after 0 power-off h1; after 1 power-on h1; ctl no service move solo.1 h1; wait 6";
  for (const step of steps.split("; ")) await scenario.do(step);
  expect(hasFailed).toBe(true);
  expect(currentOn(world.view, "shop_own", "node-1")).toBeUndefined();
  await scenario.finish();
});
