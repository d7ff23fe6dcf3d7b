// Writes without pause to a swarm of Go's managers and ours: whatever becomes of them, each write is tried until a
// manager has it, and none that was acknowledged may be lost.
import { setTimeout as pause } from "node:timers/promises";
import { requestEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import type { Member, MixedSwarm } from "./mixed-swarm.ts";

/** One write at a time, with as long in between: managers have other things to do too. */
const pauseMs = 20;
const requestTimeoutMs = 5000;

export class ConfigWriter {
  /** Who is asked, in turn when one fails; may be changed at any time. */
  managers: readonly Member[];
  readonly #swarm: MixedSwarm;
  readonly #written: string[] = [];
  #isStopping = false;
  #running: Promise<void> | undefined;

  constructor(swarm: MixedSwarm, managers: readonly Member[]) {
    this.#swarm = swarm;
    this.managers = managers;
  }

  start(): void {
    this.#isStopping = false;
    this.#running = this.#run();
  }

  /** Ends with an acknowledged write; the names of all there were. */
  async stop(): Promise<readonly string[]> {
    this.#isStopping = true;
    await this.#running;
    return this.#written;
  }

  async #run(): Promise<void> {
    for (let turn = 0; !this.#isStopping; ) {
      const name = `write-${this.#written.length}`;
      const manager = this.managers[turn % this.managers.length];
      const isWritten = manager !== undefined && (await this.#write(manager, name));
      if (isWritten) this.#written.push(name);
      else turn += 1;
      await pause(pauseMs);
    }
  }

  /** Whether the config is there now; a try whose answer was lost may have made it. */
  async #write(manager: Member, name: string): Promise<boolean> {
    const data = Buffer.from(name);
    if (manager instanceof LocalNode) {
      const spec = { annotations: { name }, data };
      const end = await this.#swarm.caller(manager).call("CreateConfig", { spec });
      return end.kind === "ok" || (end.kind === "refused" && end.status === "ALREADY_EXISTS");
    }
    const body = { Name: name, Data: data.toString("base64") };
    const call = { method: "POST", path: "/configs/create", body, timeoutMs: requestTimeoutMs };
    const answer = await requestEngine(manager.socketPath, { ...call, method: "POST" }).catch(
      () => undefined,
    );
    return answer?.status === 201 || answer?.status === 409;
  }
}
