// The last line of a deployment or a rollback on a terminal: its outcome, revision, duration and URLs.

import type { Service } from "@swarmkit/proto/types";
import { routesOf } from "@swarmkit/spec/gateway";
import { nameSome } from "@swarmkit/spec/parse";
import { CliError, type ErrorKind } from "../../base/errors.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import { toPrintable } from "../../format/printable.ts";
import { formatElapsed } from "../../format/progress.ts";
import { marks } from "../../format/style.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { hasHeldService, isSameRelease, specsOf } from "../history/judge-revisions.ts";
import { loadStackHistory } from "../history/stack-history.ts";
import { loadPresent, nameOf, ofStack } from "../present.ts";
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
  /** The names of the services, if the others were left alone. */
  readonly only?: readonly string[] | undefined;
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
    const { stack, only, isUnchanged } = release;
    // Without the result, a success could be a held update, and so it gets no line.
    const loading =
      !failure || knownEnds.includes(failure) ? loadResult(context, release) : undefined;
    const {
      isHeld,
      revision,
      urls = [],
    } = (await (failure ? loading?.catch(skipFailure) : loading)) ?? {};
    const name = only ? nameSome(only) : stack;
    const subject = `${noun} of ${name}`;
    const describe = (): string => {
      if (failure === "interrupted") return `${marks.warning} ${subject} was interrupted`;
      if (failure === "timeout") return `${marks.bad} ${subject} timed out`;
      if (failure !== undefined) return `${marks.bad} ${subject} failed`;
      if (detach && !isUnchanged) return `${marks.warning} ${subject} continues in the background`;
      if (isHeld) return `${marks.warning} ${subject} is held`;
      if (!isUnchanged) return `${marks.good} ${done} ${name}`;
      if (only && only.length > 1) return `${marks.good} Services ${name} are up to date`;
      return `${marks.good} ${only ? "Service" : "Stack"} ${name} is up to date`;
    };
    const facts = revision === undefined ? elapsed : `revision ${revision}, ${elapsed}`;
    return `${toPrintable(`${describe()} (${facts})${formatUrls(failure ? [] : urls)}`)}\n`;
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

async function loadResult(context: CommandContext, { only, stack }: Release): Promise<Result> {
  const { client } = context;
  const [present, history] = await Promise.all([
    loadPresent(context, stack),
    loadStackHistory(client, stack),
  ]);
  const isMeant = (service: Service): boolean => only?.includes(nameOf(service)) ?? true;
  const services = ofStack(present.services, stack).filter(isMeant);
  const hasRoutes = services.some(({ spec }) => routesOf(spec).length > 0);
  const gateway = hasRoutes ? await client.call("GetGateway", {}).catch(skipFailure) : undefined;
  const routes = gateway?.serviceId ? gateway.routes : [];
  const latest = history.at(-1);
  // The history lacks this release if it could not be updated.
  const isCurrent =
    latest && (latest.outcome === "in progress" || isSameRelease(latest, specsOf(present, stack)));
  return {
    revision: isCurrent ? latest.number : undefined,
    isHeld: hasHeldService({ ...present, services }, stack),
    urls: listUrls(services, { ...present, routes, place: context.findPlace() }),
  };
}
