// Tells a host that can start no container from a service that cannot start. The self-test starts a container of an
// empty image: a working runtime gets as far as looking for the command.
import { Readable } from "node:stream";
import type { HostFault } from "@swarmkit/spec/fitness";
import type { Millis } from "../../../core/lib/time.ts";
import type { Clock } from "../../base/clock.ts";
import { pause, waitAtMost } from "../../base/pause.ts";
import { createAgent, createClient } from "./engine-client.ts";
import { reasonOf, statusCodeOf } from "./engine-error.ts";
import { findPullFailure } from "./images/pull-progress.ts";

const repeatMs: Millis = 10_000;
/** The minimum time between self-tests for different errors, and for the same one. */
const spacingMs: Millis = 2000;
const sameErrorSpacingMs: Millis = 60_000;
const verdictWaitMs: Millis = 10_000;
const requestTimeoutMs: Millis = 60_000;
const command = "no-such-command";
const emptyArchiveBytes = 1024;

export interface StartCheckOptions {
  readonly socketPath: string;
  /** Several nodes can share an engine. */
  readonly nodeId: () => string | undefined;
  readonly clock: Clock;
  readonly signal: AbortSignal;
}

export class StartCheck {
  fault: HostFault | undefined;
  /** Called when `fault` changes. Without a listener, no self-test runs. */
  listener: (() => void) | undefined;
  readonly #options: StartCheckOptions;
  #testing: Promise<void> | undefined;
  #last = { cause: "", at: -Infinity };

  constructor(options: StartCheckOptions) {
    this.#options = options;
  }

  /** Takes the engine's error for a task's container. Resolves when `fault` tells whether the host caused it. */
  async failed(reason: string): Promise<void> {
    const { clock } = this.#options;
    if (!this.listener || this.fault) return;
    // The runtime has looked for the task's command, which is all that the self-test would show.
    if (/^(error during container init: )?exec: "/.test(reason)) return;
    const cause = rootCauseOf(reason);
    if (cause !== this.#last.cause || clock.now() >= this.#last.at + sameErrorSpacingMs)
      this.#testing ??= this.#confirm(cause);
    await this.settled();
  }

  /** Waits for a self-test that is in progress, which removes its container and image. */
  async settled(): Promise<void> {
    if (this.#testing !== undefined)
      await waitAtMost(this.#options.clock, verdictWaitMs, this.#testing);
  }

  async #confirm(cause: string): Promise<void> {
    const { clock, nodeId, signal, socketPath } = this.#options;
    await pause(clock, this.#last.at + spacingMs - clock.now(), signal);
    const error = await runSelfTest(socketPath, `swarmkit-self-test-${nodeId()}`);
    this.#testing = undefined;
    // A self-test that fails in another way than the task may have met a policy that tasks satisfy.
    const isFaulty =
      error !== undefined && (this.fault !== undefined || rootCauseOf(error) === cause);
    this.#last = { cause: this.fault ? "" : cause, at: clock.now() };
    if (isFaulty) void this.#repeat(cause);
    if (isFaulty === (this.fault !== undefined)) return;
    this.fault = isFaulty ? { kind: "starts-failing", detail: summarize(error) } : undefined;
    this.listener?.();
  }

  async #repeat(cause: string): Promise<void> {
    const { clock, signal } = this.#options;
    await pause(clock, repeatMs, signal);
    if (!signal.aborted) this.#testing = this.#confirm(cause);
  }
}

/** The engine's errors are chains that end with the cause. */
function summarize(reason: string): string {
  const plain = reason.replace(/ \(open .*?\)|: <nil>/g, "").replace(/[0-9a-f]{64}/g, "ID");
  return plain.split(": ").slice(-2).join(": ");
}

function rootCauseOf(reason: string): string {
  return summarize(reason).split(": ").at(-1) ?? "";
}

/** Returns the engine's internal error, if any. A denied or unanswered request proves nothing. */
async function runSelfTest(socketPath: string, name: string): Promise<string | undefined> {
  const docker = createClient({ socketPath, agent: createAgent(), timeout: requestTimeoutMs });
  const clean = async (): Promise<void> => {
    await Promise.allSettled([docker.getContainer(name).remove({ force: true })]);
    await Promise.allSettled([docker.getImage(name).remove()]);
  };
  try {
    // An earlier self-test may have been interrupted.
    await clean();
    const archive = Readable.from([Buffer.alloc(emptyArchiveBytes)]);
    const failure = await findPullFailure(await docker.importImage(archive, { repo: name }));
    if (failure !== undefined) return failure;
    const HostConfig = { NetworkMode: "none", LogConfig: { Type: "none", Config: {} } };
    await (await docker.createContainer({ name, Image: name, Cmd: [command], HostConfig })).start();
    return undefined;
  } catch (error) {
    // The engine returns 400 for any error that resembles an invalid command, even for a missing runtime.
    const isInternal = statusCodeOf(error) === 500 || statusCodeOf(error) === 400;
    return isInternal && !reasonOf(error).includes(command) ? reasonOf(error) : undefined;
  } finally {
    await clean();
  }
}
