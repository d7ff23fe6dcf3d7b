// A stack's history is written by clients, and an administrator may roll back to any revision in it. A deployer's
// revision must therefore pass the allow list too.
import type { Any, ServiceSpec, StackSnapshot } from "@swarmkit/proto/types";
import {
  decodeSnapshot,
  encodeSnapshot,
  snapshotType,
  withoutCredentials,
} from "@swarmkit/spec/releases";
import { placeholderId, stackOf } from "@swarmkit/spec/stack";
import { isEqual } from "../lib/equal.ts";
import { confine } from "./confinement.ts";
import { toViewersSpec } from "./hide-commands.ts";
import type { Problems, RequestScope } from "./scope.ts";
import { checkServiceAccess, networkRule } from "./service-rules.ts";

export function checkSnapshot(
  stack: string,
  payload: Any | undefined,
  old: Any | undefined,
  scope: RequestScope,
): Problems {
  if (payload === undefined) return [];
  const snapshot = readSnapshot(payload, scope);
  if (snapshot === undefined) return ["the stack's revision is malformed"];
  const before = readSnapshot(old, scope);
  const place = {
    user: scope.user,
    view: scope.view,
    stack,
    path: "the networks of the stack's revision",
  };
  // A rollback looks a network up by this name. The specs' own check covers a network that has its own name.
  const renamed = Object.entries(snapshot.networkNames).filter(
    ([id, name]) =>
      name !== before?.networkNames[id] &&
      name !== scope.view.get("network", id)?.spec.annotations.name,
  );
  return [
    ...renamed.flatMap(([, name]) => networkRule(placeholderId("network", name), place)),
    ...snapshot.services
      .filter((spec) => !isKnown(spec, before, scope))
      .flatMap((spec) =>
        stackOf({ spec }) === stack
          ? checkServiceAccess(spec, scope)
          : [`service ${spec.annotations.name} is not in stack ${stack}`],
      ),
  ];
}

export function confineSnapshot(
  payload: Any | undefined,
  old: Any | undefined,
  scope: RequestScope,
): Any | undefined {
  const snapshot = readSnapshot(payload, scope);
  if (snapshot === undefined) return payload;
  const before = readSnapshot(old, scope);
  const services = snapshot.services.map((spec) =>
    isKnown(spec, before, scope) ? spec : confine(spec),
  );
  return writeSnapshot({ ...snapshot, services }, scope);
}

export function hideInSnapshot(payload: Any | undefined, scope: RequestScope): Any | undefined {
  const snapshot = readSnapshot(payload, scope);
  return (
    snapshot &&
    writeSnapshot({ ...snapshot, services: snapshot.services.map(toViewersSpec) }, scope)
  );
}

/** A revision also records the services that an administrator has deployed. */
function isKnown(
  spec: ServiceSpec,
  before: StackSnapshot | undefined,
  { user, view }: RequestScope,
): boolean {
  const [service] = view.find("service", { by: "name", name: spec.annotations.name });
  const isOwn = service !== undefined && user.stacks.includes(stackOf(service) ?? "");
  const known = [...(isOwn ? [withoutCredentials(service.spec)] : []), ...(before?.services ?? [])];
  return known.some((other) => isEqual(other, spec));
}

function readSnapshot(payload: Any | undefined, { gzip }: RequestScope): StackSnapshot | undefined {
  const data = payload?.typeUrl === snapshotType ? gzip.decompress(payload.value) : undefined;
  return data && decodeSnapshot(data);
}

function writeSnapshot(snapshot: StackSnapshot, { gzip }: RequestScope): Any {
  return { typeUrl: snapshotType, value: gzip.compress(encodeSnapshot(snapshot)) };
}
