// Whatever displaces data leaves an old copy, which `volume ls --old` lists and `volume revert` puts back.
import { expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { newRestore, restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { toDisplacementLabel } from "../../../packages/spec/src/local-data/operations.ts";
import { copyKey, copyRecords } from "../../../packages/spec/src/records/index.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { reportCopies } from "../../../packages/swarmd/src/core/local-data/copy-reports.ts";
import { removeRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { toArchive } from "../node/memory-programs.ts";
import { backupLabels } from "./backup-hosts.ts";
import { server } from "./directory-hosts.ts";
import { OldCopyHosts } from "./old-copy-hosts.ts";

const create = "service create -d --restart-delay 1s --name db";
const first = { file: "first" };
const second = { file: "second" };

function compose(source: string, deploy: object = {}): string {
  const db = { image: "db", volumes: [`${source}:/data`], deploy };
  return JSON.stringify({ services: { db }, volumes: { a: {}, b: {} } });
}

async function withVolume(flags = "--sticky-volumes", mount = "data:/data") {
  const hosts = new OldCopyHosts();
  await hosts.ctl(`${create} --volume ${mount} ${flags} box`);
  await hosts.wait(10_000);
  const [own = ""] = hosts.runningOn;
  hosts.node(own).write("data", first);
  return { hosts, own, other: own === "node-3" ? "node-1" : "node-3" };
}

/** The data has moved from `own` to `other`, and has changed there. */
async function afterMove(flags?: string) {
  const { hosts, other, own } = await withVolume(flags);
  const printed = await hosts.ctl(`service move db.1 ${other}`);
  hosts.node(other).write("data", second);
  return { hosts, other, own, printed };
}

/** Follows the advice of a message. */
async function follow(hosts: OldCopyHosts, message: string): Promise<string> {
  const [, line = ""] = /'swarmctl (volume revert [^']+)'/.exec(message) ?? [];
  return await hosts.ctl(line);
}

test.each([
  ["a", "shop_a", "shop_a", first, second],
  ["./files", "/srv/shop/files", "bind-srv-shop-files", first, second],
  ["./db.txt", "/srv/shop/db.txt", "bind-srv-shop-db.txt", { "": "first" }, { "": "second" }],
])("a restore of %s is undone, and so is that", async (source, name, kept, saved, later) => {
  const hosts = new OldCopyHosts();
  const node = hosts.node("node-2");
  const placement = { constraints: ["node.hostname==node-2"] };
  node.write(name, saved);
  await hosts.ctl("stack deploy", compose(source, { labels: backupLabels, placement }));
  await hosts.enableBackups();
  node.write(name, later);
  hosts.requestRestore("shop_db");
  await hosts.work(() => hosts.restoreOf("shop_db").phase === "done");
  expect(node.read(name)).toEqual(saved);
  expect(await hosts.listOld()).toEqual([`${kept}.replaced-ID node-2 ${name} restore`]);
  expect(await hosts.ctl("volume ls --local")).toMatch(/\.replaced-\w+ +node-2 +replaced/);
  const printed = await follow(hosts, hosts.restoreOf("shop_db").notes);
  expect([node.read(name), hosts.runningOn]).toEqual([later, ["node-2"]]);
  expect(await hosts.listOld()).toContain(`${kept}.replaced-ID node-2 ${name} revert`);
  await follow(hosts, printed);
  expect([node.read(name), hosts.runningOn]).toEqual([saved, ["node-2"]]);
});

test.each(["--sticky-volumes", "--mode global"])("an import is undone with %s", async (flags) => {
  const { hosts, own } = await withVolume(flags);
  await hosts.ctl("service rm db");
  await hosts.wait(10_000);
  const line = `volume import data /shop/a.tar --replace --node ${own}`;
  const { stderr } = await hosts.run({ line, files: { "a.tar": toArchive(second) } });
  expect(hosts.node(own).read("data"), stderr).toEqual(second);
  await hosts.ctl(`${create} --volume data:/data ${flags} box`);
  await hosts.wait(10_000);
  expect(await hosts.listOld()).toEqual([`data.replaced-ID ${own} data import`]);
  await follow(hosts, stderr);
  expect(hosts.node(own).read("data")).toEqual(first);
  expect(hosts.runningOn).toContain(own);
});

test("a volume that 0.5.0 has kept is listed and put back, but cannot be chosen", async () => {
  const { hosts, own } = await withVolume();
  const name = "data.replaced-0123abcd";
  hosts.node(own).write(name, second);
  expect(await hosts.loadOld()).toMatchObject([{ name, copyOf: "data", reason: "replaced" }]);
  await follow(hosts, await hosts.ctl(`volume choose ${name} --node ${own}`, "", server, 1));
  expect(hosts.node(own).read("data")).toEqual(second);
});

test("the copy that a move has left is put back on the service's new node", async () => {
  const { hosts, other, own, printed } = await afterMove();
  expect(await hosts.listOld()).toEqual([`data ${own} data move`]);
  await follow(hosts, printed);
  expect([hosts.node(other).read("data"), hosts.runningOn]).toEqual([first, [other]]);
  expect(hosts.node(other).read(await hosts.findOld("revert"))).toEqual(second);
});

test("if that node is lost, the service returns to the old copy's", async () => {
  const { hosts, other, own } = await afterMove();
  await hosts.setPower(other, false);
  expect((await hosts.ctl("volume revert data")).match(/^\S+$/gm)).toEqual(["data"]);
  expect([hosts.node(own).read("data"), hosts.runningOn]).toEqual([first, [own]]);
  await hosts.setPower(other, true);
  expect(await hosts.listOld()).toContain(`data ${other} data choice`);
  await hosts.ctl(`volume revert data --node ${other}`);
  expect([hosts.node(own).read("data"), hosts.runningOn]).toEqual([second, [own]]);
});

test("a choice is undone", async () => {
  const { hosts, own } = await afterMove();
  const printed = await hosts.ctl(`volume choose data --node ${own}`);
  await hosts.wait(20_000);
  expect([hosts.node(own).read("data"), hosts.runningOn]).toEqual([first, [own]]);
  await follow(hosts, printed);
  expect([hosts.node(own).read("data"), hosts.runningOn]).toEqual([second, [own]]);
});

test("a new replica starts empty beside an outdated copy, which keeps its files", async () => {
  const { hosts, other, own } = await afterMove("--replicas-max-per-node 1");
  await hosts.ctl("service scale db=3");
  expect(hosts.node(own).read("data")).toEqual({});
  expect(hosts.node(other).read("data")).toEqual(second);
  expect(await hosts.listOld()).toEqual([`data.replaced-ID ${own} data move`]);
  expect(hosts.node(own).read(await hosts.findOld("move"))).toEqual(first);
});

test.each([
  ["", true],
  ["--protect-data --accept-risk share:db:/data", false],
  ["--constraint-add node.hostname==OTHER", false],
])("a scale after '%s' warns that a replica may start empty: %s", async (flags, isWarned) => {
  const { hosts, other } = await afterMove();
  const [change, consent = ""] = flags.replace("OTHER", other).split(/(?= --accept)/);
  if (change) await hosts.ctl(`service update db ${change}`);
  const output = await hosts.ctl(`service scale db=3${consent}`);
  expect(output.includes("on another node starts without it"), output).toBe(isWarned);
  expect(hosts.runningOn.some((it) => it !== other)).toBe(isWarned);
});

test.each([
  ["a", "shop_a", "b", "shop_b"],
  ["./a", "/srv/shop/a", "b", "shop_b"],
  ["a", "shop_a", "./b", "/srv/shop/b"],
])("%s is an old copy while the service mounts other data", async (from, old, to, name) => {
  const hosts = new OldCopyHosts();
  await hosts.ctl("stack deploy", compose(from));
  const [own = ""] = hosts.runningOn;
  hosts.node(own).write(old, first);
  await hosts.wait(5000);
  await hosts.ctl("stack deploy", compose(to));
  const startMs = hosts.swarm.now;
  await hosts.wait(60_000);
  hosts.changeLeader();
  const [copy, ...others] = await hosts.loadOld();
  expect([copy, others]).toMatchObject([{ name: old, node: own, reason: "unmounted" }, []]);
  expect(Math.abs(copy.atMs - startMs)).toBeLessThan(30_000);
  await hosts.ctl(`volume revert ${old}`);
  expect(hosts.runningOn.map((it) => hosts.node(it).read(name))).toEqual([first]);
  await hosts.ctl("stack deploy", compose(from));
  expect(await hosts.listOld()).toEqual([expect.stringMatching(`^${name} .* unmounted$`)]);
});

test("the data of a pruned service goes to the service that has its image and its path", async () => {
  const hosts = new OldCopyHosts();
  await hosts.ctl("stack deploy", compose("a"));
  hosts.node(hosts.runningOn[0]).write("shop_a", first);
  await hosts.ctl("stack deploy --prune", compose("b").replace('"db":', '"renamed":'));
  await hosts.ctl("volume revert shop_a");
  expect(hosts.runningOn.map((it) => hosts.node(it).read("shop_b"))).toEqual([first]);
});

test("under the safe defaults, an accepted risk is undone with the command that it names", async () => {
  const hosts = new OldCopyHosts();
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl("stack deploy", compose("a"));
  const node = hosts.node(hosts.runningOn[0]);
  node.write("shop_a", first);
  await hosts.wait(40_000);
  const refusal = await hosts.ctl("stack deploy", compose("b"), server, 1);
  await hosts.ctl("stack deploy --accept-risk drop:shop_db:/data", compose("b"));
  await hosts.wait(40_000);
  expect([...node.prune().keys()]).toEqual([]);
  await follow(hosts, refusal);
  expect(hosts.runningOn.map((it) => hosts.node(it).read("shop_b"))).toEqual([first]);
});

test("an anonymous volume is an old copy once a named one has taken over its files", async () => {
  const hosts = new OldCopyHosts();
  await hosts.ctl("cluster update --defaults safe");
  await hosts.ctl("stack deploy", compose("a").replace("a:/data", "/data"));
  const node = hosts.node(hosts.runningOn[0]);
  const [anonymous] = node.listVolumes();
  node.write(anonymous, first);
  await hosts.ctl("stack deploy", compose("a"));
  expect(node.read("shop_a")).toEqual(first);
  node.write("shop_a", second);
  expect(await hosts.loadOld()).toMatchObject([{ name: anonymous, reason: "unmounted" }]);
  await hosts.ctl(`volume revert ${anonymous}`);
  expect([node.read("shop_a"), hosts.runningOn]).toEqual([first, [node.hostname]]);
});

test("a move without a copy is undone", async () => {
  const { hosts, other } = await withVolume();
  await follow(hosts, await hosts.ctl(`service move db.1 ${other} --no-copy`));
  expect([hosts.node(other).read("data"), hosts.runningOn]).toEqual([first, [other]]);
});

test("another service's copy of the path on another host neither hides one nor gets its data", async () => {
  const hosts = new OldCopyHosts();
  for (const [name, host] of Object.entries({ db: "node-1", web: "node-3" })) {
    hosts.node(host).write("/srv/photos", { file: name });
    const flags = `--constraint node.id==${host} --bind /srv/photos:/data`;
    await hosts.ctl(`service create --name ${name} ${flags} ${name}`);
  }
  await hosts.ctl("service update web --mount-rm /data --volume new:/data");
  expect(await hosts.listOld()).toEqual(["/srv/photos node-3 /srv/photos unmounted"]);
  await hosts.ctl("volume revert /srv/photos");
  expect(hosts.node("node-3").read("new")).toEqual({ file: "web" });
  expect(hosts.node("node-1").read("/srv/photos")).toEqual({ file: "db" });
});

test("the data of a removed service needs a target", async () => {
  const { hosts, own } = await withVolume();
  await hosts.ctl("service rm db");
  expect(await hosts.listOld()).toEqual([`data ${own} data unmounted`]);
  expect(await hosts.ctl("volume revert data", "", server, 1)).toContain("with --to");
  await hosts.ctl("service create --name next --volume other:/data box");
  await hosts.ctl("volume revert data --to other");
  expect(hosts.runningOn.map((it) => hosts.node(it).read("other"))).toEqual([first]);
});

test("a revert outlasts its client and a leader at any request, and no task sees the swap", async () => {
  let count = 0;
  for (let point = 1; point <= count + 1; point += 1) {
    const { hosts, other } = await afterMove();
    const callNode = hosts.callNode.bind(hosts);
    count = 0;
    hosts.callNode = async (...parts) => {
      const reply = await callNode(...parts);
      if (++count === point) hosts.changeLeader();
      return reply;
    };
    const users: string[] = [];
    hosts.node(other).before.activate = () => users.push(...hosts.runningOn);
    await hosts.run({ line: "volume revert data", isKilled: (writes) => writes.length > 0 });
    await hosts.wait(60_000);
    expect(hosts.restoreOf("db")).toMatchObject({ error: "", phase: "done" });
    expect([hosts.node(other).read("data"), hosts.runningOn, users]).toEqual([first, [other], []]);
    const kept = hosts
      .node(other)
      .listVolumes()
      .filter((it) => it !== "data");
    expect(kept.map((it) => hosts.node(other).read(it))).toEqual([second]);
  }
  expect(count).toBeGreaterThan(5);
});

test("a revert that has failed keeps the service stopped, and names the command that finishes it", async () => {
  const { hosts, other } = await afterMove();
  hosts.node(other).after.activate = () => Promise.reject(new Error("the response is lost"));
  const printed = await hosts.ctl("volume revert data", "", server, 1);
  expect(hosts.runningOn).toEqual([]);
  delete hosts.node(other).after.activate;
  await hosts.ctl(/then run 'swarmctl ([^']+)'/.exec(printed)?.[1] ?? "");
  expect([hosts.node(other).read("data"), hosts.runningOn]).toEqual([first, [other]]);
});

