// The order in which the members of a cluster start after a restore.

import { isRestoreActive, isRestoreWatched, restoreRecords } from "@swarmkit/spec/backups";
import { findMemberServices, listMembers, type Member } from "@swarmkit/spec/clusters";
import { listRecords } from "../records/records.ts";
import type { ReadView } from "../store/types.ts";

/**
 * Returns the restored members of clusters, each with a peer whose restore is still to come. Started beside that peer's
 * present data, the member would copy it, and the cluster would end up with none of the restored data.
 */
export function listAwaitedPeers(view: ReadView): ReadonlyMap<string, string> {
  const restores = [...listRecords(view, restoreRecords).values()];
  const activeIds = new Set(restores.filter(isRestoreActive).map(({ serviceId }) => serviceId));
  return new Map(
    restores.filter(isRestoreWatched).flatMap(({ serviceId }) => {
      const { spec } = view.get("service", serviceId) ?? {};
      const peer = spec && findMemberServices(view, spec).find(({ id }) => activeIds.has(id));
      return peer ? [[serviceId, peer.spec.annotations.name] as const] : [];
    }),
  );
}

export interface HeadStart {
  /** The service's slots that wait. */
  readonly lateSlots: readonly number[];
  /** The smallest majority with the newest data. */
  readonly first: readonly Member[];
}

/**
 * Returns the restored services whose members must let others start first, by ID. Members are backed up one after another.
 * A majority of the older ones could elect a leader that lacks writes which a newer one knows to be committed, and that
 * member would never rejoin. The newest majority has every write that any member knows to be committed.
 */
export function listHeadStarts(view: ReadView): ReadonlyMap<string, HeadStart> {
  const restores = [...listRecords(view, restoreRecords).values()];
  const savedAt = new Map(restores.map((it) => [it.serviceId, it.savedAt]));
  const timeOf = ({ service }: Member): number => savedAt.get(service.id) ?? 0;
  const undecided = restores.filter((it) => isRestoreWatched(it) && !it.startsAll);
  return new Map(
    undecided.flatMap(({ serviceId }) => {
      const members = listMembers(view, view.get("service", serviceId));
      if (members.some((it) => timeOf(it) === 0)) return [];
      // A backup saves its slots in ascending order, which the stable sort keeps.
      const oldestFirst = members.toSorted((left, right) => timeOf(left) - timeOf(right));
      const late = oldestFirst.slice(0, Math.floor((members.length - 1) / 2));
      const lateSlots = late.filter((it) => it.service.id === serviceId).map(({ slot }) => slot);
      const first = oldestFirst.slice(late.length);
      return lateSlots.length > 0 ? [[serviceId, { lateSlots, first }] as const] : [];
    }),
  );
}
