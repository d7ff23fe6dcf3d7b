// A recovery on several hosts keeps the copies that the user has chosen to keep.
import { expect, test } from "vitest";
import { listAllVolumes } from "../../../packages/swarmd/src/core/backups/restores/restore-requests.ts";
import { Share } from "../node/memory-files.ts";
import { BackupHosts, backupLabels } from "./backup-hosts.ts";
import { server } from "./directory-hosts.ts";

const path = "/srv/files";

/** Backs up the path on node-2, and recovers with newer files on the other host. */
async function recover(hostname: string, constraints: readonly string[], share?: Share) {
  const hosts = new BackupHosts();
  for (const node of share ? hosts.nodes.values() : []) node.mount(path, share);
  hosts.node("node-2").write(path, { file: "saved" });
  const deploy = { labels: backupLabels, placement: { constraints: ["node.hostname==node-2"] } };
  const app = { image: "app", volumes: [`${path}:/files`], deploy };
  await hosts.ctl("stack deploy shop", JSON.stringify({ services: { app } }), server);
  await hosts.enableBackups();
  deploy.placement.constraints = [...constraints];
  await hosts.ctl("stack deploy shop", JSON.stringify({ services: { app } }), server);
  if (share === undefined) hosts.node("node-2").clear(path);
  hosts.node(hostname).write(path, { file: "newer" });
  const keeping = share ? [...hosts.nodes.keys()] : [hostname];
  hosts.requestRestore("shop_app", undefined, {
    heldVolumes: listAllVolumes(hosts.view, hosts.findService("shop_app")),
    isIncomplete: true,
    isRecovery: true,
    survivors: keeping.map((it) => `${path}/${it}`),
  });
  await hosts.work();
  return { hosts, files: ["node-2", "node-3"].map((it) => hosts.node(it).read(path)?.["file"]) };
}

test("the newer files on a share stay in place", async () => {
  const { files, hosts } = await recover("node-3", [], new Share());
  expect(hosts.restoreOf("shop_app")).toMatchObject({ phase: "done", loadedVolumes: [] });
  expect([files, hosts.runningOn.length]).toEqual([["newer", "newer"], 1]);
});

test("the service goes to the host on which its files have survived", async () => {
  const { files, hosts } = await recover("node-3", []);
  expect(hosts.restoreOf("shop_app").phase).toBe("done");
  expect([files, hosts.runningOn]).toEqual([[undefined, "newer"], ["node-3"]]);
});

test("a service that cannot run there does not get the backup instead", async () => {
  const { files, hosts } = await recover("node-3", ["node.hostname==node-2"]);
  expect(hosts.restoreOf("shop_app").error).toContain("has survived on another node");
  expect([files, hosts.runningOn]).toEqual([[undefined, "newer"], []]);
});

test.each([1, 2])("the surviving files of replica %i stay with that replica", async (slot) => {
  const hosts = new BackupHosts();
  const placement = { constraints: ["node.hostname!=node-1"] };
  const deploy = { labels: backupLabels, placement, replicas: 2 };
  const app = { image: "app", volumes: [`${path}:/files`], deploy };
  for (const name of ["node-2", "node-3"]) hosts.node(name).write(path, { file: name });
  await hosts.ctl("stack deploy shop", JSON.stringify({ services: { app } }), server);
  await hosts.enableBackups();
  const own = hosts.tasks.find((it) => it.slot === slot).nodeId;
  const other = own === "node-2" ? "node-3" : "node-2";
  hosts.node(own).write(path, { file: "newer" });
  hosts.node(other).clear(path);
  const record = { heldVolumes: [path], isIncomplete: true, isRecovery: true };
  hosts.requestRestore("shop_app", undefined, { ...record, survivors: [`${path}/${own}`] });
  await hosts.work();
  expect(hosts.restoreOf("shop_app")).toMatchObject({ phase: "done", error: "" });
  expect([own, other].map((it) => hosts.node(it).read(path)?.["file"])).toEqual(["newer", other]);
});

test.each([
  [["aa", "bb"], "done", ["node-3"]],
  [["aa"], "failed", []],
])(
  "a service without a backup whose volumes %j have survived is %s",
  async (names, phase, runningOn) => {
    const hosts = new BackupHosts();
    await hosts.enableBackups();
    await hosts.ctl(
      "service create -d --name db --sticky-volumes --constraint node.hostname==node-3 --volume aa:/a --volume bb:/b box",
    );
    await hosts.wait(10_000);
    hosts.node("node-3").write("aa", { file: "own" });
    await hosts.ctl("service update -d db --constraint-rm node.hostname==node-3");
    const record = { heldVolumes: ["aa", "bb"], isIncomplete: true, isRecovery: true };
    hosts.requestRestore("db", undefined, {
      ...record,
      survivors: names.map((it) => `${it}/node-3`),
    });
    await hosts.work();
    expect([hosts.restoreOf("db").phase, hosts.runningOn]).toEqual([phase, runningOn]);
    expect(hosts.restoreOf("db").error.includes("if bb has survived")).toBe(phase === "failed");
    expect(hosts.node("node-3").read("aa")).toEqual({ file: "own" });
  },
);
