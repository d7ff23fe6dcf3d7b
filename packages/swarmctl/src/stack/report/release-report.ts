// The last line of a deployment or a rollback on a terminal: its outcome, revision, duration and URLs.

import { routesOf } from "@swarmkit/spec/gateway";
import { CliError, type ErrorKind } from "../../base/errors.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatElapsed } from "../../format/progress.ts";
import { marks } from "../../format/style.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { hasHeldService, isSameRelease, specsOf } from "../history/judge-revisions.ts";
import { loadStackHistory } from "../history/stack-history.ts";
import { loadPresent, ofStack } from "../present.ts";
import { listUrls } from "./list-urls.ts";

const urlsMax = 4;

const wordings = {
  deployment: { noun: "Deployment", done: "Deployed", nothing: "Nothing was deployed" },
  rollback: { noun: "Rollback", done: "Rolled back", nothing: "Nothing was rolled back" },
} as const;

/** After any other error, the managers may be unreachable, or the stack may belong to another deployment. */
const knownEnds: readonly (ErrorKind | undefined)[] = ["not-converged", "rolled-back", "timeout"];

interface Release {
  readonly stack: string;
  readonly isUnchanged: boolean;
}

interface Result {
  readonly revision?: number | undefined;
  readonly isHeld?: boolean;
  readonly urls?: readonly string[];
}

interface ReportFlags {
  readonly detach?: boolean | undefined;
  readonly dryRun?: boolean | undefined;
  readonly quiet?: boolean | undefined;
}

/** Whether both streams reach the same reader, so that stdout need not repeat what stderr shows. */
export function isOnOneTerminal({ outputs, terminal }: CommandContext): boolean {
  return terminal !== undefined && outputs.stdout.isTerminal;
}

/** Makes the command end with the line, whatever its outcome. Call the result just before the first change. */
export function reportRelease(
  context: CommandContext,
  kind: keyof typeof wordings,
  { detach, dryRun, quiet }: ReportFlags,
): (release: Release) => void {
  const { done, nothing, noun } = wordings[kind];
  let release: Release | undefined;
  const toLastLine = async (error: unknown): Promise<string> => {
    const failure = error instanceof CliError ? error.kind : error ? "failed" : undefined;
    const elapsed = formatElapsed(context.now() - context.nowMs);
    if (release === undefined)
      return failure && failure !== "usage" ? `${marks.bad} ${nothing} (${elapsed})\n` : "";
    const { stack, isUnchanged } = release;
    const isKnown = failure === undefined || knownEnds.includes(failure);
    const result = isKnown ? await loadResult(context, stack).catch(skipFailure) : undefined;
    const { isHeld, revision, urls = [] } = result ?? {};
    const subject = `${noun} of ${stack}`;
    const describe = (): string => {
      if (failure === "interrupted") return `${marks.warning} ${subject} was interrupted`;
      if (failure === "timeout") return `${marks.bad} ${subject} timed out`;
      if (failure !== undefined) return `${marks.bad} ${subject} failed`;
      if (isHeld && !detach) return `${marks.warning} ${subject} is held`;
      if (isUnchanged) return `${marks.good} Stack ${stack} is up to date`;
      if (detach) return `${marks.warning} ${subject} continues in the background`;
      return `${marks.good} ${done} ${stack}`;
    };
    const facts = revision === undefined ? elapsed : `revision ${revision}, ${elapsed}`;
    return `${toPrintable(`${describe()} (${facts})${formatUrls(urls)}`)}\n`;
  };
  if (!quiet && !dryRun) context.terminal?.endWith(toLastLine);
  return (begun) => {
    release = begun;
  };
}

/** No comma follows a URL, because a terminal would make it a part of the link. */
function formatUrls(urls: readonly string[]): string {
  const more = urls.length > urlsMax ? ` and ${urls.length - urlsMax} more` : "";
  return urls.length === 0 ? "" : `: ${urls.slice(0, urlsMax).join(" ")}${more}`;
}

async function loadResult(context: CommandContext, stack: string): Promise<Result> {
  const { client } = context;
  const [present, history] = await Promise.all([
    loadPresent(context, stack),
    loadStackHistory(client, stack),
  ]);
  const hasRoutes = ofStack(present.services, stack).some(({ spec }) => routesOf(spec).length > 0);
  const gateway = hasRoutes ? await client.call("GetGateway", {}).catch(skipFailure) : undefined;
  const routes = gateway?.serviceId ? gateway.routes : [];
  const latest = history.at(-1);
  // The history lacks this release if it could not be updated.
  const isCurrent =
    latest && (latest.outcome === "in progress" || isSameRelease(latest, specsOf(present, stack)));
  return {
    revision: isCurrent ? latest.number : undefined,
    isHeld: hasHeldService(present, stack),
    urls: listUrls(stack, { ...present, routes, place: context.findPlace() }),
  };
}