test("a removed stack keeps Compose blocked on the host that has only an old copy", async () => {
  const hosts = new OldCopyHosts();
  await hosts.ctl("stack deploy", compose("a"));
  const [own = ""] = hosts.runningOn;
  const other = own === "node-3" ? "node-1" : "node-3";
  hosts.node(own).write("shop_a", first);
  await hosts.ctl(`service move shop_db.1 ${other}`);
  expect(await hosts.ctl("stack rm shop")).toContain(
    `the current data of shop_a is on ${other}, and ${own} has only an old copy`,
  );
  const isBlocked = (hostname: string) => {
    const node = hosts.node(hostname);
    const copies = node.listVolumes().map((name) => ({ name, marker: node.markerOf(name) }));
    const report = getCodec("ReportCopiesRequest").create({ hostname, copies, stacks: ["shop"] });
    return hosts.swarm.write((tx) => reportCopies(report, tx, hostname)).value.stacks.shop;
  };
  expect([isBlocked(own), isBlocked(other)]).toEqual([true, false]);
  await hosts.ctl(`volume rm shop_a --node ${own}`);
  expect(isBlocked(own)).toBe(false);
});

test("several volumes are put back in one stop, without a word about earlier failures", async () => {
  const hosts = new OldCopyHosts();
  const node = hosts.node("node-2");
  const deploy = { labels: backupLabels, placement: { constraints: ["node.hostname==node-2"] } };
  const db = { image: "db", volumes: ["a:/a", "b:/b"], deploy };
  const names = ["shop_a", "shop_b"];
  for (const name of names) node.write(name, first);
  await hosts.ctl("stack deploy", JSON.stringify({ services: { db }, volumes: { a: {}, b: {} } }));
  await hosts.enableBackups();
  for (const name of names) node.write(name, second);
  hosts.requestRestore("shop_db");
  await hosts.work(() => hosts.restoreOf("shop_db").phase === "done");
  hosts.agent("node-2").loseAll();
  await hosts.wait(20_000);
  const seen = new Set<string>();
  const { onStep } = hosts;
  hosts.onStep = () => {
    onStep();
    if (hosts.runningOn.length > 0) seen.add(names.map((it) => node.read(it)?.["file"]).join());
  };
  expect(await follow(hosts, hosts.restoreOf("shop_db").notes)).not.toContain("failed");
  expect([...seen]).toEqual(["first,first", "second,second"]);
  const ofA = (await hosts.loadOld()).filter((it) => it.copyOf === "shop_a").map((it) => it.name);
  expect(await hosts.ctl(`volume revert ${ofA.join(" ")}`, "", server, 1)).toContain(
    "would both replace shop_a",
  );
});

