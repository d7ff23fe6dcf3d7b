// The Docker CLI's `stack deploy` and `stack rm` send the same requests as its commands for single objects. But each command
// has its own connection, and only those two list a stack's networks before they turn to its secrets and configs.
import type { Socket } from "node:net";
import { listRecords } from "@swarmkit/proto/records";
import { withIntent } from "@swarmkit/spec/admission";
import { claimRecords } from "@swarmkit/spec/records";
import { stackLabel } from "@swarmkit/spec/stack";
import { type Filters, readLabels } from "../../../core/docker-api/filters.ts";
import { isDockerCli } from "../../../core/docker-api/omitted-policies.ts";
import type { ApiCall } from "../http/route.ts";
import type { SwarmClient } from "./swarm-client.ts";

interface StackCommand {
  /** The existing secrets and configs that the stack's files define, as opposed to external ones. */
  readonly definedIds: Set<string>;
}

const commands = new WeakMap<Socket, StackCommand>();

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
