// Sequences about changes and placement that the generator has found, reduced to their essential steps.
import { expect, test } from "vitest";
import { runSequence } from "./sequences.ts";

test.each([
  [
    "a reader does not take another host's empty directories for its files",
    "files h1 /srv/files; file accept db /a=/srv/files/sub:ro mode=global; file accept web /b=/srv/files:ro; safe; power-off h1; wait 45",
    { started: 6 },
  ],
  [
    "a task that a power loss has kept from starting leaves no volume to wait for",
    "safe; file script db replicas=1; after 1 power-off h1; after 26 power-on h1; file accept db /b=part; wait 12; file accept db /a=anonymous; file accept db version=2; wait 6; flags script db replicas=0; wait 8; flags accept db replicas=1",
    { started: 2 },
  ],
  [
    "a refusal names each risk, even of two with the same reason",
    "safe; file accept db /b=/mnt/share/files image=store; flags accept solo /a=/mnt/share/files; flags accept solo /c=/mnt/share/files; flags yes solo image=store",
    { accepted: 3 },
  ],
  [
    "a reader returns to the copy on its node",
    "file accept db /a=own:ro /b=/mnt/share/files replicas=2; flags accept solo /a=own replicas=2; safe; ctl yes stack rm shop; deploy accept",
    { started: 6 },
  ],
  [
    "a replica's task of an earlier version does not stand for a new path's files",
    "safe; file accept db /a=own /c=/srv/photos:ro replicas=2; flags accept solo /a=/srv/files method=dump; new-leader; writing file accept db /c=/srv/files",
    { accepted: 2 },
  ],
  [
    "a replica that now only reads its separate copy waits for it",
    "file accept db /a=own replicas=2; safe; flags yes db /a=own:ro; ctl accept node drain h1",
    { accepted: 0 },
  ],
  [
    "scratch space that becomes data is the directory last in use",
    "safe; file accept db /a=/srv/files/sub roles=/a=scratch host=h1; exchange /srv/files/sub; crash db; docker db roles=none; flags script db version=3",
    { accepted: 0 },
  ],
  [
    "a start-first update does not overlap on a volume that only the image declares",
    "safe; file accept db /a=spare image=store order=start-first; flags accept db /b=anonymous; file yes db roles=/a=shared",
    { accepted: 1 },
  ],
  [
    "replicas with empty volumes come together for a new path",
    "safe; file accept db /c=anonymous replicas=3; wait 4; file yes db /a=/srv/photos; wait 10",
    { started: 6 },
  ],
  [
    "a replica does not start beside another service's directory",
    "safe; file accept db /b=own; file accept web /a=./media; ctl accept service move shop_db.1 h2; file accept db /a=./media",
    { started: 3 },
  ],
  [
    "a share does not tie a replica to the node of its former user",
    "safe; file accept db /a=/mnt/share/files; file accept web /a=own; file accept db remove; docker web /c=/mnt/share/files",
    { started: 3 },
  ],
  [
    "a drain leaves no directory behind",
    "safe; files h1 /srv/photos; files h2 /srv/photos; file accept db /a=own /b=/srv/photos host=h1; file accept db host=any; ctl yes node drain h1 --move-volumes",
    { accepted: 0 },
  ],
  [
    "a move without a copy does not join another replica's separate data",
    "file accept db /a=own replicas=2; safe; ctl accept service move shop_db.1 h2 --no-copy",
    { started: 2 },
  ],
  [
    "a service that changes its name and its image is known by its volume",
    "safe; file accept db /a=own image=store; docker db image=box; wait 6; file accept db rename=store",
    { accepted: 1 },
  ],
  [
    "a writer inside a directory does not outweigh another host's files in it",
    "safe; files h3 /srv/files; flags accept solo /a=/srv/files/sub host=h1; file accept web /a=/srv/files",
    { started: 1 },
  ],
  [
    "replicas that gain their first data leave their nodes for it",
    "safe; file accept db replicas=3; file accept db /c=/srv/photos; wait 12",
    { started: 6 },
  ],
  [
    "a replica does not wait for the node of data that it no longer mounts",
    "safe; file accept db /c=own host=h1; file accept db /c=none; file accept db /a=spare host=h3",
    { started: 3 },
  ],
  [
    "a volume that its writer now only reads keeps the replica on its node",
    "safe; file accept web /a=own; file accept web /a=own:ro; ctl yes node drain h1; wait 6",
    { started: 3 },
  ],
  [
    "a constraint that brings two writers together needs consent",
    "file accept db /a=own host=h1; file accept web /a=own host=h3; safe; file accept web host=any",
    { accepted: 1 },
  ],
  [
    "a service that waits for its data's node is still that data's writer",
    "safe; file accept web /a=own; file accept db host=h1; wait 6; flags accept web host=h3; flags script db /a=own",
    { accepted: 1, refused: 2 },
  ],
  [
    "a new service that its home keeps from another's volume is still its second writer",
    "safe; file accept db /a=own host=h2; wait 6; file script web /a=own /c=./media",
    { refused: 1 },
  ],
  [
    "a new writer needs consent while the old one is being updated",
    "safe; file accept db /a=spare; file accept web /a=spare; file yes db rollback; file accept db /a=spare:ro",
    { accepted: 2 },
  ],
  [
    "a second writer of a share needs consent on any host",
    "safe; file accept db /c=/mnt/share/files host=h1; file accept web /a=/mnt/share/files host=h3",
    { accepted: 1 },
  ],
  [
    "a renamed service with only an image's volume needs consent",
    "safe; file accept db image=store; wait 6; file accept db rename=store",
    { accepted: 1 },
  ],
  [
    "a reader does not wait for a volume that has never had files",
    "safe; file accept db; file accept web /c=own host=h2; file yes web remove; file accept db /a=./data /c=own:ro",
    { started: 3 },
  ],
  [
    "further readers follow a copy from before the switch",
    "file accept db /a=own replicas=2 host=h2; file accept web /a=own:ro; safe; file yes web replicas=3; wait 6",
    { started: 5 },
  ],
  [
    "a reader does not start on another directory than its writer's",
    "safe; file accept db /b=/srv/files:ro; flags accept solo /a=/srv/files; exchange /srv/files; flags script db version=2",
    { started: 3 },
  ],
  [
    "a further replica on another service's per-slot volume needs consent",
    "safe; file accept db /a=part replicas=2; flags accept solo /a=part; flags accept solo replicas=2",
    { accepted: 2 },
  ],
  [
    "a reader waits for the node of an imported volume",
    "safe; file accept db /a=own:ro host=h1; file accept db replicas=0; import yes own; file accept db replicas=1 host=any; ctl yes node drain h1; wait 6",
    { started: 3 },
  ],
  [
    "a writer that becomes a reader stays with its separate directory",
    "file accept db /a=/srv/files; file accept web /a=/srv/files; safe; file accept web /a=/srv/files:ro",
    { started: 3 },
  ],
  [
    "a new home does not expect the directory that a reader has found empty",
    "safe; file accept db /a=spare host=h3; file accept web /a=./data:ro; file yes web /a=none; file yes db /b=./data",
    { started: 4 },
  ],
  [
    "a first directory needs consent if the replica's data is not in the home",
    "safe; file accept web /c=spare:ro image=store host=h3; file accept web host=any; file script web /a=./media",
    { refused: 1 },
  ],
  [
    "a rollback of a replica's only directory ends its tie to the home",
    "safe; file accept web /c=spare:ro image=store host=h3; file accept web host=any; file accept web /a=./media; file accept web rollback",
    { accepted: 2 },
  ],
  [
    "a rollback that returns two programs to their data needs consent",
    "safe; file accept web /a=own image=store; file accept db /a=own; wait 6; file accept db /a=none; file accept web /a=none; wait 6; ctl script stack rollback -d shop --to 2",
    { refused: 4 },
  ],
  [
    "files that a node has yet to report need consent",
    "safe; file accept db /c=own; wait 6; writing docker db /c=none",
    { refused: 1 },
  ],
  [
    "an unused mount may change nodes without consent",
    "safe; file accept db /c=own; wait 6; file script db host=h3",
    { refused: 0, started: 2 },
  ],
  [
    "an unused mount needs consent while its node does not answer",
    "safe; file accept db /c=own host=h2; wait 6; power-off h2; docker db /c=none",
    { refused: 1 },
  ],
  [
    "a renamed service needs consent to replace data that another service keeps",
    "safe; file accept db /a=own; file accept web /a=spare; flags accept db /a=spare; wait 6; file script db rename=store",
    { refused: 2 },
  ],
  [
    "a scratch volume on another node does not take the place of the data",
    "safe; file accept db /a=own; file accept web /a=own roles=/a=scratch host=h2; flags script db version=2; wait 6",
    { started: 3 },
  ],
  [
    "a reader keeps its files although writers have others",
    "files h1 /srv/files; file accept db /a=own /c=/srv/files:ro; file accept web /a=/srv/files host=h2; safe; file yes db /a=none; wait 6",
    { started: 3 },
  ],
  [
    "an update does not end the wait for a node that may have the files",
    "safe; files h2 /srv/files; power-off h2; file accept db /a=/srv/files; flags script db version=2; wait 6",
    { started: 1 },
  ],
  [
    "a renamed service needs consent if it could join another service's separate copy",
    "file accept db /a=own host=h1; flags accept solo /a=own roles=/a=shared host=h3; safe; file accept db host=any; wait 6; file script db rename=store",
    { refused: 1 },
  ],
  [
    "scratch space that becomes data beside another writer needs consent",
    "safe; file accept db /a=own; file accept web /a=own roles=/a=scratch; file script web roles=none",
    { accepted: 1, refused: 2 },
  ],
  [
    "one consent covers the writers of data that is mounted twice",
    "safe; flags accept solo /a=own /b=own; flags yes solo replicas=2",
    { accepted: 1 },
  ],
  [
    "an unused directory is not left for another replica's separate one",
    "file accept web /c=/srv/photos replicas=2; wait 6; safe; power-off h3; power-off h2; wait 45",
    { started: 3 },
  ],
  [
    "an unused volume is not left for another replica's separate one",
    "file accept web /c=own replicas=2; wait 6; safe; ctl yes node drain h3; power-off h2; wait 45",
    { started: 3 },
  ],
  [
    "a reader waits for its host to rejoin",
    "files h1 /srv/files; file accept db /a=/srv/files:ro host=h1; file accept db host=any; wait 6; flags yes db version=2; wait 12; safe; rejoin h1",
    { started: 3 },
  ],
  [
    "a reader waits for the removed node that has had its files",
    "safe; files h1 /srv/files; file accept db /a=/srv/files:ro; wait 6; leave h1; wait 30; after 1 rejoin h1; wait 12",
    { started: 2 },
  ],
  [
    "a new replica joins its own service rather than a writer around its path",
    "files h2 /srv/files/sub; file accept db /a=/srv/files/sub; file accept web /a=/srv/files; safe; file yes db replicas=3",
    { started: 4 },
  ],
  [
    "a replica's host keeps its files when the service becomes global",
    "safe; file accept db /a=own host=h3; wait 6; file accept db /a=own:ro host=any mode=global; wait 6",
    { started: 4 },
  ],
  [
    "a reader that returns from no replicas joins the writer of its path",
    "files h1 /srv/photos; file accept db /a=/srv/photos:ro host=h1; flags accept solo /a=/srv/photos host=h2; file accept db host=any; wait 6; safe; flags script db replicas=0; wait 6; flags script db replicas=1; wait 6",
    { started: 3 },
  ],
  [
    "a new replica knows its directory before its node has reported",
    "safe; file accept db /a=/srv/files; wait 6; file accept db replicas=2; after 1 power-off h1; wait 1; exchange /srv/files; power-on h1; wait 20",
    { started: 4 },
  ],
  [
    "a new service joins a writer that a constraint has just placed",
    "wait 1; safe; files h3 /srv/files; file accept db /a=/srv/files:ro /b=./media host=h2; writing file accept db /a=own /b=./media image=store; after 5 new-leader; wait 6; file accept web /a=/srv/files method=dump; file yes db /a=/srv/files",
    { accepted: 3 },
  ],
  [
    "a task that fails before it has a container leaves its directory to be created",
    "wait 1; file accept db /a=own method=pause; safe; after 1 power-off h1; file accept db /c=./media",
    { started: 2 },
  ],
  [
    "a task that waits for a choice does not start while a move replaces it",
    "safe; files h3 /srv/files; files h1 /srv/files; file accept db /a=own:ro /c=/srv/files; wait 6; ctl accept service move shop_db.1 h3 --no-copy; wait 6",
    { started: 1 },
  ],
  [
    "the user accepts the risks of two questions",
    "wait 1; safe; after 5 new-leader; file yes db replicas=3; wait 3; flags yes db /b=own",
    { accepted: 2 },
  ],
  [
    "a service on its own node does not outrank another one's separate copy",
    "file accept db /a=own replicas=2; file accept web /a=own host=h3; safe; crash db",
    { started: 5 },
  ],
  [
    "a rollback asks about a named volume's files while its node is silent",
    "safe; file no web /c=anonymous; grpc web /c=own; wait 6; new-leader; writing flags script web rollback",
    { refused: 1 },
  ],
  [
    "a share does not draw a replica back to its former node",
    "files h3 /srv/files/sub; file accept db /a=/mnt/share/files; safe; file accept db /a=/srv/files/sub:ro /c=own; wait 3; flags yes db /b=/mnt/share/files",
    { started: 3 },
  ],
  [
    "marking an image's VOLUME as scratch needs no consent",
    "safe; file accept db /a=own image=store; wait 5; file script db roles=/b=scratch",
    { refused: 0 },
  ],
  [
    "a named volume cannot get the files of a node that new constraints exclude",
    "safe; file accept db /a=anonymous; file script db /a=part host=h3",
    { refused: 1 },
  ],
  [
    "a reader keeps its own files while the nodes reconnect",
    "files h2 /srv/files; file accept db /a=/srv/files /c=own; file accept web /a=/srv/files:ro; safe; new-leader; docker web order=start-first version=2",
    { started: 3 },
  ],
  [
    "a share that a replica has only read does not tie it",
    "safe; file accept db /a=/mnt/share/files:ro; flags accept solo /a=/srv/files/sub; file accept db /a=/srv/files/sub; file yes db /b=/mnt/share/files",
    { accepted: 1 },
  ],
  [
    "a move without a copy does not part replicas that share a volume",
    "safe; file accept db /a=own replicas=2; wait 4; ctl accept service move shop_db.1 h3 --no-copy",
    { started: 2 },
  ],
  [
    "an update does not take a replica from a volume's first files",
    "file accept db /a=./data; flags accept solo /a=./data:ro /c=own; safe; writing docker solo version=2",
    { started: 3 },
  ],
  [
    "a move without a copy does not enter another service's directory",
    "files h1 /srv/files/sub; file accept db /a=/srv/files host=h1; file accept web /b=/srv/files/sub; safe; ctl accept service move shop_web.1 h1 --no-copy",
    { started: 2 },
  ],
  [
    "a writer keeps the copy that another service left before the switch",
    "wait 1; file accept db /a=own replicas=2; flags accept solo /a=own; flags accept solo host=h3; safe; file accept db version=2",
    { refused: 0 },
  ],
  [
    "a scale during a failed hook counts the writers of the version that runs",
    "safe; file accept db /a=own; file accept db hook=fail /a=own:ro; flags script db replicas=2",
    { refused: 1 },
  ],
  [
    "a reader with an unused volume does not leave its files on a paused node",
    "wait 1; safe; files h2 /srv/files; flags accept solo /a=/srv/files:ro; grpc solo /c=own; ctl no node update h2 --availability pause; flags yes solo version=2",
    { started: 3 },
  ],
  [
    "a terminal asks about each risk of a promotion",
    "safe; file accept db /a=own /c=/srv/files; file accept db hook=fail; file accept db rename=store; ctl yes service promote -d --force shop_store",
    { accepted: 2 },
  ],
  [
    "a replica waits for the first files that it writes to own in a drain",
    "safe; flush; flags accept solo /c=own; wait 6; ctl accept node drain h1; wait 10",
    { started: 2 },
  ],
  [
    "a replica waits for the first files that it writes to anonymous in a drain",
    "safe; flush; flags accept solo /c=anonymous; wait 6; ctl accept node drain h1; wait 10",
    { started: 2 },
  ],
  [
    "a replica waits for the first files that it writes to /srv/files in a drain",
    "safe; flush; flags accept solo /c=/srv/files; wait 6; ctl accept node drain h1; wait 10",
    { started: 2 },
  ],
  [
    "new constraints do not take a replica from the first files that it writes as it stops",
    "safe; flush; flags accept solo /c=/srv/files; wait 6; flags script solo host=h2; wait 10",
    { started: 2 },
  ],
  [
    "a hook does not hold a service on the mounts from before an unfinished update",
    "safe; file accept db /a=own; wait 9; file accept db /a=spare; grpc db hook=fail version=2; crash db; wait 9",
    { refused: 2 },
  ],
  [
    "a writer that moves into another's directory is asked again",
    "safe; file accept db /a=/srv/files; file accept web /a=/srv/files image=store host=h3; flags accept db /a=/srv/files/sub",
    { accepted: 4 },
  ],
  [
    "a global writer needs consent if no node says whether its path is a share",
    "safe; file accept db /a=/srv/files:ro mode=global; wait 6; new-leader; grpc db /b=/mnt/share/files; wait 9",
    { refused: 1 },
  ],
  [
    "a replacement with a further new volume is recalled too",
    "safe; flush; file accept db /c=own host=h2; wait 4; file accept db /a=part host=h3; wait 9",
    { started: 1 },
  ],
  [
    "a hook needs consent while any version with new data is unproven",
    "safe; file accept web /a=own replicas=0; file accept web /b=anonymous replicas=1; file script web hook=fail image=store; crash web; wait 6",
    { refused: 1 },
  ],
  [
    "a waiting task stays with its volume when a hook holds its version",
    "flush; file accept web /c=part replicas=2; safe; file yes web hook=fail /a=own; ctl accept service promote -d --force shop_web; wait 6; file script web version=3",
    { started: 3 },
  ],
  [
    "a takeover is not undone unasked while its task is about to start",
    "safe; file accept db /a=spare image=store; wait 12; after 5 new-leader; wait 6; docker db /b=own; wait 1; file script db version=3",
    { refused: 1 },
  ],
  [
    "a removed service's scratch directory is no other service's data",
    "safe; files h3 /srv/files/sub; file accept db /a=spare /c=/srv/files/sub roles=/c=scratch; file accept web /a=/srv/files/sub /c=spare; file accept db rename=store",
    { started: 2 },
  ],
  [
    "constraints do not part a reader from its volume unasked",
    "safe; file accept db /a=own:ro; file accept web /a=own host=h3; wait 4; file script db host=h1; file script db /a=own host=h1",
    { refused: 2 },
  ],
  [
    "a further writer does not start unasked on a node without the volume's files",
    "safe; file accept web /a=own host=h3; wait 4; file script db /a=own image=store host=h1; flags script solo /a=own host=h2",
    { refused: 2 },
  ],
  ...["own", "/srv/files"].flatMap((source) => [
    [
      `no further user of ${source} is kept from its writer's node unasked`,
      `safe; file accept web /a=${source} host=h3; wait 4; flags script solo /a=${source}:ro host=h2; file script db /a=${source}:ro mode=global; flags script solo /a=${source} roles=/a=shared host=h2; flags script solo /a=${source}:ro host=h3; flags script solo host=h2`,
      { refused: 4, started: 2 },
    ],
    [
      `nor is a reader of ${source} before the first file`,
      `safe; file accept web /c=${source} host=h3; flags script solo /a=${source}:ro host=h2; file script db /a=${source}:ro mode=global`,
      { refused: 2, started: 1 },
    ],
    [
      `nor is a reader of ${source} while it or the writer has no replicas`,
      `safe; file accept web /a=${source} host=h3; wait 4; flags script solo /a=${source}:ro host=h2 replicas=0; flags script web replicas=0; flags script solo /a=${source}:ro host=h2`,
      { refused: 2, started: 1 },
    ],
    ...["host=h2", "mode=global"].map((place) => [
      `nor is a reader of ${source} with ${place} whose writer comes later`,
      `safe; file accept db /a=${source}:ro ${place}; wait 4; file script web /a=${source} host=h3; file accept web /a=${source} host=h3; file script web version=2`,
      { refused: 2, accepted: 1 },
    ]),
  ]),
  [
    "a reader of a share runs apart from its writer",
    "safe; file accept web /a=/mnt/share/files host=h3; wait 4; flags script solo /a=/mnt/share/files:ro host=h2; file script db /a=/mnt/share/files:ro mode=global",
    { refused: 0 },
  ],
  [
    "a service that gets an earlier name again stays with the directory that it has moved to",
    "files h3 /srv/files; file accept db /a=/srv/files; safe; file accept db rename=store; file yes store rename=db; ctl accept service move shop_db.1 h3 --no-copy; file accept db rename=store",
    { started: 5 },
  ],
  [
    "a kept volume that a running task's own one displaces is an old copy",
    "safe; file accept db /a=part image=store; flags accept solo /a=part /c=own; flags yes db /b=own; file yes db roles=/b=scratch; writing ctl yes stack rm shop; deploy accept; file yes db roles=/a=scratch",
    { accepted: 5 },
  ],
  [
    "a constrained reader does not start unasked without a removed writer's files",
    "safe; file accept web /a=/srv/files host=h3; wait 4; ctl yes stack rm shop; flags script solo /b=/srv/files:ro host=h2 image=store",
    { refused: 1 },
  ],
  [
    "a scratch volume that is removed together with its mark is no risk",
    "safe; flush; file accept db /c=own /a=anonymous roles=/a=scratch; wait 6; file script db /a=none roles=none; wait 6",
    { refused: 0, started: 2 },
  ],
  [
    "a writer that no node can run is no risk for a reader",
    "safe; file script web /a=own host=h9; file script db /a=own:ro; file script web host=h1",
    { refused: 0 },
  ],
  ...["spare", "anonymous", "/srv/files"].map((source) => [
    `a replica that writes ${source} as it stops does not return to a failed host's first file`,
    `safe; flush; file accept db /c=${source}; wait 4; write; power-off h1; wait 45`,
    { started: 4, reverted: 1 },
  ]),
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
