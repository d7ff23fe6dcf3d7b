// The problems of the runs of cron jobs.
import type { Service } from "@swarmkit/proto/types";
import { cronRecords, isCronJob, runRecords } from "../../releases/index.ts";
import { isStopped } from "../../stopped.ts";
import { findRecord, listRecords } from "../../swarm-state.ts";
import { type Verdicts, warning } from "../problem.ts";
import { readSlots } from "../service-problem.ts";
import type { SwarmFacts } from "../swarm-facts.ts";
import { detectService } from "./detect-service.ts";

/** A shorter run may overlap the next one of a frequent schedule without being stuck. */
const hungRunMsMin = 10 * 60_000;

/** A failed run remains a problem until another one has succeeded. */
export function detectRuns(
  owner: Service,
  facts: SwarmFacts,
): Verdicts<"cron-failed" | "cron-skipped"> {
  if (!isCronJob(owner.spec) || isStopped(owner.spec)) return [];
  const { nowMs, state } = facts;
  const { name } = owner.spec.annotations;
  const id = `cron/${owner.id}`;
  const runs = [...listRecords(state, runRecords, `${owner.id}/`).values()];
  runs.sort((left, right) => right.number - left.number);
  const ended = runs.find(({ result }) => result !== "running" && result !== "replaced");
  const run = ended === undefined || ended.result === "succeeded" ? runs[0] : ended;
  if (run === undefined || run.result === "succeeded") return [];
  const job = state.get("service", run.serviceId);
  const [verdict] = job ? detectService(job, facts, [...readSlots(job, facts)]) : [];
  const found = verdict && "code" in verdict ? verdict : undefined;
  const failure = { code: "cron-failed", id, kind: "cron", name, codes: ["cron-failed"] } as const;
  if (run === ended) {
    const remedy = `run 'swarmctl job logs ${name}' to see its output`;
    const reasons = found?.reasons ?? [{ why: run.error || run.result, remedy }];
    const title = `Run ${run.name} of ${name} has failed`;
    return [{ ...found, ...failure, severity: "error", title, reasons, isQuiet: false }];
  }
  if (verdict !== undefined) return [found ? { ...found, ...failure } : { undecided: id }];
  const skippedAt = findRecord(state, cronRecords, owner.id)?.skippedAt ?? 0;
  if (run.result !== "running" || skippedAt <= run.startedAt) return [];
  if (nowMs - run.startedAt < hungRunMsMin) return [{ undecided: id }];
  const overlap = warning("cron-skipped", "cron", name, `Runs of ${name} are being skipped`, {
    why: `run ${run.name} has not finished`,
    remedy: `check 'swarmctl job logs ${name}'; if the run hangs, stop it with 'swarmctl service rm ${run.name}', and set --cron-timeout`,
  });
  return [{ ...overlap, id }];
}
