// Waits for all services of a deployment, changed or not.

import type { Service, Task } from "@swarmkit/proto/types";
import { monitorMs } from "@swarmkit/spec/deployments";
import { CliError } from "../../base/errors.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import { toMs } from "../../format/time.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { isSettling, type Outcome, outcomes, toOutcome } from "../../operations/rollout/outcome.ts";
import type { WatchedService } from "../../operations/rollout/watched-service.ts";
import { explainEnd, explainInterruptedWait } from "../../operations/service/rollout-errors.ts";
import { ServicesWatch, type WatchFailure } from "../../operations/service/services-watch.ts";
import { nameOf } from "../present.ts";

interface WaitOptions {
  /** Set if a rollback of this stack would undo the changes. */
  readonly stack?: string | undefined;
  /** The application is down until the wait ends, and a failure returns to its Compose project. */
  readonly isAdoption?: boolean;
  /** Names the services that the command has yet to change or remove. */
  readonly listPending?: () => readonly string[];
}

interface Explained {
  readonly failure: WatchFailure;
  readonly error: CliError;
}

export class StackWait {
  readonly #context: CommandContext;
  readonly #isQuiet: boolean;
  /** The value of --timeout, for error messages. The context has only the time that remains. */
  readonly #timeoutMs: number | undefined;
  /** By name, the services that were written or must be waited for. */
  readonly #added = new Map<string, Parameters<ServicesWatch["add"]>[0]>();
  readonly #options: WaitOptions;
  readonly #written = new Set<string>();
  #watch: ServicesWatch | undefined;

  constructor(
    context: CommandContext,
    isQuiet: boolean,
    timeoutMs: number | undefined,
    options: WaitOptions = {},
  ) {
    this.#options = options;
    this.#context = context;
    this.#isQuiet = isQuiet;
    this.#timeoutMs = timeoutMs;
  }

  /** A service that this deployment has just created or updated. */
  addWritten(service: Service): void {
    const sinceIndex = service.meta.version.index;
    this.#written.add(nameOf(service));
    this.#forget(nameOf(service));
    this.#added.set(nameOf(service), { service, sinceIndex, isRollback: false });
  }

  /** A service that already matches the files. Only its recently started tasks must pass the monitor period. */
  addUnchanged(service: Service, tasks: readonly Task[]): void {
    if (this.#added.has(nameOf(service))) return;
    const provenMs = this.#context.now() - monitorMs(service);
    const sinceIndex = tasks
      .filter(({ status }) => toMs(status.timestamp) <= provenMs)
      .reduce((newest, { meta }) => Math.max(newest, meta.version.index), 0);
    // The files match the spec that the rollback restores.
    const isRollback = service.updateStatus?.state.startsWith("ROLLBACK") === true;
    this.#added.set(nameOf(service), { service, sinceIndex, isRollback, isUnchanged: true });
  }

  #forget(name: string): void {
    this.#watch?.remove(this.#added.get(name)?.service.id ?? "");
    this.#added.delete(name);
  }

  /**
   * Resolves when the named services are running. Throws CliError if any added service fails, or on a timeout. The
   * failure of a tolerated service is only a warning.
   */
  async until(names: ReadonlySet<string>, isTolerated: (name: string) => boolean): Promise<void> {
    if (names.size === 0) return;
    for (;;) {
      const failure = await this.#findFailure(names);
      if (failure === undefined) return;
      const { name } = failure.watched;
      const error = await this.#explain(failure);
      if (!isTolerated(name) || error.kind !== "not-converged")
        throw await this.#conclude({ failure, error });
      this.#context.report({ kind: "warning", text: error.message });
      this.#forget(name);
    }
  }

  async #explain(failure: WatchFailure): Promise<CliError> {
    // Otherwise nothing points to a deployment as the cause, and a rollback could undo a good one.
    const isUpdateSuspect =
      this.#written.size > 0 || ["paused", "rolled-back"].includes(failure.verdict.kind);
    return await explainEnd(this.#context, failure, this.#timeoutMs, {
      update: "'swarmctl stack deploy'",
      stack: isUpdateSuspect ? this.#options.stack : undefined,
    });
  }

  /** Returns the command's error, with the outcomes of the other services. A failure that needs a decision comes first. */
  async #conclude(first: Explained): Promise<CliError> {
    // A lost connection must not hide the first failure.
    const { error, failure } = (await this.#settle(first).catch(skipFailure)) ?? first;
    const pending = this.#options.listPending?.() ?? [];
    const names = [...new Set([...this.#written, ...pending])]
      .filter((name) => name !== failure.watched.name)
      .sort();
    if (names.length === 0) return error;
    const groups = Map.groupBy(names, (name) => this.#findOutcome(name, pending.includes(name)));
    const entries = outcomes.filter((it) => groups.has(it)).map((it) => [it, groups.get(it)]);
    return new CliError(error.kind, { ...error.parts, otherServices: Object.fromEntries(entries) });
  }

  async #settle(first: Explained): Promise<Explained> {
    const { verdict, watched } = first.failure;
    const names = [...this.#written].filter((name) => {
      const other = this.#findWatched(name);
      return other !== undefined && isSettling(other);
    });
    if (verdict.kind !== "rolled-back" || names.length === 0) return first;
    const line = `${watched.name} was rolled back; waiting for the updates in progress: ${names.join(", ")}`;
    if (!this.#isQuiet) this.#context.report({ kind: "progress", text: line });
    const next = await this.#watch?.settle(this.#written);
    const failure =
      next && toOutcome(next.watched) === "failed" ? next : this.#findCause(first.failure);
    // The way back depends on what the other services have run by now.
    return { failure, error: await this.#explain(failure) };
  }

  /** A service that is rolled back because of its dependency has no failed task, and finishes first. */
  #findCause(first: WatchFailure): WatchFailure {
    const others = [...this.#written].flatMap((name) => this.#findWatched(name) ?? []);
    for (const watched of [first.watched, ...others]) {
      const { verdict } = watched.progress;
      if (verdict.kind === "rolled-back" && verdict.task !== undefined) return { watched, verdict };
    }
    return first;
  }

  #findWatched(name: string): WatchedService | undefined {
    return this.#watch?.get(this.#added.get(name)?.service.id ?? "");
  }

  #findOutcome(name: string, isPending: boolean): Outcome {
    if (!this.#written.has(name)) return "not changed";
    const watched = this.#findWatched(name);
    // Only a tolerated failure ends the watch of a service.
    const outcome = watched ? toOutcome(watched) : "failed";
    return outcome === "updated" && isPending ? "partly updated" : outcome;
  }

  async #findFailure(names: ReadonlySet<string>): Promise<WatchFailure | undefined> {
    if (this.#added.size === 0) return undefined;
    try {
      const { isAdoption, stack } = this.#options;
      const crashLimit = isAdoption ? "first-unhealthy" : "loop";
      const options = { isQuiet: this.#isQuiet, crashLimit, stack } as const;
      this.#watch ??= await ServicesWatch.open(this.#context, options);
      for (const added of this.#added.values()) this.#watch.add(added);
      return await this.#watch.until(names);
    } catch (error) {
      const [name = ""] = [...names.intersection(this.#written), ...names];
      throw explainInterruptedWait(error, name);
    }
  }
}
