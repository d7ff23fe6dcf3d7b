import { type ChildProcess, spawn } from "node:child_process";
import { mkdirSync, openSync } from "node:fs";
import { join, resolve } from "node:path";

const program = resolve("test/lib/swarm/agent-crowd-program.ts");

/** Dozens of agents with fake executors, all in one process. */
export class AgentCrowd {
  readonly #child: ChildProcess;

  private constructor(child: ChildProcess) {
    this.#child = child;
  }

  /** Resolves when all agents have joined. `directory` holds their state and log. */
  static async join(options: {
    readonly count: number;
    readonly directory: string;
    readonly address: string;
    readonly token: string;
  }): Promise<AgentCrowd> {
    const { count, address, token } = options;
    const directory = join(options.directory, "crowd");
    mkdirSync(directory);
    const log = openSync(join(directory, "log"), "a");
    const words = ["--conditions=@swarmkit/source", program, String(count), directory];
    const child = spawn(process.execPath, [...words, address, token], {
      stdio: ["ignore", "pipe", log],
    });
    await new Promise<void>((done, fail) => {
      child.stdout?.once("data", () => done());
      child.once("exit", (code) => fail(new Error(`the agents ended with status ${code}`)));
    });
    return new AgentCrowd(child);
  }

  async end(): Promise<void> {
    const ended = new Promise((done) => this.#child.once("exit", done));
    if (this.#child.kill("SIGKILL")) await ended;
  }
}
