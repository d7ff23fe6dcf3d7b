// A removed service comes back beside the services that have the same paths on another host.
import { expect, onTestFinished, test } from "vitest";
import { makeTempDir } from "../../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { aUser } from "../../../packages/swarmd/src/testing/access-world.ts";
import { Share } from "../node/memory-files.ts";
import { SimulatedNode } from "../node/simulated-node.ts";
import { MemoryRestic } from "../volumes/accidents/memory-restic.ts";
import { Site } from "../volumes/accidents/site.ts";

async function startTwoHosts() {
  const ignore = () => undefined;
  const restic = new MemoryRestic();
  const runRestic = (_site, call) =>
    restic.run(call, { wrote: ignore, saved: ignore, forgot: ignore });
  const { path: directory, remove } = makeTempDir();
  onTestFinished(remove);
  const site = new Site("host", 1, { directory, states: new Map(), runRestic, finished: ignore });
  await site.start();
  const other = new SimulatedNode({ hostname: "other", now: () => site.swarm.now });
  site.addNode({ id: "other", hostname: "other", engineLabels: other.engineLabels });
  other.attach(site.swarm, site.swarm.agents.get("other"));
  site.onStep = () => {
    for (const node of [site.node, other]) node.tick();
  };
  const ctl = async (line: string): Promise<string> => {
    site.swarm.skip(10_000);
    await site.work();
    const user = aUser({ role: "admin", stacks: [] });
    const { exitCode, stderr } = await site.run({ line: `--timeout 10m ${line}`, user });
    return exitCode === 0 ? "" : stderr;
  };
  return { ctl, other, site };
}

test.each([
  ["its own disk", undefined, /^$/],
  ["the same share", new Share(), /service two writes to the data of one/],
])("with the other host's directory and file on %s", async (_, share, refusal) => {
  const { ctl, other, site } = await startTwoHosts();
  expect(await ctl("backup enable /backups")).toBe("");
  for (const [name, node] of [
    ["one", site.node],
    ["two", other],
  ]) {
    if (share) node.mount("/srv", share);
    node.write("/srv/data", { file: name });
    node.write("/srv/conf", { "": name });
    const flags = `--constraint node.hostname==${node.hostname} --bind /srv/data:/a --bind /srv/conf:/b`;
    expect(await ctl(`service create --name ${name} ${flags} --backup-method live box`)).toBe("");
  }
  for (const line of ["backup run one", "service rm one"]) expect(await ctl(line)).toBe("");
  const listTasks = () => site.view.find("task", { by: "node", nodeId: "other" });
  const before = listTasks();
  expect(await ctl("backup restore one")).toMatch(refusal);
  expect(listTasks()).toEqual(before);
});
