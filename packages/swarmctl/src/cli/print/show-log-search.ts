// Prints a search of the retained logs, for the `logs` commands.
import type { LogGap, SearchLogsRequest, Service } from "@swarmkit/proto/types";
import { CliError, usageError } from "../../base/errors.ts";
import { toTimestamp } from "../../base/parse/since.ts";
import { toPrintable } from "../../format/printable.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import type { FlagValues } from "../../operations/command/define-command.ts";
import { findService } from "../../operations/find-object.ts";
import { SearchUnsupportedError, searchLogs } from "../../operations/search-logs.ts";
import { unknownContainer } from "../../operations/task/unknown-container.ts";
import type { LogFlags } from "../flags/log-flags.ts";
import { LogLabels } from "./log-labels.ts";
import { createLogPrinter, silenceInterrupt } from "./log-printer.ts";

const reasonsMax = 20;

type Selector = Partial<
  Pick<SearchLogsRequest, "serviceIds" | "serviceNames" | "stacks" | "taskIds">
>;

interface Selection {
  readonly selector: Selector;
  /** Set if the object does not exist. Thrown unless a node has kept one of its logs. */
  readonly notFound?: CliError | undefined;
}

export interface LogSearch {
  /** The names that the user gave, for error messages. */
  readonly what: string;
  /** With `needsArchive`, `--tail` also reads the logs of removed tasks. */
  readonly flags: FlagValues<LogFlags> & { readonly needsArchive?: boolean };
  readonly select: () => Promise<readonly Selection[]>;
  /** Search even if no flag asks for it, because there is no current task. */
  readonly isRemoved?: boolean;
  /** The service whose own tasks are left out, so that only its runs remain. */
  readonly skippedName?: string | undefined;
}

/** Returns false if the flags ask only for the logs of current tasks, which the caller then shows. */
export async function showLogSearch(context: CommandContext, search: LogSearch): Promise<boolean> {
  const { flags, isRemoved = false } = search;
  checkFlags(flags);
  const isRange = flags.since !== undefined && (!flags.tail || flags.needsArchive === true);
  if (flags.follow === true || !(isRange || isRemoved || needsSearch(flags))) return false;
  try {
    const { gaps, notFound } = await printMatches(context, search);
    reportGaps(context, search, gaps);
    if (notFound !== undefined) throw notFound;
    return true;
  } catch (error) {
    if (error instanceof SearchUnsupportedError && !needsSearch(flags)) return false;
    throw silenceInterrupt(error);
  }
}

/** Whether the flags cannot be served without a search. `--since` alone also works with managers that have none. */
export function needsSearch({ grep, until }: FlagValues<LogFlags>): boolean {
  return grep !== undefined || until !== undefined;
}

/** Each removed service is searched on its own, so that a misspelled name among several is noticed. */
export async function selectServices(
  context: CommandContext,
  names: readonly string[],
): Promise<readonly Selection[]> {
  const services: Service[] = [];
  const removed: Selection[] = [];
  for (const name of names) {
    const found = await findService(context, name).catch(keepNotFound);
    if (found instanceof CliError)
      removed.push({ selector: { serviceIds: [name], serviceNames: [name] }, notFound: found });
    else services.push(found);
  }
  const serviceIds = services.map(({ id }) => id);
  const serviceNames = services.map(({ spec }) => spec.annotations.name);
  return services.length === 0 ? removed : [...removed, { selector: { serviceIds, serviceNames } }];
}

/** A `catch` handler that returns the error for a missing object. */
export function keepNotFound(error: unknown): CliError {
  if (error instanceof CliError && error.kind === "not-found") return error;
  throw error;
}

function checkFlags(flags: FlagValues<LogFlags>): void {
  if (flags.ignoreCase === true && flags.grep === undefined)
    throw usageError("--ignore-case", "it applies only to --grep", "add --grep TEXT");
  if (flags.follow === true && needsSearch(flags)) {
    const remedy = "omit --follow, or filter the followed output with '2>&1 | grep TEXT'";
    throw usageError("--follow", "it cannot be combined with --grep or --until", remedy);
  }
}

/** Stops at the first name that has neither an object nor a log. */
async function printMatches(
  context: CommandContext,
  { flags, select, skippedName, what }: LogSearch,
): Promise<{ readonly gaps: readonly LogGap[]; readonly notFound?: CliError }> {
  const { grep: text = "", ignoreCase = false, tail = 0 } = flags;
  const [since, until] = [flags.since, flags.until].map(
    (time) => time && toTimestamp(time, context.nowMs),
  );
  const filter = { since, until, text, ignoreCase, tail };
  const labels = new LogLabels(context, flags);
  if (flags.raw !== true) await labels.load([]);
  const print = createLogPrinter(context, flags, labels);
  const gaps: LogGap[] = [];
  const containers = new Set<string>();
  for (const { notFound, selector } of await select()) {
    let hasLogs = false;
    for await (const result of searchLogs(context, { ...selector, ...filter })) {
      hasLogs ||= "source" in result;
      if ("source" in result) containers.add(result.source.container);
      if ("gap" in result) gaps.push(result.gap);
      else if (result.messages.length > 0 && result.source.serviceName !== skippedName) {
        labels.addSource(result.source);
        await print(result.messages);
      }
    }
    if (!hasLogs && notFound !== undefined) return { gaps, notFound };
  }
  if (flags.container && containers.size > 0 && !containers.has(flags.container))
    return { gaps, notFound: unknownContainer(flags.container, what, containers) };
  return { gaps };
}

function reportGaps(
  context: CommandContext,
  { flags, what }: LogSearch,
  gaps: readonly LogGap[],
): void {
  // Scripts that use only --since rely on its success while an unrelated node is down.
  const isError = ({ kind }: LogGap): boolean =>
    kind === "UNREADABLE" || (kind === "UNANSWERED" && needsSearch(flags));
  for (const note of listReasons(gaps.filter((gap) => !isError(gap))))
    context.tell(`Note: ${note}\n`);
  const why = listReasons(gaps.filter(isError)).join(", ");
  if (why === "") return;
  const remedy = "all available logs are shown above";
  throw new CliError("failed", { what: `the logs of ${what} are incomplete`, why, remedy });
}

function listReasons(gaps: readonly LogGap[]): readonly string[] {
  const reasons = [...new Set(gaps.map(({ reason }) => toPrintable(reason)))];
  const more = reasons.splice(reasonsMax).length;
  return more === 0 ? reasons : [...reasons, `and ${more} more`];
}
