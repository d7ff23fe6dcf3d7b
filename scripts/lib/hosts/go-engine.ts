// Runs a stock dockerd, whose swarm mode is Go SwarmKit. Each engine has its own mount, PID, UTS and network
// namespaces, so any number can run side by side, and killing one also kills its containers, like a host failure.
// Engines on NetworkLab machines can reach each other. Requires root and SWARMKIT_TEST_ENGINE_BINARY.

import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { makeTempDir } from "../../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { readIfThere } from "../base/read-if-there.ts";
import { describeError, lastLines, waitUntil } from "../base/run.ts";
import { environment, searchPath } from "../base/search-path.ts";
import { skip } from "../base/skip.ts";
import type { UnpackedEngine } from "../debian/debian-engine.ts";
import { hasProgramsFor, hostPrograms } from "../debian/test-programs.ts";
import { callEngine } from "../engine/engine-api.ts";
import { cgroupsOf, removeCgroups } from "../engine/engine-slot.ts";
import type { NodePlace } from "../swarm/local-node.ts";

const readEngineBinary = (): string | undefined => process.env["SWARMKIT_TEST_ENGINE_BINARY"];
const answerTimeoutMs = 30_000;

/** Whether tests can start their own engines. Reports the file as skipped if not. */
export function hasGoEngine(fileName: string): boolean {
  if (readEngineBinary() !== undefined) return hasProgramsFor(fileName, hostPrograms);
  return skip(fileName, "needs root and dockerd (SWARMKIT_TEST_ENGINE_BINARY is not set)");
}

export interface GoEngineOptions {
  /** The host name, as shown by `node ls`. */
  readonly name?: string;
  /** A NetworkLab machine. The default is a network namespace with only a loopback interface. */
  readonly place?: NodePlace;
  /** The parent of the engine's directory, which determines the disk that it uses. */
  readonly parent?: string | undefined;
  readonly files?: HostFiles | undefined;
  /** Makes PID 1 a shell that restarts dockerd, for `crash`. `pid` is then the shell's, and `stop` and `pause` do not work. */
  readonly isRestarted?: boolean | undefined;
  /** With `isRestarted`, gives dockerd a mount namespace that the rest of the host does not share, as the snap does. */
  readonly isConfined?: boolean | undefined;
  /** Runs instead of the installed engine. */
  readonly unpacked?: UnpackedEngine | undefined;
}

/** Configuration files for an engine's host. Those outside /etc/docker default to this machine's. */
export type HostFiles = Readonly<
  Partial<Record<"daemon.json" | "resolv.conf" | "subuid" | "subgid", string>>
>;

let engineCount = 0;

export class GoEngine {
  readonly name: string;
  /** The host's IP address, without a port. Swarm mode listens on port 2377. */
  readonly address: string;
  /** The name of the parent cgroup of all containers. */
  readonly cgroup: string;
  readonly #launcher: readonly string[];
  readonly #unpacked: UnpackedEngine | undefined;
  readonly #isRestarted: boolean;
  readonly #isConfined: boolean;
  readonly #directory: ReturnType<typeof makeTempDir>;
  #process: ChildProcess | undefined;

  constructor({
    name = "go-engine",
    place,
    parent,
    files = {},
    isRestarted = false,
    isConfined = false,
    unpacked,
  }: GoEngineOptions = {}) {
    engineCount += 1;
    this.#directory = makeTempDir(parent);
    this.name = name;
    this.#unpacked = unpacked;
    this.#isRestarted = isRestarted;
    this.#isConfined = isConfined;
    this.address = place?.address.replace(/:\d+$/, "") ?? "127.0.0.1";
    this.#launcher = place?.launcher ?? ["unshare", "--net", "--"];
    this.cgroup = `go-engine-${process.pid}-${engineCount}`;
    mkdirSync(join(this.path, "etc"));
    for (const [file, text] of Object.entries(files)) {
      writeFileSync(join(this.path, "etc", file), text);
    }
  }

  /** The directory that holds all of the engine's files. */
  get path(): string {
    return this.#directory.path;
  }

  get socketPath(): string {
    return join(this.path, "docker.sock");
  }

  get logFile(): string {
    return join(this.path, "dockerd.log");
  }

  /** With `isRestarted`, dockerd is not restarted while this file exists. */
  get holdFile(): string {
    return join(this.path, "run", "hold");
  }

  /** The socket on which swarm mode serves the Control API. */
  get controlSocketPath(): string {
    return join(this.path, "exec", "swarm", "control.sock");
  }

  /** The state directory of swarm mode. */
  get swarmDirectory(): string {
    return join(this.path, "data", "swarm");
  }

  /** The PID of dockerd, or 0 if it is not running. */
  get pid(): number {
    return this.#enginePid(this.#process);
  }

