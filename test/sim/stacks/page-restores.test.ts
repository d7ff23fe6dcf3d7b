// The page's restore and its undo say what they replace, and never pass off a part as the whole.
import { expect, test } from "vitest";
import { restoreRecords } from "../../../packages/spec/src/backups/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { removeRecord } from "../../../packages/swarmd/src/core/records/records.ts";
import { backupLabels } from "./backup-hosts.ts";
import { OldCopyHosts } from "./old-copy-hosts.ts";
import { openPage } from "./open-page.ts";

const saved = { file: "saved" };
const later = { file: "later" };
const restore = { kind: "restore", name: "shop_db" } as const;

test("the page's restore names what it replaces, and its undo puts all of that back", async () => {
  const sources = ["shop_a", "/srv/shop/files", "shop_cache"];
  const hosts = new OldCopyHosts();
  const node = hosts.node("node-2");
  const labels = { ...backupLabels, "swarmkit.ts.backup-exclude": "/cache" };
  const volumes = ["a:/data", "./files:/files", "cache:/cache"];
  const services = { db: { image: "db", volumes, deploy: { labels } } };
  for (const name of sources) node.write(name, saved);
  await hosts.ctl("stack deploy", JSON.stringify({ services, volumes: { a: {}, cache: {} } }));
  const { card, context, plan, queries } = openPage(hosts);
  expect((await card()).backups).toMatchObject([{ name: "shop_db", savedAt: 0 }]);
  await hosts.enableBackups();
  expect((await card()).backups).toMatchObject([{ state: "ok", isPartial: false }]);
  for (const name of sources) node.write(name, later);

  const { id: backupId } = hosts.repository.catalog.complete.find((it) => it.service === "shop_db");
  const restore = await plan({ kind: "restore", name: "shop_db", backupId });
  expect(restore.lines).toEqual([
    "~ volume shop_a  replaced by the backup",
    "~ directory ./files  replaced by the backup",
    "Not changed: shop_cache, the service's image and settings",
    expect.stringContaining("kept as an old copy"),
  ]);
  const { next } = await restore.apply();
  expect(sources.map((name) => node.read(name))).toEqual([saved, saved, later]);
  await expect(restore.apply()).rejects.toThrow("modified after the plan was made");

  const serviceIds = [hosts.findService("shop_db").id];
  const [data] = (await queries.data(context, { serviceIds }, undefined)).rows;
  expect(data.mounts.map(({ name }) => name)).toEqual(["shop_a", "./files", "shop_cache"]);
  expect(data.oldCopies).toMatchObject([{ reason: "restore", originals: ["./files", "shop_a"] }]);

  const undo = await plan(next.action);
  expect(undo.lines.filter((line) => line.endsWith("by the old copy"))).toHaveLength(2);
  expect((await undo.apply()).text).toBe("Undid the restore of shop_db");
  expect(sources.map((name) => node.read(name))).toEqual([later, later, later]);
  await expect(undo.apply()).rejects.toThrow("modified after the plan was made");
});

async function backUp(volumes: readonly string[], sources: readonly string[], more = {}) {
  const hosts = new OldCopyHosts();
  const placement = { constraints: ["node.hostname!=node-1"] };
  const labels = { ...backupLabels, "swarmkit.ts.sticky-volumes": "true" };
  const db = { image: "db", volumes, deploy: { labels, placement, ...more } };
  await hosts.ctl("stack deploy", JSON.stringify({ services: { db }, volumes: { a: {}, b: {} } }));
  const nodes = hosts.runningOn.map((id) => hosts.node(id));
  const fill = async (files: typeof saved) => {
    for (const node of nodes) for (const name of sources) node.write(name, files);
    await hosts.wait(4000);
  };
  await fill(saved);
  await hosts.enableBackups();
  await fill(later);
  return { hosts, nodes, ...openPage(hosts) };
}

