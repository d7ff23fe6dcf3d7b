// The verdict of a deployment or a rollback: its outcome, revision, duration and URLs.

import type { Service } from "@swarmkit/proto/types";
import { routesOf } from "@swarmkit/spec/gateway";
import { nameSome } from "@swarmkit/spec/parse";
import { findHoldReason } from "@swarmkit/spec/releases";
import { CliError, type ErrorKind } from "../../base/errors.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import type { CommandContext, Judge } from "../../operations/command/context.ts";
import { loadWayBack } from "../../operations/service/load-way-back.ts";
import type { Action } from "../../view-model/actions.ts";
import { toStackRollback } from "../../view-model/advice/offers.ts";
import type { Verdict } from "../../view-model/steps.ts";
import { hasHeldService, isSameRelease, specsOf } from "../history/judge-revisions.ts";
import { loadPresent, nameOf, ofStack, type Present } from "../present.ts";
import { loadSnapshot } from "../snapshot.ts";
import { listUrls } from "./list-urls.ts";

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
  /** Whether it deploys a draft from the web UI. */
  readonly isEdited?: boolean;
}

interface Result {
  readonly revision?: number | undefined;
  /** The services whose canaries wait to be promoted. */
  readonly awaiting?: readonly Service[];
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

/** Makes the command end with a verdict, whatever its outcome. Call the result just before the first change. */
export function reportRelease(
  context: CommandContext,
  kind: keyof typeof wordings,
  { detach, dryRun, quiet }: ReportFlags,
): (release: Release) => void {
  const { done, nothing, noun } = wordings[kind];
  let release: Release | undefined;
  const judge: Judge = async (error) => {
    const failure = error instanceof CliError ? error.kind : error ? "failed" : undefined;
    const base = { kind: "verdict", durationMs: context.now() - context.nowMs } as const;
    if (release === undefined)
      return failure && failure !== "usage" ? { ...base, tone: "error", text: nothing } : undefined;
    const { stack, only, isUnchanged } = release;
    // Without the result, a success could be a held update, and so it gets no verdict.
    const loading =
      !failure || knownEnds.includes(failure) ? loadResult(context, release) : undefined;
    const {
      awaiting = [],
      isHeld,
      revision,
      urls = [],
    } = (await (failure ? loading?.catch(skipFailure) : loading)) ?? {};
    const name = only ? nameSome(only) : stack;
    const subject = `${noun} of ${name}`;
    const describe = (): readonly [Verdict["tone"], string] => {
      if (failure === "interrupted") return ["warning", `${subject} was interrupted`];
      if (failure === "timeout") return ["error", `${subject} timed out`];
      if (failure !== undefined) return ["error", `${subject} failed`];
      if (detach && !isUnchanged) return ["warning", `${subject} continues in the background`];
      if (isHeld) return ["warning", `${subject} is held`];
      if (!isUnchanged) return ["ok", `${done} ${name}`];
      if (release?.isEdited) return ["ok", `Your draft has changed no service of stack ${name}`];
      if (only && only.length > 1) return ["ok", `Services ${name} are up to date`];
      return ["ok", `${only ? "Service" : "Stack"} ${name} is up to date`];
    };
    const [tone, text] = describe();
    const choices = failure ? {} : await offerChoices(context, awaiting, stack, only === undefined);
    return { ...base, tone, text, revision, links: failure ? [] : urls, ...choices };
  };
  if (!quiet && !dryRun) context.conclude?.(judge);
  return (begun) => {
    release = begun;
  };
}

/** The ways forward and back for services whose canaries wait. `isWhole` is false if the stack may have others. */
export async function offerChoices(
  context: CommandContext,
  [service, another]: readonly Service[],
  stack?: string,
  isWhole = false,
): Promise<Pick<Verdict, "back" | "next">> {
  if (service === undefined || (another && !isWhole)) return {};
  const serviceId = service.id;
  const action: Action =
    another && stack ? { kind: "promote-stack", name: stack } : { kind: "promote", serviceId };
  const next = { label: "Promote", action };
  const { action: way } = await loadWayBack(context, { service, stack });
  if (way?.kind === "rollback-stack") return { next, back: toStackRollback(way) };
  return { next, ...(way && !another && { back: { kind: "rollback", serviceId } }) };
}

async function loadResult(context: CommandContext, { only, stack }: Release): Promise<Result> {
  const { history, present } = await loadSnapshot(context, stack);
  const isMeant = (service: Service): boolean => only?.includes(nameOf(service)) ?? true;
  const services = ofStack(present.services, stack).filter(isMeant);
  const latest = history.at(-1);
  // The history lacks this release if it could not be updated.
  const isCurrent =
    latest && (latest.outcome === "in progress" || isSameRelease(latest, specsOf(present, stack)));
  return {
    revision: isCurrent ? latest.number : undefined,
    isHeld: hasHeldService({ ...present, services }, stack),
    awaiting: services.filter((it) => findHoldReason(it) === "promotion"),
    urls: await findUrls(context, services, present),
  };
}

/** Returns nothing if the managers cannot say, because the addresses only add to a verdict. */
export async function loadUrls(
  context: CommandContext,
  service: Service,
): Promise<readonly string[]> {
  if (routesOf(service.spec).length === 0 && !service.spec.endpoint?.ports.length) return [];
  const loaded = await Promise.all([
    loadPresent(context),
    context.client.call("ListTasks", { filters: { serviceIds: [service.id] } }),
  ]).catch(skipFailure);
  if (loaded === undefined) return [];
  const [present, { tasks }] = loaded;
  const own = present.services.filter(({ id }) => id === service.id);
  return await findUrls(context, own, { ...present, tasks });
}

async function findUrls(
  { client, findPlace }: CommandContext,
  services: readonly Service[],
  present: Present,
): Promise<readonly string[]> {
  const hasRoutes = services.some(({ spec }) => routesOf(spec).length > 0);
  const gateway = hasRoutes ? await client.call("GetGateway", {}).catch(skipFailure) : undefined;
  const routes = gateway?.serviceId ? gateway.routes : [];
  return listUrls(services, { ...present, routes, place: findPlace() });
}
