// A local swarmd process that can be killed, paused and restarted with the same state directory.
import { type ChildProcess, spawn } from "node:child_process";
import {
  closeSync,
  existsSync,
  fstatSync,
  mkdirSync,
  openSync,
  readFileSync,
  readSync,
} from "node:fs";
import { join, resolve } from "node:path";
import { swarmdOptions } from "../base/node-options.ts";
import { describeError, lastLines, runOrThrow, waitUntil } from "../base/run.ts";

/** The swarmd bundle built from the current working tree. */
const currentSwarmd: string = resolve("packages/swarmd/dist/swarmd.cjs");
/** The compile cache directory. The bundle's shell preamble normally sets one, but we bypass the preamble. */
const sharedCompiledDir: string = resolve("node_modules/.cache/swarmd");
/** How long swarmd has to exit after SIGTERM before it is killed. */
const stopTimeoutMs = 15_000;
const readyTimeoutMs = 30_000;
/** Finds the address that a manager has bound by its log fields, because releases word the message differently. */
const boundAddress = /"remote":"([^"]+)","control":/;

/** Where a node runs. */
export interface NodePlace {
  /** The remote API address, as `host:port`. With port 0, a manager keeps the port that it binds first. */
  readonly address: string;
  /** The command prefix that runs a program there, for example in a network namespace. Empty to run it directly. */
  readonly launcher: readonly string[];
}

export interface LocalNodeOptions {
  readonly name: string;
  /** Holds the state directory, the socket and the log. */
  readonly directory: string;
  /** Flags in addition to those for the state directory, control socket and host name. */
  readonly flags: readonly string[];
  /** Undefined if `flags` sets the listen address. */
  readonly place?: NodePlace | undefined;
  /** Node.js options, for example for profiling. */
  readonly nodeFlags?: readonly string[] | undefined;
  /** The swarmd of another release, which runs until `upgrade` is called. */
  readonly swarmd?: string | undefined;
}

export class LocalNode {
  readonly name: string;
  readonly stateDirectory: string;
  readonly controlSocket: string;
  readonly logFile: string;
  process: ChildProcess | undefined;
  /** The compile cache of the next start. Nodes share one by default, which saves time but holds a manager's code. */
  compiledDir: string = sharedCompiledDir;
  readonly #flags: readonly string[];
  #address: string | undefined;
  /** The command that starts Node.js on the node's machine. */
  readonly #launcher: readonly string[];
  #swarmd: string;
  readonly #directory: string;
  /** The offset in the log file at which the latest run starts. */
  #logStartBytes = 0;

  constructor({ name, directory, flags, place, nodeFlags = [], swarmd }: LocalNodeOptions) {
    this.name = name;
    this.#directory = directory;
    this.stateDirectory = join(directory, name);
    this.controlSocket = join(directory, `${name}.sock`);
    this.logFile = join(directory, `${name}.log`);
    this.#address = place?.address;
    const files = ["--state-dir", this.stateDirectory];
    const socket = ["--listen-control-api", this.controlSocket];
    this.#flags = [...files, ...socket, "--hostname", name, ...flags];
    this.#launcher = [...(place?.launcher ?? []), process.execPath, ...swarmdOptions, ...nodeFlags];
    this.#swarmd = swarmd ?? currentSwarmd;
    mkdirSync(this.stateDirectory, { recursive: true, mode: 0o700 });
  }

  /** The remote API address. Undefined if the node's flags set the listen address. */
  get address(): string | undefined {
    if (this.#address?.endsWith(":0") === true) {
      const [, bound] = boundAddress.exec(this.logOfThisRun()) ?? [];
      this.#address = bound ?? this.#address;
    }
    return this.#address;
  }