test("the date of a moved volume's old copy outlasts its record", async () => {
  const { hosts, own } = await afterMove();
  const [{ atMs }] = await hosts.loadOld();
  await hosts.wait(60_000);
  const key = copyKey({ name: "data", nodeId: own });
  hosts.swarm.write((tx) => succeed(removeRecord(tx, copyRecords, key)));
  await hosts.node(own).report();
  expect(await hosts.loadOld()).toMatchObject([{ atMs }]);
});

test("a volume that is mounted twice gets the old copy of either path", async () => {
  const { hosts, own } = await withVolume("--sticky-volumes --volume other:/other");
  hosts.node(own).write("other", second);
  await hosts.ctl("service update db --mount-add type=volume,source=other,target=/data");
  await hosts.ctl("volume revert data");
  expect(hosts.node(own).read("other")).toEqual(first);
});

test("a single revert has the request and the labels that releases without a list know", () => {
  const revert = { name: "old", nodeId: "node-1", subpath: "part", target: "data" };
  const sent = getCodec("Revert").encode(revert);
  expect(getCodec("RevertCopyRequest").decode(sent)).toEqual({ ...revert, several: [] });
  const labels = { oldCopy: "old", oldCopyNodeId: "node-1", subpath: "part", target: "data" };
  const written = restoreRecords.write("db", { ...newRestore, reverts: [revert] });
  expect(written.labels).toMatchObject(labels);
  const stored = getCodec("Resource").create({ annotations: { labels } });
  expect(restoreRecords.read(stored).reverts).toEqual([revert]);
});

