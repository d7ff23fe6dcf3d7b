// Each service's volumes and directories, with the old copies that can take their place.
import type { Service } from "@swarmkit/proto/types";
import { isExcluded, restoreRecords, toContainerPath } from "@swarmkit/spec/backups";
import { type DisplacedCopy, listDisplaced, listMountings } from "@swarmkit/spec/data-model";
import { unmountedKey, unmountedRecords } from "@swarmkit/spec/local-data-operations";
import { findRecord, findResources, type SwarmState } from "@swarmkit/spec/swarm-state";
import { ignoring } from "../../client/rpc-error.ts";
import { serviceName } from "../../format/names.ts";
import { listDataMounts } from "../../operations/backups/load-statuses.ts";
import { listPreviousCopies } from "../../operations/backups/previous-copies.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { nameData } from "../../operations/local-data/name-data.ts";
import {
  isSetAside,
  type LabeledCopy,
  withLabels,
} from "../../operations/local-data/old-copies.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import type { DataSummary, OldCopiesSummary } from "../../view-model/areas/inventory.ts";
import type { QueryResult } from "../../view-model/queries.ts";

/** Only an administrator may ask the nodes, whose labels say which operation has left a copy. */
export async function listData(
  context: CommandContext,
  serviceIds: readonly string[],
  asksNodes: boolean,
): Promise<QueryResult<"data">> {
  const { client } = context;
  const recorded = await readLocalData(client, listDisplaced).catch(ignoring("UNIMPLEMENTED"));
  if (recorded === undefined)
    return { rows: [], notes: ["the manager keeps no records of data, so upgrade it to see them"] };
  const copies = asksNodes ? await withLabels(context, recorded) : recorded;
  const rows = await readLocalData(client, (state) =>
    state
      .find("service", { by: "all" })
      .filter(({ id }) => serviceIds.includes(id))
      .map((service) =>
        summarize(state, service, copies, asksNodes ? findUndo(state, service, copies) : []),
      )
      .filter(({ mounts, oldCopies }) => mounts.length + oldCopies.length > 0),
  );
  return { rows, notes: [] };
}

function summarize(
  state: SwarmState,
  service: Service,
  copies: readonly LabeledCopy[],
  undo: readonly LabeledCopy[],
): DataSummary {
  const name = serviceName(service);
  const written = listMountings(state, service).filter(({ isWritable }) => isWritable);
  const isOwn = ({ copyOf }: DisplacedCopy): boolean =>
    written.some((it) => it.name === copyOf) ||
    copyOf.startsWith(`${name}:`) ||
    findResources(state, unmountedRecords, unmountedKey(copyOf)).some(
      (it) => unmountedRecords.read(it).service === name,
    );
  const groups = Map.groupBy(
    copies
      .filter((it) => isOwn(it) && !undo.includes(it))
      .sort((left, right) => right.atMs - left.atMs),
    toOperation,
  );
  const toSummary = (first: DisplacedCopy, all: readonly LabeledCopy[]): OldCopiesSummary => ({
    name: first.name,
    nodeId: first.nodeId,
    reason: first.reason,
    createdAt: first.atMs,
    originals: [...new Set(all.map(({ copyOf }) => nameData(state, service, copyOf)))].sort(),
    hosts: [...new Set(all.map((it) => it.hostname + (it.isSilent ? " (not responding)" : "")))],
  });
  return {
    name,
    mounts: listDataMounts(state, service).map(({ source, target }) => ({
      name: nameData(state, service, source) || "Anonymous volume",
      target: toContainerPath(target),
      isExcluded: isExcluded(service.spec, target),
    })),
    oldCopies: [undo, ...groups.values()].flatMap((all) => (all[0] ? toSummary(all[0], all) : [])),
  };
}

/** Returns the copies that undo the latest restore, which include data that it has left on a node that was down. */
function findUndo(
  state: SwarmState,
  { spec }: Service,
  copies: readonly LabeledCopy[],
): readonly LabeledCopy[] {
  const record = findRecord(state, restoreRecords, spec.annotations.name);
  const named = record?.reverts.length === 0 ? listPreviousCopies(state, record, copies) : [];
  const first = named.find(({ reason }) => reason === "restore") ?? named[0];
  return first ? [{ ...first, reason: "restore" }, ...named] : [];
}

/** A replica that continues on another node leaves all of its data in place, without a label. */
function toOperation(copy: DisplacedCopy): string {
  const { name, nodeId, operationId, reason } = copy;
  const isAlone = isSetAside(copy) || reason === "unmounted";
  return operationId ?? `${nodeId} ${isAlone ? name : reason}`;
}
