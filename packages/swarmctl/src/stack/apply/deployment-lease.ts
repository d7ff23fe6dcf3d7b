// Among concurrent deployments of a stack, the last one to start wins. Each holds a lease, which the leader checks with
// every change. Unlike a lock, it blocks nobody: it lets the leader refuse an earlier deployment, and notice a dead one.

import { createHash } from "node:crypto";
import { isDeepStrictEqual } from "node:util";
import { findRecord, putRecord, removeRecord } from "@swarmkit/proto/records";
import type { ApplyChangesResponse, DeepPartial, DeploymentReport } from "@swarmkit/proto/types";
import { type DeploymentRecord, deploymentLeaseMs, noDeployment } from "@swarmkit/spec/deployments";
import { nameSome } from "@swarmkit/spec/parse";
import { deploymentRecords } from "@swarmkit/spec/records";
import { findRecord as findInState } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { hasStatus, isOutOfSequence } from "../../client/rpc-error.ts";
import { changeNewest } from "../../operations/change-newest.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { RetryBudget } from "../../operations/retry-budget.ts";
import { expectSpec, tryTransaction } from "../../operations/transaction.ts";
import { byName } from "../present.ts";
import type { StackSnapshot } from "../snapshot.ts";
import { applyOneByOne, type Step } from "./steps.ts";

const renewalMs = deploymentLeaseMs / 4;
/** CI systems kill a canceled job after a few seconds. */
const lastReportMsMax = 3000;

export interface LeaseTerms {
  readonly stack: string;
  readonly cause: string;
  /** Deployments with the same intent do not supersede each other. */
  readonly intent: unknown;
  readonly startedMs: number;
  /** The names of the objects that are to change. */
  readonly pending: readonly string[];
  /** Whether `stack rollback` would undo the changes. */
  readonly hasWayBack?: boolean;
}

export class DeploymentLease {
  readonly #context: CommandContext;
  readonly #identity: Pick<DeploymentReport, "cause" | "digest" | "stack">;
  readonly #startedMs: number;
  readonly #hasWayBack: boolean;
  #pending: readonly string[];
  /** False under Docker's managers and earlier releases, which only store the digest. */
  #isTracked = false;
  /** Until the first write, the history may lack the deployment, and a rollback would undo the one before it. */
  #mayHaveWritten = false;

  constructor(
    context: CommandContext,
    { cause, hasWayBack = false, intent, pending, stack, startedMs }: LeaseTerms,
  ) {
    const digest = createHash("sha256").update(JSON.stringify(intent)).digest("hex");
    this.#context = context;
    this.#identity = { stack, cause, digest };
    this.#startedMs = startedMs;
    this.#hasWayBack = hasWayBack;
    this.#pending = [...new Set(pending)];
  }

