// Replaces a running Compose project with its stack, and goes back if the stack does not come up.

import { isWanted, meetsConstraints } from "@swarmkit/spec";
import { meantBy, toData } from "@swarmkit/spec/data-model";
import { isOnNode } from "@swarmkit/spec/local-data";
import {
  formatProjectRequest,
  formatVolumeRequest,
  type ListedContainer,
  listWrittenData,
  type ProjectOperation,
  type ProjectResult,
  projectOf,
  suspensionLeaseMs,
} from "@swarmkit/spec/local-data-operations";
import { formatShellLine } from "@swarmkit/spec/parse";
import { listMembers } from "@swarmkit/spec/pods";
import { suggestSetting, suggestStartPeriod } from "@swarmkit/spec/problems";
import { formatRevertCommand } from "@swarmkit/spec/text";
import { CliError, type ErrorKind } from "../../base/errors.ts";
import { hasStatus } from "../../client/rpc-error.ts";
import { nodeName } from "../../format/names.ts";
import { toPrintable } from "../../format/printable.ts";
import { askEngine } from "../../operations/ask-engine.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import { inspectCopy } from "../../operations/local-data/volume-index.ts";
import { reportActivity } from "../../operations/progress-output.ts";
import { describeTask } from "../../operations/task/find-running.ts";
import { recordHostnames } from "../../stack/adopt/adopted-hostnames.ts";
import type { Adoption } from "../../stack/adopt/adoption.ts";
import type { Prepared } from "../../stack/check/plan-and-check.ts";
import { toPlannedSpec } from "../../stack/plan/service-plan.ts";
import { loadPresent, ofStack } from "../../stack/present.ts";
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
      if (!isQuiet) reportActivity(context, `Stopping ${this.#title}`);
      await this.#request("suspend");
      isStopped = true;
      void this.#keepSuspended(context, over.signal);
    };
    try {
      await apply({ ...context, timeoutMs: context.timeoutMs ?? startMsDefault }, stopProject);
    } catch (error) {
      throw await this.#goBack(error, over.signal);
    } finally {
      over.abort();
    }
    if (!isQuiet) reportActivity(context, `Removing the containers of ${this.#title}`);
    const { kept = [], warning } = (await this.#request("remove")) as ProjectResult;
    for (const { copyOf, name } of kept) await this.#announceOldCopy(name, copyOf);
    if (warning) context.report({ kind: "warning", text: warning });
    const { stack } = this.#prepared.plan;
    if (!isQuiet)
      context.report({
        kind: "note",
        text: `from now on, run 'swarmctl stack deploy ${stack}' instead of 'docker compose up', also in scripts, cron jobs and systemd units. If Compose reports a name conflict, do not remove that container: it protects your data`,
      });
  }

  async #announceOldCopy(name: string, copyOf: string): Promise<void> {
    const { node } = this.#adoption;
    // Lets the next command find the volume. The node reports it later if this fails.
    await inspectCopy(this.#context.client, node, name).catch(() => undefined);
    const revert = formatRevertCommand(name, nodeName(node));
    const note = `the changed files in ${copyOf} are kept as an old copy; if you need them, mount a volume there, and run '${revert}'`;
    this.#context.report({ kind: "note", text: note });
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
    for (const source of new Set(containers.flatMap((it) => [...listWrittenData(it).values()])))
      if (toData(source).kind === "volume") await this.#trackVolume(source);
    await recordHostnames(this.#context, this.#adoption, this.#prepared.plan);
  }

  /** The scheduler follows the index, which must therefore lead to this node and to no other. */
  async #trackVolume(name: string): Promise<void> {
    const { node } = this.#adoption;
    const path = formatVolumeRequest(name, "track");
    await askEngine(this.#context, { nodeId: node.id, method: "POST", path });
    const copies = await readLocalData(this.#context.client, (state) => meantBy(state, name));
    const other = copies.find((copy) => !isOnNode(copy, node.id));
    if (other !== undefined)
      throw new CliError("failed", {
        what: `cannot adopt ${this.#title}`,
        why: `${other.record.hostname} also has a volume ${name}, on which the stack might start`,
        remedy: `if the project's copy is the right one, run 'swarmctl volume choose ${name} --node ${formatShellLine([nodeName(node)])}'`,
      });
  }

  async #keepSuspended(context: CommandContext, signal: AbortSignal): Promise<void> {
    while (!signal.aborted && !context.signal.aborted) {
      // The deployment itself reports a node or a manager that stays unreachable.
      await this.#request("renew", context).catch(() => undefined);
      await context.pause(suspensionLeaseMs / 4, signal);
    }
  }

  /** Returns the error to report. */
  async #goBack(cause: unknown, over: AbortSignal): Promise<unknown> {
    const { input, plan } = this.#prepared;
    const kind = cause instanceof CliError ? cause.kind : "failed";
    const { history = [], present } = input;
    // An existing stack is removed only if it has never come up, as after an interrupted adoption.
    const mayHaveServed =
      ofStack(present.services, plan.stack).length > 0 &&
      (history.length === 0 ||
        history.some(({ outcome }) => outcome === "deployed" || outcome === "held"));
    // After a conflict, the stack belongs to another deployment.
    if (kind === "conflict" || mayHaveServed) return cause;
    const why = cause instanceof CliError ? describeFailure(cause) : String(cause);
    const client = this.#context.connectAgain();
    const context = {
      ...this.#context,
      client,
      signal: new AbortController().signal,
      timeoutMs: startMsDefault,
    };
    // An interruption has closed the first client.
    void this.#keepSuspended(context, over);
    try {
      if (!(await retry(context, () => this.#hasContainers(context)))) {
        context.report({
          kind: "info",
          text: `Keeping the stack: the containers of ${this.#title} have been removed`,
        });
        return cause;
      }
      context.report({
        kind: "info",
        text: `The stack did not come up; returning to ${this.#title}`,
      });
      const remedy = await advise(context, plan.stack, kind).catch(() => "adopt again");
      await removeStack(context, plan.stack);
      await retry(context, () => this.#request("resume", context));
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

  /** A node that has missed the renewals may have finished the adoption by itself. */
  async #hasContainers(context: CommandContext): Promise<boolean> {
    const path = "/containers/json?all=1";
    const all = await askEngine(context, { nodeId: this.#adoption.node.id, method: "GET", path });
    return (all as ListedContainer[]).some((it) => projectOf(it) === this.#prepared.plan.stack);
  }

  async #request(
    operation: ProjectOperation,
    context = this.#context,
    content: object = {},
  ): Promise<unknown> {
    const { ownFiles, plan } = this.#prepared;
    const accepted = operation === "suspend" ? ownFiles?.names : [];
    const path = formatProjectRequest(plan.stack, operation, accepted);
    return await askEngine(context, {
      nodeId: this.#adoption.node.id,
      method: "POST",
      path,
      content,
      isTransfer: true,
    });
  }
}

async function retry<T>(context: CommandContext, request: () => Promise<T>): Promise<T> {
  const endMs = context.now() + resumeMsMax;
  for (; ; await context.pause(resumePauseMs, context.signal)) {
    try {
      return await request();
    } catch (error) {
      if (context.now() > endMs) throw error;
    }
  }
}

/** The tasks are about to be removed, so the user cannot ask about them later. */
async function advise(context: CommandContext, stack: string, kind: ErrorKind): Promise<string> {
  const { tasks } = await loadPresent(context, stack);
  const waiting = tasks.filter((task) => isWanted(task) && task.status.err !== "");
  for (const task of waiting)
    context.report({ kind: "info", text: `${describeTask(task)}: ${task.status.err}` });
  const [setting] = tasks
    .filter((task) => !isWanted(task))
    .flatMap((task) => suggestSetting(task) ?? []);
  if (setting !== undefined) return `${setting}; then adopt again`;
  if (kind === "interrupted") return "adopt again when you are ready";
  const [period] = tasks.flatMap((task) => suggestStartPeriod(task) ?? []);
  if (period !== undefined) return `fix the cause and adopt again; ${period}`;
  return `fix the cause and adopt again${kind === "timeout" ? ", with a longer --timeout if it starts slowly" : ""}`;
}

/** Omits what refers to the stack, which no longer exists. */
function describeFailure({ kind, parts }: CliError): string {
  return kind === "interrupted" || kind === "timeout" ? parts.what : `${parts.what}: ${parts.why}`;
}
