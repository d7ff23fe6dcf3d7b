// A replica waits while its restored spec is older than its data. A restart would end that wait, so any change that does
// not catch up with the data needs consent.

import { findHostOf, listLaterData, toSpecKey } from "../../local-data/later-data.ts";
import {
  findLatestImage,
  isStale,
  type LaterImageRecord,
  laterImageKey,
  laterImageRecords,
  listInheritedImages,
  toImageKey,
} from "../../local-data/later-images.ts";
import { protectsData } from "../../local-data/protection.ts";
import { formatShellLine } from "../../parse/index.ts";
import { listRecords, type SwarmState } from "../../swarm-state.ts";
import type { Objection, Proposal, ProposedService } from "../proposal.ts";
import { type DataChange, nameRisk } from "../risks.ts";
import { mountsAt } from "./mounted-data.ts";

/** The service may also have been removed since the restore. */
export function findLaterData(
  { after, before, name }: ProposedService,
  state: SwarmState,
): readonly DataChange[] {
  const key = before && toSpecKey(before, after.task);
  if (before !== undefined && key === toSpecKey(before)) return [];
  return listLaterData(state, name)
    .filter((it) => key === undefined || !isStale(it, key))
    .filter((it) => !mountsAt(after, it.slot, it.name) && findHostOf(state, it.name))
    .map((it) => ({
      kind: "drop",
      code: "dropped-volume",
      place: it.name,
      reason: `service ${name} will not see the data that it had in ${it.name} before ${before ? "the swarm was restored" : "its removal"}`,
      remedy: `to keep it, mount ${it.name} as before`,
      isOnlyRisk: true,
    }));
}

/** Images have no order, so every image but the last one of the slot or its service counts as an earlier one. */
export function findLaterImages(
  change: ProposedService,
  { state }: Proposal,
): readonly Objection[] {
  const { after, before, name } = change;
  const unaccepted = listEndedWaits(change, state).flatMap(([key, record]) => {
    const latest = findLatestImage(state, key, record);
    const isCaughtUp = [record.image, latest].some((it) => it === after.task.container?.image);
    return isCaughtUp ? [] : [[record.name, { image: record.image, latest }] as const];
  });
  return [...new Map(unaccepted)].map(([data, { image, latest }]) => ({
    reason: `service ${name} would start an image that may be unable to read ${data}, on which ${image} had run before the swarm was restored`,
    remedy: before
      ? `to return to its last image, run '${formatShellLine(["swarmctl", "service", "update", "--image", latest, name])}'`
      : `deploy your current files, or create the service with image ${latest}`,
    risk: nameRisk("downgrade", name, data),
  }));
}

function listEndedWaits(
  { after, before }: ProposedService,
  state: SwarmState,
): readonly (readonly [key: string, record: LaterImageRecord])[] {
  if (before !== undefined && toImageKey(after.task) === toImageKey(before.spec.task)) return [];
  if (!protectsData(state, before?.spec ?? after)) return [];
  if (before === undefined)
    return listInheritedImages(state, after).filter(([, it]) => findHostOf(state, it.name));
  return [...listRecords(state, laterImageRecords, laterImageKey(before.id))].filter(
    ([, it]) => it.staleSpec !== "" && !isStale(it, toImageKey(after.task)),
  );
}
