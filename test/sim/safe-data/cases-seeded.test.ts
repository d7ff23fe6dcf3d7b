// Sequences that the generator has found, and whose order of events depends on the seed.
import { expect, test } from "vitest";
import { runSequence } from "./sequences.ts";

test.each([
  [
    "a waiting task that a deployment's first step frees keeps its files",
    732877,
    "wait 1; flush; file accept db /c=own; file accept web /c=spare image=store method=pause; file accept web /a=own; safe; grpc web /b=./media; file accept store rename=db",
  ],
  [
    "a global service's old copy stays listed after a recovery",
    732078,
    "wait 1; safe; file accept web /a=/srv/photos:ro method=dump roles=/a=shared mode=global; flags accept web /a=/mnt/share/files; file accept web replicas=1; wait 6; deploy accept; recover new",
  ],
  [
    "a host without power receives no task",
    730232,
    "wait 1; safe; after 8 power-off h1; after 33 power-on h1; undo; wait 6; file yes db image=store",
  ],
  [
    "data that returns as scratch space at another path stays an old copy",
    730359,
    "wait 1; flush; file accept web /c=/srv/files/sub image=store; safe; file yes db roles=/a=shared; file accept web /a=/srv/files/sub /c=anonymous roles=/a=scratch host=h3; file accept web remove",
  ],
  [
    "a replica returns to a rejoined host although its volume is scratch space on another one",
    760319,
    "wait 1; safe; file accept db /a=./data /b=own method=dump roles=/b=scratch; file accept web /a=own method=dump; backup db; file yes db /a=spare:ro; wait 6; rejoin h1",
  ],
  [
    "a global task that stops before its start is reported leaves an old copy",
    772672,
    "wait 1; safe; files h3 /srv/data; file accept db /a=own mode=global; after 2 power-off h1; after 27 power-on h1; writing file no db order=start-first version=2; wait 3; rejoin h2; wait 6; flags accept db /c=./data; wait 6; file script db rollback; wait 1; write; wait 2; wait 1; writing flags yes db /a=none /c=own",
  ],
  [
    "a service that gets an earlier name again does not return to that name's copy unasked",
    771397,
    "wait 1; flush; file accept db /c=own; file accept web /c=own image=store replicas=2; safe; file yes web /c=anonymous; backup db; restore script db first; file yes db rename=store; file accept store rename=db",
  ],
  [
    "a canary's previous version keeps the data that an earlier name has written",
    771070,
    "wait 1; files h2 /srv/files; file accept db /a=own /b=./data:ro method=pause; safe; file script db rename=store; file accept store rename=db; file accept db canary=1 /a=/srv/files",
  ],
  [
    "a consent lasts for a global task on a node that is being drained",
    771828,
    "wait 1; safe; file accept db /a=own /c=/srv/files image=store mode=global; file accept web /a=/srv/files /b=spare:ro method=pause replicas=2 host=h2; writing ctl accept node drain h2; file accept db /b=./media:ro",
  ],
  [
    "a reader follows a writer that leaves its scratch space",
    784369,
    "wait 1; safe; file accept db /a=spare:ro /b=own:ro; file accept web /a=own /c=part:ro method=dump roles=/a=scratch; rejoin h1",
  ],
  [
    "a reader starts on a new directory inside that of a writer, which may have replaced it",
    801704,
    "wait 1; files h1 /srv/files/sub; file accept db /a=own /b=/srv/files roles=/a=scratch; flags accept solo /a=/srv/files/sub:ro /c=own roles=/b=shared; safe; exchange /srv/files/sub; crash solo",
  ],
  [
    "a waiting task does not start on a mount that an update has just removed",
    811329,
    "wait 1; safe; file accept db /a=own image=store roles=/a=shared; file accept web /a=own:ro; after 8 new-leader; recover same; wait 6; flags yes web /a=/srv/files/sub; wait 6; crash db; wait 1; docker web /a=own",
  ],
  [
    "a task that is already waiting gives a removed service time to write its first files",
    821012,
    "wait 1; flush; file accept db /c=/srv/files/sub; file accept web /c=own method=pause roles=/c=scratch; flags yes web image=store; safe; file accept db replicas=2; file accept web /a=/srv/files/sub image=store; wait 1; file yes db rename=store; file accept store rename=db",
  ],
  [
    "a reader's record on another host does not start a writer at its stack's home",
    821900,
    "wait 1; files h3 /srv/files/sub; file accept db /a=/srv/files/sub:ro method=dump roles=/a=shared; safe; file accept web hook=ok image=store; flags script db replicas=0; flags accept db replicas=1; wait 12; file yes db remove; file accept db /a=/srv/files/sub /b=./data image=store",
  ],
  [
    "a reader that its constraints keep from a new writer restarts beside its own data",
    830494,
    "wait 1; safe; file accept db /a=anonymous /b=own:ro method=pause host=h3; flags accept solo /a=own /c=anonymous host=h1; backup db; restore accept db first",
  ],
  [
    "a global writer's reader returns to its rejoined host",
    831509,
    "wait 1; files h2 /srv/files; file accept db /a=own mode=global; safe; file accept web /a=/srv/files:ro; docker db /b=/srv/files; wait 6; wait 3; wait 6; rejoin h2",
  ],
  [
    "a global service's old copy can be put back although a leader has started while its host was rejoining",
    831901,
    "wait 1; file accept db /a=own method=pause mode=global host=h2; safe; writing file accept db /a=/srv/photos; wait 6; after 1 new-leader; rejoin h2",
  ],
  [
    "a writer that was admitted to a shared volume starts after that mark is gone",
    831971,
    "wait 1; safe; file accept db /a=anonymous /b=anonymous method=dump; flags accept solo /a=own roles=/a=shared; file accept db /c=own; flags no solo roles=/b=shared; ctl no service move solo.1 h1",
  ],
  [
    "a removed service's second slot does not hide an old copy at its successor's path",
    841721,
    "wait 1; safe; file accept db /a=/srv/files/sub; file accept web /a=own /b=/mnt/share/files image=store; file accept db /a=./media replicas=2 host=h1; grpc web hook=ok image=store; flags accept web /a=/srv/files/sub; file yes db remove; file accept db /a=/srv/files/sub roles=/a=shared",
  ],
  [
    "a waiting task does not start on answers from before another writer's first files",
    103,
    "wait 1; safe; file accept db /c=/mnt/share/files image=store method=dump; file accept web /c=/srv/files/sub image=store method=pause; file accept db remove; file accept db /a=/srv/files/sub /b=part; writing flags accept web /c=own",
  ],
  [
    "a hook does not start on an empty directory in place of a new path's files",
    851974,
    "wait 1; safe; file accept db /c=./media method=pause; flags accept solo /c=/mnt/share/files roles=/a=shared; writing flags accept solo /c=/mnt/share/files; flags accept solo hook=fail /b=./media",
  ],
  [
    "a restore reports the paused update of a canary that was to be scaled away",
    860186,
    "wait 1; safe; file accept web /a=spare image=store; file yes web replicas=0; flags yes web /c=part; docker web replicas=1; wait 6; file accept web canary=1 image=store; crash web; backup web; restore accept web first",
  ],
  [
    "a new leader keeps the note of a mount whose task has yet to report its start",
    870305,
    "wait 1; safe; file accept db /a=own; wait 4; docker db /c=./media; after 1 new-leader; writing file yes db rollback",
  ],
  [
    "an import does not guess between replicas' copies if a removed service has written one last",
    880170,
    "wait 1; file accept db /a=/srv/files/sub /c=own method=pause; file accept web /a=/srv/files/sub /b=own replicas=2; flags no db canary=1 /a=/srv/files/sub; safe; file accept db rename=store; flags script web replicas=0; import yes own; flags yes web replicas=1",
  ],
  [
    "a writer that its own mark has admitted starts after the mark is gone",
    880103,
    "wait 1; safe; flush; file accept db /c=./media; flags accept solo /c=own method=pause roles=/a=shared; wait 3; flags accept solo /a=./media; writing flags no solo roles=/c=scratch",
  ],
  [
    "a stack's home does not bring a writer onto another one's copy unasked",
    891788,
    "wait 1; file accept db /a=./data /b=/srv/files/sub; file accept web /a=/srv/files/sub image=store; safe; flags yes web /b=./data",
  ],
  [
    "an empty mount counts as data once its node has been told to start the task",
    921162,
    "wait 1; safe; flush; files h1 /srv/data; file accept db /c=spare; wait 4; backup db; wait 8; return; after 1 power-off h1; after 4 power-on h1; crash db; wait 6; flags accept db /c=own",
  ],
  [
    "a reader keeps the copy that it has read last, not the one beside its slot's former data",
    921526,
    "wait 1; safe; file accept db /a=spare:ro; file accept web /a=spare /b=anonymous mode=global; rejoin h1; ctl accept node drain h3 --move-volumes; grpc db canary=1 /b=own; after 2 new-leader; file yes web version=2; file script db rename=store; file yes store rename=db; writing file accept web /a=anonymous; after 1 power-off h1",
  ],
  [
    "a first task that starts as its service is removed leaves an old copy",
    941069,
    "wait 1; safe; grpc db replicas=0; file yes db /b=/srv/files/sub; ctl yes stack rm shop",
  ],
  [
    "a named volume gets an anonymous one's files although a reader has started on it first",
    950061,
    "wait 1; safe; flush; file accept db /c=own image=store method=pause; wait 6; deploy accept; wait 12; power-off h1; wait 30; writing file yes db /b=part; wait 6; backup db; wait 1; file yes web remove; wait 6; file accept web /a=part:ro /c=own",
  ],
  [
    "a directory that returns after an exchange becomes an old copy for a removed replica too",
    951491,
    "wait 1; safe; file accept web /a=/srv/files/sub /b=spare; flags yes web replicas=2; file script web /c=own; exchange /srv/files/sub; return; file yes web /a=none",
  ],
  [
    "a global service's reader may fail over in the change that unmounts the volume from its writer",
    951529,
    "wait 1; safe; file accept db /a=/srv/files /c=/mnt/share/files mode=global; file accept web /a=/srv/files /c=own:ro method=dump; docker web host=h3; file accept db version=2; backup web; flags yes web /a=/mnt/share/files:ro; writing flags no db /b=own; wait 6; file yes db rollback",
  ],
  [
    "a reader follows a writer that has marked their volume as scratch",
    961728,
    "wait 1; files h2 /srv/files; file accept db /a=own image=store method=dump; file accept web /a=own:ro replicas=2; safe; file accept db /a=own /b=/srv/files image=store roles=/a=scratch",
  ],
  [
    "a replica without files joins the writer that the user has accepted beside it",
    970407,
    "wait 1; safe; file accept db /a=own:ro /c=/srv/files/sub; flags accept solo /a=/srv/files/sub roles=none mode=global host=h3; flags no db /a=anonymous",
  ],
  [
    "a restore gives up the unused copy that its replica has left",
    971227,
    "wait 1; flush; file accept db /c=/srv/photos image=store method=pause; file accept web /c=own; safe; after 26 power-on h1; backup web; file accept web /b=/srv/photos; restore script web last; restore yes web last; file accept web /c=none; file accept db /a=own /c=/srv/photos",
  ],
  [
    "a move of scratch space leaves another service its data in that volume",
    2100345,
    "wait 1; file accept db /a=own image=store roles=/a=scratch replicas=2; flags accept solo /a=own replicas=2; safe; ctl accept service move shop_db.1 h3 --no-copy",
  ],
  [
    "a restore leaves a global writer the copy that the replica has used earlier",
    1100497,
    "wait 1; file accept db /a=own /c=./data method=pause mode=global; file accept web /a=./data roles=/a=scratch; safe; file accept web /a=own; power-off h1; wait 45; power-on h1; file accept web roles=/c=shared; backup web; restore no web last; power-off h1",
  ],
  [
    "a directory that is scratch at only one of its paths becomes an old copy",
    2110547,
    "wait 1; safe; file accept db /a=own image=store method=pause roles=/a=scratch host=h3; file yes db /a=/srv/photos; grpc db /c=/srv/photos; file yes db /a=own",
  ],
  [
    "a directory is listed although its tasks have stopped before their start was reported",
    2110547,
    "wait 1; safe; file yes db /a=/srv/photos; grpc db /c=/srv/photos; file yes db replicas=0; file yes db /a=own",
  ],
  [
    "a directory becomes an old copy although it keeps a scratch path for a while",
    2110547,
    "wait 1; safe; file accept db /a=own image=store method=pause roles=/a=scratch host=h3; file yes db /a=/srv/photos; grpc db /c=/srv/photos; file yes db replicas=0; file yes db /a=own",
  ],
  [
    "a deployment finds no new risk after it has created the service with a hook",
    2130661,
    "wait 1; safe; file accept db /a=/srv/files/sub /b=/srv/photos:ro method=dump; file accept web /a=own /c=/srv/photos; file yes db rename=store; file yes store rename=db; file no db hook=ok image=store; ctl yes stack rm shop; deploy accept",
  ],
  [
    "a reader stays with the files that it has written since a silent node's last answer",
    2150591,
    "wait 1; flush; files h3 /srv/files; flags accept solo /c=/srv/files; safe; ctl accept service move solo.1 h3 ; after 1 new-leader; flags yes solo /c=/srv/files:ro",
  ],
  [
    "one named volume takes no stopped replicas' separate files without consent",
    2160276,
    "wait 1; safe; flush; file accept db /c=/srv/files/sub replicas=2 host=h2; file accept db /a=anonymous; ctl accept node update h2 --availability pause; file accept db replicas=0; file no db /a=own; writing file accept db replicas=2; writing grpc db /b=anonymous",
  ],
  [
    "a restore of three replicas' dumps ends after its command has timed out",
    960392,
    "wait 1; file accept db /a=anonymous /c=/srv/photos method=dump; file yes db replicas=3; safe; backup db; restore accept db first",
  ],
  [
    "a reader that cannot come to a dropped volume does not hide that old copy",
    3000864,
    "wait 1; safe; file accept db /c=./media host=h1; flags accept solo /c=own:ro method=pause; flags yes solo /a=./media; writing file accept db rename=store; file accept db replicas=1; writing docker db /a=own; deploy yes",
  ],
  [
    "a returning service with a hook keeps its predecessor until its deployment has released it",
    3010090,
    "wait 1; safe; file accept db /a=own image=store; file accept web /a=own method=dump; file yes db hook=ok image=store; writing file yes web roles=/a=scratch; file yes db rename=store; ctl yes stack rm shop; deploy accept",
  ],
  [
    "a canary takes no mount of an unfinished update from the other replicas unasked",
    3010443,
    "wait 1; safe; file accept db /a=anonymous replicas=3; writing file accept db /b=anonymous; flags yes db canary=1 image=store; crash db",
  ],
  [
    "a recalled replica keeps what its task writes before its start is reported",
    3030981,
    "wait 1; safe; flush; file accept db /c=own; wait 6; write; rejoin h1",
  ],
  [
    "a hook of a global service uses the files of a host whose task is being replaced",
    4003186,
    "wait 1; safe; file accept db /a=own /c=spare method=dump mode=global; file accept web /a=spare /c=anonymous roles=/b=scratch; flags yes db hook=ok /a=own; wait 6; flags yes db /b=anonymous",
  ],
  [
    "a writer takes the only copy with files that a global service has left",
    4004569,
    "wait 1; safe; file accept db /a=./media mode=global; flags yes db /c=own; write; wait 3; file yes db replicas=0; file accept web /a=own method=dump",
  ],
  [
    "a replica that becomes a reader returns to what it writes as it stops",
    4004632,
    "wait 1; flush; file accept db /c=/srv/files/sub; file accept web /c=own method=dump; safe; file yes web replicas=1; ctl no node update h2 --availability pause; file no web /c=own:ro",
  ],
  [
    "constraints do not send a reader to a removed writer's copy unasked",
    4006729,
    "wait 1; safe; file accept db /a=/srv/files/sub; file accept web /a=own; file accept web /c=/srv/files/sub; file no web roles=/a=scratch; writing file accept db /a=own; file script web remove; file accept web /a=own:ro /b=/srv/photos; wait 6; file yes web remove; file accept web /a=own:ro method=pause roles=none host=h2",
  ],
  [
    "a global writer's task on a new node does not join the old one on a share unasked",
    4011557,
    "wait 1; safe; file accept db /a=/mnt/share/files method=pause mode=global host=h1; file yes db host=h3; file accept db rollback; wait 1; docker db roles=/a=scratch; flags yes db replicas=2; writing file no db /b=own",
  ],
  [
    "a new volume is created beside a directory that returns to its replica",
    4010556,
    "wait 1; safe; files h3 /srv/photos; file accept db /a=/srv/photos roles=/a=shared; flags yes db /a=none; file script db /b=spare",
  ],
  [
    "a reader follows a writer that leaves the scratch space of its slot",
    4010594,
    "wait 1; safe; file accept db /a=part; flags accept solo /b=part:ro; wait 6; file script db roles=/a=scratch; rejoin h1",
  ],
  [
    "a directory that a global service has left stays listed after its host has rejoined",
    4011176,
    "wait 1; safe; file accept db /a=/srv/files/sub mode=global; file yes db host=h2; rejoin h1; file accept db /a=anonymous /b=anonymous mode=global",
  ],
  [
    "a task that a recovery has created is not from the lost history",
    4011038,
    "wait 1; safe; file accept db /a=/mnt/share/files replicas=2; wait 12; recover same; flags yes db /a=/srv/files",
  ],
])("%s", async (_, seed, steps) => {
  const { counts } = await runSequence({ seed, steps: steps.split("; ") });
  expect(counts.started).toBeGreaterThan(0);
});

test("a verification that still reads a directory does not hide that old copy", async () => {
  const steps =
    "wait 1; file accept db /a=/srv/files /c=own image=store method=dump roles=none; safe; flags yes db replicas=3; flags yes db /a=./media; wait 6; backup db; wait 6; backup db; wait 6; ctl accept node update h1 --availability pause; file accept db /b=/srv/files; ctl script node activate h1";
  const { world } = await runSequence({ seed: 840059, steps: steps.split("; ") });
  expect(world.log.join("\n")).toContain(
    "to get them back, run 'swarmctl volume revert /srv/shop/media --node h1'",
  );
});
