// Installs examples/shop behind the gateway, and builds and deploys its releases.
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { importImage } from "../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "../../scripts/lib/images/traefik-image.ts";
import type { Pebble } from "../lib/apps/pebble.ts";
import { buildBaseImage, buildRedisImage } from "../lib/apps/shop-images.ts";
import type { Lab } from "./lab.ts";
import { findLostOrders } from "./requests.ts";

export const shopHost = "shop.example.com";

export class Shop {
  readonly #lab: Lab;
  readonly #pebble: Pebble;
  #releaseCount = 0;

  constructor(lab: Lab, pebble: Pebble) {
    this.#lab = lab;
    this.#pebble = pebble;
  }

  async install(): Promise<void> {
    const lab = this.#lab;
    const { hosts, workstation } = lab;
    for (const build of [buildTraefikImage, buildPostgresImage, buildRedisImage]) {
      const image = await build();
      await Promise.all(hosts.map(({ engine }) => importImage(engine.socketPath, image)));
    }
    await importImage(workstation.engine.socketPath, await buildBaseImage());
    for (const source of ["examples/shop", "test/stacks/shop"])
      cpSync(source, workstation.project, { recursive: true });
    workstation.write({ "db-password.txt": "soak" });
    // With the defaults, the Raft log and the task history would still be filling at the end of the run.
    await lab.ctl(
      "cluster update --snapshot-interval 200 --log-entries-for-slow-followers 20 --task-history-limit 2",
    );
    for (const { name } of hosts) await lab.ctl(`node update ${name} --label-add shop-db=true`);
    await lab.ctl(`gateway enable --email ops@example.com ${this.#pebble.gatewayFlags.join(" ")}`);
    await this.deploy();
  }

  /** Builds, pushes and deploys a new release, and returns its name. */
  async deploy(canaries = 0): Promise<string> {
    const { workstation } = this.#lab;
    this.#releaseCount += 1;
    const release = String(this.#releaseCount);
    const source = readFileSync(join(workstation.project, "web/app.py"), "utf8");
    workstation.write({ "web/app.py": source.replace(/^RELEASE = .*/m, `RELEASE = "${release}"`) });
    await this.#lab.ctl(
      "stack deploy --resolve-image never -f compose.yaml -f https.yaml -f soak.yaml shop",
      {
        SHOP_HOST: shopHost,
        CANARIES: String(canaries),
      },
    );
    return release;
  }

  /** Throws unless exactly `count` web tasks run the release. */
  async checkRelease(release: string, count: number): Promise<void> {
    let found = 0;
    for (const { host, container } of await this.#lab.listReplicas("shop_web")) {
      const source = await host.engine.docker("exec", container, "cat", "app.py");
      if (source.includes(`RELEASE = "${release}"`)) found += 1;
    }
    if (found !== count) throw new Error(`${found} tasks run release ${release}, not ${count}`);
  }

  async checkOrders(confirmed: readonly number[]): Promise<void> {
    const { host, container } = await this.#lab.findReplica("shop_db");
    const rows = await host.engine.docker(
      "exec",
      container,
      "psql",
      "-qAt",
      "-U",
      "shop",
      "-c",
      "SELECT id FROM orders",
    );
    const lost = findLostOrders(confirmed, rows.match(/\d+/g)?.map(Number) ?? []);
    if (lost.length > 0)
      throw new Error(`${lost.length} orders were lost, starting with ${lost[0]}`);
  }

  /** The certificate chain that each host serves. */
  readCertificates(): Promise<readonly string[]> {
    return Promise.all(
      this.#lab.hosts.map(({ engine }) => this.#pebble.readCertificate(engine.address, shopHost)),
    );
  }

  /** A move deletes no data, so the operator removes the old copies. Partial copies are the swarm's responsibility. */
  async removeOldCopies(): Promise<void> {
    const { host: current } = await this.#lab.findReplica("shop_db");
    for (const host of this.#lab.hosts) {
      const old = (await host.listVolumes()).filter(
        (name) =>
          name.startsWith("shop_db-data.replaced-") ||
          (name === "shop_db-data" && host !== current),
      );
      if (old.length > 0) await this.#lab.ctl(`volume rm --node ${host.name} ${old.join(" ")}`);
    }
  }
}
