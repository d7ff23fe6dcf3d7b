import { findRecord } from "@swarmkit/proto/records";
import { findHookObstacle, type RunRecord, runKey, runRecords } from "@swarmkit/spec/releases";
import { CliError } from "../../base/errors.ts";
import { describeResult } from "../../format/jobs.ts";
import type { CommandContext } from "../command/context.ts";
import { showRunLog } from "../last-log-lines.ts";
import { type PollResult, poll } from "../poll.ts";

type RunName = Pick<RunRecord, "name" | "ownerId" | "serviceId">;

/** Resolves when the run has succeeded. Otherwise shows the end of its log and throws CliError. */
export async function awaitRun(
  context: CommandContext,
  awaited: RunName,
  isQuiet: boolean,
): Promise<void> {
  const { name, serviceId } = awaited;
  const run = await poll(context, { operation: `run ${name}`, isQuiet }, () =>
    check(context, awaited),
  );
  if (run.result === "succeeded") {
    if (!isQuiet) context.report({ kind: "progress", text: `${name} ${describeResult(run)}` });
    return;
  }
  await showRunLog(context, serviceId);
  throw new CliError("not-converged", {
    what: `run ${name} did not succeed`,
    why: run.error || run.result,
    remedy:
      findHookObstacle(run.error) === undefined
        ? `run 'swarmctl job logs ${name}' to see its log`
        : "resolve that, and start it again",
  });
}

async function check({ client }: CommandContext, awaited: RunName): Promise<PollResult<RunRecord>> {
  const { name, serviceId } = awaited;
  const stored = await findRecord(client, runRecords, runKey(awaited));
  if (stored === undefined) {
    const why = "a user removed it, or newer runs took its place in the history";
    throw new CliError("conflict", {
      what: `run ${name} was removed`,
      why,
      remedy: "run 'swarmctl job ls' to check the job",
    });
  }
  if (stored.record.result !== "running") return { result: stored.record };
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds: [serviceId] } });
  const obstacle = tasks.find(({ status }) => status.state === "PENDING" && status.err !== "")
    ?.status.err;
  return {
    lines: [
      { text: obstacle === undefined ? `${name} is running` : `${name} is pending: ${obstacle}` },
    ],
  };
}
