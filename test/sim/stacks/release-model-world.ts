// Runs the steps of the release model on three nodes, and reports commands and task events to the oracle.
import type { Task, TaskState } from "../../../packages/proto/gen/types.ts";
import { toPushedReference } from "../../../packages/spec/src/images/index.ts";
import { leaderFeatures } from "../../../packages/spec/src/policies/index.ts";
import { RpcError } from "../../../packages/swarmctl/src/client/rpc-error.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import {
  findPushedImage,
  recordImage,
  removeImage,
} from "../../../packages/swarmd/src/core/images/pushed-images.ts";
import { succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { aNode } from "../../../packages/swarmd/src/testing/builders.ts";
import { present } from "../engine/present.ts";
import { type Command, DeployWorld, type Result } from "./deploy-world.ts";
import { changeRelease, nodeIds, type Release, toFiles } from "./release-model.ts";
import { isHook, ReleaseOracle, type Rule } from "./release-model-oracle.ts";

const slowHookMs = 12_000;
const platform = { os: "linux", architecture: "amd64" };
const engineLabels = {
  "swarmkit.ts.version": "1",
  "swarmkit.ts.features": leaderFeatures.join(","),
  "swarmkit.ts.feature.pushed-images": "true",
};

export class ReleaseWorld extends DeployWorld {
  readonly transcript: string[] = [];
  readonly oracle = new ReleaseOracle(this, (line) => this.#log(line));
  stepCount = 0;
  readonly #startMs = this.swarm.now;
  /** The jobs of slow hooks, which stay in STARTING, and when each may continue. */
  readonly #slowJobs = new Map<string, number>();
  #release: Release = new Map();
  #deployCount = 0;

  constructor(seed: number) {
    super(seed, []);
    const stalled = new Set<string>();
    for (const id of nodeIds) this.#join(id, stalled);
    this.onStep = () => {
      for (const [name, dueMs] of this.#slowJobs) if (dueMs <= this.swarm.now) stalled.delete(name);
      this.oracle.observe();
    };
    this.advance(2000);
  }

  /** Runs the steps, and finally rolls back a release that has failed or is still held. Stops if `rule` is violated. */
  async play(steps: readonly string[], rule?: Rule): Promise<this> {
    await this.run({ line: "secret create key /shop/data", files: { data: "original" } });
    for (const step of [...steps, "power-on", "wait 15"]) {
      await this.do(step);
      if (rule !== undefined && this.oracle.violations.has(rule)) return this;
    }
    if (this.oracle.mustRollBack()) await this.do("rollback");
    return this;
  }

  async do(step: string): Promise<void> {
    const { oracle } = this;
    const [verb, ...words] = step.split(" ").filter((word) => word !== "");
    const [name = "", value = ""] = words;
    this.#log(`> ${step}`);
    this.stepCount += 1;
    if (verb === "wait") this.advance(Number(name) * 1000);
    else if (verb === "deploy") await this.#deploy(words);
    else if (verb === "promote") await oracle.promote(() => this.#promote());
    else if (verb === "rollback") await oracle.rollback(() => this.#ctl("stack rollback -y shop"));
    else if (verb === "prune") await this.#ctl("image prune -y");
    else if (verb === "power-off") this.#powerOff(name);
    else if (verb === "power-on") this.#powerOn();
    else if (verb === "scale") {
      const line = `service scale -d shop_${name}=${value}`;
      await oracle.scale(name, Number(value), () => this.#ctl(line));
    } else if (verb === "pause") {
      if ((await this.#ctl(`service pause shop_${name}`)).exitCode === 0) oracle.pause(name);
    } else if (verb === "resume") {
      oracle.resume(name);
      await this.#ctl(`service resume -d shop_${name}`);
    } else if (verb === "update") {
      oracle.rotate();
      const line = `${name} update ${value} ${name === "secret" ? "key" : "shop_site"} /shop/data`;
      await this.#ctl(line, { files: { data: `data ${this.transcript.length}` } });
    } else throw new Error(`unknown step: ${step}`);
    this.advance(1000);
    oracle.watchHolds();
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    return {
      ...handlers,
      ResolveImage: ({ image }) => {
        const { digest, name } = present(findPushedImage(this.view, image), image);
        return { image: toPushedReference(name, digest) };
      },
      RemoveImage: (request) => {
        const outcome = this.swarm.write((tx) => removeImage(tx, request));
        if (!outcome.ok) throw new RpcError("FAILED_PRECONDITION", outcome.message);
        this.swarm.settle();
        return {};
      },
    };
  }

  /** The words are changes for `changeRelease`, and `-d`, `--timeout=SECONDS` or `--kill-after-writes=COUNT`. */
  async #deploy(words: readonly string[]): Promise<void> {
    const flag = words.find((word) => word.startsWith("-")) ?? "";
    const changes = words.filter((word) => word !== flag);
    this.#deployCount += 1;
    this.#release = changeRelease(this.#release, changes, this.#deployCount);
    if (this.#release.size === 0) return;
    for (const { image, name } of this.#release.values()) this.#push(`${name}:${image}`);
    const [option, count] = flag.split("=");
    const isKilled = (writes: readonly string[]) =>
      option === "--kill-after-writes" && writes.length >= Number(count);
    const line = `stack deploy ${flag === "-d" ? "-d " : ""}shop`;
    const parts = { files: toFiles(this.#release), isKilled };
    const timeout = option === "--timeout" ? count : undefined;
    await this.oracle.deploy(this.#release, flag, async () => {
      const result = await this.#ctl(line, parts, timeout);
      // The model's services never call each other, so they can be on different networks during a canary.
      const isSeparating = /Error: .* leaves the network of the old tasks/.test(result.stderr);
      return isSeparating ? await this.#ctl(`${line} --lenient`, parts, timeout) : result;
    });
  }

  #push(name: string): void {
    const digest = `sha256:${Buffer.from(name).toString("hex").padEnd(64, "0")}`;
    const image = { name, digest, platform, blobs: [{ digest, size: 1 }] };
    this.swarm.write((tx) => recordImage(tx, image, this.swarm.now));
    this.swarm.settle();
  }

  /** Returns whether all canaries were promoted. */
  async #promote(): Promise<boolean> {
    return (await this.#ctl("stack promote shop")).exitCode === 0;
  }

  /** Powers off a node that runs the service. At most one node is down, so that every constraint can be met. */
  #powerOff(name: string): void {
    const isOwn = ({ state, task }: { state: TaskState; task: Task }) =>
      state === "RUNNING" && task.serviceAnnotations.name === `shop_${name}`;
    const agent = [...this.swarm.agents.values()].find(({ tasks }) => tasks.values().some(isOwn));
    if (agent === undefined || this.oracle.downNodeId !== undefined) return;
    this.#log(`${agent.nodeId} is off`);
    Object.assign(agent, { isCutOff: true }).loseAll();
    this.oracle.loseNode(agent.nodeId, () => this.advance(30_000));
  }

  #powerOn(): void {
    if (this.oracle.downNodeId === undefined) return;
    present(this.swarm.agents.get(this.oracle.downNodeId), "the agent").isCutOff = false;
    this.oracle.downNodeId = undefined;
    this.advance(15_000);
  }

  async #ctl(line: string, parts: Partial<Command> = {}, seconds = "120"): Promise<Result> {
    this.#log(`$ ${line}`);
    const observe = () => this.oracle.observe();
    const result = await this.run({ ...parts, line: `--timeout ${seconds}s ${line}`, observe });
    this.#log(`exit ${result.exitCode ?? "(killed)"}\n${result.stdout}${result.stderr}`.trimEnd());
    return result;
  }

  #log(text: string): void {
    const seconds = Math.floor((this.swarm.now - this.#startMs) / 1000);
    this.transcript.push(`${seconds}s ${text.replaceAll("\n", "\n      ")}`);
  }

  #join(id: string, stalled: Set<string>): void {
    const engine = { labels: engineLabels, plugins: [{ type: "Network", name: "overlay" }] };
    const description = { hostname: id, platform, engine };
    const node = aNode({ id, status: { state: "UNKNOWN" }, description });
    this.swarm.write((tx) => succeed(tx.create("node", node)));
    const agent = this.swarm.addAgent(id);
    const kindOf = ({ spec }: Task) => (isHook(spec) ? (spec.container?.args[1] ?? "") : "");
    agent.conduct.ailing = stalled;
    agent.isJobBroken = (task) =>
      kindOf(task).endsWith("fail") ||
      (kindOf(task) === "flaky" && !this.oracle.hasHookFailed(task));
    agent.enter = (task, state) => {
      if (agent.isCutOff) return undefined;
      if (state === "STARTING") this.oracle.noteStart(task);
      if (state === "STARTING" && kindOf(task).startsWith("slow")) {
        stalled.add(task.serviceAnnotations.name);
        this.#slowJobs.set(task.serviceAnnotations.name, this.swarm.now + slowHookMs);
      }
      if (isHook(task.spec) && (state === "COMPLETE" || state === "FAILED"))
        this.oracle.noteHookExit(task, state === "COMPLETE");
      return undefined;
    };
  }
}
