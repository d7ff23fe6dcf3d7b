// A recovery leaves the copies that have survived the loss of their swarm as they are, if the user has chosen to keep them.

import {
  parseCopyKey,
  type RestoreRecord,
  type RestoreStep,
  toCopyKey,
} from "@swarmkit/spec/backups";
import type { Data } from "@swarmkit/spec/data-model";
import type { HostName } from "@swarmkit/spec/directories";
import { nameSome } from "@swarmkit/spec/parse";
import type { Refusal } from "../../lib/outcome.ts";
import { obstacle } from "../backup-plan.ts";
import { toStep } from "./restore-steps.ts";
import type { Load, RestoreRequest } from "./restore-types.ts";

export function isSurvivor(
  { survivors }: RestoreRecord,
  { name }: Pick<Data, "name">,
  { nodeId }: Pick<HostName, "nodeId">,
): boolean {
  return survivors.includes(toCopyKey(name, nodeId));
}

/** A recovered service without a backup starts only if all of its data has survived. */
export function checkUnsaved({ heldVolumes, survivors }: RestoreRecord): Refusal | undefined {
  const lost = heldVolumes.filter(
    (name) => !survivors.some((it) => parseCopyKey(it).name === name),
  );
  if (lost.length === 0) return undefined;
  return obstacle(
    `the service has no backup, and a recovery starts it only with --keep-data, if ${nameSome(lost)} has survived`,
  );
}

/** Returns a step for each copy that stays, so that its users can be recorded. */
export function listSurviving(
  { view, service, restore }: RestoreRequest,
  loads: readonly Load[],
): readonly RestoreStep[] {
  const unstaged = { staging: "", bytes: undefined, isUnfilled: false };
  const key = service.spec.annotations.name;
  return loads.flatMap((load) =>
    load.fills
      .filter((fill) => isSurvivor(restore, fill, load))
      .map((fill) => toStep(view, key, load, { ...fill, ...unstaged }, undefined)),
  );
}

/** A dump needs a staging volume for each of its replica's copies, or it would be loaded into the one that stays. */
export function omitSurvivors(restore: RestoreRecord, loads: readonly Load[]): readonly Load[] {
  return loads.flatMap((load) => {
    const fills = load.fills.filter((fill) => !isSurvivor(restore, fill, load));
    if (fills.length === load.fills.length) return load;
    if (fills.length === 0) return [];
    return load.dump === undefined ? { ...load, fills } : load;
  });
}

/** Refuses to load the backup of data that is to be kept, but only on a node that the service cannot use. */
export function checkSurvivors(
  restore: RestoreRecord,
  loads: readonly Load[],
): Refusal | undefined {
  const copies = loads.flatMap((load) => load.fills.map((fill) => ({ fill, load })));
  const used = copies.filter(({ fill, load }) => isSurvivor(restore, fill, load));
  const unused = copies.find(
    ({ fill: { name } }) =>
      restore.survivors.some((it) => parseCopyKey(it).name === name) &&
      !used.some(({ fill }) => fill.name === name),
  );
  if (unused === undefined) return undefined;
  return obstacle(
    `${unused.load.hostname} would get the data, but ${unused.fill.name} has survived on another node; let the service run there, or repeat the recovery without --keep-data`,
  );
}
