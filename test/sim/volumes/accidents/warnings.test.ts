// A live backup during which files were renamed or removed.
import { expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../../../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { aUser } from "../../../../packages/swarmd/src/testing/access-world.ts";
import { MemoryRestic } from "./memory-restic.ts";
import { Site } from "./site.ts";

const user = aUser({ role: "admin", stacks: [] });
const warning = "files in data were renamed or removed during the backup, which may lack ./a, ./b";

async function start({ refusesWarnings = false } = {}) {
  const dir = makeTempDir();
  onTestFinished(() => dir.remove());
  const restic = new MemoryRestic();
  const tags = new Map<string, string>();
  const site = new Site("site", 1, {
    directory: dir.path,
    states: new Map(),
    finished: () => undefined,
    runRestic: async (_, call) => {
      if (refusesWarnings && call.words.includes("warning.txt")) throw new Error("disk full");
      return await restic.run(call, {
        wrote: () => undefined,
        saved: (snapshot) => tags.set(snapshot.id, snapshot.tags.join()),
        forgot: (id) => tags.delete(id),
      });
    },
  });
  const run = async (line: string, expectedCode = 0): Promise<string> => {
    await site.wait(2000);
    const { exitCode, stderr, stdout } = await site.run({ line: `--timeout 60s ${line}`, user });
    expect(exitCode, stderr).toBe(expectedCode);
    return stdout + stderr;
  };
  await site.start();
  await run("backup enable /backups");
  await run(
    "service create --name db --volume data:/data --sticky-volumes --backup-method live db",
  );
  site.node.write("data", { rows: "1" });
  site.node.moved = "./a\n./b\n";
  return { run, site, tags };
}

test("the warning stays with its backup until that is removed", async () => {
  const { run, site, tags } = await start();
  expect(await run("backup run db")).toContain(warning);
  const id = (await run("backup ls -q db")).trim();
  site.node.moved = "";
  await run("backup run db");
  const rows = (await run("backup ls db")).split("\n");
  expect(rows.filter((row) => row.includes("may lack files"))).toEqual([
    expect.stringContaining(id),
  ]);
  expect(await run(`backup verify db --id ${id}`)).toContain(`Warning: ${warning}`);
  expect(await run("backup verify db")).not.toContain("may lack");
  expect(await run("backup restore db")).not.toContain("may lack");
  const restored = await run(`backup restore db --id ${id}`);
  expect(restored).toContain(`Warning: ${warning}`);
  expect(restored).toContain(`db: ${warning}`);

  const listTags = () => [...tags.values()].filter((it) => it.includes(`backup=${id}`));
  // Earlier releases ignore a snapshot without this tag.
  expect(listTags().map((it) => it.includes("files="))).toEqual([false, true]);
  await run(`backup rm --force ${id}`);
  expect(listTags()).toEqual([]);
});

test("there is no backup if its warning cannot be saved", async () => {
  const { run } = await start({ refusesWarnings: true });
  expect(await run("backup run db", 1)).toContain("disk full");
  expect(await run("backup ls -q db")).toBe("");
});
