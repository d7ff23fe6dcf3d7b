// Sequences about global writers that the generator has found, reduced to their essential steps.
import { describe, expect, test } from "vitest";
import { Scenario } from "./scenario.ts";
import { runSequence } from "./sequences.ts";

test.each([
  [
    "a reader of a global writer's volume fails over to another node's copy",
    "safe; file accept db /a=own:ro; file accept web /a=own mode=global; power-off h1; wait 45",
    { accepted: 0, started: 6 },
  ],
  [
    "a global service's hook has the files of the task on its node",
    "safe; files h3 /srv/files; file accept web /c=anonymous mode=global; file accept web hook=ok /b=/srv/files; wait 12; file accept web version=2; wait 12",
    { started: 9 },
  ],
  [
    "a reader keeps its node's copy once the global writer has unmounted the volume",
    "safe; file accept db /a=own:ro; ctl accept service move shop_db.1 h3 --no-copy; file accept web /a=own mode=global; wait 6; file accept web /a=none; wait 12; undo; crash db; wait 6",
    { started: 9 },
  ],
  [
    "readers join a global writer that its constraints keep on one node",
    "safe; file accept db /a=own mode=global host=h2; wait 4; file script web /a=own:ro replicas=2",
    { refused: 0, started: 3 },
  ],
  [
    "a global service that its constraints keep away does not hide an old copy",
    "safe; file accept db /a=spare mode=global host=h2; flags accept solo /a=spare host=h1; flags accept solo /a=own",
    { reverted: 1 },
  ],
  [
    "a reader needs consent to run apart from a global writer's only node",
    "safe; file accept db /a=own mode=global host=h1; wait 4; file script web /a=own:ro host=h3",
    { refused: 1, started: 1 },
  ],
  [
    "a global writer needs consent to spread to another writer's node",
    "file accept db /a=/srv/files mode=global host=h3; file accept web /a=/srv/files; safe; file accept db host=any; wait 12",
    { accepted: 2 },
  ],
  [
    "a global writer on a share needs consent to change nodes",
    "safe; file accept db /a=/mnt/share/files mode=global host=h1; file script db host=h3",
    { refused: 1, started: 1 },
  ],
  [
    "a global writer changes nodes without consent if the share is marked",
    "safe; file accept db /a=/mnt/share/files roles=/a=shared mode=global host=h1; file script db host=h3",
    { refused: 0, started: 2 },
  ],
  [
    "a global writer on a share changes nodes without consent once it has stopped",
    "safe; file accept db /a=/mnt/share/files mode=global host=h1; ctl script stop -p shop db; wait 4; file script db host=h3",
    { refused: 0, started: 2 },
  ],
  ...["any", "h1"].map((host): [string, string, object] => [
    `a move without a copy leaves a global writer on ${host} its data`,
    `safe; file accept db /a=own mode=global host=${host}; file accept web /a=own host=h1; file accept web host=any; ctl accept service move shop_web.1 h3 --no-copy; wait 6; crash db; crash web; wait 6`,
    { reverted: 0 },
  ]),
  [
    "a reader does not start on a stand-in for a global writer's directory",
    "safe; file accept db /a=/srv/files:ro; flags accept solo /b=/srv/files mode=global; exchange /srv/files; flags script db version=2",
    { started: 5 },
  ],
  [
    "a global service's hook runs although each node has files at its path",
    "safe; file accept web /a=/srv/files mode=global; wait 6; file script web hook=ok version=2; wait 12",
    { started: 6 },
  ],
  [
    "a replica does not stop unasked for files that a global writer has only on another host",
    "safe; file accept web /a=own host=h1; file accept web host=any; files h3 /srv/files; file accept db /c=/srv/files mode=global; wait 4; file script web /b=/srv/files:ro",
    { refused: 1 },
  ],
  ...[
    ["h1", "h2"],
    ["h2", "h1"],
    ["h3", "h1"],
  ].flatMap(([own, other]) => [
    [
      `a reader joins a global writer that only ${own} runs, although ${other} has files too`,
      `files ${other} /srv/photos; file accept db /a=/srv/photos mode=global host=${own}; safe; file script web /c=/srv/photos:ro`,
      { refused: 0, started: 2 },
    ],
    [
      `nor does one with data on ${other} read its files unasked in place of those on ${own}`,
      `files ${other} /srv/photos; file accept db /a=/srv/photos mode=global host=${own}; safe; file accept web /a=own host=${other}; file accept web host=any; file script web /c=/srv/photos:ro`,
      { refused: 1 },
    ],
  ]),
  [
    "readers around a global writer's directory may each have their node's files",
    "safe; file accept db /a=/srv/files/sub mode=global; flags accept solo /a=/srv/files:ro; flags script solo replicas=3",
    { refused: 0, started: 6 },
  ],
  [
    "an old copy returns to its replica, although a global service mounts the target too",
    "safe; file accept db /a=spare:ro; file accept web /a=own image=store mode=global host=h3; grpc db /b=/mnt/share/files; file yes db /b=own",
    { reverted: 1 },
  ],
  ...["h1", "h2", "h3"].map((host): [string, string, object] => [
    `a share returns to a global writer that has since been constrained to ${host}`,
    `safe; file accept db /a=/mnt/share/files mode=global; file yes db host=${host}; flags yes db /a=/srv/files`,
    { reverted: 1 },
  ]),
])("%s", async (_, steps, counts) => {
  const scenario = await runSequence({ seed: 1, steps: steps.split("; ") });
  expect(scenario.counts).toMatchObject(counts);
});

