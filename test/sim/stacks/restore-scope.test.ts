// A restore affects the copies that it replaces and their users, and nothing else.
import { expect, test } from "vitest";
import { findStatus } from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import { Share } from "../node/memory-files.ts";
import { BackupHosts, backupLabels } from "./backup-hosts.ts";
import { server } from "./directory-hosts.ts";

function compose(volumes: readonly string[], host = "", labels = {}): string {
  const placement = { constraints: host === "" ? [] : [`node.hostname==${host}`] };
  const db = { image: "db", volumes, deploy: { labels, placement } };
  return JSON.stringify({ services: { db }, volumes: { data: { name: "data" }, other: {} } });
}

/** Deploys `staging` on node-2 and `prod` on node-3, each with its own files under one name. */
async function deployTwo(
  written: string,
  source: string,
  share?: Share,
  prodLabels = {},
): Promise<BackupHosts> {
  const hosts = new BackupHosts();
  for (const [stack, hostname, labels] of [
    ["staging", "node-2", backupLabels],
    ["prod", "node-3", prodLabels],
  ]) {
    if (share) hosts.node(hostname).mount(source, share);
    const checkout = { ...server, hostname, addresses: [`10.9.0.${hostname.at(-1)}`] };
    await hosts.ctl(
      `stack deploy ${stack}`,
      compose([`${written}:/data`], hostname, labels),
      checkout,
    );
    hosts.node(hostname).write(source, { file: stack });
  }
  await hosts.enableBackups();
  return hosts;
}

function findTask(hosts: BackupHosts, name: string) {
  return hosts.tasks.find((it) => it.serviceAnnotations.name === name);
}

const kinds = [
  ["./data", "/srv/shop/data"],
  ["/srv/pgdata", "/srv/pgdata"],
  ["data", "data"],
];

test.each(kinds)(
  "restoring %s leaves its namesake on another host alone",
  async (written, source) => {
    const hosts = await deployTwo(written, source);
    const prod = findTask(hosts, "prod_db");
    const identities = () =>
      hosts.view
        .find("resource", { by: "node", nodeId: "node-3" })
        .map((it) => it.meta.version.index);
    const before = identities();
    hosts.node("node-2").before.activate = () =>
      Promise.reject(new Error("no space left on device"));
    // The second attempt inherits the hold of the first.
    for (const _ of ["first", "second"]) {
      hosts.requestRestore("staging_db");
      await hosts.work();
      expect(hosts.restoreOf("staging_db")).toMatchObject({ phase: "failed", isIncomplete: true });
      expect(hosts.runningOn).toEqual(["node-3"]);
    }
    hosts.node("node-2").before.activate = undefined;
    hosts.requestRestore("staging_db");
    await hosts.work();
    expect(hosts.runningOn).toEqual(["node-2", "node-3"]);
    expect(findTask(hosts, "prod_db").id).toBe(prod.id);
    expect(identities()).toEqual(before);
  },
);

test.each(kinds)(
  "beside a failed restore of %s, its namesake restarts, but only on its own copy",
  async (written, source) => {
    const hosts = await deployTwo(written, source);
    hosts.node("node-2").before.activate = () =>
      Promise.reject(new Error("no space left on device"));
    hosts.requestRestore("staging_db");
    await hosts.work();
    await hosts.ctl("service update --force prod_db");
    expect(hosts.runningOn).toEqual(["node-3"]);
    await hosts.ctl("service update -d --constraint-rm node.hostname==node-3 prod_db");
    await hosts.ctl("node pause node-1");
    await hosts.setPower("node-3", false);
    expect(hosts.runningOn).toEqual([]);
    expect(hosts.seen.has(`node-2:${source}`)).toBe(source !== "data");
  },
);

test.each(kinds)(
  "restoring %s does not back up its namesake, whose latest backup must stay",
  async (written, source) => {
    const hosts = await deployTwo(written, source, undefined, backupLabels);
    const listBackups = () =>
      ["staging_db", "prod_db"].map((it) => findStatus(hosts.view, it).backupId);
    const [staging, prod] = listBackups();
    hosts.requestRestore("staging_db");
    await hosts.work();
    expect(listBackups()).toEqual([expect.not.stringMatching(staging), prod]);
  },
);

