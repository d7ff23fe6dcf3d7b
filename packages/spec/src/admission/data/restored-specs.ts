// A replica waits while its restored spec is older than its data. A restart would end that wait, so any change that does
// not catch up with the data needs consent.

import { findHostOf, listLaterData, toSpecKey } from "../../local-data/later-data.ts";
import {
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
  const endsWait = (staleSpec: string): boolean =>
    before === undefined ||
    (staleSpec === toSpecKey(before) && staleSpec !== toSpecKey({ ...before, spec: after }));
  return listLaterData(state, name)
    .filter((it) => endsWait(it.staleSpec))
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

/** Images have no order, so every image but the one that has last run counts as an earlier one. */
export function findLaterImages(
  change: ProposedService,
  { state }: Proposal,
): readonly Objection[] {
  const { after, before, name } = change;
  const held = listEndedWaits(change, state);
  // An unfinished update leaves replicas on two images.
  if (held.some(({ image }) => image === after.task.container?.image)) return [];
  return [...new Map(held.map((it) => [it.name, it.image]))].map(([data, image]) => ({
    reason: `service ${name} would start an image that may be unable to read ${data}, on which ${image} had run before the swarm was restored`,
    remedy: before
      ? `to return to that image, run '${formatShellLine(["swarmctl", "service", "update", "--image", image, name])}'`
      : "deploy your current files, or create the service with that image",
    risk: nameRisk("downgrade", name, data),
  }));
}

function listEndedWaits(
  { after, before }: ProposedService,
  state: SwarmState,
): readonly LaterImageRecord[] {
  if (before !== undefined && toImageKey(after.task) === toImageKey(before.spec.task)) return [];
  if (!protectsData(state, before?.spec ?? after)) return [];
  if (before === undefined)
    return listInheritedImages(state, after).flatMap(([, it]) =>
      findHostOf(state, it.name) ? it : [],
    );
  return [...listRecords(state, laterImageRecords, laterImageKey(before.id)).values()].filter(
    ({ staleSpec }) => staleSpec === toImageKey(before.spec.task),
  );
}