  /** The command prefix that runs a program in the engine's network namespace. */
  get launcher(): readonly string[] {
    return ["nsenter", `--net=/proc/${this.pid}/ns/net`, "--"];
  }

  /** Starts the engine and waits until it responds. On a manager, also waits for a leader. */
  async start(): Promise<void> {
    await this.boot();
    const { LocalNodeState: state, ControlAvailable: isManager } = await this.swarmInfo();
    if (isManager || state === "pending") await this.#untilAnswered("/nodes");
  }

  /** Like `start`, but does not wait for a leader. */
  async boot(): Promise<void> {
    const root = this.path;
    // Stale runtime files from a killed engine confuse the next one. A real host's /run is also empty after boot.
    for (const name of ["exec", "run", "shims"]) {
      rmSync(join(root, name), { recursive: true, force: true });
    }
    for (const name of ["data", "exec", "run/plugins", "shims"]) {
      mkdirSync(join(root, name), { recursive: true });
    }
    const log = openSync(this.logFile, "a");
    // Kill the engine if the test or script is killed.
    const words = ["--pdeathsig", "KILL", ...this.#launcher, ...this.#command()];
    const env = {
      ...environment,
      ...(this.#unpacked && { PATH: `${this.#unpacked.path}:${searchPath}` }),
    };
    // The kernel may share CPU time per session, and each swarmd has its own.
    this.#process = spawn("setpriv", words, { env, detached: true, stdio: ["ignore", log, log] });
    closeSync(log);
    await this.#untilAnswered("/version");
  }

  /** Gracefully stops the engine and its containers. */
  async stop(): Promise<void> {
    await this.#end("SIGTERM");
  }

  /** Kills the engine and its containers, like a power failure. */
  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  /** Kills only dockerd, whose containers keep running, and waits until it is back. */
  async crash(): Promise<void> {
    const children = readFileSync(`/proc/${this.pid}/task/${this.pid}/children`, "utf8").split(" ");
    const isEngine = (pid = ""): boolean => readIfThere(`/proc/${pid}/comm`).startsWith("dockerd");
    const engine = children.find(isEngine);
    if (engine === undefined)
      throw new Error(`${this.name} has no dockerd that would be restarted`);
    process.kill(Number(engine), "SIGKILL");
    await this.#untilAnswered("/version");
  }

  /** Suspends the engine: it accepts connections but does not respond. Its containers keep running. */
  pause(): void {
    this.#signal("SIGSTOP");
  }

  /** Resumes a paused engine. */
  resume(): void {
    this.#signal("SIGCONT");
  }

  /** PID 0 would signal this process's own group. */
  #signal(signal: NodeJS.Signals): void {
    const { pid } = this;
    if (pid === 0) throw new Error(`${this.name} is not running`);
    process.kill(pid, signal);
  }

  /** Kills the engine and removes its files and cgroups. */
  async destroy(): Promise<void> {
    await this.kill();
    const cgroups = cgroupsOf({ name: this.cgroup });
    const what = `the cgroups of ${this.name} to be free`;
    await waitUntil(() => removeCgroups(cgroups), { what, timeoutMs: answerTimeoutMs });
    this.#directory.remove();
  }

  async #untilAnswered(path: string): Promise<void> {
    let refusal = "";
    const ask = async (): Promise<true | undefined> => {
      if (this.#process?.exitCode !== null) throw new Error(`the engine ended:\n${this.tail()}`);
      try {
        await this.#get(path);
        return true;
      } catch (error) {
        refusal = describeError(error);
        return undefined;
      }
    };
    const what = `${this.name} to answer GET ${path}`;
    await waitUntil(ask, { what, timeoutMs: answerTimeoutMs }).catch((error) => {
      throw new Error(`${describeError(error)}; last: ${refusal}`, { cause: error });
    });
  }

  async docker(...command: readonly string[]): Promise<string> {
    const words = ["--host", `unix://${this.socketPath}`, ...command];
    return (await promisify(execFile)("docker", words)).stdout;
  }

  /** Returns the IDs of the running containers whose name matches a regular expression. */
  async findContainers(name: string): Promise<readonly string[]> {
    return (await this.listContainers({ name: [name] })).map(({ id }) => id);
  }

  /** Lists the running containers that match the filters of `docker ps`. */
  async listContainers(
    filters: Readonly<Record<string, readonly string[]>>,
  ): Promise<readonly { readonly id: string; readonly name: string }[]> {
    const path = `/containers/json?filters=${encodeURIComponent(JSON.stringify(filters))}`;
    const containers = await this.#get<{ Id: string; Names: string[] }[]>(path);
    return containers.map(({ Id, Names: [name = ""] }) => ({ id: Id, name: name.slice(1) }));
  }

  async #get<Value>(path: string): Promise<Value> {
    return JSON.parse(await callEngine(this.socketPath, { method: "GET", path }));
  }

