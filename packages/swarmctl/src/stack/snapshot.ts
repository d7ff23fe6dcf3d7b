// Everything that one round of planning reads, in one request. A snapshot is a value that its steps receive: nothing is
// cached behind the client, so a step that waits or writes has to take a new one, and no other read can be stale.

import { type ResourceFilter, selectResources } from "@swarmkit/proto/records";
import type { GetProjectResponse } from "@swarmkit/proto/types";
import { claimRecords, deploymentRecords } from "@swarmkit/spec/records";
import { stackRecords } from "@swarmkit/spec/releases";
import { findResources, type SwarmState, toSwarmState } from "@swarmkit/spec/swarm-state";
import { ignoring } from "../client/rpc-error.ts";
import type { CommandContext } from "../operations/command/context.ts";
import { loadStackHistory, type StackRevision, toStackHistory } from "./history/stack-history.ts";
import { loadPresent, type Present } from "./present.ts";
import { findStoredProject } from "./stored/variables.ts";

export interface StackSnapshot {
  readonly stack: string;
  readonly present: Present;
  readonly history: readonly StackRevision[];
  readonly project: GetProjectResponse;
  /** Has the stack's lease, and the records that the caller has asked for. It is no older than the other parts. */
  readonly records: SwarmState;
}

export async function loadSnapshot(
  context: CommandContext,
  stack: string,
  more: readonly ResourceFilter[] = [],
): Promise<StackSnapshot> {
  const filters = [{ names: [deploymentRecords.namePrefix + stack] }, ...more];
  const recordFilters = [
    ...filters,
    { namePrefixes: [`${stackRecords.namePrefix}${stack}/`] },
    { namePrefixes: [claimRecords.namePrefix], labels: claimRecords.toLabels({ isManual: true }) },
  ];
  const state = await context.client
    .call("GetStackState", { stack, recordFilters })
    .catch(ignoring("UNIMPLEMENTED", "RESOURCE_EXHAUSTED"));
  if (state === undefined) return await loadParts(context, stack, filters);
  const { clusters, configs, networks, nodes, secrets, services, tasks, volumes } = state;
  const records = toSwarmState({ resource: state.resources });
  const claims = findResources(records, claimRecords).map(claimRecords.read);
  return {
    stack,
    present: {
      clusterId: clusters[0]?.id ?? "",
      cluster: clusters[0]?.spec,
      nodes,
      services,
      tasks,
      networks,
      secrets,
      configs,
      volumes,
      manualIds: new Set(claims.filter((it) => it.isManual).map((it) => it.objectId)),
    },
    history: toStackHistory(findResources(records, stackRecords, `${stack}/`)),
    // The refusal of another stack's project belongs in the audit log.
    project: state.project ?? (await findStoredProject(context.client, stack)),
    records,
  };
}

/** For Docker's managers and earlier releases. */
async function loadParts(
  context: CommandContext,
  stack: string,
  recordFilters: readonly ResourceFilter[],
): Promise<StackSnapshot> {
  const { client } = context;
  const [present, history, project] = await Promise.all([
    loadPresent(context, stack),
    loadStackHistory(client, stack),
    findStoredProject(client, stack),
  ]);
  const lists = await Promise.all(
    recordFilters.map((filters) =>
      selectResources(client, filters).catch(ignoring("UNIMPLEMENTED")),
    ),
  );
  const found = lists.flatMap((list) => list ?? []);
  const resource = [...new Map(found.map((it) => [it.id, it])).values()];
  return { stack, present, history, project, records: toSwarmState({ resource }) };
}
