// Says what the swarm knows about a host path that a restore or a revert is about to fill. The shell asks the nodes for the rest.

import { meetsConstraints } from "@swarmkit/spec";
import { adviseAcceptance, nameRisk } from "@swarmkit/spec/admission";
import { type RestoreRecord, toContainerPath } from "@swarmkit/spec/backups";
import {
  findDirectory,
  findDirectoryNode,
  findNodeOf,
  listDirectories,
  listMountings,
  protectsData,
  roleOf,
} from "@swarmkit/spec/data-model";
import { type HostName, isOnShare, isSameDirectory, isWithin } from "@swarmkit/spec/directories";
import { inForce } from "@swarmkit/spec/in-force";
import { slotOfService, type VolumeInspection } from "@swarmkit/spec/local-data";
import { formatShellLine } from "@swarmkit/spec/parse";
import { formatRestoreCommand } from "@swarmkit/spec/text";
import { type Outcome, succeed } from "../../lib/outcome.ts";
import type { ReadView } from "../../store/types.ts";
import { obstacle } from "../backup-plan.ts";
import { findLineage } from "../lineage.ts";
import type { Review } from "../project-directory.ts";
import { reviewCluster } from "./cluster-restore.ts";
import { acceptsGaps } from "./restore-requests.ts";
import type { Fill, Load, RestoreRequest } from "./restore-types.ts";
import { isOwnOldCopy } from "./revert.ts";
import { reviewSilentWriters } from "./silent-writers.ts";

/** Where the slot's files have been, if that is not where the node has the path now. */
export type Expectation =
  | { readonly kind: "share" }
  /** `isSameHost` is false if the host may have had another layout of disks all along. */
  | { readonly kind: "disk"; readonly mountPoint: string; readonly isSameHost: boolean }
  /** Only other nodes can tell whether the path is a share. */
  | { readonly kind: "unknown" };

export function findExpectation(
  { view, service, restore }: RestoreRequest,
  { nodeId, slot }: Load,
  path: string,
  { identity, isLocal }: VolumeInspection,
): Expectation | undefined {
  // A drill must do without production's shares and disks.
  if (!isLocal || !protectsData(view, service.spec) || findLineage(view).isDrill) return undefined;
  const own = findDirectory(view, { ...slotOfService(service, slot), nodeId }, path);
  if ((own?.identity ? [own] : listDirectories(view, path)).some(isOnShare))
    return { kind: "share" };
  if (own?.mountPoint && !(identity && isSameDirectory(own.identity, identity))) {
    const isSameHost = !restore.isRecovery && findNodeOf(view, own)?.id === nodeId;
    return { kind: "disk", mountPoint: own.mountPoint, isSameHost };
  }
  // Other nodes would overrule the `volume choose` that precedes a revert.
  return own?.identity || restore.reverts.length > 0 ? undefined : { kind: "unknown" };
}

/** Every host has these, whether or not they are mount points. */
const standardDirectories = ["/home", "/opt", "/root", "/srv", "/usr", "/var"];

/** `found` describes the mount point. Another host has been prepared for the disk only if it has that directory. */
export function isUnmounted(
  { isSameHost, mountPoint }: Extract<Expectation, { kind: "disk" }>,
  found: VolumeInspection,
): boolean {
  if ((found.mountPoint ?? mountPoint) === mountPoint) return false;
  if (isSameHost || found.isBare) return true;
  return found.pathType === "directory" && !standardDirectories.includes(mountPoint);
}

export interface MissingMount extends Pick<Fill, "name" | "source">, HostName {
  /** Undefined for a share. */
  readonly mountPoint: string | undefined;
}

export function reviewStorage(
  request: RestoreRequest,
  loads: readonly Load[],
  missing: readonly MissingMount[],
): Review {
  const reviews = [reviewCluster(request), reviewSilentWriters(request, loads)];
  return reviews.find((it) => it.openRisks.length > 0) ?? reviewMissingMounts(request, missing);
}

function reviewMissingMounts(
  { service, restore }: RestoreRequest,
  missing: readonly MissingMount[],
): Review {
  const { annotations, task } = service.spec;
  const risks = missing.map(({ hostname, mountPoint, name, source }) => {
    const { target = "" } = task.container?.mounts.find((it) => it.source === source) ?? {};
    const place = mountPoint ? `the disk at ${mountPoint}` : "a share";
    return {
      risk: nameRisk("split", annotations.name, toContainerPath(target)),
      reason: `${name} belongs on ${place}, which is not mounted on ${hostname}`,
      choice: formatShellLine([
        "swarmctl",
        "volume",
        "choose",
        name,
        "--node",
        hostname,
        "--force",
      ]),
    };
  });
  const open = risks.filter(({ risk }) => !restore.acceptedRisks.includes(risk));
  const openRisks = [...new Set(open.map(({ risk }) => risk))];
  const command = formatRestoreCommand(annotations.name, restore);
  const ifGone =
    restore.reverts.length > 0
      ? `if it is gone for good, first run '${open[0]?.choice}'`
      : `${adviseAcceptance(openRisks)}${restore.isRecovery ? ` to '${command}'` : ""}`;
  const reasons = [...new Set(open.map(({ reason }) => reason))];
  return {
    notes: risks.map(({ reason }) => `${reason}, so the files are on that host's own disk now`),
    openRisks,
    error: [...reasons, "mount it there", ifGone].join("; "),
  };
}

interface InnerMount {
  readonly service: string;
  readonly path: string;
}

/** Returns the protected mounts inside the directory, which may have been added since its backup or old copy. */
export function listInnerMounts(
  view: ReadView,
  { name, site }: { readonly name: string; readonly site: string },
): readonly InnerMount[] {
  const node = view.get("node", site);
  const mounts = view
    .find("service", { by: "all" })
    .flatMap((service) => listMountings(view, inForce(view, service)))
    .filter((it) => isWithin(it.name, name) && !isWithin(name, it.name))
    .filter(
      (it) => protectsData(view, it.service.spec) && roleOf(it.service.spec, it) !== "scratch",
    )
    .filter(
      ({ user }) =>
        node === undefined ||
        (meetsConstraints(user.spec, node) && (findDirectoryNode(view, user) ?? node) === node),
    )
    .map((it) => ({ service: it.service.spec.annotations.name, path: it.name }));
  return [...new Map(mounts.map((it) => [it.path, it])).values()];
}

export interface ReplacedMount extends InnerMount {
  readonly isEmptied: boolean;
}

/** Returns a note. A directory's own old copy may empty a mount, because it undoes a replacement of all of that directory. */
export function judgeReplaced(
  restore: RestoreRecord,
  outer: string,
  { isEmptied, path, service }: ReplacedMount,
): Outcome<string> {
  const inside = `${service} mounts ${path}, which lies inside ${outer}`;
  if (!isEmptied) return succeed(`${inside}, so its files were replaced too`);
  const revert = restore.reverts.find(({ target }) => target === outer);
  const what = `${inside}, and the ${revert ? "old copy" : "backup"} has no files for it`;
  if (revert ? isOwnOldCopy(revert) : acceptsGaps(restore))
    return succeed(`${what}, so they are only in the previous data of ${outer}`);
  const forced = revert ? "" : ", or add --force to keep its files only in the old copy";
  return obstacle(`${what}; first move it out of that directory${forced}`);
}
