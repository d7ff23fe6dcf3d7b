// A directory that replicas share is saved and restored once, and separate directories are never taken for one.
import { expect, test } from "vitest";
import {
  currentKey,
  firstLineage,
  lineageRecords,
  newRestore,
  restoreRecords,
} from "../../../packages/spec/src/backups/index.ts";
import {
  findStatus,
  requestBackup,
} from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import { planLoad } from "../../../packages/swarmd/src/core/backups/restores/restore-plan.ts";
import { cancelRestore } from "../../../packages/swarmd/src/core/backups/restores/restore-requests.ts";
import { succeedNodes } from "../../../packages/swarmd/src/core/backups/restores/successors.ts";
import { planVerification } from "../../../packages/swarmd/src/core/backups/verify-loader.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import {
  changeRecord,
  findRecord,
  putRecord,
} from "../../../packages/swarmd/src/core/records/records.ts";
import { Share } from "../node/memory-files.ts";
import { BackupHosts, backupLabels } from "./backup-hosts.ts";
import { web } from "./directory-hosts.ts";

const path = "/mnt/data";

class ShareHosts extends BackupHosts {
  /** By their letters. All have the same inode, as on cloned hosts, and only a, b and c have files. */
  readonly shares = new Map<string, Share>();
  readonly exported: string[] = [];
  /** `DISK=FILES` for each replacement. */
  readonly filled: string[] = [];

  /** One letter for each node, which names the disk that it has at the path. */
  mount(disks: string): void {
    for (const [index, disk] of [...disks].entries()) {
      const node = this.node(`node-${index + 1}`);
      const isNew = !this.shares.has(disk);
      if (isNew) this.shares.set(disk, new Share());
      node.mount(path, this.shares.get(disk));
      if (isNew && "abc".includes(disk)) node.write(path, { file: disk.toUpperCase() });
      node.after.export = () => this.exported.push(disk);
      node.after.activate = ({ volume }) => this.filled.push(`${disk}=${node.read(volume).file}`);
    }
  }

  get service() {
    return this.view.find("service", { by: "name", name: "shop_web" })[0];
  }

  get notes(): string {
    return findRecord(this.view, restoreRecords, "shop_web").notes;
  }

  /** A job takes longer the more of its requests the world delays, so the limit is far beyond what any needs. */
  async workUntil(isOver: () => boolean): Promise<void> {
    for (let minutes = 0; minutes < 30 && !isOver(); minutes += 1) await this.work(isOver);
    expect(isOver()).toBe(true);
  }

  /** Returns the error, or else the replacements. */
  async restore(options = {}, fields = {}): Promise<string> {
    this.requestRestore("shop_web", options, fields);
    const read = () => this.restoreOf(options.copyName || "shop_web");
    await this.workUntil(() => ["done", "failed"].includes(read().phase));
    return read().error || this.filled.toSorted().join(" ");
  }
}

async function backUp(
  disks: string,
  { isSticky = false, isFull = false, placement = {}, replicas = 3 } = {},
): Promise<ShareHosts> {
  const hosts = new ShareHosts();
  hosts.mount(disks);
  for (const share of hosts.shares.values()) share.isFull = isFull;
  const labels = {
    "swarmkit.ts.backup": "@daily",
    "swarmkit.ts.backup-method": "live",
    "swarmkit.ts.sticky-volumes": String(isSticky),
  };
  await hosts.ctl(
    "stack deploy",
    web(path, `deploy: ${JSON.stringify({ replicas, labels, placement })}`),
  );
  expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-3"].slice(0, replicas));
  await hosts.enableBackups();
  expect(findStatus(hosts.view, "shop_web").error).toBe("");
  return hosts;
}

test.each([
  ["aaa", "aaa", "a=A"],
  ["abc", "abc", "a=A b=B c=C"],
  ["aba", "aba", "a=A b=B"],
  ["abb", "abb", "a=A b=B"],
  ["aaa", "xxx", "x=A"],
])("a backup of the disks %s, restored onto %s, writes %s", async (before, after, expected) => {
  const hosts = await backUp(before);
  const distinct = [...new Set(before)];
  expect(hosts.exported.toSorted()).toEqual(distinct);
  const backup = hosts.repository.catalog.complete.find((it) => it.service === "shop_web");
  expect(planVerification(hosts.view, hosts.service, backup).value).toHaveLength(distinct.length);
  hosts.mount(after);
  expect(await hosts.restore()).toBe(expected);
  expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-3"]);
  // The backup that follows a restore uses witness files too.
  await hosts.workUntil(() => findStatus(hosts.view, "shop_web").backupId !== backup.id);
  for (const node of hosts.nodes.values()) expect(Object.keys(node.read(path))).toEqual(["file"]);
});