test("a risk does not say that a service on another node still mounts the files", async () => {
  const steps =
    "safe; file accept db /a=spare mode=global host=h2; flags accept solo /a=spare host=h1; flags script solo /a=own";
  const { world } = await runSequence({ seed: 1, steps: steps.split("; ") });
  expect(world.log.join("\n")).toContain("volume revert shop_spare --node h1");
});

const listOld = async (steps: string): Promise<readonly string[]> => {
  const scenario = new Scenario(1);
  for (const step of `${steps}; wait 10`.split("; ")) await scenario.do(step);
  const { stdout } = await scenario.world.run({
    line: "volume ls --old --format '{{.Name}} {{.Node}}'",
  });
  return stdout
    .split("\n")
    .filter((it) => /^(\/srv\/files|shop_own) /.test(it))
    .map((it) => it.slice(-2));
};

describe.each([
  ["/srv/files", "/srv/files"],
  ["own", "shop_own"],
])("a global writer's copies of %s", (word, name) => {
  const written = `safe; file accept db /a=${word} mode=global; wait 4`;
  const returned = `${written}; file accept db /a=none; file accept db /a=${word} mode=replicated`;

  test("leave a replica that mounts it later waiting for a choice", async () => {
    const { world } = await runSequence({ seed: 1, steps: returned.split("; ") });
    expect((await world.run({ line: "task why shop_db" })).stdout).toContain("h1, h2, h3");
  });

  test.each([
    ["are not old while that choice is open", returned, []],
    [
      "are old, except the chosen one",
      `${returned}; wait 6; ctl script volume choose ${name} --node h2`,
      ["h1", "h3"],
    ],
    [
      "are old where a replica may not run",
      `${written}; file accept db mode=replicated host=h2`,
      ["h1", "h3"],
    ],
    ["are old where it may no longer run", `${written}; file accept db host=h2`, ["h1", "h3"]],
    [
      "stay old on such a host after it has rejoined",
      `${written}; file accept db host=h2; rejoin h1; new-leader`,
      ["h1", "h3"],
    ],
    ["are not old while it runs on them", written, []],
  ])("%s", async (_, steps, hosts) => {
    expect(await listOld(steps)).toEqual(hosts);
  });
});

test("the scratch space of replicas that were scaled away does not hide an old copy", async () => {
  const steps =
    "safe; file accept db /a=own roles=/a=scratch; file accept web /a=own mode=global; grpc db replicas=3; wait 4; file accept web /a=/srv/photos";
  expect(await listOld(steps)).toEqual(["h2", "h3"]);
});

test("a rollback needs consent once a task runs on the unreported successor of an anonymous volume", async () => {
  const steps =
    "wait 1; safe; file accept db /a=./media roles=/a=shared mode=global; wait 4; file yes db canary=1 image=store; wait 6; file script db /b=own; file script db rollback";
  const { counts } = await runSequence({ seed: 800_484, steps: steps.split("; ") });
  expect(counts.refused).toBe(1);
});