test.each(["global", "replicated"])(
  "a global service needs consent to run as a %s one only on nodes without its data",
  async (mode) => {
    const hosts = new OldCopyHosts();
    const on = (host: string) => ({ constraints: [`node.hostname==${host}`] });
    await hosts.ctl("cluster update --defaults safe");
    await hosts.ctl("stack deploy", compose("a", { mode: "global", placement: on("node-2") }));
    hosts.node("node-2").write("shop_a", first);
    await hosts.wait(10_000);
    const moved = compose("a", { mode, placement: on("node-3") });
    expect(await hosts.ctl("stack deploy", moved, server, 1)).toContain("drop:shop_db:/data");
    await hosts.ctl(
      `stack deploy ${mode === "global" ? "--accept-risk split:shop_db:/data" : ""}`,
      compose("a", { mode, placement: { constraints: ["node.hostname!=node-3"] } }),
    );
  },
);

test.each([
  ["--mode global", "--mode global --volume other:/data"],
  ["", ""],
])("a service with '%s' that returns with '%s' needs consent", async (before, after) => {
  const { hosts } = await withVolume(`--protect-data ${before}`.trim());
  await hosts.wait(10_000);
  await hosts.ctl("service rm db");
  await hosts.wait(10_000);
  const again = (flags: string) => `${`${create} --protect-data ${flags}`.trim()} box`;
  expect(await hosts.ctl(again(after), "", server, 1)).toContain("--accept-risk drop:db:/data");
  await hosts.ctl(again(`--volume data:/data ${before}`));
});

