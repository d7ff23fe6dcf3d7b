// The read model describes every kind of mount, and its copies overlap exactly if the hosts' files do.
import { expect, test } from "vitest";
import {
  bindingsOf,
  copyOn,
  overlaps,
  toData,
  usersOf,
} from "../../../packages/spec/src/local-data/model.ts";
import { Share } from "../node/memory-files.ts";
import { Hosts, web } from "./directory-hosts.ts";

test("each mount with data has a binding on the task's node", async () => {
  const hosts = new Hosts();
  const volumes = [
    "named:/a",
    "/b",
    "./data:/c",
    "/srv/media:/d",
    "/srv/static:/e:ro",
    { type: "tmpfs", target: "/f" },
  ];
  await hosts.ctl(
    "stack deploy",
    JSON.stringify({ services: { db: { image: "db", volumes } }, volumes: { named: {} } }),
  );
  const described = bindingsOf(hosts.view, hosts.tasks[0]).map(
    ({ isWritable, kind, name, place }) =>
      [kind, name, isWritable ? "rw" : "ro", place?.hostname ?? "anywhere"].join(" "),
  );
  expect(described).toEqual([
    "volume shop_named rw node-2",
    "anonymous shop_db.1:/b rw node-2",
    "path /srv/shop/data rw node-2",
    "path /srv/media rw node-2",
    "path /srv/static ro anywhere",
  ]);
});

test.each(["", "12", "123"])(
  "with a share on the hosts %j, no two copies with the same files are apart",
  async (sharing) => {
    const hosts = new Hosts();
    const share = new Share();
    for (const number of sharing) hosts.node(`node-${number}`).mount("/mnt/data", share);
    await hosts.ctl("stack deploy", web("/mnt/data", "deploy: {replicas: 3}"));
    await hosts.writeFiles("/mnt/data");
    const copyAt = (id: string, path = "/mnt/data") => copyOn(hosts.view, toData(path), id);
    for (const one of hosts.runningOn) {
      hosts.node(one).write("/mnt/data", { file: one });
      const seeing = hosts.runningOn.filter(
        (other) => hosts.node(other).read("/mnt/data").file === one,
      );
      const overlapping = hosts.runningOn.filter((other) => overlaps(copyAt(one), copyAt(other)));
      // A share may be any other host's disk, so only two own disks are known to be apart.
      expect(overlapping).toEqual(sharing === "" ? seeing : expect.arrayContaining(seeing));
      expect(
        usersOf(hosts.view, copyAt(one))
          .map((it) => it.nodeId)
          .sort(),
      ).toEqual(overlapping);
      const others = ["/mnt", "/mnt/data/inner", "/mnt/database"];
      expect(others.map((path) => overlaps(copyAt(one), copyAt(one, path)))).toEqual([
        true,
        true,
        false,
      ]);
    }
  },
);
