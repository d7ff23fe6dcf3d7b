// Pairs a replica's archives with the mounts that it has now, and names what has no counterpart.

import type { BackupFile } from "@swarmkit/proto/types";
import { nameMount, toContainerPath } from "@swarmkit/spec/backups";
import {
  type Binding,
  canKeepVolumes,
  isAnonymousSource,
  listMounted,
  protectsData,
  userOfSlot,
} from "@swarmkit/spec/data-model";
import { isWithin, toDistinctName } from "@swarmkit/spec/directories";
import { slotOfService } from "@swarmkit/spec/local-data";
import { nameSome } from "@swarmkit/spec/parse";
import { type Outcome, succeed } from "../../lib/outcome.ts";
import { obstacle } from "../backup-plan.ts";
import { isRequired } from "../completeness.ts";
import {
  describeObstacle,
  findRunningTask,
  listExpectedData,
  listOmissions,
  listReplaceable,
  listSavedData,
} from "../saved-data.ts";
import { acceptsGaps } from "./restore-requests.ts";
import type { RestoreRequest, Wanted } from "./restore-types.ts";

/** Beside a dump, no archive is required, and the mounts without one may be the dump's. */
export function matchArchives(
  request: RestoreRequest,
  slot: number,
  archives: readonly BackupFile[],
  hasDump: boolean,
): Outcome<readonly Wanted[]> {
  const { view, service, restore } = request;
  const matched = pairArchives(request, slot, archives, hasDump);
  const skipped = archives
    .filter((file) => !matched.some(({ archive }) => archive === file))
    .map(({ source }) => source);
  if (skipped.length === 0) return succeed(matched);
  const blocked =
    describeObstacle(view, service, (source) => skipped.includes(source)) ??
    describeUnknownVolume(
      request,
      slot,
      archives.filter(({ source }) => skipped.includes(source)),
    );
  const what = `the backup has volume ${nameSome(skipped)}, which the service does not write to`;
  if (matched.length === 0 && !hasDump)
    return obstacle(blocked ?? `${what}; mount it again, and repeat the restore`);
  if (blocked !== undefined && !acceptsGaps(restore))
    return obstacle(`${blocked}, or add --force to restore only the other data`);
  const expected = listExpectedData(view, service, slot);
  const paths = expected.flatMap(({ targets }) => targets.map(toContainerPath));
  const merged = archives.find((it) => skipped.includes(it.source) && paths.includes(it.target));
  if (merged !== undefined && !acceptsGaps(restore))
    return obstacle(
      `${merged.target} had separate data, but its mount now gets another part of the backup; give it a mount of its own again, or add --force`,
    );
  // The skipped volume may have been renamed, and its data would then not match the restored volumes.
  const lacking = expected.find(({ name }) => !matched.some((it) => it.name === name));
  if (lacking === undefined || hasDump || acceptsGaps(restore)) return succeed(matched);
  return obstacle(
    `${what}, and lacks ${lacking.name}; add --force to restore only the other volumes`,
  );
}

/** A service has the volumes of its image only once a node that keeps them has started its task. */
function describeUnknownVolume(
  { view, service }: RestoreRequest,
  slot: number,
  skipped: readonly BackupFile[],
): string | undefined {
  const node = view.get("node", findRunningTask(view, service, slot)?.nodeId ?? "");
  const mounted = userOfSlot(view, service, slot).spec.container?.mounts ?? [];
  const file = skipped.find(
    (it) =>
      isAnonymousSource(it.source) &&
      isRequired(view, service, it.target) &&
      !mounted.some(({ target }) => toContainerPath(target) === it.target),
  );
  if (file === undefined || (node && canKeepVolumes(node))) return undefined;
  return `the backup has ${nameMount(file)}, which the service's image may still declare; add ${file.target} to the service's volumes`;
}

