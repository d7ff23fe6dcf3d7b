import type { Node, Service, Object as StoreObject } from "@swarmkit/proto/types";

/** Lists what an update changed in a service or node, as the attributes of a Docker event. */
export function findChanges(
  object: StoreObject | undefined,
  old: StoreObject | undefined,
): Readonly<Record<string, string>> {
  const [before, after] = [old, object].map(describe);
  const changes = Object.entries(after ?? {}).flatMap(([name, value]) => {
    const earlier = before?.[name];
    if (before === undefined || earlier === value) return [];
    return [
      ...(earlier ? [[`${name}.old`, earlier]] : []),
      ...(value ? [[`${name}.new`, value]] : []),
    ];
  });
  return Object.fromEntries(changes);
}

function describe(object: StoreObject | undefined): Readonly<Record<string, string>> | undefined {
  if (object?.service !== undefined) return describeService(object.service);
  return object?.node === undefined ? undefined : describeNode(object.node);
}

function describeService({ spec, updateStatus }: Service): Readonly<Record<string, string>> {
  const { replicated, task } = spec;
  return {
    image: task.container?.image ?? "",
    replicas: replicated === undefined ? "" : String(replicated.replicas),
    updatestate: updateStatus?.state.toLowerCase() ?? "",
  };
}

function describeNode({
  managerStatus,
  role,
  spec,
  status,
}: Node): Readonly<Record<string, string>> {
  return {
    availability: spec.availability.toLowerCase(),
    role: role.toLowerCase(),
    state: status.state.toLowerCase(),
    leader: managerStatus === undefined ? "" : String(managerStatus.leader),
    reachability: managerStatus?.reachability.toLowerCase() ?? "",
  };
}
