import { findRecord } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import { cronRecords, type RunRecord } from "@swarmkit/spec/releases";
import { type FilterKeys, filterObjects, prefixKey } from "../../cli/filters/filter-key.ts";
import { type ListFlags, listFlags, showsTable, writeList } from "../../cli/print/output-flags.ts";
import {
  describeSkip,
  findPendingError,
  type ListedJob,
  toJobTable,
  toRunTable,
} from "../../format/jobs.ts";
import { describeInvalidSchedule } from "../../format/next-run.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import {
  type AnyCommand,
  defineCommand,
  type FlagValues,
} from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { findRuns, isPlainJob } from "../../operations/job/find-runs.ts";
import { loadJobs } from "../../operations/job/load-jobs.ts";

const keys: FilterKeys<{ readonly name: string; readonly result: string }> = {
  name: prefixKey(({ name }) => name),
  result: prefixKey(({ result }) => result),
};

export const jobLs: AnyCommand = defineCommand<ListFlags>({
  summary: "List jobs with their last result and next run, or the runs of one job",
  moreArguments: [{ name: "job", completes: "service" }],
  flags: listFlags(keys),
  async run(context, { more: [wanted], flags }) {
    const service = wanted === undefined ? undefined : await findService(context, wanted);
    if (service !== undefined && !isPlainJob(service))
      return await listRuns(context, flags, service);
    const services = service ? [service] : (await context.client.call("ListServices", {})).services;
    await listJobs(context, flags, services);
  },
});

async function listJobs(
  context: CommandContext,
  flags: FlagValues<ListFlags>,
  services: readonly Service[],
): Promise<void> {
  const { nowMs } = context;
  const { all, skips } = await loadJobs(context, services);
  const jobs = filterObjects<ListedJob>(keys, flags.filter, all);
  const objects = jobs.map((job) => ({
    ...job,
    lastAt: toIso(job.lastAt),
    nextAt: toIso(job.nextAt),
  }));
  await writeList(context, flags, { objects, makeTable: () => toJobTable(jobs, nowMs) });
  for (const { id } of jobs) tellSkip(context, flags, skips.get(id));
  const listed = new Set(jobs.map(({ id }) => id));
  tellWarnings(
    context,
    flags,
    services.filter(({ id }) => listed.has(id)),
  );
}

async function listRuns(
  context: CommandContext,
  flags: FlagValues<ListFlags>,
  service: Service,
): Promise<void> {
  const { client, nowMs } = context;
  const found = filterObjects<RunRecord>(keys, flags.filter, await findRuns(context, service));
  const runs = await Promise.all(found.map((run) => withPendingError(context, run)));
  const objects = runs.map(
    ({ endedAt, error, name, plannedAt, result, serviceId: id, startedAt, trigger }) => ({
      id,
      name,
      trigger,
      plannedAt: toIso(plannedAt),
      startedAt: toIso(startedAt),
      endedAt: toIso(endedAt),
      result,
      error,
    }),
  );
  await writeList(context, flags, { objects, makeTable: () => toRunTable(runs, nowMs) });
  const cron = await findRecord(client, cronRecords, service.id);
  tellSkip(context, flags, cron && describeSkip(service.spec.annotations.name, cron.record, nowMs));
  tellWarnings(context, flags, [service]);
}

function tellWarnings(
  { tell }: CommandContext,
  flags: FlagValues<ListFlags>,
  services: readonly Service[],
): void {
  const text = showsTable(flags)
    ? services
        .flatMap(describeInvalidSchedule)
        .map((it) => `Warning: ${toPrintable(it)}\n`)
        .join("")
    : "";
  if (text !== "") tell(text);
}

async function withPendingError({ client }: CommandContext, run: RunRecord): Promise<RunRecord> {
  if (run.result !== "running") return run;
  const { tasks } = await client.call("ListTasks", { filters: { serviceIds: [run.serviceId] } });
  return { ...run, error: findPendingError(tasks) };
}

function tellSkip(
  { tell }: CommandContext,
  flags: FlagValues<ListFlags>,
  line: string | undefined,
): void {
  if (line !== undefined && showsTable(flags)) tell(`${toPrintable(line)}\n`);
}

function toIso(timeMs: number): string | undefined {
  return timeMs === 0 ? undefined : new Date(timeMs).toISOString();
}