test.each([
  ["xaa", "node-1", "a=A x=A"],
  ["aax", "node-3", "a=A x=A"],
  ["xyz", "node-., node-.", "x=A y=A z=A"],
])("only a forced restore splits a share over the disks %s", async (disks, named, expected) => {
  const hosts = await backUp("aaa");
  const before = hosts.tasks;
  hosts.mount(disks);
  expect(await hosts.restore()).toMatch(new RegExp(`but ${named} cannot .*; mount the share`));
  expect(hosts.filled).toEqual([]);
  expect(hosts.tasks).toEqual(before);
  expect(await hosts.restore({ force: true })).toBe(expected);
  expect(hosts.notes).toContain("separate copies");
  expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-3"]);
});

test.each([false, true])(
  "all replicas follow a restore to the chosen node (sticky: %s)",
  async (isSticky) => {
    const hosts = await backUp("aaa", { isSticky });
    hosts.mount("axa");
    expect(await hosts.restore({ nodeId: "node-2" })).toBe("x=A");
    expect(hosts.notes).toContain("shop_web.3 moves to node-2, and its directories on node-3 keep");
    expect(hosts.runningOn).toEqual(["node-2", "node-2", "node-2"]);
  },
);

test("replicas of one node stay together, and their directory is filled once", async () => {
  const hosts = new ShareHosts();
  hosts.mount("axy");
  const others = ["node-2", "node-3"];
  for (const id of others) await hosts.ctl(`node pause ${id}`);
  await hosts.ctl(
    "stack deploy",
    web(path, `deploy: ${JSON.stringify({ replicas: 3, labels: backupLabels })}`),
  );
  for (const id of others) await hosts.ctl(`node activate ${id}`);
  await hosts.enableBackups();
  const { service, view } = hosts;
  const files = [1, 2, 3].map((slot) => ({
    slot,
    source: path,
    hostname: "node-1",
    path: `/shop_web.${slot}.data.tar`,
  }));
  const restore = { ...newRestore, nodeId: "node-2", command: "load" };
  for (const method of ["live", "command"]) {
    const plan = planLoad({ view, service, restore }, { method, files });
    expect(plan.ok, plan.message).toBe(true);
    const { loads } = plan.value;
    expect(
      loads.map(({ fills }) => fills.map(({ users }) => users.map(({ slot }) => slot))),
    ).toEqual([[[1, 2, 3]]]);
  }
  expect(await hosts.restore({ nodeId: "node-2" })).toBe("x=A");
  expect(hosts.runningOn).toEqual(["node-2", "node-2", "node-2"]);
});

test("without evidence, each replica is saved", async () => {
  const hosts = await backUp("aaa", { isFull: true });
  expect(hosts.exported).toHaveLength(3);
  hosts.shares.get("a").isFull = false;
  expect(await hosts.restore()).toContain("were saved separately");
  expect(await hosts.restore({ force: true })).toBe("a=A");
  expect(hosts.notes).toContain("only the files of replica 1");
});

test.each([
  ["aab", 3, "node-3"],
  ["aba", 2, "node-2"],
  ["baa", 2, "node-1"],
])("a replica's lost disk in %s does not replace the share", async (disks, replicas, lost) => {
  const hosts = await backUp(disks, { isSticky: true, replicas });
  await hosts.setPower(lost, false);
  expect(await hosts.restore()).toContain("were saved separately");
  expect(hosts.filled).toEqual([]);
  expect(await hosts.restore({ force: true })).toBe("a=A");
});

test("a refusal names everything that --force would accept", async () => {
  const hosts = await backUp("aab");
  hosts.mount("xaa");
  const { backupId } = findStatus(hosts.view, "shop_web");
  expect(await hosts.restore({ backupId })).toContain(`restore shop_web --id ${backupId} --force'`);
  expect(await hosts.restore()).toMatch(
    /--force' .* separate copies, and only the files of replica/,
  );
  expect(await hosts.restore({ force: true })).toBe("a=A x=A");
});

