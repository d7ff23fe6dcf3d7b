// Hosts on which swarmctl backs up and restores the service shop_app, whose containers can dump and load one directory.
import { text as readText } from "node:stream/consumers";
import type { Task } from "../../../packages/proto/gen/types.ts";
import type { Handlers } from "../../../packages/swarmctl/src/testing/fake-client.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import { present } from "../engine/present.ts";
import type { Files } from "../node/memory-files.ts";
import { fromArchive, toArchive } from "../node/memory-programs.ts";
import type { SimulatedNode } from "../node/simulated-node.ts";
import { toFrame, toReply } from "../volumes/task-commands.ts";
import { BackupHosts } from "./backup-hosts.ts";
import { answerEngineCalls } from "./directory-hosts.ts";

export class DatabaseHosts extends BackupHosts {
  /** The container path whose files are the database. */
  dataPath = "/var/lib/mysql";
  /** What the last loader has found at each container path. It then writes a file to each writable one in `dirtied`. */
  seenByLoader: Record<string, Files | undefined> = {};
  dirtied: readonly string[] = [];
  /** Returns whether a running task exits now. */
  crashes: (task: Task) => boolean = () => false;
  log = "";
  /** The exit status of the command `check`, which changes no files. */
  checkStatus: (task: Task) => number = () => 0;
  #execution: { readonly task: Task; readonly words: readonly string[] } | undefined;

  constructor() {
    super();
    const { onStep } = this;
    const agent = this.agent("node-2");
    agent.namesContainers = true;
    agent.isJobRunning = () => true;
    this.onStep = () => {
      for (const [id, { state, task }] of agent.tasks)
        if (state === "RUNNING" && this.crashes(task)) agent.exit(id, "FAILED");
      onStep();
      this.repository.step();
      this.swarm.settle();
    };
  }

  get host(): SimulatedNode {
    return this.node("node-2");
  }

  /** The policies have no prefix. `others` are further services. */
  async deploy(
    volumes: readonly string[],
    policies: object,
    others = {},
    flags = "",
  ): Promise<void> {
    const labels = Object.fromEntries(
      Object.entries(policies).map(([name, value]) => [`swarmkit.ts.${name}`, value]),
    );
    const placement = { constraints: ["node.hostname==node-2"] };
    const app = { image: "app", volumes, deploy: { labels, placement } };
    const nfs = { driver_opts: { type: "nfs", o: "addr=nas", device: ":/media" } };
    const file = { services: { app, ...others }, volumes: { a: {}, b: {}, nfs } };
    await this.ctl(`stack deploy ${flags}`.trim(), JSON.stringify(file));
  }

  /** Returns the ID. */
  async backUp(flags = ""): Promise<string> {
    await this.ctl(`backup run shop_app ${flags}`.trim());
    return present(
      this.repository.catalog.complete.findLast((it) => it.service === "shop_app"),
      "a backup",
    ).id;
  }

  fail(line: string): Promise<string> {
    return this.ctl(line, "", undefined, 1);
  }

  /** Gives each source one file with this text. */
  fill(sources: readonly string[], text: string): void {
    for (const source of sources) this.host.write(source, { file: text });
  }

  override async callNode(id: string, call: EngineCall, signal: AbortSignal): Promise<EngineReply> {
    const [, taskId, route] = /^\/containers\/(\w+)\/(exec|kill|logs)/.exec(call.path) ?? [];
    if (route === "logs") return toReply(200, toFrame(this.log));
    if (route === "kill") return toReply(204, "");
    if (route === "exec") {
      const task = present(this.view.get("task", taskId ?? ""), "the task");
      this.#execution = { task, words: JSON.parse(await readText(present(call.body, "body"))).Cmd };
      return toReply(201, JSON.stringify({ Id: "1" }));
    }
    if (call.path === "/exec/1/json") {
      const { task, words } = present(this.#execution, "an execution");
      const status = words[0] === "check" ? this.checkStatus(task) : 0;
      return toReply(200, JSON.stringify({ ExitCode: status }));
    }
    return call.path === "/exec/1/start" ? this.#execute(call) : super.callNode(id, call, signal);
  }

  protected override extendHandlers(handlers: Handlers): Handlers {
    const ListBackups: Handlers["ListBackups"] = ({ service }) => ({
      backups: this.repository.catalog.complete.filter((it) => [it.service, ""].includes(service)),
    });
    return answerEngineCalls(this, { ...handlers, ListBackups });
  }

  async #execute({ body }: EngineCall): Promise<EngineReply> {
    const { task, words } = present(this.#execution, "an execution");
    const mounts = this.host.dataOf(task);
    const { source = "" } = mounts.find(({ target }) => target === this.dataPath) ?? {};
    // The leader's script for a dump takes a token, and appends it with the exit status.
    if (words[3] === "sh")
      return toReply(101, toFrame(`${toArchive(this.host.read(source) ?? {})}${words[4]}000`));
    const input = await readText(present(body, "body"));
    if (words[0] === "check") return toReply(101, "");
    this.seenByLoader = Object.fromEntries(
      mounts.map((it) => [it.target, this.host.read(it.source)]),
    );
    for (const it of mounts.filter((it) => it.isWritable && this.dirtied.includes(it.target)))
      this.host.write(it.source, { file: "dirtied" });
    this.host.write(source, fromArchive(input.slice(input.indexOf("}") + 1)));
    return toReply(101, "");
  }
}
