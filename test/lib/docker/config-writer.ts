// Writes configs continuously to a swarm with both Go and swarmd managers. Each write is retried until a manager
// accepts it, so that tests can check that no acknowledged write is lost.
import { setTimeout as pause } from "node:timers/promises";
import { requestEngine } from "../../../scripts/lib/engine/engine-api.ts";
import { LocalNode } from "../../../scripts/lib/swarm/local-node.ts";
import type { Member, MixedSwarm } from "./mixed-swarm.ts";

/** The delay between writes, which leaves the managers time for other work. */
const pauseMs = 20;
const requestTimeoutMs = 5000;

export class ConfigWriter {
  /** The managers to write to. A failure moves on to the next one. May be changed at any time. */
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

  /** Stops after the current attempt and returns the names of all acknowledged configs. */
  async stop(): Promise<readonly string[]> {
    this.#isStopping = true;
    await this.#running;
    return this.#written;
  }

  async #run(): Promise<void> {
    for (let turn = 0; !this.#isStopping;) {
      const name = `write-${this.#written.length}`;
      const manager = this.managers[turn % this.managers.length];
      const isWritten = manager !== undefined && (await this.#write(manager, name));
      if (isWritten) this.#written.push(name);
      else turn += 1;
      await pause(pauseMs);
    }
  }

  /** Returns whether the config now exists. An earlier attempt whose response was lost may have created it. */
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
