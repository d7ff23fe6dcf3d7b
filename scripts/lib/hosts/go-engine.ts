// Go's implementation for a test: a stock dockerd, whose swarm mode is SwarmKit. It has namespaces of its own for
// mounts, processes, host name and network, so that any number run side by side, and killing one ends its
// containers too, as the loss of a machine does. On a machine of a NetworkLab it reaches the others there.
// Needs root, and a dockerd that an environment variable names.

import { type ChildProcess, execFile, spawn } from "node:child_process";
import { once } from "node:events";
import { closeSync, mkdirSync, openSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { promisify } from "node:util";
import { makeTempDir } from "../../../packages/swarmd/src/shell/manager/raft/testing/temp-dir.ts";
import { readIfThere } from "../base/read-if-there.ts";
import { describeError, lastLines, waitUntil } from "../base/run.ts";
import { environment } from "../base/search-path.ts";
import { skip } from "../base/skip.ts";
import { hasProgramsFor, hostPrograms } from "../debian/test-programs.ts";
import { cgroupsOf, removeCgroups } from "../engine/engine-slot.ts";
import type { NodePlace } from "../swarm/local-node.ts";

const { SWARMKIT_TEST_ENGINE_BINARY: engineBinary } = process.env;
const answerTimeoutMs = 30_000;

/** Whether tests can start their own engines. Reports the file as skipped if not. */
export function hasGoEngine(fileName: string): boolean {
  if (engineBinary !== undefined) return hasProgramsFor(fileName, hostPrograms);
  return skip(fileName, "needs root and dockerd (SWARMKIT_TEST_ENGINE_BINARY is not set)");
}

export interface GoEngineOptions {
  /** Its host name, under which `node ls` shows it. */
  readonly name?: string;
  /** A machine of a NetworkLab; by default a network that has a loopback interface only. */
  readonly place?: NodePlace;
  /** Where the folder of all it has is made, which decides the disk. */
  readonly parent?: string | undefined;
  readonly files?: HostFiles | undefined;
}

/** Configuration files of an engine's host. Without `resolv.conf` the host has this machine's. */
export type HostFiles = Readonly<Partial<Record<"daemon.json" | "resolv.conf", string>>>;

let engineCount = 0;

export class GoEngine {
  readonly name: string;
  /** Of its machine, without a port; that of its swarm mode is 2377. */
  readonly address: string;
  readonly #launcher: readonly string[];
  readonly #cgroup: string;
  readonly #directory: ReturnType<typeof makeTempDir>;
  #process: ChildProcess | undefined;

  constructor({ name = "go-engine", place, parent, files = {} }: GoEngineOptions = {}) {
    engineCount += 1;
    this.#directory = makeTempDir(parent);
    this.name = name;
    this.address = place?.address.replace(/:\d+$/, "") ?? "127.0.0.1";
    this.#launcher = place?.launcher ?? ["unshare", "--net", "--"];
    this.#cgroup = `go-engine-${process.pid}-${engineCount}`;
    mkdirSync(join(this.path, "etc"));
    for (const [file, text] of Object.entries(files)) {
      writeFileSync(join(this.path, "etc", file), text);
    }
  }

  /** Of everything that the engine has. */
  get path(): string {
    return this.#directory.path;
  }

  get socketPath(): string {
    return join(this.path, "docker.sock");
  }

  get logFile(): string {
    return join(this.path, "dockerd.log");
  }

  /** Where its swarm mode serves the Control API. */
  get controlSocketPath(): string {
    return join(this.path, "exec", "swarm", "control.sock");
  }

  /** The state directory of its swarm mode. */
  get swarmDirectory(): string {
    return join(this.path, "data", "swarm");
  }

  /** Of the engine itself, without what it starts; 0 while it does not run. */
  get pid(): number {
    return this.#enginePid(this.#process);
  }

  /** Words that start a program in the engine's network. */
  get launcher(): readonly string[] {
    return ["nsenter", `--net=/proc/${this.pid}/ns/net`, "--"];
  }

  /** Starts it, and waits until it answers; a manager answers once there is a leader. */
  async start(): Promise<void> {
    const root = this.path;
    // What a killed engine left there misleads the next; a machine's /run is empty after its start, too.
    for (const name of ["exec", "run", "shims"]) {
      rmSync(join(root, name), { recursive: true, force: true });
    }
    for (const name of ["data", "exec", "run/plugins", "shims"]) {
      mkdirSync(join(root, name), { recursive: true });
    }
    const log = openSync(this.logFile, "a");
    // A test or script that is killed takes its engines along.
    const words = ["--pdeathsig", "KILL", ...this.#launcher, ...this.#command()];
    this.#process = spawn("setpriv", words, { env: environment, stdio: ["ignore", log, log] });
    closeSync(log);
    await this.untilAnswered("version");
    const { LocalNodeState: state, ControlAvailable: isManager } = await this.swarmInfo();
    if (isManager || state === "pending") await this.untilAnswered("node", "ls");
  }

  /** Stops it in order, with its containers. */
  async stop(): Promise<void> {
    await this.#end("SIGTERM");
  }

  /** Ends it and its containers at once, as a power cut does. */
  async kill(): Promise<void> {
    await this.#end("SIGKILL");
  }

  /** Stops the engine where it is: it takes connections and answers nothing. Its containers run on. */
  pause(): void {
    process.kill(this.pid, "SIGSTOP");
  }

  /** Lets a paused engine go on. */
  resume(): void {
    process.kill(this.pid, "SIGCONT");
  }

  /** Ends it and removes all it had. */
  async destroy(): Promise<void> {
    await this.kill();
    const cgroups = cgroupsOf({ name: this.#cgroup });
    const what = `the cgroups of ${this.name} to be free`;
    await waitUntil(() => removeCgroups(cgroups), { what, timeoutMs: answerTimeoutMs });
    this.#directory.remove();
  }

  async untilAnswered(...command: readonly string[]): Promise<void> {
    let refusal = "";
    const ask = async (): Promise<true | undefined> => {
      if (this.#process?.exitCode !== null) throw new Error(`the engine ended:\n${this.tail()}`);
      try {
        await this.docker(...command);
        return true;
      } catch (error) {
        refusal = describeError(error);
        return undefined;
      }
    };
    const what = `${this.name} to answer "${command.join(" ")}"`;
    await waitUntil(ask, { what, timeoutMs: answerTimeoutMs }).catch((error) => {
      throw new Error(`${describeError(error)}; last: ${refusal}`, { cause: error });
    });
  }

  async docker(...command: readonly string[]): Promise<string> {
    const words = ["--host", `unix://${this.socketPath}`, ...command];
    return (await promisify(execFile)("docker", words)).stdout;
  }

  /** What the engine says of its part in a swarm. */
  async swarmInfo(): Promise<SwarmInfo> {
    return JSON.parse(await this.docker("info", "--format", "{{json .Swarm}}"));
  }

  /** Founds a swarm, of which it is the first manager. */
  async initSwarm(...flags: readonly string[]): Promise<void> {
    await this.docker("swarm", "init", "--advertise-addr", this.address, ...flags);
  }

  /** Joins a swarm by the address of a manager, `host:port`; the token says as what. */
  async joinSwarm(manager: string, token: string): Promise<void> {
    await this.docker(
      ...["swarm", "join", "--advertise-addr", this.address, "--token", token, manager],
    );
  }

  async joinToken(role: "worker" | "manager"): Promise<string> {
    return (await this.docker("swarm", "join-token", "--quiet", role)).trim();
  }

  /** Gives a locked engine its key, on standard input as the command wants it. */
  async unlock(unlockKey: string): Promise<void> {
    const words = ["--host", `unix://${this.socketPath}`, "swarm", "unlock"];
    const unlocking = promisify(execFile)("docker", words);
    unlocking.child.stdin?.end(`${unlockKey}\n`);
    await unlocking;
    await this.untilAnswered("node", "ls");
  }

  async createConfigs(prefix: string, count: number): Promise<void> {
    for (let number = 0; number < count; number += 1) {
      await this.docker("config", "create", `${prefix}${number}`, "/etc/hostname");
    }
  }

  /** The configs' names, sorted. */
  async listConfigs(): Promise<readonly string[]> {
    const names = await this.docker("config", "ls", "--format", "{{.Name}}");
    return names.trim().split("\n").sort();
  }

  /** The end of the engine's log, for error messages. */
  tail(): string {
    return lastLines(readFileSync(this.logFile, "utf8"), 10);
  }

  #command(): readonly string[] {
    const root = this.path;
    // Places that dockerd and containerd do not let us choose get a folder of the engine's mounted over them.
    const script =
      'hostname "$1"; shift; ip link set lo up; mkdir -p /run/docker /etc/docker /run/containerd; ' +
      `mount --bind ${root}/etc /etc/docker; mount --bind ${root}/run /run/docker; ` +
      "[ ! -e /etc/docker/resolv.conf ] || mount --bind /etc/docker/resolv.conf /etc/resolv.conf || exit; " +
      `mount --bind ${root}/shims /run/containerd; exec "$@"`;
    return [
      ...["unshare", "--mount", "--propagation", "slave", "--uts"],
      // The engine is the first process of its own: when it ends, the kernel ends its containers.
      ...["--pid", "--fork", "--kill-child", "--mount-proc", "sh", "-c", script, "sh", this.name],
      ...[engineBinary ?? "dockerd", "--host", `unix://${this.socketPath}`, "--pidfile", ""],
      ...["--data-root", `${root}/data`, "--exec-root", `${root}/exec`, "--bip", "172.31.9.1/24"],
      ...["--exec-opt", "native.cgroupdriver=cgroupfs", "--cgroup-parent", `/${this.#cgroup}`],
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

  /** Paused containers take no signal, not even the one that ends them with their engine. */
  #thaw(): void {
    for (const cgroup of cgroupsOf({ name: this.#cgroup })) {
      const file = join(cgroup, "freezer.state");
      if (readIfThere(file).startsWith("FR")) writeFileSync(file, "THAWED");
    }
  }

  /** The process that was started only waits for the engine, and passes no signal on. 0 when there is none yet. */
  #enginePid(started: ChildProcess | undefined): number {
    return Number(readIfThere(`/proc/${started?.pid}/task/${started?.pid}/children`));
  }
}

/** The part of the engine's answer that tests read. */
export interface SwarmInfo {
  readonly NodeID: string;
  readonly LocalNodeState: "inactive" | "pending" | "active" | "error" | "locked";
  readonly ControlAvailable: boolean;
}
