// Sequences that the generator has found, reduced to their essential steps. Each ends with the checks of progress and undo.
import { expect, test } from "vitest";
import { runSequence } from "./sequences.ts";

test.each([
  [
    "unmounted data is listed although another host's copy is in use",
    "safe; file accept db /a=/srv/photos; file accept web /a=own host=h3; flags accept web /b=/srv/photos; file accept web /b=none",
    { reverted: 0, accepted: 2 },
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
    "a replica does not start beside another service's directory",
    "safe; file accept db /c=own; file accept web /a=./media; ctl accept service move shop_db.1 h2; file accept db /a=./media",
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
])("%s", async (_, steps, counts) => {
  const scenario = await runSequence({ seed: 1, steps: steps.split("; ") });
  expect(scenario.counts).toMatchObject(counts);
});
