// Finds the volumes on which a service would start empty, although it may have had data.

import type { Mount, ServiceSpec } from "@swarmkit/proto/types";
import { statusRecords } from "../../backups/records.ts";
import { hasReplicas } from "../../local-data/anonymous-volumes.ts";
import { keptOriginOf, serviceOfKeptVolume } from "../../local-data/kept-mounts.ts";
import { isLocalVolume } from "../../local-data/local-volumes.ts";
import { protectsData } from "../../local-data/protection.ts";
import { followData } from "../../local-data/read-model/current-copies.ts";
import { currentOf, listCopies } from "../../local-data/read-model/volume-index.ts";
import { findOwnerBeforeRecovery, hasVanished } from "../../local-data/removed-services.ts";
import { findChangingPart, listExpansions } from "../../local-data/templated-sources.ts";
import { listVolumeMounts, runsOnEachNode, slotOfService } from "../../local-data/volume-mounts.ts";
import { programOf } from "../../pods/writers.ts";
import { isOneOff } from "../../records/one-offs.ts";
import type { CopyRecord } from "../../records/volume-copies.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { stackOf } from "../../stack/labels.ts";
import { findRecord, type SwarmState } from "../../swarm-state.ts";
import { advise } from "../../text/action.ts";
import type { Proposal, ProposedService } from "../proposal.ts";
import type { DataChange } from "../risks.ts";
import {
  countReplicas,
  describeSource,
  hasKnownData,
  isOnHost,
  listLastingMounts,
  listNamedMounts,
  mountsOf,
  storageOf,
  targetOf,
} from "./mounted-data.ts";
import { listOwned } from "./owned-data.ts";
import { findNamesake } from "./predecessors.ts";
import { comparedServicesMax } from "./volume-rules.ts";

/** While the service that wrote a lost volume exists, the index remembers the volume, and the scheduler reports it. */
export function findEmptyStarts(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const saved = findSavedVolumes(change, proposal.state);
  return [
    ...(saved.length > 0 ? saved : findVanishedVolumes(change, proposal)),
    ...findLikeService(change, proposal),
    ...findChangingSources(change, proposal.state),
  ];
}

const sourceChanges = {
  task: "its task is replaced, because SOURCE contains the task's ID",
  serviceId: "its service is replaced, because SOURCE contains the service's ID",
  nodeId: "its node joins again, because SOURCE contains the node's ID",
  host: "a replica changes nodes, because SOURCE depends on the node",
} as const;

/** No rule can lead a replica to data whose name has changed, so such a mount itself needs consent, once. */
function findChangingSources(
  { after, before, name }: ProposedService,
  state: SwarmState,
): readonly DataChange[] {
  if (isOneOff(after) || ownerIdOf(after) !== undefined) return [];
  const list = (spec: ServiceSpec) =>
    listNamedMounts(state, spec).flatMap((mount) => {
      // A device has the same files under any volume's name.
      const source = mount.volumeOptions?.driverConfig?.options["device"] || mount.source;
      const part = findChangingPart(source, spec);
      return part === undefined ? [] : { part, place: targetOf(mount), source };
    });
  const known = [before?.spec, before?.previousSpec].flatMap((spec) => (spec ? list(spec) : []));
  const field = runsOnEachNode(after) ? "{{.Node.Hostname}}" : "{{.Task.Slot}}";
  return list(after)
    .filter(({ source }) => !known.some((it) => it.source === source))
    .map(({ part, place, source }) => ({
      kind: "drop",
      code: "empty-start",
      place,
      reason: `${name} will start with nothing at ${place} whenever ${sourceChanges[part].replace("SOURCE", () => source)}`,
      remedy: `use another name, such as one with {{.Service.Name}} or ${field}, or mark ${place} as scratch`,
      isOnlyRisk: true,
    }));
}

function findSavedVolumes(
  { after, before, name }: ProposedService,
  state: SwarmState,
): readonly DataChange[] {
  const backup = findRecord(state, statusRecords, name);
  if (!backup?.savedAt) return [];
  const lost = Object.keys(backup.dataIds).flatMap((key) => {
    const [volume = "", slot] = key.split("/");
    const uses = (spec: ServiceSpec): boolean =>
      Number(slot) <= (spec.replicated?.replicas ?? 0) &&
      listVolumeMounts(slotOfService({ id: name, spec }, Number(slot))).some(
        (it) => it.name === volume,
      );
    // An image's volume is in the spec only once a task has had it.
    const starts = !before?.spec.replicated?.replicas && after.replicated?.replicas !== 0;
    const returns =
      starts &&
      !before?.spec.global &&
      serviceOfKeptVolume(volume) === name &&
      protectsData(state, after);
    if (!(returns || uses(after)) || (before && uses(before.spec))) return [];
    return currentOf(state, volume).length === 0 ? volume : [];
  });
  return [...new Set(lost)].map((volume) => ({
    kind: "drop",
    code: "empty-start",
    place: volume,
    reason: `${name} will start with an empty volume ${volume}: no node has its data, but backup ${backup.backupId} does`,
    ...advise({ kind: "restore", name }, (it) => `to get the data back, run ${it}`),
  }));
}