  /** Makes this deployment the stack's newest, and holds the lease until `work` has ended. */
  async hold(work: () => Promise<void>): Promise<void> {
    this.#isTracked = await this.#announce("BEGIN");
    const over = new AbortController();
    if (this.#isTracked) void this.#renew(over.signal);
    else await this.#storeDigest();
    let event: DeploymentReport["event"] = "END";
    try {
      await work();
    } catch (error) {
      const isRefused =
        this.#identity.cause === "remove" && error instanceof CliError && error.kind === "failed";
      event = isFailure(error) || isRefused ? "FAIL" : "ABANDON";
      throw this.#explainStop(error);
    } finally {
      over.abort();
      if (this.#isTracked) await this.#end(event);
    }
  }

  /** Returns whether that took a write. */
  async setPending(names: readonly string[]): Promise<boolean> {
    if (isDeepStrictEqual(new Set(names), new Set(this.#pending))) return false;
    this.#pending = [...new Set(names)];
    return this.#isTracked && (await this.#announce("PROGRESS"));
  }

  /** Applies the steps in one transaction. Returns false, with nothing changed, if the managers cannot. */
  async tryApply(steps: readonly Step[]): Promise<boolean> {
    this.#mayHaveWritten = true;
    if (!this.#isTracked) return false;
    const pending = this.#listPendingAfter(steps);
    const response = await this.#report({ event: "PROGRESS", pending }, steps);
    if (response === undefined) return false;
    this.#pending = pending;
    const services = byName(response.services);
    for (const { name, onApplied } of steps) onApplied?.(services.get(name));
    return true;
  }

  async apply(steps: readonly Step[]): Promise<void> {
    if (await this.tryApply(steps)) return;
    if (this.#isTracked && steps.length > 1) {
      const names = nameSome([...new Set(steps.map(({ name }) => name))]);
      const why = "the change is too large, or a manager runs an earlier release";
      this.#context.report({
        kind: "warning",
        text: `${names} cannot change in one transaction: ${why}; if this command is stopped now, repeat it`,
      });
    }
    await applyOneByOne(this.#context, steps, () => this.check());
    await this.setPending(this.#listPendingAfter(steps));
  }

  /** Like `check`, after a failed wait. The failed service may belong to a newer deployment. */
  async checkAfter(error: unknown): Promise<void> {
    if (isFailure(error) || (error instanceof CliError && error.kind === "conflict"))
      await this.check();
  }

  /** Throws CliError if a newer deployment or `stack rm` has superseded this one. */
  async check(): Promise<void> {
    const { stack } = this.#identity;
    this.#checkRecord((await findRecord(this.#context.client, deploymentRecords, stack))?.record);
  }

  /** Like `check`, for the moment at which the snapshot was taken. */
  checkIn({ records, stack }: StackSnapshot): void {
    this.#checkRecord(findInState(records, deploymentRecords, stack));
  }

  #checkRecord(record: DeploymentRecord | undefined): void {
    const { cause, digest, stack } = this.#identity;
    const isRemoved = record === undefined || record.cause === "remove";
    if (record?.digest === digest || (isRemoved && cause === "remove")) return;
    throw new CliError("conflict", {
      what: `the ${cause === "remove" ? "removal" : "deployment"} of stack ${stack} was stopped`,
      why: isRemoved
        ? "the stack was removed"
        : "it was superseded by another deployment with different files",
      remedy: `check 'swarmctl stack history ${stack}', then deploy or roll back again if necessary`,
    });
  }

  /** Deletes the record, unless the leader will, or it has become a later deployment's. */
  async forget(): Promise<void> {
    if (this.#isTracked) return;
    const { client } = this.#context;
    const stored = await findRecord(client, deploymentRecords, this.#identity.stack);
    if (stored?.record.digest === this.#identity.digest)
      await removeRecord(client, stored.resource);
  }

  /** The managers finish the updates that have started, but only a client starts the others. */
  #explainStop(error: unknown): unknown {
    const { cause, stack } = this.#identity;
    const isStop =
      error instanceof CliError && ["interrupted", "timeout", "unavailable"].includes(error.kind);
    if (!isStop || this.#pending.length === 0) return error;
    const reason = error.kind === "interrupted" ? "" : `${error.parts.why}, but `;
    // A stopped command cannot ask whether the rollback is safe, but its dry run does.
    const wayBack =
      this.#hasWayBack && this.#mayHaveWritten
        ? `, or 'swarmctl stack rollback ${stack} --dry-run' to see how to undo it`
        : "";
    const parts = {
      what: error.kind === "unavailable" ? "lost contact with the managers" : error.parts.what,
      why: `${reason}the stack's ${cause === "remove" ? "removal" : "deployment"} is unfinished (remaining: ${nameSome(this.#pending)})`,
      remedy: `run the same command to finish it${wayBack}`,
    };
    return new CliError(error.kind, parts, { cause: error });
  }

  #listPendingAfter(steps: readonly Step[]): readonly string[] {
    const lastSteps = new Map(steps.map((step) => [step.name, step]));
    return this.#pending.filter((name) => lastSteps.get(name)?.isFinal !== true);
  }

  /** Returns false if the leader takes no reports. One without changes can be repeated after a leader change. */
  async #announce(event: "BEGIN" | "PROGRESS"): Promise<boolean> {
    const retries = new RetryBudget(this.#context);
    for (;;) {
      const ageMs = Math.max(0, Math.floor(this.#context.now() - this.#startedMs));
      try {
        return (await this.#report({ event, ageMs, pending: this.#pending })) !== undefined;
      } catch (error) {
        await retries.backOff(error);
      }
    }
  }

  async #report(
    report: DeepPartial<DeploymentReport>,
    steps: readonly Step[] = [],
  ): Promise<ApplyChangesResponse | undefined> {
    try {
      return await tryTransaction(this.#context.client, {
        deployment: { ...this.#identity, ...report },
        changes: steps.map(({ request }) => request),
        versions: steps.flatMap(({ expected }) => (expected ? [expectSpec(expected)] : [])),
      });
    } catch (error) {
      if (hasStatus(error, "ABORTED")) await this.check();
      throw error;
    }
  }

  async #renew(signal: AbortSignal): Promise<void> {
    const { client, pause } = this.#context;
    for (await pause(renewalMs, signal); !signal.aborted; await pause(renewalMs, signal))
      void this.#notify(client, "RENEW");
  }

  async #end(event: DeploymentReport["event"]): Promise<void> {
    const { client: usual, connectAgain, pause, signal } = this.#context;
    const client = signal.aborted ? connectAgain() : usual;
    const sent = new AbortController();
    await Promise.race([this.#notify(client, event), pause(lastReportMsMax, sent.signal)]);
    sent.abort();
    if (client !== usual) client.close();
  }

  /** A failure is not an error: the deployment's own requests report it, and the lease expires by itself. */
  async #notify(client: ControlClient, event: DeploymentReport["event"]): Promise<void> {
    await client
      .call("ApplyChanges", { deployment: { ...this.#identity, event } })
      .catch(() => undefined);
  }

  async #storeDigest(): Promise<void> {
    const { client } = this.#context;
    const { cause, digest, stack } = this.#identity;
    const look = () => findRecord(client, deploymentRecords, stack);
    await changeNewest(await look(), {
      look,
      write: async (old) => {
        if (old?.record.digest === digest && old.record.state === "ended") return;
        await putRecord(
          client,
          deploymentRecords,
          stack,
          { ...noDeployment, cause, digest },
          old?.resource,
        );
      },
      isRace: (error) => isOutOfSequence(error) || hasStatus(error, "ALREADY_EXISTS", "NOT_FOUND"),
    });
  }
}

function isFailure(error: unknown): boolean {
  return (
    error instanceof CliError && (error.kind === "not-converged" || error.kind === "rolled-back")
  );
}
