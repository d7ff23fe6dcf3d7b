// An agent with a real executor and a fake manager. Tests assign tasks and observe their status reports.
import { randomUUID } from "node:crypto";
import { mkdtempSync, rmSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import type { DeepPartial, TaskSpec } from "../../../packages/proto/gen/types.ts";
import { createPrng } from "../../../packages/swarmd/src/core/lib/prng.ts";
import { systemClock } from "../../../packages/swarmd/src/shell/base/clock.ts";
import { type LogFields, silentLogger } from "../../../packages/swarmd/src/shell/base/log.ts";
import { Agent } from "../../../packages/swarmd/src/shell/worker/agent/agent.ts";
import { Journal } from "../../../packages/swarmd/src/shell/worker/agent/journal.ts";
import {
  DockerExecutor,
  type DockerExecutorOptions,
} from "../../../packages/swarmd/src/shell/worker/docker/docker-executor.ts";
import type { Executor } from "../../../packages/swarmd/src/shell/worker/executor/port.ts";
import { ProcessExecutor } from "../../../packages/swarmd/src/shell/worker/process/process-executor.ts";
import { aNode, aTask } from "../../../packages/swarmd/src/testing/builders.ts";
import { FakeDispatcher } from "../../../packages/swarmd/src/testing/fake-dispatcher.ts";

const surroundings = { clock: systemClock, log: silentLogger };

export class ExecutorAgent {
  /** Unique, because test files share an engine and an agent removes all unknown containers that have its node ID. */
  readonly #nodeId: string = `node-${randomUUID()}`;
  readonly dispatcher: FakeDispatcher = new FakeDispatcher(aNode({ id: this.#nodeId }));
  /** The errors that the agent has logged. */
  readonly faults: unknown[] = [];
  readonly executor: Executor;
  readonly #directory: string;
  #agent: Agent | undefined;

  private constructor(executor: Executor, directory: string) {
    this.executor = executor;
    this.#directory = directory;
  }

  /** Runs tasks as containers on the engine at this socket. */
  static onEngine(
    socketPath: string,
    options: Pick<DockerExecutorOptions, "signatureKeys"> = {},
  ): Promise<ExecutorAgent> {
    return ExecutorAgent.#start(
      () => new DockerExecutor({ socketPath, ...surroundings, ...options }),
    );
  }

  /** Runs tasks as local processes. */
  static onHost(): Promise<ExecutorAgent> {
    return ExecutorAgent.#start((directory) => new ProcessExecutor({ directory, ...surroundings }));
  }

  static async #start(open: (directory: string) => Executor): Promise<ExecutorAgent> {
    const directory = mkdtempSync(join(tmpdir(), "executor-agent-"));
    const started = new ExecutorAgent(open(join(directory, "tasks")), directory);
    const error = (message: string, fields?: LogFields): void => {
      started.faults.push({ message, ...fields });
    };
    started.#agent = new Agent({
      executor: started.executor,
      journal: await Journal.open(directory, silentLogger),
      connect: started.dispatcher.connect,
      clock: systemClock,
      prng: createPrng(1),
      describe: async () => ({ hostname: started.#nodeId, fips: false, csiInfo: [] }),
      log: { ...silentLogger, error },
    });
    await started.#agent.start();
    return started;
  }

  assign(id: string, spec: DeepPartial<TaskSpec>): void {
    this.dispatcher.assign(
      aTask({ id, nodeId: this.#nodeId, spec, status: { state: "ASSIGNED" } }),
    );
  }

  unassign(id: string): void {
    this.dispatcher.unassign(aTask({ id, nodeId: this.#nodeId }));
  }

  /** Removes all tasks and waits until they are gone. */
  async leave(): Promise<void> {
    await this.#agent?.leave();
    await this.executor.close();
    rmSync(this.#directory, { recursive: true, force: true });
  }
}
