// The life of an application on three hosts. After each step, the application itself must report that it is healthy, and
// return every write that it has acknowledged.
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { say } from "../../../scripts/lib/base/run.ts";
import { skip } from "../../../scripts/lib/base/skip.ts";
import { isOnPath } from "../../../scripts/lib/debian/debian-packages.ts";
import { hasProgramsFor } from "../../../scripts/lib/debian/test-programs.ts";
import { hasGoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { hasNetworkLabFor } from "../../../scripts/lib/hosts/network-lab.ts";
import type { ImportOptions } from "../../../scripts/lib/images/test-image.ts";
import { ExampleLab, managerHost, settleTimeoutMs } from "./example-lab.ts";
import { checkMajority, keepingMajority, type Membership } from "./example-majority.ts";

export interface Driver {
  /** The directory in examples/apps. */
  readonly name: string;
  /** The stand-in images. The client of a cluster runs the first. */
  buildImages(): Promise<readonly ImportOptions[]>;
  /** The services that releases change. A host that runs one of them is drained, and later loses power. */
  readonly services: readonly string[];
  /** Single replicas that the application cannot work without, which are kept away from those faults. */
  readonly spared?: readonly string[];
  /** The services that have backups, if those are not `services`. */
  readonly saved?: readonly string[];
  /** Whether `services` have no data. */
  readonly isStateless?: boolean;
  readonly hasRoute?: boolean;
  readonly cluster?: Membership;
  /** Does what the README asks for after the first deployment. */
  setUp?(lab: ExampleLab): Promise<void>;
  /** Does what the README asks for after a failover, so that the application can lose another host. */
  rebalance?(lab: ExampleLab): Promise<void>;
  /** Throws unless the application reports that it is healthy, with all of its members. */
  checkHealth(lab: ExampleLab): Promise<void>;
  /** Returns once the application has acknowledged the value, which is a word. */
  write(lab: ExampleLab, value: string): Promise<void>;
  /** Like `write`, but calls `fault` while the write is in progress. */
  writeAcross?(lab: ExampleLab, value: string, fault: () => Promise<void>): Promise<void>;
  read(lab: ExampleLab): Promise<readonly string[]>;
}

const exitCodes = { notConverged: 7, rolledBack: 8, timeout: 9 } as const;
/** How long the update gets to stop a member that it must not stop. */
const blockedUpdateSeconds = 15;

/** Whether this machine can run the hosts and build the images. Reports `what` as skipped if not. */
export function canRunExamples(what: string, hasRoute = false): boolean {
  return (
    hasGoEngine(what) &&
    hasNetworkLabFor(what) &&
    hasProgramsFor(what, hasRoute ? ["restic", "openssl", "pebble"] : ["restic"]) &&
    (isOnPath("micromamba") || skip(what, "needs micromamba, to download from conda-forge"))
  );
}

export function describeScenario(driver: Driver): void {
  const what = `examples/apps/${driver.name}`;
  describe.runIf(canRunExamples(what, driver.hasRoute))(what, () => {
    const scenario = new Scenario(driver);
    beforeAll(() => scenario.start());
    afterAll(() => scenario.destroy());
    test.for([
      ["is deployed", () => scenario.deploy()],
      ["is updated", () => scenario.update()],
      ["survives a bad update", () => scenario.updateBadly()],
      ["recovers from a crash of all containers", () => scenario.crash()],
      ["survives a drain", () => scenario.drain()],
      ["survives a power loss with an update during it", () => scenario.losePower()],
      ["is backed up", () => scenario.backUp()],
      ["is restored without the later writes", () => scenario.restore()],
    ] as const)("%s", ([, step]) => scenario.runStep(step));
  });
}

class Scenario {
  readonly #driver: Driver;
  #lab: ExampleLab;
  #clientImage = "";
  /** The replicas of the first deployment. */
  #replicas: readonly string[] = [];
  #release = 0;
  #writeCount = 0;
  #acknowledged: string[] = [];
  #backup = { time: "", values: [] as string[] };

  constructor(driver: Driver) {
    this.#driver = driver;
  }

  async start(): Promise<void> {
    const images = await this.#driver.buildImages();
    this.#clientImage = images[0].name;
    this.#lab = await ExampleLab.start(this.#driver.name);
    await this.#lab.prepare(images);
    if (this.#driver.hasRoute) await this.#lab.enableGateway();
  }

  async destroy(): Promise<void> {
    await this.#lab?.destroy();
  }

  /** The write at the end shows that the application accepts writes, and gives the next step something new to lose. */
  async runStep(step: () => Promise<void>): Promise<void> {
    try {
      await step();
      await this.#untilHealthy();
      await this.#write();
      expect((await this.#driver.read(this.#lab)).toSorted()).toEqual(
        this.#acknowledged.toSorted(),
      );
    } catch (error) {
      say(await this.#lab.describe());
      throw error;
    }
  }

  async deploy(): Promise<void> {
    const lab = this.#lab;
    await lab.mustCtl(lab.toDeployment({}));
    const containers = await lab.listContainers();
    this.#replicas = containers.map(({ replica }) => replica);
    for (const { replica, host } of containers) {
      if (this.#driver.spared?.includes(replica) && host !== managerHost)
        await lab.mustCtl(`service move ${lab.stack}_${replica} ${managerHost}`);
    }
    if (this.#driver.cluster) await lab.startClient(this.#clientImage);
    await this.#driver.setUp?.(lab);
  }

  update(): Promise<void> {
    return this.#keepingMajority(async () => {
      await this.#lab.mustCtl(this.#toRelease());
      await this.#untilReleased();
    });
  }

  updateBadly(): Promise<void> {
    return this.#keepingMajority(async () => {
      const broken = this.#toRelease({ entrypoint: ["sh", "-c", "exit 1"] });
      const { status, stderr } = await this.#lab.ctl(`--timeout ${settleTimeoutMs}ms ${broken}`);
      expect([exitCodes.notConverged, exitCodes.rolledBack], stderr).toContain(status);
      if (this.#driver.cluster) await this.#writeDegraded();
      await this.#lab.mustCtl(this.#toRelease());
      await this.#untilReleased();
    });
  }

  async crash(): Promise<void> {
    const byHost = Map.groupBy(await this.#lab.listContainers(), ({ host }) => host);
    await Promise.all(
      [...byHost].map(([host, containers]) =>
        this.#lab.hosts.engine(host).docker("kill", ...containers.map(({ id }) => id)),
      ),
    );
  }

  async drain(): Promise<void> {
    const lab = this.#lab;
    const host = await this.#prepareFault();
    await this.#keepingMajority(async () => {
      // A member has no free host to move to, so it stops and waits for its own.
      const flags = this.#driver.cluster ? "--wait" : "--wait --move-volumes";
      await lab.mustCtl(`node drain ${host} ${flags}`);
      expect((await lab.listContainers()).filter((it) => it.host === host)).toEqual([]);
      await this.#writeDegraded();
      await lab.mustCtl(`node activate ${host}`);
      await this.#untilHealthy();
    });
  }

  async losePower(): Promise<void> {
    const lab = this.#lab;
    const { isStateless, writeAcross } = this.#driver;
    const host = await this.#prepareFault();
    const lose = () => lab.hosts.lose(host);
    await this.#keepingMajority(async () => {
      await (writeAcross ? this.#write((value) => writeAcross(lab, value, lose)) : lose());
      await lab.hosts.local.untilOutput(["node", "ls"], new RegExp(`${host} .*DOWN`, "i"));
      await (isStateless ? this.#updateElsewhere() : this.#updateBlocked());
      await lab.hosts.powerOn(host);
      // The update must finish without another command.
      await this.#untilReleased();
      await this.#untilHealthy();
    });
  }

  async backUp(): Promise<void> {
    const lab = this.#lab;
    await lab.mustCtl(`backup enable ${lab.path("repository")} --output ${lab.path("kit")}`);
    for (const service of this.#driver.saved ?? this.#driver.services)
      await lab.mustCtl(`backup run ${lab.stack}_${service}`);
    this.#backup = { time: new Date().toISOString(), values: [...this.#acknowledged] };
  }

  async restore(): Promise<void> {
    await this.#lab.mustCtl(`backup restore --stack ${this.#lab.stack} --at ${this.#backup.time}`);
    this.#acknowledged = [...this.#backup.values];
  }

  /** A replica with data waits for its host, so the update waits too, and must stop no other member. */
  async #updateBlocked(): Promise<void> {
    const lab = this.#lab;
    const survivors = await lab.listContainers();
    const { status, stderr } = await lab.ctl(
      `--timeout ${blockedUpdateSeconds}s ${this.#toRelease()}`,
    );
    expect([exitCodes.notConverged, exitCodes.timeout], stderr).toContain(status);
    if (this.#driver.cluster) {
      await this.#writeDegraded();
      expect(await lab.listContainers()).toEqual(survivors);
    }
  }

  /** A replica without data is replaced on another host, so the update must finish without the lost one. */
  async #updateElsewhere(): Promise<void> {
    await this.#lab.mustCtl(this.#toRelease());
    await this.#untilReleased();
    await this.#writeDegraded();
  }

  /** Returns the command that deploys a new version of the services. */
  #toRelease(changes: object = {}): string {
    this.#release += 1;
    const service = { labels: { release: String(this.#release) }, ...changes };
    const services = this.#driver.services.map((name) => [name, service]);
    return this.#lab.toDeployment(Object.fromEntries(services));
  }

  #isReleased(replica: string): boolean {
    return this.#driver.services.some((service) => replica.startsWith(`${service}.`));
  }

  /** Returns the host for a fault: a worker that runs one of the services. If they all run on the manager, it moves one. */
  async #prepareFault(): Promise<string> {
    const lab = this.#lab;
    await this.#driver.rebalance?.(lab);
    await this.#untilHealthy();
    const containers = (await lab.listContainers()).filter((it) => this.#isReleased(it.replica));
    const found = containers.find(({ host }) => host !== managerHost);
    if (found !== undefined) return found.host;
    await lab.mustCtl(`service move ${lab.stack}_${containers[0].replica} host-2`);
    return "host-2";
  }

  #keepingMajority(action: () => Promise<void>): Promise<void> {
    const { cluster } = this.#driver;
    return cluster ? keepingMajority(this.#lab, cluster, action) : action();
  }

  async #write(write = (value: string) => this.#driver.write(this.#lab, value)): Promise<void> {
    this.#writeCount += 1;
    const value = `value${this.#writeCount}`;
    await write(value);
    this.#acknowledged.push(value);
  }

  /** Writes while members are missing, as soon as the others have finished their election. */
  async #writeDegraded(): Promise<void> {
    const { cluster } = this.#driver;
    if (cluster) await this.#until("a majority to serve", () => checkMajority(this.#lab, cluster));
    else await this.#untilHealthy();
    await this.#write();
  }

  #untilReleased(): Promise<void> {
    const replicas = this.#replicas.filter((replica) => this.#isReleased(replica));
    const label = [`release=${this.#release}`];
    return this.#until("the release", () => this.#checkReplicas(replicas, { label }));
  }

  #untilHealthy(): Promise<void> {
    return this.#until("the application to be healthy", async () => {
      await this.#checkReplicas(this.#replicas);
      await this.#driver.checkHealth(this.#lab);
    });
  }

  async #checkReplicas(replicas: readonly string[], filters = {}): Promise<void> {
    const healthy = await this.#lab.listContainers({ health: ["healthy"], ...filters });
    expect(healthy.map(({ replica }) => replica).join()).toBe(replicas.join());
  }

  async #until(what: string, check: () => Promise<void>): Promise<void> {
    await this.#lab.hosts.until(what, () => check().then(() => "ok"), /^ok$/, settleTimeoutMs);
  }
}
