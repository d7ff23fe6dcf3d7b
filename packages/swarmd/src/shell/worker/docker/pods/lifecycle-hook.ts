// Runs a `post_start` or `pre_stop` step in a container. After a restart, swarmd waits for the same process again.
import type { Task } from "@swarmkit/proto/types";
import type { Member } from "@swarmkit/spec/pods";
import { privilegedPolicy, readTaskPolicy } from "@swarmkit/spec/policies";
import { describeFailure, outputLengthMax } from "../../../../core/container/pod-lifecycle.ts";
import type { Clock } from "../../../base/clock.ts";
import { pause } from "../../../base/pause.ts";
import { ExecutorError } from "../../executor/port.ts";
import type { Engine } from "../engine.ts";
import { readProgress, writeProgress } from "./pod-progress.ts";

/** The engine cannot attach to a process again, or wait for it. */
const pollMs = 200;
const succeeded = "succeeded";

export interface HookRun {
  readonly engine: Engine;
  readonly clock: Clock;
  readonly task: Task;
  readonly step: Member;
  readonly containerId: string;
  /** Ends the wait with a failure. The process runs until its container stops. */
  readonly timeout: AbortSignal | undefined;
}

/** Returns the step's failure, if any. */
export async function runHook(run: HookRun, signal: AbortSignal): Promise<string | undefined> {
  const key = `${run.step.name}.result`;
  const known = readProgress(run.task, key);
  const result = known ?? (await findResult(run, signal));
  if (known === undefined) writeProgress(run.task, key, result);
  return result === succeeded ? undefined : result;
}

async function findResult(run: HookRun, signal: AbortSignal): Promise<string> {
  const { step, timeout } = run;
  let output = Buffer.alloc(0);
  // More than the error can hold, even in UTF-8, so that a line that is cut here is omitted there.
  const collect = (data: Buffer): void => {
    output = Buffer.concat([output, data]).subarray(-8 * outputLengthMax);
  };
  const fail = (what: string): string => describeFailure(step, what, output.toString());
  try {
    const code = await execute(run, collect, timeout ? AbortSignal.any([signal, timeout]) : signal);
    if (code === undefined) return fail("the Docker Engine no longer knows its result");
    return code === 0 ? succeeded : fail(`exited (${code})`);
  } catch (error) {
    signal.throwIfAborted();
    if (timeout?.aborted) return fail("exceeded the stop grace period");
    if (!(error instanceof ExecutorError) || error.retryable) throw error;
    return fail(error.message);
  }
}

async function execute(
  run: HookRun,
  collect: (data: Buffer) => void,
  signal: AbortSignal,
): Promise<number | undefined> {
  const { clock, engine, step, task } = run;
  const id = readProgress(task, `${step.name}.exec`) ?? (await createExec(run, signal));
  for (;;) {
    const exec = await engine.findExec(id, signal);
    if (exec === undefined || exec.ExitCode !== null) return exec?.ExitCode ?? undefined;
    if (exec.Running) await pause(clock, pollMs, signal);
    else await engine.runExec(id, collect, signal);
    signal.throwIfAborted();
  }
}

async function createExec(
  { containerId, engine, step, task }: HookRun,
  signal: AbortSignal,
): Promise<string> {
  const { container } = step.spec;
  if (container === undefined) throw new Error(`step ${step.name} has no container spec`);
  const options = {
    Cmd: [...container.args],
    Env: [...container.env],
    User: container.user,
    WorkingDir: container.dir,
    Privileged: readTaskPolicy(privilegedPolicy, container),
    AttachStdout: true,
    AttachStderr: true,
  };
  const id = await engine.createExec(containerId, options, signal);
  writeProgress(task, `${step.name}.exec`, id);
  return id;
}