  get flags(): readonly string[] {
    const { address } = this;
    return [...(address === undefined ? [] : ["--listen-remote-api", address]), ...this.#flags];
  }

  /** Starts or restarts the process. The flags in `more` apply to this run only. */
  start(more: readonly string[] = []): void {
    const [program = "", ...words] = [...this.#launcher, this.#swarmd, ...this.flags, ...more];
    const log = openSync(this.logFile, "a");
    this.#logStartBytes = fstatSync(log).size;
    this.process = spawn(program, words, {
      // Ctrl-C must reach only the script, which removes the services first.
      detached: true,
      stdio: ["ignore", log, log],
      env: swarmdEnvironment(this.compiledDir),
    });
    // A spawn failure looks like an exit, which `waitFor` reports.
    this.process.on("error", () => {});
    closeSync(log);
  }

  get isRunning(): boolean {
    const child = this.process;
    return child?.pid !== undefined && child.exitCode === null && child.signalCode === null;
  }

  /** Sends a signal and waits for the process to exit. Kills it after a timeout. */
  async stop(signal: NodeJS.Signals = "SIGTERM"): Promise<void> {
    const child = this.process;
    const isRunning = this.isRunning;
    this.process = undefined;
    if (child === undefined || !isRunning) return;
    const ended = new Promise<void>((done) => child.once("exit", () => done()));
    child.kill(signal);
    // A stopped process handles only SIGKILL until it is resumed.
    if (signal !== "SIGKILL") child.kill("SIGCONT");
    const timer = setTimeout(() => child.kill("SIGKILL"), stopTimeoutMs);
    await ended;
    clearTimeout(timer);
  }

  /** Replaces the running swarmd with the current or the given one, as the packages do. Does not wait until it is ready. */
  async upgrade(swarmd: string = currentSwarmd): Promise<void> {
    await this.prepareUpgrade();
    await this.stop();
    this.#swarmd = swarmd;
    this.start();
  }

  async prepareUpgrade(): Promise<void> {
    const [program = "", ...words] = [...this.#launcher, currentSwarmd, "prepare-upgrade"];
    await runOrThrow(program, words, { environment: swarmdEnvironment() });
  }

  /** Suspends the process, to simulate heavy swapping or a VM migration. */
  pause(): void {
    this.process?.kill("SIGSTOP");
  }

  /** Resumes a paused process. */
  resume(): void {
    this.process?.kill("SIGCONT");
  }

  /** Waits until the newly started process has joined its swarm and is ready to run tasks. */
  async waitUntilReady(): Promise<void> {
    await this.waitFor("be ready", () => (this.hasLogged("node is ready") ? true : undefined));
  }

  /** Waits until the process exits on its own. */
  async waitUntilEnded(): Promise<void> {
    const options = { what: `${this.name} to end`, timeoutMs: readyTimeoutMs };
    await waitUntil(() => (this.isRunning ? undefined : true), options);
  }

  /** Whether the latest run has logged `message`. */
  hasLogged(message: string): boolean {
    return this.logOfThisRun().includes(`"msg":${JSON.stringify(message)}`);
  }

  /** Returns the log of the latest run. */
  logOfThisRun(): string {
    return existsSync(this.logFile) ? readFrom(this.logFile, this.#logStartBytes) : "";
  }

  /** Returns the last lines of the log, for error messages. */
  tail(): string {
    return existsSync(this.logFile) ? lastLines(readFileSync(this.logFile, "utf8"), 10) : "";
  }

  /** Waits for a condition. Fails immediately if the process exits. Errors include the last lines of the log. */
  async waitFor(
    what: string,
    check: () => true | undefined | Promise<true | undefined>,
    timeoutMs: number = readyTimeoutMs,
  ): Promise<void> {
    const checkRunning = (): true | undefined | Promise<true | undefined> => {
      if (!this.isRunning) throw new Error(`${this.name} has ended`);
      return check();
    };
    const options = { what: `${this.name} to ${what}`, timeoutMs };
    try {
      await waitUntil(checkRunning, { ...options, watchDirectory: this.#directory });
    } catch (error) {
      const log = `its log ends:\n${this.tail()}`;
      throw new Error(`${describeError(error)}; ${log}`, { cause: error });
    }
  }
}

function swarmdEnvironment(compiledDir = sharedCompiledDir): NodeJS.ProcessEnv {
  // A developer's proxy cannot reach the CAs of the tests.
  return { NODE_COMPILE_CACHE: compiledDir, ...process.env, HTTPS_PROXY: "", https_proxy: "" };
}

function readFrom(path: string, offset: number): string {
  const file = openSync(path, "r");
  try {
    const bytes = Buffer.alloc(Math.max(0, fstatSync(file).size - offset));
    const length = readSync(file, bytes, 0, bytes.length, offset);
    return bytes.subarray(0, length).toString("utf8");
  } finally {
    closeSync(file);
  }
}
