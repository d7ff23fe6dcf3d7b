// The commands that run in the simulated containers, as the engine's exec routes serve them. Each container runs a database,
// whose commands are `dump` and `load`.
import { text as readText } from "node:stream/consumers";
import type { Task } from "../../../packages/proto/gen/types.ts";
import type {
  EngineCall,
  EngineReply,
} from "../../../packages/swarmd/src/shell/manager/api/engine-api.ts";
import { isHostPath, mountsOf } from "./task-mounts.ts";
import type { VolumeHost } from "./volume-host.ts";

interface Execution {
  readonly task: Task;
  readonly words: readonly string[];
  exitCode: number | null;
}

export interface Database {
  /** Returns undefined if the command fails. */
  dump(host: VolumeHost, task: Task): string | undefined;
  /** Returns whether the command succeeds. */
  load(host: VolumeHost, task: Task, input: string): boolean;
}

export class TaskCommands {
  readonly #executions: Execution[] = [];
  readonly #database: Database;

  constructor(database: Database) {
    this.#database = database;
  }

  /** Returns undefined for any other route. */
  serve(host: VolumeHost, call: EngineCall): Promise<EngineReply> | undefined {
    const [, taskId] = /^\/containers\/(\w+)\/exec$/.exec(call.path) ?? [];
    if (taskId !== undefined) return this.#create(host, taskId, call);
    const [, id, route] = /^\/exec\/(\d+)\/(start|json)$/.exec(call.path) ?? [];
    const execution = this.#executions[Number(id)];
    if (execution === undefined) return undefined;
    if (route === "start") return this.#start(host, execution, call);
    return Promise.resolve(toReply(200, JSON.stringify({ ExitCode: execution.exitCode })));
  }

  async #create(host: VolumeHost, taskId: string, call: EngineCall): Promise<EngineReply> {
    const task = host.listRunning().find(({ id }) => id === taskId);
    if (task === undefined) return notRunning();
    const { Cmd: words } = JSON.parse(await readInput(call));
    const count = this.#executions.push({ task, words, exitCode: null });
    return toReply(201, JSON.stringify({ Id: String(count - 1) }));
  }

  async #start(host: VolumeHost, execution: Execution, call: EngineCall): Promise<EngineReply> {
    const { task, words } = execution;
    const isDump = words.at(-1) === "dump";
    const input = isDump ? "" : await readInput(call);
    if (!host.listRunning().some(({ id }) => id === task.id)) return notRunning();
    if (isDump) {
      const output = this.#database.dump(host, task);
      // The leader's shell script appends its token, which precedes the command, and the exit status.
      const status = output === undefined ? "001" : "000";
      return toReply(101, toFrame(`${output ?? ""}\n${words.at(-2)}${status}`));
    }
    execution.exitCode = this.#database.load(host, task, input) ? 0 : 1;
    return toReply(101, "");
  }
}

/** Keeps one value, and dumps it with its mount's target. */
export function createValueDatabase(onDump: (host: VolumeHost, source: string) => void): Database {
  return {
    dump(host, task) {
      const [{ source = "", target = "" } = {}] = listDatabaseMounts(task);
      onDump(host, source);
      return `${target}=${host.read(source)?.text ?? ""}`;
    },
    load(host, task, input) {
      const [, target, value = ""] = /(\/\w+)=(.*)/.exec(input) ?? [];
      const mount = listDatabaseMounts(task).find((it) => it.target === target);
      if (mount !== undefined) host.write(mount.source, value);
      return mount !== undefined;
    },
  };
}

/** The database prefers a volume to a directory. */
function listDatabaseMounts(task: Task): readonly { source: string; target: string }[] {
  const named = task.spec.container?.mounts.filter(({ source }) => source !== "") ?? [];
  return mountsOf(task)
    .map((mount, index) => ({ ...mount, target: named[index]?.target ?? "" }))
    .filter(({ isWritable }) => isWritable)
    .sort((one, other) => Number(isHostPath(one.source)) - Number(isHostPath(other.source)));
}

async function readInput({ body }: EngineCall): Promise<string> {
  return body === undefined ? "" : await readText(body);
}

export function toFrame(output: string): Buffer {
  const header = Buffer.from([1, 0, 0, 0, 0, 0, 0, 0]);
  header.writeUInt32BE(output.length, 4);
  return Buffer.concat([header, Buffer.from(output)]);
}

function notRunning(): EngineReply {
  return toReply(409, JSON.stringify({ message: "the container is not running" }));
}

export function toReply(status: number, content: Buffer | string): EngineReply {
  async function* read(): AsyncGenerator<Uint8Array> {
    yield Buffer.from(content);
  }
  return { status, headers: {}, body: read() };
}
