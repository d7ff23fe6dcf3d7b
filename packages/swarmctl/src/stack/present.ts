// The current state of the swarm, as needed for planning stacks.

import { listRecords } from "@swarmkit/proto/records";
import type {
  ClusterSpec,
  Config,
  Network,
  Node,
  Secret,
  Service,
  Task,
  Volume,
} from "@swarmkit/proto/types";
import { claimRecords } from "@swarmkit/spec/records";
import { stackOf } from "@swarmkit/spec/stack";
import { ignoring } from "../client/rpc-error.ts";
import type { CommandContext } from "../operations/command/context.ts";

export interface Present {
  /** Keys the digests that identify secret data without revealing it. */
  readonly clusterId: string;
  readonly cluster?: ClusterSpec | undefined;
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  /** Only the tasks of the requested stack. */
  readonly tasks: readonly Task[];
  readonly networks: readonly Network[];
  readonly secrets: readonly Secret[];
  readonly configs: readonly Config[];
  readonly volumes: readonly Volume[];
  /** The networks, secrets and configs that were created by hand or are lent. */
  readonly manualIds?: ReadonlySet<string>;
}

/** Without a stack, no tasks are listed. */
export async function loadPresent(context: CommandContext, stack?: string): Promise<Present> {
  const { client } = context;
  const [{ clusters }, { nodes }, { services }, { networks }, { secrets }, { configs }, volumes] =
    await Promise.all([
      client.call("ListClusters", {}),
      client.call("ListNodes", {}),
      client.call("ListServices", {}),
      client.call("ListNetworks", {}),
      client.call("ListSecrets", {}),
      client.call("ListConfigs", {}),
      listVolumes(context),
    ]);
  const clusterId = clusters[0]?.id ?? "";
  const serviceIds = stack === undefined ? [] : ofStack(services, stack).map(({ id }) => id);
  const [{ tasks }, manualIds] = await Promise.all([
    serviceIds.length === 0 ? { tasks: [] } : client.call("ListTasks", { filters: { serviceIds } }),
    loadManualIds(context),
  ]);
  return {
    clusterId,
    cluster: clusters[0]?.spec,
    nodes,
    services,
    tasks,
    networks,
    secrets,
    configs,
    volumes,
    manualIds,
  };
}

/** Call this after listing the objects, so that none lacks its record. */
export async function loadManualIds({ client }: CommandContext): Promise<ReadonlySet<string>> {
  const filter = { keyPrefix: "", fields: { isManual: true } };
  const manual = await listRecords(client, claimRecords, filter).catch(ignoring("UNIMPLEMENTED"));
  return new Set(manual?.map(({ record }) => record.objectId));
}

/** Docker managers before version 23 do not support cluster volumes. */
async function listVolumes({ client }: CommandContext): Promise<readonly Volume[]> {
  return (await client.call("ListVolumes", {}).catch(ignoring("UNIMPLEMENTED")))?.volumes ?? [];
}

/** Any object with a name and labels. */
export interface Described {
  readonly spec: {
    readonly annotations: {
      readonly name: string;
      readonly labels: Readonly<Record<string, string>>;
    };
  };
}

export function nameOf({ spec }: Described): string {
  return spec.annotations.name;
}

export function ofStack<T extends Described>(objects: readonly T[], stack: string): readonly T[] {
  return objects.filter((object) => stackOf(object) === stack);
}

/** Indexes objects by name. Names are unique within a kind. */
export function byName<T extends Described>(objects: readonly T[]): ReadonlyMap<string, T> {
  return new Map(objects.map((object) => [nameOf(object), object]));
}

/** Differs if one of the stack's objects was created or removed, or a service's spec has changed. */
export function listVersions(present: Present, stack: string): string {
  const { services, networks, secrets, configs, volumes } = present;
  return [
    ...ofStack(services, stack).map(({ id, specVersion }) => `${id}@${specVersion?.index}`),
    ...ofStack([...networks, ...secrets, ...configs, ...volumes], stack).map(({ id }) => id),
  ].join(" ");
}