  /** Returns the Swarm section of `docker info`. */
  async swarmInfo(): Promise<SwarmInfo> {
    return (await this.#get<{ Swarm: SwarmInfo }>("/info")).Swarm;
  }

  /** Initializes a swarm with this engine as the first manager. */
  async initSwarm(...flags: readonly string[]): Promise<void> {
    await this.docker("swarm", "init", "--advertise-addr", this.address, ...flags);
  }

  /** Joins a swarm through the manager at `host:port`. The token determines the role. */
  async joinSwarm(manager: string, token: string): Promise<void> {
    await this.docker(
      ...["swarm", "join", "--advertise-addr", this.address, "--token", token, manager],
    );
  }

  async joinToken(role: "worker" | "manager"): Promise<string> {
    return (await this.docker("swarm", "join-token", "--quiet", role)).trim();
  }

  /** Unlocks the engine. The command reads the key from standard input. */
  async unlock(unlockKey: string): Promise<void> {
    const words = ["--host", `unix://${this.socketPath}`, "swarm", "unlock"];
    const unlocking = promisify(execFile)("docker", words);
    unlocking.child.stdin?.end(`${unlockKey}\n`);
    await unlocking;
    await this.#untilAnswered("/nodes");
  }

  async createConfigs(prefix: string, count: number): Promise<void> {
    for (let number = 0; number < count; number += 1) {
      await this.docker("config", "create", `${prefix}${number}`, "/etc/hostname");
    }
  }

  /** Returns the config names, sorted. */
  async listConfigs(): Promise<readonly string[]> {
    const names = await this.docker("config", "ls", "--format", "{{.Name}}");
    return names.trim().split("\n").sort();
  }

  /** Returns the last lines of the engine's log, for error messages. */
  tail(): string {
    return lastLines(readFileSync(this.logFile, "utf8"), 10);
  }

  #command(): readonly string[] {
    const root = this.path;
    const program = this.#unpacked ? "dockerd" : (readEngineBinary() ?? "dockerd");
    // Bind-mount private directories over the paths that dockerd and containerd hard-code.
    const script =
      'hostname "$1"; shift; ip link set lo up; mkdir -p /run/docker /etc/docker /run/containerd; ' +
      `mount --bind ${root}/etc /etc/docker; mount --bind ${root}/run /run/docker; ` +
      "for name in resolv.conf subuid subgid; do " +
      "[ ! -e /etc/docker/$name ] || mount --bind /etc/docker/$name /etc/$name || exit; done; " +
      `mount --bind ${root}/shims /run/containerd; ` +
      (this.#isRestarted
        ? `while :; do "$@"; while [ -e ${this.holdFile} ]; do sleep 0.5; done; done`
        : 'exec "$@"');
    return [
      ...["unshare", "--mount", "--propagation", "slave", "--uts"],
      // The engine is PID 1 in its namespace, so the kernel kills its containers when it exits.
      ...["--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", script, "sh", this.name],
      ...(this.#isConfined ? ["unshare", "--mount", "--propagation", "slave"] : []),
      ...[program, "--host", `unix://${this.socketPath}`, "--pidfile", ""],
      ...["--data-root", `${root}/data`, "--exec-root", `${root}/exec`, "--bip", "172.31.9.1/24"],
      ...["--exec-opt", "native.cgroupdriver=cgroupfs", "--cgroup-parent", `/${this.cgroup}`],
    ];
  }

  async #end(signal: NodeJS.Signals): Promise<void> {
    const ended = this.#process;
    this.#process = undefined;
    if (ended?.pid === undefined || ended.exitCode !== null || ended.signalCode !== null) return;
    const exited = once(ended, "exit");
    const engine = this.#enginePid(ended);
    if (engine > 0) process.kill(engine, signal);
    else ended.kill("SIGKILL");
    if (signal === "SIGKILL") this.#thaw();
    await exited;
  }

  /** Thaws paused containers, because frozen processes do not respond even to SIGKILL. */
  #thaw(): void {
    for (const cgroup of cgroupsOf({ name: this.cgroup })) {
      const file = join(cgroup, "freezer.state");
      if (readIfThere(file).startsWith("FR")) writeFileSync(file, "THAWED");
    }
  }

  /** Returns the PID of dockerd, or 0 if it has not started. The spawned parent process does not forward signals. */
  #enginePid(started: ChildProcess | undefined): number {
    return Number(readIfThere(`/proc/${started?.pid}/task/${started?.pid}/children`));
  }
}

/** The fields of `docker info` that tests read. */
export interface SwarmInfo {
  readonly NodeID: string;
  readonly LocalNodeState: "inactive" | "pending" | "active" | "error" | "locked";
  readonly ControlAvailable: boolean;
}
