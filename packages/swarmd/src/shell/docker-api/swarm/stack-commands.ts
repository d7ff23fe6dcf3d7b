// The Docker CLI's `stack deploy` and `stack rm` send the same requests as its commands for single objects. But each command
// has its own connection, and only those two list a stack's networks before they turn to its secrets and configs.
import type { Socket } from "node:net";
import { listRecords } from "@swarmkit/proto/records";
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { isJob } from "@swarmkit/spec";
import { formatFinding, withIntent } from "@swarmkit/spec/admission";
import { listSharedWrites } from "@swarmkit/spec/local-data-operations";
import { claimRecords } from "@swarmkit/spec/records";
import { isCronJob, isUpdateHeld } from "@swarmkit/spec/releases";
import { stackLabel, stackOf } from "@swarmkit/spec/stack";
import { wireTexts } from "@swarmkit/spec/text";
import { type Filters, readLabels } from "../../../core/docker-api/filters.ts";
import { isDockerCli } from "../../../core/docker-api/omitted-policies.ts";
import { messageOf } from "../../base/message-of.ts";
import type { Restorable } from "../../manager/api/manager-api.ts";
import { ApiProblem, toProblem } from "../http/api-problem.ts";
import type { ApiCall, Route } from "../http/route.ts";
import { type DockerApiNode, openSwarm } from "./context.ts";
import type { SwarmClient } from "./swarm-client.ts";

interface ServiceWrite {
  readonly before?: ServiceSpec;
  readonly after: ServiceSpec;
}

interface StackCommand {
  /** The existing secrets and configs that the stack's files define, as opposed to external ones. */
  readonly definedIds: Set<string>;
  readonly writes: ServiceWrite[];
  /** The warnings about new services. The command ignores those, but prints the warnings of an update. */
  readonly unprinted: string[];
}

const commands = new WeakMap<Socket, StackCommand>();
/** `--prune` removes services before the command can be recognized, and before it sends any spec. */
const removals = new WeakMap<Socket, readonly Restorable[]>();

export function noteNetworkList({ request }: ApiCall, filters: Filters): void {
  if (isDockerCli(request.headers["user-agent"]) && readLabels(filters)[stackLabel])
    commands.set(request.socket, { definedIds: new Set(), writes: [], unprinted: [] });
}

export function findStackCommand({ request }: ApiCall): StackCommand | undefined {
  return commands.get(request.socket);
}

/** Tells the leader whether a deployment or a person creates the object. Other clients give no hint. */
export function withOrigin<Request extends object>(call: ApiCall, request: Request): Request {
  if (!isDockerCli(call.request.headers["user-agent"])) return request;
  return withIntent(request, { isReviewed: findStackCommand(call) !== undefined });
}

/** `docker stack rm` deletes whatever a list by the stack's label returns, so it must not see what no deployment has created. */
export async function omitManual<T extends { readonly id: string }>(
  call: ApiCall,
  swarm: SwarmClient,
  labels: Readonly<Record<string, string>> | undefined,
  objects: readonly T[],
): Promise<readonly T[]> {
  if (findStackCommand(call) === undefined || !labels?.[stackLabel]) return objects;
  const manual = await listRecords(swarm, claimRecords, {
    keyPrefix: "",
    fields: { isManual: true },
  });
  const ids = new Set(manual.map(({ record }) => record.objectId));
  return objects.filter(({ id }) => !ids.has(id));
}

export function noteRemoval({ request: { headers, socket } }: ApiCall, service: Restorable): void {
  if (isDockerCli(headers["user-agent"]))
    removals.set(socket, [...(removals.get(socket) ?? []), service]);
}

/** A deployment stops at its first failed write, whatever the kind of object. */
export function withPruneRecovery(node: DockerApiNode, route: Route): Route {
  const answer: Route["answer"] = async (call) => {
    // Each command begins with a ping, and a proxy may reuse the connection of an earlier one.
    if (route.path === "/_ping") removals.delete(call.request.socket);
    try {
      return await route.answer(call);
    } catch (error) {
      if (route.method !== "POST") throw error;
      return await failWithRemovals(node, call, error);
    }
  };
  return { ...route, answer };
}

async function failWithRemovals(
  node: DockerApiNode,
  call: ApiCall,
  error: unknown,
): Promise<never> {
  const removed = removals.get(call.request.socket) ?? [];
  const command = findStackCommand(call);
  if (removed[0] === undefined || command === undefined) throw error;
  removals.delete(call.request.socket);
  const { message, status } = toProblem(error);
  // A route's own checks fail before it sends anything.
  const isUnsent = error instanceof ApiProblem && status === 500;
  const isRefused =
    isUnsent || status < 500 || status === 501 || wireTexts.outOfSequence.parse(message);
  const names = removed.map(({ spec }) => spec.annotations.name).join(", ");
  const state = `The stack is only partly deployed: --prune has already stopped and removed ${names}, whose data is kept, apart from anonymous volumes without protection`;
  const lines = [message, state];
  for (const service of removed) {
    const obstacle = isRefused
      ? (findObstacle(service, command) ??
        (await recreate(openSwarm(node, call), service).catch(messageOf)))
      : "the failed request may still take effect";
    const result = obstacle ? `was not recreated: ${obstacle}` : "has been recreated";
    lines.push(`Service ${service.spec.annotations.name} ${result}`);
  }
  const remedy = `To complete the deployment from this directory, run 'swarmctl stack deploy -c FILE ${stackOf(removed[0])} --prune' with the same files`;
  throw new ApiProblem(status, [...lines, remedy].join("\n"), { cause: error });
}

function findObstacle(service: Restorable, { writes }: StackCommand): string | undefined {
  const { previousSpec, spec } = service;
  // The hold on its volumes belongs to its former ID.
  if (service.awaitsData)
    return `its restore had not finished; run 'swarmctl backup restore ${spec.annotations.name}'`;
  if (isJob(spec) && !isCronJob(spec)) return "it is a job, and would run again";
  if (isUpdateHeld(service) && !previousSpec) return "its first version had not been released";
  for (const { after, before } of writes) {
    // The CLI also updates the services that have always shared the data.
    const known = listSharedWrites(spec, before);
    for (const { areRivals, own } of listSharedWrites(spec, after))
      if (
        !known.some(
          (it) => it.own.mount.source === own.mount.source && (it.areRivals || !areRivals),
        )
      )
        return `service ${after.annotations.name} now writes to ${own.mount.source}`;
  }
  return undefined;
}

/** Returns the obstacle, if any. Unlike a creation, a restoration does not run the pre-deploy hook again. */
async function recreate(swarm: SwarmClient, { spec }: Service): Promise<string | undefined> {
  const restoreService = { spec, cause: "refused deployment" };
  try {
    const check = withIntent({ changes: [{ restoreService }] }, {});
    const { findings } = await swarm.call("CheckChanges", check);
    const empty = findings.find(({ code }) => code === "empty-start");
    if (empty) return formatFinding(empty);
    await swarm.call("RestoreService", restoreService);
  } catch (error) {
    if (toProblem(error).status !== 501) throw error;
    await swarm.call("CreateService", { spec });
  }
  return undefined;
}