test("the undo says that a volume which was empty keeps the restored data", async () => {
  const { nodes, plan } = await backUp(["a:/a", "b:/b"], ["shop_a", "shop_b"]);
  const [node] = nodes;
  node.clear("shop_b");
  const { next } = await (await plan(restore)).apply();
  const undo = await plan(next.action);
  const gap = `the restored data stays in shop_b on ${node.hostname}`;
  expect(undo.lines).toContainEqual(expect.stringContaining(gap));
  expect(await undo.apply()).toMatchObject({
    tone: "warning",
    text: expect.stringContaining(`Put back shop_a of shop_db, but ${gap}`),
  });
  expect([node.read("shop_a"), node.read("shop_b")]).toEqual([later, saved]);
});

test("a silent node prevents an undo, and is named in the verdict of any other revert", async () => {
  const { hosts, nodes, plan } = await backUp(["a:/a"], ["shop_a"], { replicas: 2 });
  const { next } = await (await plan(restore)).apply();
  const copies = await hosts.loadOld();
  const [own, silent] = copies;
  const { isReachable } = hosts;
  hosts.isReachable = (id) => id !== silent.node;
  await expect(plan(next.action)).rejects.toThrow("the node is down");
  hosts.isReachable = isReachable;
  expect((await plan(next.action)).lines.join()).not.toContain("stays in");
  expect(nodes.map((it) => it.read("shop_a"))).toEqual([saved, saved]);

  hosts.swarm.write((tx) => succeed(removeRecord(tx, restoreRecords, "shop_db")));
  await hosts.wait(1000);
  hosts.isReachable = (id) => id !== silent.node;
  const revert = await plan({ kind: "revert-copy", name: own.name, node: own.node });
  expect(await revert.apply()).toMatchObject({
    tone: "warning",
    text: expect.stringContaining(`but ${silent.node} did not answer`),
  });
});

test("the undo of a repeated restore has the data from before its first attempt", async () => {
  const { hosts, nodes, plan } = await backUp(["a:/a", "b:/b"], ["shop_a", "shop_b"]);
  const [node] = nodes;
  const { callNode } = hosts;
  hosts.callNode = (id, call, signal) =>
    /shop_b.*activate/.test(call.path)
      ? Promise.reject(new Error("the disk has failed"))
      : callNode.call(hosts, id, call, signal);
  await expect((await plan(restore)).apply()).rejects.toThrow("stays stopped");
  hosts.callNode = callNode;
  const { next } = await (await plan(restore)).apply();
  const verdict = await (await plan(next.action)).apply();
  expect(node.read("shop_a")).toEqual(later);
  // The leader cannot tell whether the failed attempt has replaced it.
  expect(verdict.text).toContain("the restored data stays in shop_b");
});

test("the plan after a restore that has found a risk asks for consent to it", async () => {
  const labels = { ...backupLabels, "swarmkit.ts.protect-data": "true" };
  const { nodes, plan } = await backUp([".:/app"], ["/srv/shop"], { labels, placement: {} });
  const [node] = nodes;
  node.write("/srv/shop", { ...later, ".env": "A=1" });
  const refusal = (await plan(restore)).apply();
  await expect(refusal).rejects.toThrow(/including \.env.*unchanged; .*select Plan again$/);
  await expect(refusal).rejects.not.toThrow("--accept-risk");
  const again = await plan(restore);
  expect(again.lines).toContainEqual(expect.stringContaining("including .env"));
  expect(await again.apply()).toMatchObject({ tone: "ok" });
  expect(node.read("/srv/shop")).toEqual(saved);
});

test("a restore waits while the repository is busy", async () => {
  const { context, nodes, plan } = await backUp(["a:/a"], ["shop_a"]);
  const call = context.client.call.bind(context.client);
  let count = 0;
  context.client.call = (name, ...rest) =>
    name === "ListBackups" && count++ % 2 === 0
      ? Promise.reject(new RpcError("RESOURCE_EXHAUSTED", "the backup repository is busy"))
      : call(name, ...rest);
  await (await plan(restore)).apply();
  expect(nodes[0].read("shop_a")).toEqual(saved);
});

