// Chooses the executor for this node's tasks: containers, unless the user asked for processes.
import { join } from "node:path";
import type { Task } from "@swarmkit/proto/types";
import { mayBeRunning } from "@swarmkit/spec";
import { isGatewayTask } from "@swarmkit/spec/gateway";
import type { Millis } from "../../core/lib/time.ts";
import { atomicWrite, readFileIfAny } from "../base/atomic-file.ts";
import { SwarmdError } from "../base/errors.ts";
import type { Logger } from "../base/log.ts";
import { messageOf } from "../base/message-of.ts";
import type { ExecutorKind, SwarmdFlags } from "../base/swarmd-flags.ts";
import { withinLimit } from "../base/within-limit.ts";
import type { StatePaths } from "../identity/state-dir/state-paths.ts";
import type { Executor } from "./executor/port.ts";

const executorFileMode = 0o600;
/** How long startup waits for the engine, in milliseconds. */
const answerLimitMsDefault: Millis = 15_000;
/** Follows the executor kind in the state file if the user chose it explicitly. */
const askedWord = "asked";
const processRemedy =
  "to run commands as host processes, without their images, start swarmd with --executor process";

export interface ChooseOptions {
  readonly paths: StatePaths;
  readonly log: Logger;
  /** Loads the tasks in the journal. */
  readonly loadTasks: () => Promise<readonly Task[]>;
  /** How long startup waits for the engine. The default is 15 seconds. */
  readonly answerLimitMs?: Millis;
}

/** Creates each kind of executor. */
export interface ExecutorFactory {
  readonly docker: () => Executor;
  /** With `keepsImagesOut`, tasks that specify an image are rejected, because the user did not ask for processes. */
  readonly process: (options: { readonly keepsImagesOut: boolean }) => Executor;
  readonly fake: () => Executor;
}

/** The executor that this state directory last used. */
interface Choice {
  readonly kind: ExecutorKind;
  /** True if it was set with `--executor`. False in records from versions that fell back to `process` automatically. */
  readonly isAsked: boolean;
}

/**
 * Applies `--executor`. `auto` means the executor chosen explicitly on an earlier start, or else docker. Rejects with
 * `engine-unreachable` if docker is requested explicitly for the first time on this node and the engine does not
 * respond, and with `executor-in-use` if another executor still runs tasks.
 */
export async function chooseExecutor(
  flags: SwarmdFlags,
  factory: ExecutorFactory,
  options: ChooseOptions,
): Promise<Executor> {
  const path = join(options.paths.worker, "executor");
  const before = await readFileIfAny(path);
  const kept = before === undefined ? undefined : parseChoice(Buffer.from(before).toString("utf8"));
  if (kept !== undefined) await checkChange(kept.kind, flags.executor, options);
  const executor = await select(flags, factory, { ...options, kept });
  const isSame = flags.executor === "auto" && executor.kind === kept?.kind;
  const isAsked = isSame ? kept.isAsked : flags.executor !== "auto";
  if (executor.kind !== kept?.kind || isAsked !== kept.isAsked) {
    await atomicWrite(path, formatChoice({ kind: executor.kind, isAsked }), executorFileMode);
  }
  return executor;
}

/** An executor cannot see the tasks of another, so they would keep running while the swarm replaces them. */
async function checkChange(
  before: ExecutorKind,
  after: SwarmdFlags["executor"],
  { loadTasks }: ChooseOptions,
): Promise<void> {
  // Fake tasks do not outlive swarmd.
  if (after === "auto" || after === before || before === "fake") return;
  const running = (await loadTasks()).filter(mayBeRunning);
  if (running.length === 0) return;
  const more = running.some(isGatewayTask)
    ? "exclude the node with 'swarmctl gateway enable --constraint', "
    : "";
  const why = `${running.length} of this node's tasks would keep running unmanaged`;
  const remedy = `start swarmd with --executor ${before}, run 'swarmctl node drain NODE' on a manager, ${more}and then change the executor`;
  const message = `cannot change the executor from ${before} to ${after}: ${why}; ${remedy}`;
  throw new SwarmdError("executor-in-use", message);
}

async function select(
  flags: SwarmdFlags,
  factory: ExecutorFactory,
  options: ChooseOptions & { readonly kept: Choice | undefined },
): Promise<Executor> {
  const { kept, log, answerLimitMs = answerLimitMsDefault } = options;
  const asked = flags.executor === "auto" && kept?.isAsked ? kept.kind : flags.executor;
  if (asked === "fake") return factory.fake();
  if (asked === "process") return factory.process({ keepsImagesOut: false });
  const docker = factory.docker();
  // The node may have running tasks, so a hung engine must not delay its registration.
  if (kept?.kind === "docker") return docker;
  // On the first explicit use of an engine, wait without a timeout, so that a wrong address is reported at startup.
  const isFirst = flags.executor === "docker";
  const reason = await findSilence(docker, isFirst ? Infinity : answerLimitMs);
  const hasRunProcesses = kept?.kind === "process" && asked === "auto";
  if (reason === undefined) {
    if (hasRunProcesses) await endProcesses(factory, log);
    return docker;
  }
  if (!isFirst && !hasRunProcesses) {
    log.warn(
      `the Docker Engine is not responding: this node will run tasks once the engine is available; ${processRemedy}`,
      {
        reason,
      },
    );
    return docker;
  }
  await docker.close();
  if (hasRunProcesses) {
    log.warn(
      `the Docker Engine is not responding: tasks with an image are rejected; ${processRemedy}`,
      {
        reason,
      },
    );
    return factory.process({ keepsImagesOut: true });
  }
  const remedy = "start it, correct --engine-addr, or run tasks with --executor process";
  const message = `cannot reach the Docker Engine at ${flags.engineAddress}: ${reason}; ${remedy}`;
  throw new SwarmdError("engine-unreachable", message);
}

/** Returns the reason why the engine is unreachable, or undefined if it responds. */
async function findSilence(docker: Executor, limitMs: Millis): Promise<string | undefined> {
  try {
    await (limitMs === Infinity ? docker.describe() : withinLimit(docker.describe(), limitMs));
    return undefined;
  } catch (error) {
    return messageOf(error);
  }
}

/** Stops the processes that an earlier version started because the engine was not up yet. Containers replace them. */
async function endProcesses(factory: ExecutorFactory, log: Logger): Promise<void> {
  const processes = factory.process({ keepsImagesOut: true });
  const traces = await processes.list();
  const tasks = traces.filter(({ isRunning }) => isRunning).length;
  log.warn(
    `the Docker Engine is available: stopping this node's task processes and switching to containers; ${processRemedy}`,
    { tasks },
  );
  for (const { taskId } of traces) await processes.removeOrphan(taskId);
  await processes.close();
}

export function parseChoice(text: string): Choice | undefined {
  const [kind, asked] = text.trim().split(/\s+/);
  return isKind(kind) ? { kind, isAsked: kind === "fake" || asked === askedWord } : undefined;
}

function formatChoice({ kind, isAsked }: Choice): string {
  return isAsked ? `${kind} ${askedWord}\n` : `${kind}\n`;
}

function isKind(text: string | undefined): text is ExecutorKind {
  return text === "docker" || text === "process" || text === "fake";
}
