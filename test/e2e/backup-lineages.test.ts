// Several copies of one swarm share a real restic repository.
import { readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { expect, test } from "vitest";
import { runOrThrow } from "../../scripts/lib/base/run.ts";
import { hasProgramsFor } from "../../scripts/lib/debian/test-programs.ts";
import { startManagers } from "../lib/swarm/own-world.ts";

async function startProduction() {
  const { local } = await startManagers(1);
  const { directory } = local;
  const repository = join(directory, "repository");
  const kit = join(directory, "recovery-kit.txt");
  const connect = (node) => (line) => local.mustCtlOn(node, ...line.split(" "));
  const production = connect(local.manager);
  await production("service rm steady");
  await production(`backup enable ${repository} --output ${kit}`);
  const recover = async (name, variables = "") => {
    writeFileSync(`${kit}.${name}`, readFileSync(kit, "utf8") + variables);
    const node = local.addNode(name, ["--restore", `${kit}.${name}`], {
      address: "127.0.0.1:0",
      launcher: [],
    });
    node.start();
    await local.waitUntilServing(node);
    const ctl = connect(node);
    await ctl(`backup recover${variables.includes("DRILL") ? " --drill" : ""}`);
    return ctl;
  };
  return { directory, production, recover, repository };
}

test.runIf(hasProgramsFor("lineages of backups", ["restic"]))(
  "only one copy of a swarm writes",
  async () => {
    const { directory, production, recover, repository } = await startProduction();
    const first = (await production("backup ls -q")).trim();
    await production("network create --name later");
    await production("backup run");

    const files = readdirSync(repository, { recursive: true });
    const drill = await recover("drill", `SWARM_DRILL=true\nSWARM_RESTORE_AT=${first}\n`);
    expect(await drill("network ls")).not.toContain("later");
    for (const command of ["run", "take-over -f", `rm -f ${first}`, `enable ${repository} -o -`])
      await expect(drill(`backup ${command}`)).rejects.toThrow("is a drill");
    expect(readdirSync(repository, { recursive: true })).toEqual(files);

    const before = await production("backup ls -q");
    const successor = await recover("successor");
    await expect(production("backup run")).rejects.toThrow("has taken the repository over");
    expect(await production("backup ls -q")).toBe(before);
    await production("network create --name latest");
    await production("backup take-over --force");
    await expect(successor("backup run")).rejects.toThrow("has taken the repository over");

    await production(`backup pin ${first}`);
    await expect(production(`backup rm -f ${first}`)).rejects.toThrow("is pinned");
    await production(`backup unpin ${first}`);
    await production(`backup rm -f ${first}`);
    expect(await production("backup ls --all")).not.toContain(first);

    const manual = readFileSync("docs/how-to/back-up.md", "utf8");
    const [, script] = /## Keep a copy.*?```sh\n(.*?)```/s.exec(manual);
    const local = script.replaceAll("/srv", directory);
    await runOrThrow("sh", [
      "-ec",
      `cd ${directory}; export RESTIC_CACHE_DIR=$PWD/cache\n${local}`,
    ]);
    const last = await recover("last", `RESTIC_REPOSITORY=${directory}/second-copy\n`);
    expect(await last("network ls")).toContain("latest");
  },
);