test("the undo includes the data that a replica has left on a node which was down", async () => {
  const { context, hosts, nodes, plan, queries } = await backUp(["a:/a"], ["shop_a"], {
    replicas: 2,
    placement: {},
  });
  const lost = nodes[0].hostname;
  await hosts.setPower(lost, false);
  const planned = await plan(restore);
  expect(planned.lines).toContainEqual(expect.stringContaining(`${lost} is down`));
  const { next } = await planned.apply();
  expect((await plan(next.action)).lines).toContain(`${lost} has some of this data and is down`);
  await hosts.setPower(lost, true);
  const serviceIds = [hosts.findService("shop_db").id];
  const [data] = (await queries.data(context, { serviceIds }, undefined)).rows;
  expect(data.oldCopies).toMatchObject([
    { reason: "restore", hosts: expect.arrayContaining([lost]) },
  ]);
  expect(await (await plan(next.action)).apply()).toMatchObject({ tone: "ok" });
  expect(hosts.runningOn.map((id) => hosts.node(id).read("shop_a"))).toEqual([later, later]);
});

test("the undo takes the copy that a replica was using, and not a stale one on its new node", async () => {
  const hosts = new OldCopyHosts();
  const labels = { ...backupLabels, "swarmkit.ts.sticky-volumes": "true" };
  const deploy = { labels, replicas: 2, placement: { constraints: ["node.hostname!=node-1"] } };
  const services = { db: { image: "db", volumes: ["a:/a"], deploy } };
  const volumes = { a: { name: "shop_a-{{.Task.Slot}}" } };
  await hosts.ctl("stack deploy", JSON.stringify({ services, volumes }));
  const hostOf = (slot: number) =>
    hosts.view
      .find("task", { by: "slot", serviceId: hosts.findService("shop_db").id, slot })
      .filter((it) => it.desiredState === "RUNNING")[0].nodeId;
  const read = () => [1, 2].map((slot) => hosts.node(hostOf(slot)).read(`shop_a-${slot}`));
  const fill = async (files: typeof saved) => {
    for (const slot of [1, 2]) hosts.node(hostOf(slot)).write(`shop_a-${slot}`, files);
    await hosts.wait(4000);
  };
  await fill(saved);
  await hosts.enableBackups();
  await fill({ file: "stale" });
  const lost = hostOf(1) === "node-2" ? "node-3" : "node-2";
  await hosts.ctl(`service move shop_db.1 ${lost}`);
  await fill(later);
  const { context, plan, queries } = openPage(hosts);

  const [stale] = await hosts.loadOld();
  const single = await plan({ kind: "revert-copy", name: stale.name, node: stale.node });
  expect(single.lines).toContain("~ volume shop_a-1  replaced by the old copy");
  expect(single.lines).toContain("the other replicas keep their data in shop_a-2");

  await hosts.setPower(lost, false);
  const { next } = await (await plan(restore)).apply();
  await hosts.setPower(lost, true);
  expect(read()).toEqual([saved, saved]);
  const serviceIds = [hosts.findService("shop_db").id];
  const [data] = (await queries.data(context, { serviceIds }, undefined)).rows;
  const [{ name, nodeId, reason }] = data.oldCopies;
  expect([reason, nodeId]).toEqual(["restore", lost]);
  expect(data.oldCopies).toContainEqual(expect.objectContaining({ reason: "move" }));
  const undo = await plan(next.action);
  expect((await plan({ kind: "revert-copy", name, node: nodeId })).lines).toEqual(undo.lines);
  expect(await undo.apply()).toMatchObject({ tone: "ok", text: "Undid the restore of shop_db" });
  expect(read()).toEqual([later, later]);
});

test("the page knows which services have no backup method", async () => {
  const hosts = new OldCopyHosts();
  const db = { image: "db", volumes: ["a:/a"], deploy: { labels: backupLabels } };
  const services = { db, web: { image: "web", volumes: ["b:/b"] } };
  await hosts.ctl("stack deploy", JSON.stringify({ services, volumes: { a: {}, b: {} } }));
  const { context, queries } = openPage(hosts);
  expect((await queries.backupStatus(context, {}, undefined)).rows).toMatchObject([
    { name: "shop_db", lacksMethod: false },
    { name: "shop_web", lacksMethod: true },
  ]);
});
