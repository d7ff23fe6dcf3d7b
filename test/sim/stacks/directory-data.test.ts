// A directory's files are not exchanged or lost unnoticed.

import { expect, test } from "vitest";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { currentKey, recoveryRecords } from "../../../packages/spec/src/backups/index.ts";
import { directoryRecords } from "../../../packages/spec/src/local-data/directories.ts";
import { backupMethodPolicy } from "../../../packages/spec/src/policies/backup-policies.ts";
import { blankMarker } from "../../../packages/spec/src/records/volume-copies.ts";
import { putKit } from "../../../packages/swarmd/src/core/backups/repository.ts";
import { restoreBackup } from "../../../packages/swarmd/src/core/backups/restores/restore-requests.ts";
import { reportCopies } from "../../../packages/swarmd/src/core/local-data/copy-reports.ts";
import { changeDirectories } from "../../../packages/swarmd/src/core/local-data/directories.ts";
import { findRecord, listRecords } from "../../../packages/swarmd/src/core/records/records.ts";
import { prepareRecovery } from "../../../packages/swarmd/src/core/restore/prepare-recovery.ts";
import { Share } from "../node/memory-files.ts";
import { Hosts, server, web } from "./directory-hosts.ts";

test.each(["web", "renamed"])("%s does not start on an empty mount point", async (name) => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  await hosts.writeFiles("/srv/shop/data");
  await hosts.ctl("stack rm shop");
  hosts.node("node-2").remove("/srv/shop/data");
  hosts.node("node-2").write("/srv/shop/data", {});
  await hosts.ctl("stack deploy", web("./data").replace("web", name), server, 7);
  expect(await hosts.ctl(`task why shop_${name}`)).toMatch(/any\s+file/);
});

test("a slot leaves its files for an empty directory only on request, and they stay known", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("/mnt/a"));
  await hosts.writeFiles("/mnt/a");
  const [first] = hosts.runningOn;
  const others = ["node-1", "node-2", "node-3"].filter((it) => it !== first);
  for (const id of others) hosts.node(id).write("/mnt/a", {});
  await hosts.ctl(`node drain ${first}`);
  await hosts.wait(300_000);
  expect(hosts.tasks[0]?.status.err).toContain("its data in /mnt/a: it is drained");
  await hosts.ctl(`service move shop_web.1 ${others[0]} --no-copy`);
  await hosts.ctl("service update --force shop_web");
  expect(hosts.runningOn).toEqual([others[0]]);
  expect([...listRecords(hosts.view, directoryRecords).values()]).toMatchObject([
    { formerHostnames: [first] },
  ]);
});

test.each([
  ["their own disks", 2],
  ["a share", 3],
])("of three upgraded replicas on %s, %i survive a node", async (place, count) => {
  const hosts = new Hosts();
  const share = new Share();
  if (place === "a share")
    for (const node of hosts.nodes.values()) node.mount("/srv/shop/data", share);
  for (const source of ["/srv/shop/data", "./data"])
    await hosts.ctl("stack deploy --lenient", web(source, "deploy: {replicas: 3}"));
  await hosts.writeFiles("/srv/shop/data");
  await hosts.setPower("node-3", false);
  expect(hosts.runningOn).toHaveLength(count);
});

test("the files that a restore has replaced are kept from a prune", async () => {
  const hosts = new Hosts();
  await hosts.ctl("stack deploy", web("./data"));
  const names = ["bind-srv-shop-data.replaced-ef199203", "bind-srv-shop-data"];
  const copies = names.map((name) => ({
    name,
    marker: { ...blankMarker, dataId: name, state: "current" },
  }));
  const request = getCodec("ReportCopiesRequest").create({ hostname: "node-2", copies });
  const response = hosts.swarm.write((tx) => reportCopies(request, tx, "node-2"));
  expect(response).toMatchObject({ value: { kept: [names[0]] } });
});

test("a recovery names the project's read-only files that no backup has", async () => {
  const hosts = new Hosts();
  const deploy = `deploy: {labels: {${backupMethodPolicy.label}: live}}`;
  await hosts.ctl("stack deploy", web("./conf:/conf:ro', './data/a:/a:ro', './data", deploy));
  const backup = { id: "b", service: "", method: "swarm", timeMs: 1, epoch: 0, files: [] };
  const context = { ...hosts.swarm.controlContext(), kit: {}, backup, index: 1 };
  hosts.swarm.restore(
    prepareRecovery(hosts.swarm.save(), {
      ...context,
      catalog: { complete: [], incomplete: [] },
      until: 1,
    }),
  );
  expect(findRecord(hosts.view, recoveryRecords, currentKey)?.notes).toMatch(
    /files of .srv.shop.conf$/m,
  );
});

test.each([
  ["26.0.0", { type: "VOLUME", volumeOptions: { subpath: ".swarmkit-file" } }],
  ["20.10.24", { type: "BIND", readonly: true }],
])("on Docker %s, a drill mounts a single file as %j", async (engineVersion, mount) => {
  const hosts = new Hosts();
  await hosts.ctl(
    "stack deploy",
    web("./one.db", `deploy: {labels: {${backupMethodPolicy.label}: live}}`),
  );
  const request = {
    serviceId: hosts.tasks[0].serviceId,
    backupId: "b",
    nodeId: "",
    command: "",
    copyName: "drill",
    volumes: [],
    force: false,
  };
  const outcome = hosts.swarm.write((tx) => {
    for (const { description, ...node } of tx.find("node", { by: "all" })) {
      const engine = { ...description?.engine, engineVersion };
      if (description) tx.update("node", { ...node, description: { ...description, engine } });
    }
    putKit(tx, { RESTIC_REPOSITORY: "/r", RESTIC_PASSWORD: "p" }, 1);
    changeDirectories(
      tx,
      { kind: "path", name: "/srv/shop/one.db", site: "node-2" },
      { isFile: true },
    );
    return restoreBackup(request, tx, hosts.swarm.controlContext());
  });
  expect(outcome).toMatchObject({ ok: true });
  await hosts.wait(1000);
  const [drill] = hosts.view.find("service", { by: "name", name: "drill" });
  expect(drill?.spec.task.container?.mounts).toMatchObject([mount]);
});
