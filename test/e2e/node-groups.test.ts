// Runs a node group with the example provider.
import { existsSync, readdirSync, renameSync, writeFileSync } from "node:fs";
import { join, resolve } from "node:path";
import { beforeAll, expect, test } from "vitest";
import { runOrThrow, waitUntil } from "../../scripts/lib/base/run.ts";
import { LocalSwarm } from "../../scripts/lib/swarm/local-swarm.ts";
import { makeTestDir } from "../../scripts/lib/swarm/swarmd-run.ts";

const providers = resolve("examples/providers");
let local: LocalSwarm;
let create = "";
let provider: (...words: string[]) => Promise<string[]>;
const ctl = (line: string) => local.mustCtl(...line.split(" "));
const fail = async (line: string) => {
  const { status, stderr } = await local.ctl(...line.split(" "));
  return `${status} ${stderr}`;
};

beforeAll(async () => {
  const dir = makeTestDir();
  const [swarmd, machines] = [join(dir.path, "swarmd"), join(dir.path, "m")];
  const script = `#!/bin/sh\nexec ${process.execPath} ${resolve("packages/swarmd/dist/swarmd.cjs")} "$@"\n`;
  writeFileSync(swarmd, script, { mode: 0o755 });
  local = new LocalSwarm({
    directory: dir.path,
    flags: ["--executor", "fake", "--provider-dir", providers],
  });
  await local.startManager();
  create = `node-group create pool --provider local --opt dir=${machines} --opt swarmd=${swarmd}`;
  provider = async (...words) => {
    const id = readdirSync(machines).find((name) => !name.includes("."));
    const environment = {
      ...process.env,
      SWARMKIT_OPTION_DIR: machines,
      SWARMKIT_CLUSTER_ID: id,
      SWARMKIT_GROUP: "pool",
    };
    const { stdout } = await runOrThrow(join(providers, "local"), words, { environment });
    return stdout.split("\n").filter(Boolean);
  };
  return async () => {
    await local.stopAll();
    for (const name of existsSync(machines) ? await provider("list") : [])
      await provider("delete", name);
    dir.remove();
  };
});

test.each([
  ["--provider absent --size 1", /^1 .*absent or its interpreter does not exist/],
  ["--provider ../providers/local --size 1", /without a path/],
  ["--provider local --min 3 --max 2", /exceeds the maximum/],
  ["--provider local --size 201", /can have 200/],
  ["--provider local --size 1 --max 2", /^2 .*conflicts/],
  ["--provider local --size 1 --setting executor=process", /add --package-url/],
  ["--provider local --size 1 --label swarmkit.ts.machine=x", /reserved/],
])("create refuses %s", async (flags, message) => {
  expect(await fail(`node-group create pool ${flags}`)).toMatch(message);
  expect(await ctl("node-group ls --quiet")).toBe("");
});

test("a failing provider fails the command, and the group can be removed", async () => {
  expect(await fail(`${create}-missing --size 1`)).toMatch(
    /^1 .*'local create' failed.*not found/s,
  );
  await ctl("node-group rm pool");
});

test("a machine that has joined with another token is kept, even after its node is gone", async () => {
  await ctl(`${create.replace(/swarmd=.*/, "swarmd=true")} --size 1 --detach`);
  const name = await waitUntil(async () => (await provider("list"))[0], {
    what: "a machine",
    timeoutMs: 10_000,
  });
  const node = await local.startWorker(name);
  const message = /^1 .*has joined without its own token/s;
  expect(await fail("node-group scale pool")).toMatch(message);
  await node.stop();
  await ctl(`node rm --force ${name}`);
  expect(await fail("node-group rm pool")).toMatch(message);
  expect(await provider("list")).toEqual([name]);
  await provider("delete", name);
  await ctl("node-group rm --keep-machines pool");
});

test("a group scales, and its nodes have its labels", async () => {
  await ctl(`${create} --size 2 --label zone=a`);
  const names = await ctl("node ls --filter node.label=zone=a --format {{.Hostname}}");
  expect(names.trim().split("\n").sort()).toEqual(await provider("list"));
  const [drained, other] = await provider("list");
  await ctl(`node drain ${drained}`);
  await ctl("node-group scale pool --size 1");
  expect(await provider("list")).toEqual([other]);
});

test("a quorum recovery pauses the group, and revokes expiring tokens", async () => {
  await ctl("cluster join-token worker --ttl 1h");
  await local.manager.stop();
  local.manager.start(["--force-new-cluster"]);
  await local.waitUntilServing();
  expect(await ctl("node-group ls")).toContain("paused");
  expect(await ctl("cluster token ls")).toContain("revoked");
  await ctl("node-group scale pool");
});

test("a restored swarm pauses the group, and leaves newer machines to the user", async () => {
  const { directory, manager } = local;
  const [older] = await provider("list");
  await ctl(`node update --label-rm swarmkit.ts.keep ${older}`);
  await ctl(`cluster snapshot save ${directory}/backup`);
  await ctl("node-group scale pool --size 2");
  const newer = (await provider("list")).filter((name) => name !== older);
  await manager.stop();
  renameSync(manager.stateDirectory, join(directory, "lost"));
  manager.start(["--restore", `${directory}/backup`]);
  await local.waitUntilServing();
  expect(await ctl("node-group ls")).toContain("paused");
  expect(await fail("node-group scale pool --size 0")).toMatch(/^1 .*--label-rm swarmkit.ts.keep/s);
  await ctl(`node update --label-rm swarmkit.ts.keep ${older}`);
  expect(await fail("node-group rm pool")).toMatch(
    new RegExp(`^1 .*lists ${newer}, which the group does not manage`, "s"),
  );
  expect(await provider("list")).toEqual(newer);
  await ctl("node-group rm --keep-machines pool");
  expect(await ctl("node-group ls --quiet")).toBe("");
});