test.each([
  ["a single file", "/srv/app.db", { "": "text" }, ""],
  ["an empty directory", "/srv/empty", {}, ""],
  ["a directory that is only read", "/srv/static", { file: "text" }, ":ro"],
])("a restore leaves %s on another host's own disk alone", async (_, path, files, mode) => {
  const hosts = new BackupHosts();
  hosts.node("node-2").write(path, "" in files ? files : { file: "text" });
  hosts.node("node-3").write(path, files);
  await hosts.ctl("stack deploy staging", compose([`${path}:/data`], "node-2", backupLabels));
  await hosts.ctl("stack deploy prod", compose([`${path}:/data${mode}`], "node-3"));
  await hosts.enableBackups();
  const { id } = findTask(hosts, "prod_db");
  hosts.requestRestore("staging_db");
  await hosts.work();
  expect([hosts.restoreOf("staging_db").phase, findTask(hosts, "prod_db").id]).toEqual([
    "done",
    id,
  ]);
});

test("a service that can run only on another host does not keep a directory out of its backup", async () => {
  const hosts = await deployTwo("./data", "/srv/shop/data");
  await hosts.ctl(
    "service create -d --name inner --mode global --constraint node.hostname==node-1 --bind /srv/shop/data/inner:/a web",
  );
  hosts.requestRestore("staging_db");
  await hosts.work();
  expect(hosts.restoreOf("staging_db")).toMatchObject({ phase: "done", error: "" });
});

test("restoring a directory on a share stops its users on all hosts", async () => {
  const hosts = await deployTwo("/mnt/data", "/mnt/data", new Share());
  let running = ["never swapped"];
  hosts.node("node-2").before.activate = () => {
    running = hosts.runningOn;
  };
  hosts.requestRestore("staging_db");
  await hosts.work();
  expect([running, hosts.runningOn]).toEqual([[], ["node-2", "node-3"]]);
});

async function startLoading(volume: string): Promise<BackupHosts> {
  const hosts = new BackupHosts();
  await hosts.ctl("stack deploy", compose([`${volume}:/data`], "", backupLabels));
  await hosts.writeFiles(volume);
  await hosts.enableBackups();
  hosts.repository.isSlow = true;
  hosts.requestRestore("shop_db");
  await hosts.work();
  expect(hosts.restoreOf("shop_db").phase).toBe("loading");
  return hosts;
}

test.each(["/srv/pgdata", "data"])(
  "a replica does not move while %s is being restored",
  async (volume) => {
    const hosts = await startLoading(volume);
    const printed = await hosts.ctl("service move shop_db.1 node-3 --no-copy", "", server, 1);
    expect(printed).toContain(`volume ${volume} is being restored for shop_db`);
  },
);

test.each([
  ["/srv/pgdata", "loading"],
  ["data", "loading"],
  ["data", "replacing"],
])("a restore fails if an update takes %s away while it is %s", async (volume, phase) => {
  const hosts = await startLoading(volume);
  const node = hosts.node(hosts.runningOn[0]);
  const update = () => hosts.ctl("service update -d --volume other:/data shop_db");
  const swapping = Promise.withResolvers();
  let swapCount = 0;
  node.before.activate = () => {
    swapCount += 1;
    return swapping.promise;
  };
  if (phase === "loading") await update();
  hosts.repository.isSlow = false;
  await hosts.work();
  if (phase === "replacing") await update();
  swapping.resolve();
  await hosts.work();
  expect(hosts.restoreOf("shop_db")).toMatchObject({
    phase: "failed",
    error: expect.stringContaining(`an update has taken volume ${volume}`),
    isIncomplete: phase === "replacing",
  });
  expect(swapCount).toBe(phase === "loading" ? 0 : 1);
});

test.each([
  ["media/files", "media_files"],
  ["照片", "文档"],
])("a restored copy has the files of %s and %s in separate volumes", async (...names) => {
  const hosts = new BackupHosts();
  await hosts.ctl(
    "stack deploy",
    compose(
      names.map((it, at) => `./${it}:/${at}`),
      "",
      backupLabels,
    ),
  );
  for (const name of names) hosts.node("node-2").write(`/srv/shop/${name}`, { file: name });
  await hosts.enableBackups();
  hosts.requestRestore("shop_db", {
    copyName: "drill",
    backupId: findStatus(hosts.view, "shop_db").backupId,
  });
  await hosts.work();
  const { nodeId, spec } = findTask(hosts, "drill");
  expect(spec.container.mounts.map(({ source }) => hosts.node(nodeId).read(source).file)).toEqual(
    names,
  );
});
