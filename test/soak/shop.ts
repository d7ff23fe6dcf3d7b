// Installs examples/shop behind the gateway, and builds and deploys its releases.
import { cpSync, mkdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { buildPostgresImage } from "../../scripts/lib/images/postgres-image.ts";
import { importImage } from "../../scripts/lib/images/test-image.ts";
import { buildTraefikImage } from "../../scripts/lib/images/traefik-image.ts";
import type { Pebble } from "../lib/apps/pebble.ts";
import { buildBaseImage, buildRedisImage } from "../lib/apps/shop-images.ts";
import type { Lab } from "./lab.ts";
import { floatingIp } from "./requests.ts";

export const shopHost = "shop.example.com";
export const webReplicas = 3;

interface DeploymentOptions {
  readonly canaries?: number;
  readonly hasSecondStage?: boolean;
}

export class Shop {
  readonly #lab: Lab;
  readonly #pebble: Pebble;
  #releaseCount = 0;
  #credential = "";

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
      "cluster update --snapshot-interval 200 --log-entries-for-slow-followers 20 --task-history-limit 2 --sticky-volumes --encrypt-networks",
    );
    // Every host sees this directory, like a network file system.
    const repository = join(lab.machines.local.directory, "repository");
    mkdirSync(repository);
    await lab.ctl(`backup enable ${repository}`);
    await lab.ctl(`gateway enable --email ops@example.com ${this.#pebble.gatewayFlags.join(" ")}`);
    await lab.ctl(`cluster update --floating-ip ${floatingIp}`);
    const grants = `--stack shop --route ${shopHost} --port 8000 --port 8001 --port 8002`;
    this.#credential = (await lab.ctl(`user add ci --role deployer ${grants}`)).trim();
    await this.deploy();
  }

  get deployer(): NodeJS.ProcessEnv {
    return { SWARM_CREDENTIAL: this.#credential };
  }

  asDeployer(line: string, variables: NodeJS.ProcessEnv = {}): Promise<string> {
    return this.#lab.ctl(line, { ...variables, ...this.deployer });
  }

  /** Builds, pushes and deploys a new release, and returns its name. */
  async deploy(canaries = 0): Promise<string> {
    const release = this.writeRelease();
    await this.asDeployer(...this.toDeployment({ canaries }));
    return release;
  }

  /** Changes the shop's source, and returns the name of the new release. */
  writeRelease(): string {
    const { workstation } = this.#lab;
    this.#releaseCount += 1;
    const release = String(this.#releaseCount);
    const source = readFileSync(join(workstation.project, "web/app.py"), "utf8");
    workstation.write({ "web/app.py": source.replace(/^RELEASE = .*/m, `RELEASE = "${release}"`) });
    return release;
  }

  /** Returns the command line and the variables that deploy the latest release. */
  toDeployment({
    canaries = 0,
    hasSecondStage = false,
  }: DeploymentOptions): [string, NodeJS.ProcessEnv] {
    const files = [
      "compose",
      "https",
      "backup",
      "soak",
      ...(hasSecondStage ? ["second-stage"] : []),
    ];
    return [
      `stack deploy --resolve-image never ${files.map((name) => `-f ${name}.yaml`).join(" ")} shop`,
      { SHOP_HOST: shopHost, CANARIES: String(canaries), RELEASE: String(this.#releaseCount) },
    ];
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

  /** The certificate chain that each host serves. */
  readCertificates(): Promise<readonly string[]> {
    return Promise.all(
      this.#lab.hosts.map(({ engine }) => this.#pebble.readCertificate(engine.address, shopHost)),
    );
  }

  /** Moves and restores delete no data, so the operator removes the old copies. Partial copies are the swarm's responsibility. */
  async removeOldCopies(): Promise<void> {
    const listed = await this.#lab.ctl("volume ls --local --format {{.Node}},{{.Name}},{{.State}}");
    for (const line of listed.trim().split("\n")) {
      const [node, name = "", state] = line.split(",");
      if (state === "diverged" || state === "separate")
        throw new Error(`${name} on ${node} is ${state}`);
      if (state === "outdated") await this.#lab.ctl(`volume rm --node ${node} ${name}`);
      else if (name.includes(".replaced-"))
        await this.#lab.ctl(`volume rm --force --node ${node} ${name}`);
    }
  }
}
