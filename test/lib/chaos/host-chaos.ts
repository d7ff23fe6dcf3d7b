// A chaos test for one host with swarmd and Docker Engine. Services change at random while their containers are
// tampered with, the engine restarts or hangs, and swarmd is killed. Once the faults stop, the engine must converge to
// exactly the tasks in the store.
import { existsSync } from "node:fs";
import { setTimeout as pause } from "node:timers/promises";
import type { DeepPartial, Service, ServiceSpec, Task } from "../../../packages/proto/gen/types.ts";
import { seededRandom } from "../../../scripts/lib/base/random.ts";
import { describeError, waitUntil } from "../../../scripts/lib/base/run.ts";
import { callEngine, requestEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { GoEngine } from "../../../scripts/lib/hosts/go-engine.ts";
import { ensureTestImage } from "../../../scripts/lib/images/test-image.ts";
import { ControlCaller } from "../../../scripts/lib/swarm/control-caller.ts";
import { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import { makeTestDir } from "../../../scripts/lib/swarm/swarmd-run.ts";

const images = ["swarmkit-test:latest", "swarmkit-test:2"];
const servicesMax = 5;
const replicasMax = 4;
const pauseMsMax = 700;
const hangMsMax = 5000;
/** swarmd retries an unreachable engine every few seconds, and a busy machine adds further delay. */
const settleTimeoutMs = 90_000;
const callTimeoutMs = 10_000;

export interface HostChaosPlan {
  readonly seed: number;
  /** How long to continue after every event has occurred once. */
  readonly durationMs: number;
}

interface Container {
  readonly Id: string;
  readonly State: string;
  readonly Labels: Readonly<Record<string, string>>;
}

interface Named {
  readonly Name: string;
}

/** The engine's predefined networks. */
const engineNetworks: readonly string[] = ["bridge", "host", "none"];

/** A random event and its relative frequency. */
type Event = readonly [name: string, weight: number, act: () => Promise<unknown>];

export class HostChaos {
  readonly #engine: GoEngine = new GoEngine({ name: "chaos" });
  readonly #dir: ReturnType<typeof makeTestDir> = makeTestDir();
  readonly #random: () => number;
  readonly #plan: HostChaosPlan;
  readonly #node: LocalNode;
  readonly #caller: ControlCaller;
  readonly #counts: Record<string, number> = {};
  #created = 0;

  constructor(plan: HostChaosPlan) {
    this.#plan = plan;
    this.#random = seededRandom(plan.seed);
    this.#node = new LocalNode({
      name: "chaos",
      directory: this.#dir.path,
      place: { address: "127.0.0.1:0", launcher: [] },
      flags: ["--engine-addr", `unix://${this.#engine.socketPath}`],
    });
    const socketPath = this.#node.controlSocket;
    this.#caller = new ControlCaller({ socketPath, timeoutMs: callTimeoutMs });
  }

  /** Returns the count of each event. Errors include the counts, the seed and swarmd's log. */
  static async run(plan: HostChaosPlan): Promise<Readonly<Record<string, number>>> {
    const chaos = new HostChaos(plan);
    try {
      await chaos.#run();
      return chaos.#counts;
    } catch (error) {
      const story = `seed ${plan.seed}, ${JSON.stringify(chaos.#counts)}`;
      const log = chaos.#node.tail();
      throw new Error(`${describeError(error)}\n${story}\n${log}`, { cause: error });
    } finally {
      chaos.#caller.close();
      await chaos.#node.stop("SIGKILL");
      await chaos.#engine.destroy();
      chaos.#dir.remove();
    }
  }

  async #run(): Promise<void> {
    await this.#engine.start();
    for (const image of images) await ensureTestImage(this.#engine.socketPath, image);
    this.#node.start();
    await this.#node.waitUntilReady();
    const { secrets } = await this.#withSecret();
    for (let count = 0; count < 2; count += 1) await this.#create(secrets);
    const events = this.#events(secrets);
    for (const event of this.#shuffle(events)) await this.#happen(event);
    const weighted = events.flatMap((event) => Array<Event>(event[1]).fill(event));
    const end = performance.now() + this.#plan.durationMs;
    while (performance.now() < end) await this.#happen(this.#pick(weighted));
    await this.#settle("the engine to run exactly what the store says", () => this.#findFaults());
    for (const { id } of await this.#services()) {
      await this.#caller.must("RemoveService", { serviceId: id });
    }
    await this.#settle("nothing to be left over", () => this.#findLeftovers());
  }

  async #happen(event: Event | undefined): Promise<void> {
    if (event === undefined) throw new Error("there is nothing that could happen");
    const [name, , act] = event;
    this.#counts[name] = (this.#counts[name] ?? 0) + 1;
    await act();
    await pause(this.#random() * pauseMsMax);
  }

  async #withSecret(): Promise<{ secrets: readonly object[] }> {
    const spec = { annotations: { name: "key" }, data: Buffer.from("hush") };
    const { secret } = await this.#caller.must("CreateSecret", { spec });
    const file = { name: "key", uid: "0", gid: "0", mode: 0o444 };
    return { secrets: [{ secretId: secret?.id ?? "", secretName: "key", file }] };
  }

  #events(secrets: readonly object[]): readonly Event[] {
    const onOne = (action: string) => () => this.#meddle("POST", action);
    return [
      ["create", 6, () => this.#create(secrets)],
      ["update", 6, () => this.#change((spec) => this.#withOtherImage(spec))],
      ["scale", 6, () => this.#change((spec) => ({ ...spec, replicated: this.#replicas() }))],
      ["remove", 3, () => this.#remove()],
      ["kill a container", 4, onOne("/kill")],
      ["restart a container", 4, onOne("/restart?t=1")],
      ["start an old container", 4, onOne("/start")],
      ["pause a container", 2, onOne("/pause")],
      ["rename a container", 2, () => this.#meddle("POST", `/rename?name=x${this.#random()}`)],
      ["remove a container", 4, () => this.#meddle("DELETE", "?force=1&v=1")],
      ["kill swarmd", 2, () => this.#killNode()],
      ["restart the engine", 1, () => this.#engine.stop().then(() => this.#engine.start())],
      ["power off the engine", 1, () => this.#engine.kill().then(() => this.#engine.start())],
      ["hang the engine", 1, () => this.#hangEngine()],
    ];
  }

  async #create(secrets: readonly object[]): Promise<void> {
    if ((await this.#services()).length >= servicesMax) return;
    this.#created += 1;
    const spec: DeepPartial<ServiceSpec> = {
      annotations: { name: `chaos-${this.#created}` },
      replicated: this.#replicas(),
      task: {
        container: {
          image: images[0] ?? "",
          mounts: [{ type: "VOLUME", target: "/data" }],
          secrets: this.#random() < 0.5 ? secrets : [],
          stopGracePeriod: { seconds: 2, nanos: 0 },
        },
        restart: { condition: "ANY", delay: { seconds: 0, nanos: 1e8 } },
      },
    };
    await this.#caller.call("CreateService", { spec });
  }

  #replicas(): { replicas: number } {
    return { replicas: Math.floor(this.#random() * (replicasMax + 1)) };
  }

  #withOtherImage(spec: ServiceSpec): DeepPartial<ServiceSpec> {
    const { container } = spec.task;
    const image = images[container?.image === images[0] ? 1 : 0] ?? "";
    return { ...spec, task: { ...spec.task, container: { ...container, image } } };
  }

  async #change(change: (spec: ServiceSpec) => DeepPartial<ServiceSpec>): Promise<void> {
    const service = this.#pick(await this.#services());
    if (service === undefined) return;
    const { id, meta, spec } = service;
    const serviceVersion = meta.version;
    // The update is rejected if a manager changed the service in the meantime, such as its update status. Ignore that.
    await this.#caller.call("UpdateService", { serviceId: id, serviceVersion, spec: change(spec) });
  }

  async #remove(): Promise<void> {
    const service = this.#pick(await this.#services());
    if (service) await this.#caller.call("RemoveService", { serviceId: service.id });
  }

  /** Acts on a random container. Ignores engine errors, because the container may be gone or in another state. */
  async #meddle(method: "POST" | "DELETE", action: string): Promise<void> {
    const container = this.#pick(await this.#containers());
    if (container === undefined) return;
    const path = `/containers/${container.Id}${action}`;
    await requestEngine(this.#engine.socketPath, { method, path });
  }

  async #killNode(): Promise<void> {
    await this.#node.stop("SIGKILL");
    this.#node.start();
    await this.#node.waitUntilReady();
  }

  async #hangEngine(): Promise<void> {
    this.#engine.pause();
    await pause(this.#random() * hangMsMax);
    this.#engine.resume();
  }

  /** Waits until `find` returns nothing. A timeout error includes its last result. */
  async #settle(what: string, find: () => Promise<readonly string[]>): Promise<void> {
    let found: readonly string[] = [];
    const check = async (): Promise<true | undefined> => {
      found = await find();
      return found.length === 0 ? true : undefined;
    };
    await waitUntil(check, { what, timeoutMs: settleTimeoutMs }).catch((error) => {
      throw new Error(`${describeError(error)}:\n${found.join("\n")}`, { cause: error });
    });
  }

  async #findFaults(): Promise<readonly string[]> {
    const { tasks } = await this.#caller.must("ListTasks", {});
    const services = await this.#services();
    const running = tasks.filter(
      ({ status, desiredState }) => status.state === "RUNNING" && desiredState === "RUNNING",
    );
    const missing = services.flatMap(({ id, spec }) => {
      const count = running.filter(({ serviceId }) => serviceId === id).length;
      const wanted = spec.replicated?.replicas ?? 0;
      return count === wanted ? [] : [`${spec.annotations.name} runs ${count} of ${wanted} tasks`];
    });
    return [...missing, ...this.#compare(tasks, running, await this.#containers())];
  }

  #compare(
    tasks: readonly Task[],
    running: readonly Task[],
    containers: readonly Container[],
  ): readonly string[] {
    const idOf = ({ Labels }: Container): string => Labels["com.docker.swarm.task.id"] ?? "none";
    const alive = containers.filter(({ State }) => State === "running" || State === "paused");
    const aliveIds = alive.map(idOf).sort();
    const runningIds = running.map(({ id }) => id).sort();
    const known = new Set(tasks.map(({ id }) => id));
    const unknown = containers.filter((container) => !known.has(idOf(container)));
    const isSame = aliveIds.join() === runningIds.join();
    return [
      ...(isSame
        ? []
        : [`running: ${aliveIds.join(" ")}`, `in the store: ${runningIds.join(" ")}`]),
      ...unknown.map((container) => `a container of task ${idOf(container)}, which nobody knows`),
    ];
  }

  async #findLeftovers(): Promise<readonly string[]> {
    const containers = (await this.#containers()).map(({ Id }) => `container ${Id}`);
    const volumes = (await this.#get<{ readonly Volumes?: readonly Named[] }>("/volumes")).Volumes;
    const networks = await this.#get<readonly Named[]>("/networks");
    const { nodes } = await this.#caller.must("ListNodes", {});
    const files = nodes.map(({ id }) => `/dev/shm/swarmkit-${id}`).filter(existsSync);
    return [
      ...containers,
      ...(volumes ?? []).map(({ Name }) => `volume ${Name}`),
      ...networks
        .filter(({ Name }) => !engineNetworks.includes(Name))
        .map(({ Name }) => `network ${Name}`),
      ...files,
    ];
  }

  async #services(): Promise<readonly Service[]> {
    const end = await this.#caller.call("ListServices", {});
    return end.kind === "ok" ? end.value.services : [];
  }

  async #containers(): Promise<readonly Container[]> {
    return await this.#get<readonly Container[]>("/containers/json?all=1");
  }

  async #get<Answer>(path: string): Promise<Answer> {
    return JSON.parse(await callEngine(this.#engine.socketPath, { method: "GET", path }));
  }

  #shuffle<Item>(items: readonly Item[]): readonly Item[] {
    const places = items.map((item) => ({ item, place: this.#random() }));
    return places.sort((left, right) => left.place - right.place).map(({ item }) => item);
  }

  #pick<Item>(items: readonly Item[]): Item | undefined {
    return items[Math.floor(this.#random() * items.length)];
  }
}
