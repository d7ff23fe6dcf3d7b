// Builds the records with which the managers ask a node to change a copy's marker.
import {
  blankMarker,
  type CopyMarker,
  type CopyPresence,
  type CopyRecord,
  isUnusedCopy,
} from "../records/volume-copies.ts";
import { type CurrentCopy, originOf } from "./read-model/current-copies.ts";

/** Data that drops off the list was marked as discarded long ago, unless its node has been away ever since. */
const replacedIdsMax = 32;

export type CopyPlace = Pick<CopyRecord, "name" | "nodeId" | "hostname">;

/** Changes with everything that decides which copy is current. */
export function versionOf({ dataId, generation, state }: CopyMarker): string {
  return `${dataId}/${generation}/${state}`;
}

/** `copies` are the volume's records. The node accepts the marker only in place of the one that they show. */
export function planCopyRecord(
  copies: readonly CopyRecord[],
  { name, nodeId, hostname }: CopyPlace,
  presence: CopyPresence,
  marker: Partial<CopyMarker>,
): CopyRecord {
  const old = copies.find((copy) => copy.nodeId === nodeId);
  const basedOn = old?.presence === "reported" ? versionOf(old) : (old?.basedOn ?? "");
  const fresh = { ...blankMarker, generation: 1, state: "current" } as const;
  // Every known field is replaced. `old` contributes those of later releases.
  return { ...old, ...fresh, ...marker, name, nodeId, hostname, presence, basedOn };
}

interface Choice {
  readonly place: CopyPlace;
  /** The node's copy, if it is among the current or diverged ones. */
  readonly kept: CurrentCopy | undefined;
  readonly givenUp: readonly CurrentCopy[];
  /** Used if the node's copy is superseded or does not exist. An ID that was given up is never chosen again. */
  readonly freshId: string;
}

/** Returns the record that makes whatever a node has, or an empty volume, the current copy. */
export function chooseCopy(copies: readonly CopyRecord[], choice: Choice): CopyRecord {
  const { place, kept, givenUp, freshId } = choice;
  const others = givenUp.map(({ record }) => record);
  const known = [...(kept ? [kept.record] : []), ...others];
  const inherited = known.flatMap(({ replaces }) => replaces.split(","));
  // The choice has an origin of its own, beside which an unused copy of the former one would count as separate data.
  const origins = new Set(known.map(originOf));
  const unused = copies.filter((it) => isUnusedCopy(it) && origins.has(originOf(it)));
  const ids = new Set([...[...others, ...unused].map(({ dataId }) => dataId), ...inherited]);
  const dataId = kept?.record.dataId ?? freshId;
  const replaced = [...ids].filter((id) => id !== "" && id !== dataId);
  const [predecessor] = others;
  return planCopyRecord(copies, place, "chosen", {
    ...(kept?.record ?? { isPerNode: predecessor?.isPerNode ?? false }),
    dataId,
    generation: (kept?.record.generation ?? 0) + 1,
    state: "current",
    replaces: replaced.slice(0, replacedIdsMax).join(","),
    divergedFrom: "",
    divergence: 0,
  });
}