/** An archive goes to the mount with its source, or else to the one that has taken its place. No mount gets two. */
function pairArchives(
  { view, service, restore }: RestoreRequest,
  slot: number,
  archives: readonly BackupFile[],
  hasDump: boolean,
): readonly Wanted[] {
  const mounts = listReplaceable(view, service, slot);
  const saved = listExpectedData(view, service, slot);
  const sources = archives.map(({ source }) => source);
  const findNamed = ({ source }: BackupFile): Binding | undefined =>
    mounts.find((it) =>
      [restore.volumePrefix + toDistinctName(source, sources), source].includes(it.source),
    );
  // What the backups leave out, such as a media library, has taken no place. A pod can have several mounts at one path.
  const findAtTarget = ({ target }: BackupFile): Binding | undefined => {
    const found = saved.filter((it) => it.targets.map(toContainerPath).includes(target));
    const isUnique = found.length === 1 && archives.filter((it) => it.target === target).length < 2;
    return isUnique ? found[0] : undefined;
  };
  // A mount at another path may have nothing to do with the archive, so protected data is not replaced on a guess.
  const findGuessed = (file: BackupFile): Binding | undefined =>
    hasDump || (file.target && protectsData(view, service.spec) && !restore.isForced)
      ? undefined
      : findRenamed(file, archives, saved);
  // A source that the service still mounts has not been renamed.
  const { container } = userOfSlot(view, service, slot).spec;
  const left = archives.filter(
    ({ source }) => !container?.mounts.some((it) => it.source === source),
  );
  const pairs = new Map<BackupFile, Wanted>();
  for (const find of [findNamed, findAtTarget, findGuessed])
    for (const archive of find === findNamed ? archives : left) {
      const mount = pairs.has(archive) ? undefined : find(archive);
      // Another mount's archive would overwrite a part of the directory around it.
      const isFilled = ({ name }: Wanted): boolean =>
        name === mount?.name || (find !== findNamed && isWithin(mount?.name ?? "", name));
      if (mount === undefined || [...pairs.values()].some(isFilled)) continue;
      pairs.set(archive, { kind: mount.kind, name: mount.name, source: mount.source, archive });
    }
  return archives.flatMap((archive) => pairs.get(archive) ?? []);
}

/** Pairs the only archive with the only mount: of all, of the volumes, or of the paths with the same last name. */
function findRenamed(
  archive: BackupFile,
  files: readonly BackupFile[],
  mounts: readonly Binding[],
): Binding | undefined {
  if (mounts.length === 1 && files.length === 1) return mounts[0];
  const endOf = (source: string): string | undefined => /\/[^/]*$/.exec(source)?.[0];
  const isAlike = ({ source }: { readonly source: string }): boolean =>
    endOf(source) === endOf(archive.source);
  const alike = mounts.filter(isAlike);
  return alike.length === 1 && files.filter(isAlike).length === 1 ? alike[0] : undefined;
}

function nameArchive(file: Pick<BackupFile, "source" | "target">): string {
  return isAnonymousSource(file.source) ? nameMount(file) : `volume ${file.source}`;
}

export function describeUnmatched(
  { view, service, restore }: RestoreRequest,
  slot: number,
  archives: readonly BackupFile[],
  matched: readonly Wanted[],
): readonly string[] {
  const isCopy = restore.volumePrefix !== "";
  const describeSkipped = ({ source, target }: BackupFile): string =>
    isCopy &&
    listMounted(slotOfService(service, slot)).some((it) => it.name === source && it.kind === "path")
      ? `${source} was skipped, so the copy reads the live one; a single file needs Docker Engine 26 on all nodes`
      : (describeObstacle(view, service, (it) => it === source) ??
        `${nameArchive({ source, target })} was skipped: the service does not write to it`);
  const lacking = [
    ...listSavedData(view, service, slot).map(({ name }) => name),
    ...listOmissions(view, service, slot).flatMap(({ source }) =>
      source === "" || archives.some((it) => it.source === source) ? [] : source,
    ),
  ].filter((name) => !matched.some((it) => it.source === name || isWithin(name, it.name)));
  return [
    ...archives
      .filter((file) => !matched.some(({ archive }) => archive === file))
      .map(describeSkipped),
    ...matched
      .filter(({ archive, source }) => archive && archive.source !== source && !isCopy)
      .map(
        ({ archive, name }) =>
          `volume ${name} was restored from the backup of ${archive && nameMount(archive)}, which the service no longer mounts`,
      ),
    ...lacking.map((name) => `volume ${name} is not in the backup`),
  ];
}
