// A backup goes only into the volume or directory that it belongs to, and one that cannot be restored is not `ok`.

import { expect, test } from "vitest";
import { newRestore } from "../../../packages/spec/src/backups/index.ts";
import {
  enableBackups,
  findStatus,
} from "../../../packages/swarmd/src/core/backups/backup-status.ts";
import { forkLineage } from "../../../packages/swarmd/src/core/backups/lineage.ts";
import { RepositoryPlanner } from "../../../packages/swarmd/src/core/backups/repository-planner.ts";
import { planRestore } from "../../../packages/swarmd/src/core/backups/restores/restore-plan.ts";
import { listGuardedPaths } from "../../../packages/swarmd/src/core/backups/restores/shared-restore.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { Hosts } from "./directory-hosts.ts";

const labels = { "swarmkit.ts.backup": "@daily", "swarmkit.ts.backup-method": "live" };

class BackupHosts extends Hosts {
  async mount(volumes: readonly string[], inner = "./elsewhere"): Promise<void> {
    const services = {
      web: { image: "web", volumes, deploy: { labels } },
      [`db${inner.length}`]: { image: "db", volumes: [`${inner}:/db`] },
    };
    await this.ctl("stack deploy --prune", JSON.stringify({ services, volumes: { a: {}, b: {} } }));
  }

  /** Returns the pairs `ARCHIVE>TARGET`, or the refusal. */
  match(sources: readonly string[], isForced = false): string {
    const [service] = this.view.find("service", { by: "name", name: "shop_web" });
    const files = sources.map((source) => ({ slot: 1, source, hostname: "node-2" }));
    const request = { view: this.view, service, restore: { ...newRestore, isForced } };
    const plan = planRestore(request, { method: "live", files });
    if (!plan.ok) return plan.message;
    return plan.value.loads[0].fills.map((it) => `${it.archive.source}>${it.name}`).join(" ");
  }

  /** Lets the backups that are due succeed, and returns the service's status. */
  save() {
    const { swarm } = this;
    const planner = new RepositoryPlanner({
      ids: swarm.controlContext().ids,
      wallNow: () => swarm.now,
    });
    for (let round = 0; round < 3; round += 1)
      swarm.batch((store) => {
        const world = { store, committed: store, now: swarm.now };
        for (const job of planner.tick(world).filter(({ kind }) => kind === "save")) {
          const paths = job.plan?.slots[0].files.map(({ path }) => [path, 1]) ?? [];
          const sizes = Object.fromEntries(paths);
          planner.finished(
            job,
            { backupId: job.head.id, savedAt: swarm.now, bytes: 1, sizes, warning: "" },
            world,
          );
        }
      });
    swarm.settle();
    return findStatus(this.view, "shop_web");
  }
}

test.each([
  ["a:/a b:/b", "shop_b shop_a", /^shop_b>shop_b shop_a>shop_a$/],
  ["a:/a", "old_a", /^old_a>shop_a$/],
  ["a:/a", "/srv/shop/x", /^.srv.shop.x>shop_a$/],
  [
    "a:/a ./x:/x ./y:/y",
    "/old/y old_a /old/x",
    /^.old.y>.srv.shop.y old_a>shop_a .old.x>.srv.shop.x$/,
  ],
  ["a:/a", "shop_a shop_b", /^shop_a>shop_a$/],
  ["a:/a", "old_a old_b", /does not write to; mount it again/],
  ["a:/a b:/b", "old_a", /does not write to; mount it again/],
  ["a:/a b:/b", "shop_a old_b", /lacks shop_b; add --force/],
  ["a:/a:ro b:/b", "shop_a", /does not write to; mount it again/],
  ["./x:/x:ro b:/b", "/srv/shop/x", /does not write to; mount it again/],
  ["/mnt/x:/x b:/b", "/mnt/x", /^.mnt.x>.mnt.x$/],
  ["./one/x:/x ./two/x:/y", "/old/x", /does not write to; mount it again/],
])("with the mounts %s, the archives %s give %s", async (mounts, sources, expected) => {
  const hosts = new BackupHosts();
  await hosts.mount(mounts.split(" "));
  expect(hosts.match(sources.split(" "))).toMatch(expected);
});

test.each(["x", "x y"])(
  "of the directories %s, one gets another service's inside it",
  async (names) => {
    const hosts = new BackupHosts();
    const mounts = names.split(" ").map((name) => `./${name}:/${name}`);
    const sources = names.split(" ").map((name) => `/srv/shop/${name}`);
    await hosts.mount(mounts);
    hosts.swarm.write((tx) => enableBackups(tx, { RESTIC_REPOSITORY: "/r" }, hosts.swarm.now));
    expect(hosts.save()).toMatchObject({ error: "", bytes: 1 });
    await hosts.mount(mounts, "./x/db");
    const cause = "another service writes to /srv/shop/x/db";
    expect(hosts.save().error).toContain(cause);
    expect(hosts.match(sources)).toContain(cause);
    expect(hosts.match(sources, true)).not.toContain("x>");
    await hosts.mount(mounts);
    await hosts.wait(120_000);
    expect(hosts.save().error).toBe("");
    expect(hosts.match(sources)).toContain("/srv/shop/x>/srv/shop/x");
  },
);

test("the first backup waits for a running task", async () => {
  const hosts = new BackupHosts();
  await hosts.mount(["./x:/x"]);
  hosts.swarm.write((tx) => enableBackups(tx, { RESTIC_REPOSITORY: "/r" }, hosts.swarm.now));
  const task = hosts.tasks.find((it) => it.serviceAnnotations.name === "shop_web");
  const report = (state: string) =>
    hosts.swarm.write((tx) =>
      tx.update("task", { ...tx.get("task", task.id), status: { ...task.status, state } }),
    );
  report("STARTING");
  expect(hosts.save()).toMatchObject({ error: "", backupId: "" });
  report("RUNNING");
  expect(hosts.save()).toMatchObject({ error: "", bytes: 1 });
});

test("a dump is not restored once the service has nothing to load it into", async () => {
  const hosts = new BackupHosts();
  await hosts.ctl("service create -d --name shop_web web");
  const [service] = hosts.view.find("service", { by: "name", name: "shop_web" });
  const request = { view: hosts.view, service, restore: { ...newRestore, command: "load" } };
  const plan = planRestore(request, { method: "command", files: [{ slot: 1, path: "/dump" }] });
  expect(plan.message).toBe("the service has no volume to restore into");
});

test("a drill guards a stack's directory until it is known to be on the host's own disk", async () => {
  const hosts = new BackupHosts();
  await hosts.mount(["./x:/x"]);
  hosts.swarm.write((tx) => succeed(forkLineage(tx, { isDrill: true }, 0)));
  const listGuarded = () => {
    const [service] = hosts.view.find("service", { by: "name", name: "shop_web" });
    const load = { slot: 1, nodeId: "node-2", fills: [{ name: "/srv/shop/x" }] };
    return listGuardedPaths({ view: hosts.view, service, restore: newRestore }, load);
  };
  await hosts.wait(1000);
  expect(listGuarded()).toEqual(["/srv/shop/x"]);
  await hosts.writeFiles("/srv/shop/x");
  expect(listGuarded()).toEqual([]);
});