test.each([
  ["aaa", ""],
  ["aab", "a=A"],
  ["abc", "a=A b=B"],
])("a newer backup on the last of the disks %s leaves %j to restore", async (disks, filled) => {
  const hosts = await backUp(disks);
  await hosts.ctl("service create -d --name other --replicas 0 web");
  const newer = {
    ...newRestore,
    serviceId: hosts.view.find("service", { by: "name", name: "other" })[0].id,
    batchId: "batch",
    phase: "done",
    savedAt: Number.MAX_SAFE_INTEGER,
    loadedVolumes: [`${path}/node-3`],
  };
  hosts.swarm.write((tx) => succeed(putRecord(tx, restoreRecords, "other", newer)));
  expect(await hosts.restore({}, { batchId: "batch" })).toBe(filled);
  expect(hosts.notes).toContain("has the newer backup of other");
  expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-3"]);
});

test("a replica whose node was replaced does not join a full node", async () => {
  const hosts = await backUp("aaaa", { isSticky: true, placement: { max_replicas_per_node: 1 } });
  await hosts.setPower("node-3", false);
  await hosts.ctl("node rm --force node-3");
  hosts.join("node-4", 4);
  await hosts.wait(10_000);
  expect(await hosts.restore()).toBe("a=A");
  expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-4"]);
});

test.each([
  ["aaa", false],
  ["abc", true],
])("one remaining replica of the disks %s lacks data: %s", async (disks, lacksData) => {
  const hosts = await backUp(disks);
  await hosts.ctl("service scale -d shop_web=1");
  expect(await hosts.restore()).toMatch(/^.=.$/);
  expect(hosts.notes.includes("was not restored")).toBe(lacksData);
});

test.each([false, true])(
  "a share is restored onto the last host (sticky: %s)",
  async (isSticky) => {
    const hosts = await backUp("aaa", { isSticky });
    for (const id of ["node-1", "node-3"]) await hosts.setPower(id, false);
    expect(await hosts.restore()).toBe("a=A");
    expect(hosts.runningOn).toEqual(["node-2", "node-2", "node-2"]);
  },
);

test.each([
  ["aaa", /^x=A$/],
  ["abc", /gets the volume of another replica/],
])("one successor of the hosts with the disks %s gives %s", async (disks, expected) => {
  const hosts = await backUp(disks);
  const formers = hosts.runningOn.map((id) => ({ id, hostname: id, labels: {} }));
  for (const { id } of formers) hosts.agent(id).isCutOff = true;
  for (const { id } of formers) await hosts.ctl(`node rm --force ${id}`);
  hosts.join("node-4", 4);
  await hosts.wait(10_000);
  hosts.mount(`${disks}x`);
  hosts.swarm.batch((store) => void succeedNodes(store, formers));
  expect(await hosts.restore()).toMatch(expected);
});

test.each([
  ["aaa", "aab", /shared \/mnt\/data .* node-1, node-3 seem to have separate copies/],
  ["aab", "aab", /^$/],
  ["abc", "aaa", /^$/],
])("backups warn when the disks %s have become %s: %s", async (before, after, expected) => {
  const hosts = await backUp(before);
  hosts.mount(after);
  for (const _ of ["first", "second"]) {
    hosts.swarm.write((tx) => succeed(requestBackup(tx, "shop_web")));
    await hosts.work();
    expect(findStatus(hosts.view, "shop_web")).toMatchObject({
      error: "",
      warning: expect.stringMatching(expected),
    });
  }
});

test.each([1, 2, 3])("a backup fails while replica %i writes under the share", async (slot) => {
  const hosts = await backUp("aaa");
  const stale = hosts.tasks.find((it) => it.slot === slot);
  hosts.node(stale.nodeId).staleTaskIds = [stale.id];
  hosts.swarm.write((tx) => succeed(requestBackup(tx, "shop_web")));
  await hosts.work();
  const { error } = findStatus(hosts.view, "shop_web");
  expect(error, "the safest remedy comes first").toMatch(/mount it again; .*scale shop_web=0/);
  expect(error).toContain(`files, which stay on ${stale.nodeId}, into ${path}`);
  expect(hosts.exported).toEqual(["a"]);
});

test.each([
  ["a share", false, true],
  ["a share", true, false],
  ["its own disk", false, false],
])(
  "with --move-volumes, a replica on %s (sticky: %s) leaves: %s",
  async (place, isSticky, leaves) => {
    const hosts = await backUp(place === "a share" ? "aaa" : "", { isSticky });
    await hosts.writeFiles(path);
    await hosts.ctl("node drain --move-volumes node-2");
    await hosts.wait(20_000);
    expect(hosts.runningOn.filter((it) => it !== "node-2")).toHaveLength(leaves ? 3 : 2);
  },
);

