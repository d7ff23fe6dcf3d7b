// Replaces a running Compose project with its stack, and goes back if the stack does not come up.

import { meetsConstraints } from "@swarmkit/spec";
import { volumeRequestPrefix } from "@swarmkit/spec/local-data";
import {
  listWrittenData,
  type ProjectOperation,
  projectRequestPrefix,
  suspensionLeaseMs,
} from "@swarmkit/spec/local-data-operations";
import { listMembers } from "@swarmkit/spec/pods";
import { CliError } from "../../base/errors.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { nodeName } from "../../format/names.ts";
import { toPrintable } from "../../format/printable.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { Adoption } from "../../stack/adopt/adoption.ts";
import type { Prepared } from "../../stack/check/plan-and-check.ts";
import { toPlannedSpec } from "../../stack/plan/service-plan.ts";
import { removeStack } from "./remove.ts";

/** The application is down meanwhile, so a task that stays pending must not be awaited forever. */
const startMsDefault = 300_000;
/** The node releases the stack's networks and ports shortly after its tasks have stopped. */
const resumeMsMax = 60_000;
const resumePauseMs = 250;

type Apply = (context: CommandContext, stopProject: () => Promise<void>) => Promise<void>;

export class Takeover {
  readonly #context: CommandContext;
  readonly #prepared: Prepared;
  readonly #adoption: Adoption;
  readonly #title: string;

  constructor(context: CommandContext, prepared: Prepared, adoption: Adoption) {
    this.#context = context;
    this.#prepared = prepared;
    this.#adoption = adoption;
    this.#title = toPrintable(
      `Compose project ${prepared.plan.stack} on ${nodeName(adoption.node)}`,
    );
  }

  async run(apply: Apply, isQuiet: boolean): Promise<void> {
    const context = this.#context;
    await this.#prepare();
    const over = new AbortController();
    let isStopped = false;
    const stopProject = async (): Promise<void> => {
      if (isStopped) return;
      if (!isQuiet) context.write(`Stopping ${this.#title}\n`);
      await this.#request("suspend");
      isStopped = true;
      void this.#keepSuspended(over.signal);
    };
    try {
      await apply({ ...context, timeoutMs: context.timeoutMs ?? startMsDefault }, stopProject);
    } catch (error) {
      over.abort();
      throw await this.#goBack(error);
    }
    over.abort();
    if (!isQuiet) context.write(`Removing the containers of ${this.#title}\n`);
    await this.#request("remove");
  }

  /** Does everything that can be done while the project is still running. */
  async #prepare(): Promise<void> {
    const { containers, node } = this.#adoption;
    await this.#request("renew").catch((error: unknown) => {
      if (!hasStatus(error, "PERMISSION_DENIED")) throw error;
      throw new CliError("failed", {
        what: `cannot adopt ${this.#title}`,
        why: "that node or a manager runs an older swarmd",
        remedy: "upgrade them with 'swarmctl up'",
      });
    });
    const tasks = this.#prepared.plan.services.map((step) => toPlannedSpec(step).task);
    for (const { spec } of tasks
      .filter((task) => meetsConstraints(task, node))
      .flatMap(listMembers)) {
      const { image, pullOptions } = spec.container ?? {};
      if (image) await this.#request("pull", this.#context, { image, ...pullOptions });
    }
    for (const source of new Set(containers.flatMap((it) => [...listWrittenData(it).values()]))) {
      const path = `${volumeRequestPrefix}${source}/track`;
      if (!source.startsWith("/"))
        await askEngine(this.#context, { nodeId: node.id, method: "POST", path });
    }
  }

  async #keepSuspended(signal: AbortSignal): Promise<void> {
    for (;;) {
      await this.#context.pause(suspensionLeaseMs / 4, signal);
      if (signal.aborted) return;
      // The deployment itself reports a node or a manager that stays unreachable.
      await this.#request("renew").catch(() => undefined);
    }
  }

  /** Returns the error to report. */
  async #goBack(cause: unknown): Promise<unknown> {
    const { input, plan } = this.#prepared;
    const kind = cause instanceof CliError ? cause.kind : "failed";
    // After an interrupted adoption, the stack may have been in use for long. A later deployment decides for itself.
    if (kind === "conflict" || input.history?.some(({ outcome }) => outcome === "deployed"))
      return cause;
    const why = cause instanceof CliError ? describeFailure(cause) : String(cause);
    const client = this.#context.connectAgain();
    const context = {
      ...this.#context,
      client,
      signal: new AbortController().signal,
      timeoutMs: startMsDefault,
    };
    try {
      context.tell(`The stack did not come up; returning to ${this.#title}\n`);
      await removeStack(context, plan.stack);
      await this.#resume(context);
      const remedy =
        kind === "timeout"
          ? "if it needs more time, adopt again with a longer --timeout"
          : "fix the cause and adopt again";
      return new CliError(
        kind,
        { what: `${this.#title} was not adopted, and is back as it was`, why, remedy },
        { cause },
      );
    } catch (error) {
      return new CliError("failed", {
        what: `${this.#title} was not adopted, and may be stopped`,
        why: `${why}; then ${error instanceof CliError ? describeFailure(error) : String(error)}`,
        remedy: `adopt again, or run 'swarmctl stack rm ${plan.stack}' and then 'docker compose up -d --force-recreate' on that node`,
      });
    } finally {
      client.close();
    }
  }

  async #resume(context: CommandContext): Promise<void> {
    for (
      const endMs = context.now() + resumeMsMax;
      ;
      await context.pause(resumePauseMs, context.signal)
    ) {
      try {
        return await this.#request("resume", context);
      } catch (error) {
        if (context.now() > endMs) throw error;
      }
    }
  }

  async #request(
    operation: ProjectOperation,
    context = this.#context,
    content: object = {},
  ): Promise<void> {
    const path = `${projectRequestPrefix}${this.#prepared.plan.stack}/${operation}`;
    await askEngine(context, {
      nodeId: this.#adoption.node.id,
      method: "POST",
      path,
      content,
      isTransfer: true,
    });
  }
}

/** Omits what refers to the stack, which no longer exists. */
function describeFailure({ kind, parts }: CliError): string {
  return kind === "interrupted" || kind === "timeout" ? parts.what : `${parts.what}: ${parts.why}`;
}
