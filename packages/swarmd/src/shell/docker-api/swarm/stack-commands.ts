// The Docker CLI's `stack deploy` and `stack rm` send the same requests as its commands for single objects. But each command
// has its own connection, and only those two list a stack's networks before they turn to its secrets and configs.
import type { Socket } from "node:net";
import { listRecords } from "@swarmkit/proto/records";
import type { Service } from "@swarmkit/proto/types";
import { withIntent } from "@swarmkit/spec/admission";
import { claimRecords } from "@swarmkit/spec/records";
import { stackLabel, stackOf } from "@swarmkit/spec/stack";
import { type Filters, readLabels } from "../../../core/docker-api/filters.ts";
import { isDockerCli } from "../../../core/docker-api/omitted-policies.ts";
import { ApiProblem, toProblem } from "../http/api-problem.ts";
import type { ApiCall } from "../http/route.ts";
import type { SwarmClient } from "./swarm-client.ts";

interface StackCommand {
  /** The existing secrets and configs that the stack's files define, as opposed to external ones. */
  readonly definedIds: Set<string>;
}

const commands = new WeakMap<Socket, StackCommand>();
/** `--prune` removes services before the command can be recognized, and before it sends any spec. */
const removals = new WeakMap<Socket, readonly Service[]>();

export function noteNetworkList({ request }: ApiCall, filters: Filters): void {
  if (isDockerCli(request.headers["user-agent"]) && readLabels(filters)[stackLabel])
    commands.set(request.socket, { definedIds: new Set() });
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

export function noteRemoval({ request: { headers, socket } }: ApiCall, service: Service): void {
  if (isDockerCli(headers["user-agent"]))
    removals.set(socket, [...(removals.get(socket) ?? []), service]);
}

/** The removals are not undone, because a successor that has already started would become a second writer. */
export function failWithRemovals(call: ApiCall, error: unknown): never {
  const removed = removals.get(call.request.socket) ?? [];
  if (removed[0] === undefined || findStackCommand(call) === undefined) throw error;
  const { message, status } = toProblem(error);
  const names = removed.map(({ spec }) => spec.annotations.name).join(", ");
  const state = `The stack is only partly deployed: --prune has already stopped and removed ${names}, whose named volumes and bind mounts are kept, unlike any anonymous volumes`;
  const remedy = `To complete it from this directory, run 'swarmctl stack deploy -c FILE ${stackOf(removed[0])}' with the same files`;
  throw new ApiProblem(status, `${message}\n${state}. ${remedy}`, { cause: error });
}