test("a revert of one of a restore's old copies names the others, even after later restores", async () => {
  const hosts = new OldCopyHosts();
  const node = hosts.node("node-2");
  const names = ["shop_a", "/srv/shop/files"];
  const deploy = { labels: backupLabels, placement: { constraints: ["node.hostname==node-2"] } };
  const db = { image: "db", volumes: ["a:/a", "./files:/b"], deploy };
  for (const name of names) node.write(name, first);
  await hosts.ctl("stack deploy", JSON.stringify({ services: { db }, volumes: { a: {} } }));
  await hosts.enableBackups();
  const notes: string[] = [];
  for (const files of [second, { file: "third" }]) {
    for (const name of names) node.write(name, files);
    hosts.requestRestore("shop_db");
    await hosts.work(() => hosts.restoreOf("shop_db").phase === "done");
    notes.push(hosts.restoreOf("shop_db").notes);
  }
  const [, one, other] = /volume revert (\S+) (\S+)'/.exec(notes[0]) ?? [];
  const printed = await hosts.ctl(`volume revert ${one}`);
  expect(printed).toMatch(new RegExp(`has also left ${other}, so.*replacing`, "s"));
  expect(await follow(hosts, printed)).not.toContain("has also left");
  expect(names.map((it) => node.read(it))).toEqual([second, second]);
});

test("a revert of one of the copies that a move has left names the others", async () => {
  const { hosts, other, own } = await withVolume("--sticky-volumes --volume more:/more");
  hosts.node(own).write("more", first);
  await hosts.ctl(`service move db.1 ${other}`);
  for (const name of ["data", "more"]) hosts.node(other).write(name, second);
  const printed = await hosts.ctl("volume revert data");
  expect(printed).toContain(`'swarmctl volume revert data more --node ${own}'`);
  await follow(hosts, printed);
  expect(hosts.node(other).read("more")).toEqual(first);
});

test("a database that was in no mount goes to its replica's volume at that path", async () => {
  const hosts = new OldCopyHosts();
  const node = hosts.node("node-2");
  const name = "db-database.2.replaced-1f0c9a3e";
  const origin = { copyOf: "db:/pg", reason: "database", slot: 2, atMs: 1 };
  node.write(name, { "pg/file": "first" }, toDisplacementLabel(origin));
  node.kept.add(name);
  const mount = "--mount source=pg{{.Task.Slot}},target=/pg --constraint node.hostname==node-2";
  await hosts.ctl(`${create} --replicas 2 --sticky-volumes ${mount} box`);
  await hosts.wait(10_000);
  expect(await hosts.listOld()).toEqual(["db-database.2.replaced-ID node-2 db:/pg database"]);
  expect([...node.kept]).toContain(name);
  await hosts.ctl(`volume revert ${name}`);
  expect([node.read("pg1"), node.read("pg2")]).toEqual([{}, first]);
});