function findVanishedVolumes(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  if (!hasReplicas(after)) return [];
  const { state } = proposal;
  const known = before ? mountsOf(before.spec).map(storageOf) : [];
  const added = listLastingMounts(state, after).filter((it) => !known.includes(storageOf(it)));
  const ofImage = before ? [] : listImageVolumes(after, proposal);
  return [...added, ...ofImage].flatMap((mount) => {
    const count = mount.source.includes("{{") ? countReplicas(after) || 1 : 1;
    const slots = after.global ? [0] : Array.from({ length: count }, (_, at) => at + 1);
    const volumes = (isLocalVolume(mount) ? slots : []).flatMap((slot) =>
      listExpansions(state, mount.source, slotOfService({ id: name, spec: after }, slot)),
    );
    const [loss] = [...new Set(volumes)].flatMap((it) => explainLoss(it, after, proposal) ?? []);
    if (loss === undefined) return [];
    return {
      kind: "drop",
      code: "empty-start",
      place: targetOf(mount),
      reason: `${name} will start with an empty volume ${loss.volume}: ${loss.why}`,
      remedy: `to keep it, first ${loss.remedy}, or load an archive with 'swarmctl volume import'`,
      isOnlyRisk: true,
    };
  });
}

/** Returns the removed namesake's, because an image's volume is in the spec only once a task has had it. */
function listImageVolumes(spec: ServiceSpec, proposal: Proposal): readonly Mount[] {
  const old = findNamesake(spec, proposal)?.spec;
  if (old === undefined || programOf(old.task) !== programOf(spec.task)) return [];
  return listLastingMounts(proposal.state, old).filter(
    (it) => keptOriginOf(it) === "image" && !mountsOf(spec).some((one) => one.target === it.target),
  );
}

function explainLoss(
  volume: string,
  spec: ServiceSpec,
  proposal: Proposal,
): Record<"volume" | "why" | "remedy", string> | undefined {
  const { state } = proposal;
  const { hostname } =
    listCopies(state, volume).find(
      (it) => hasVanished(state, it) && isMissed(it, spec, proposal),
    ) ?? {};
  if (hostname !== undefined)
    return {
      volume,
      why: `its data has disappeared from ${hostname}`,
      remedy: "mount that node's disk",
    };
  const owner = findOwnerBeforeRecovery(state, volume);
  if (owner === undefined || currentOf(state, volume).length > 0) return undefined;
  const why = `${owner} was removed before the swarm's recovery, and no node has its data now`;
  const restore = findRecord(state, statusRecords, owner)?.backupId
    ? `run 'swarmctl backup restore ${owner}'`
    : "look for a backup with 'swarmctl backup ls --all'";
  return { volume, why, remedy: `${restore}, add the host that has the volume` };
}

/** Whether no other copy continues this one's data, and a replica would have had it. */
function isMissed(copy: CopyRecord, spec: ServiceSpec, proposal: Proposal): boolean {
  const { state } = proposal;
  const current = currentOf(state, copy.name);
  if (current.length === 0) return true;
  if (followData(listCopies(state, copy.name), current, copy) !== undefined) return false;
  const node = state.get("node", copy.nodeId);
  const slot = Number(copy.writer.split(".").at(-1));
  const hasReplica = spec.global !== undefined || slot <= (countReplicas(spec) || 1);
  return hasReplica && node !== undefined && proposal.eligibleNodes(spec).has(node);
}

/** A client that sends one service at a time does not say whether a new one joins a like service, or replaces it. */
function findLikeService(
  { after, before, name }: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const { isDeployment, state } = proposal;
  if (before || isDeployment || !stackOf({ spec: after }) || !hasReplicas(after)) return [];
  const empty = listLastingMounts(state, after)
    .filter((it) => isOnHost(it) && !hasKnownData(state, after, it, 1))
    .map(({ target }) => target);
  if (empty.length === 0) return [];
  const [like] = proposal
    .findSpecs(listKind, listKind(after)[0] ?? "")
    .slice(0, comparedServicesMax)
    .flatMap(({ annotations }) => state.find("service", { by: "name", name: annotations.name }))
    .flatMap((service) =>
      listOwned(proposal, service)
        .filter(({ isEmpty, mount }) => !isEmpty && empty.includes(mount.target))
        .map(({ mount }) => ({ mount, other: service.spec.annotations.name })),
    );
  if (like === undefined) return [];
  const { mount, other } = like;
  return [
    {
      kind: undefined,
      code: "empty-start",
      place: targetOf(mount),
      reason: `${name} starts without the files that ${other}, which runs the same image, has at ${targetOf(mount)} in ${describeSource(mount)}`,
      remedy: `if it replaces ${other}, remove it again, and rename the service with 'swarmctl stack deploy --prune'`,
      isOnlyRisk: true,
    },
  ];
}

function listKind(spec: ServiceSpec): readonly string[] {
  return [`${stackOf({ spec })} ${programOf(spec.task)}`];
}