test.each(["xaa", "axa", "aax"])("the empty mount point in %s is not saved", async (disks) => {
  const hosts = await backUp("aaa");
  hosts.mount(disks);
  hosts.swarm.write((tx) => succeed(requestBackup(tx, "shop_web")));
  await hosts.work();
  expect(findStatus(hosts.view, "shop_web").error).toContain("has become empty");
});

test.each([
  ["xxa", false, /may be production's/, []],
  ["xyz", false, /mount a share other than production's/, []],
  ["xxx", false, /^x=A$/, ["x=A"]],
  ["aaa", true, /^a=A$/, ["a=A"]],
])("a drill on the disks %s (forced: %s) gives %s", async (disks, force, expected, filled) => {
  const hosts = await backUp("aaa");
  const lineage = { ...firstLineage, isDrill: true };
  hosts.swarm.write((tx) => succeed(putRecord(tx, lineageRecords, currentKey, lineage)));
  hosts.mount(disks);
  expect(await hosts.restore({ force })).toMatch(expected);
  expect(hosts.filled).toEqual(filled);
});

test("the command that forces a restore keeps the chosen node", async () => {
  const hosts = await backUp("aaa", { replicas: 1 });
  const lineage = { ...firstLineage, isDrill: true };
  hosts.swarm.write((tx) => succeed(putRecord(tx, lineageRecords, currentKey, lineage)));
  expect(await hosts.restore({ nodeId: "node-2" })).toContain("shop_web --node node-2 --force'");
});

test("a drill is not advised to cancel its restore, which starts its tasks on production's share", async () => {
  const hosts = await backUp("aaa");
  const lineage = { ...firstLineage, isDrill: true };
  hosts.swarm.write((tx) => succeed(putRecord(tx, lineageRecords, currentKey, lineage)));
  expect(await hosts.restore()).not.toContain("--cancel");
  // A recovery holds the data from the start.
  const held = { heldVolumes: [path], isIncomplete: true };
  hosts.swarm.write((tx) => succeed(changeRecord(tx, restoreRecords, "shop_web", held)));
  await hosts.work();
  expect(hosts.runningOn).toEqual([]);
  expect(hosts.tasks.map((it) => it.status.err).join()).toMatch(
    /unless this is a drill, run .* --cancel/,
  );
  hosts.swarm.write((tx) => cancelRestore({ serviceId: hosts.service.id }, tx));
  await hosts.work();
  expect(hosts.runningOn).toEqual(["node-1", "node-2", "node-3"]);
});

test("all replicas of a copy run on the node that has its one volume", async () => {
  const hosts = await backUp("aaa");
  const { backupId } = findStatus(hosts.view, "shop_web");
  hosts.mount("123");
  const filled = await hosts.restore({ copyName: "old", backupId });
  const tasks = hosts.tasks.filter((it) => it.serviceAnnotations.name === "old");
  expect(tasks.map(({ nodeId }) => `${nodeId.at(-1)}=A`)).toEqual([filled, filled, filled]);
});

test.each([1, 2, 3])(
  "a container on node-%i that writes to the share stops its restore",
  async (number) => {
    const hosts = await backUp("aaa");
    hosts.node(`node-${number}`).runContainer("writer", path);
    expect(await hosts.restore()).toMatch(new RegExp(`^node-${number}: .*writer`));
    expect(hosts.filled).toEqual([]);
  },
);

test("a share counts as loaded on the nodes of all its replicas", async () => {
  const hosts = await backUp("aaa");
  await hosts.restore();
  expect(hosts.restoreOf("shop_web").loadedVolumes.toSorted()).toEqual(
    [1, 2, 3].map((it) => `${path}/node-${it}`),
  );
});

test("a share that is restored again on another node names what the first attempt has kept", async () => {
  const hosts = await backUp("aaa");
  const node = hosts.node("node-1");
  node.after.activate = () => Promise.reject(new Error("the connection is lost"));
  await hosts.restore();
  await hosts.setPower("node-1", false);
  expect(await hosts.restore()).toBe("a=A");
  const kept = node.listVolumes().find((it) => it.includes(".replaced-"));
  expect(hosts.notes).toContain(
    `before you remove any: ${kept} on node-1, bind-mnt-data.replaced-`,
  );
});
