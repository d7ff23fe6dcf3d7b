// Finds the data that gets another writer through a change.

import type { Mount, Service, ServiceSpec } from "@swarmkit/proto/types";
import { savesDump } from "../../backups/dump-commands.ts";
import { mayBeRunning } from "../../liveness.ts";
import {
  findHomeOf,
  hostPathOf,
  listParents,
  pathsOverlap,
  replicasPerNodeMax,
} from "../../local-data/directories.ts";
import { isLocalVolume } from "../../local-data/local-volumes.ts";
import { protectsData, roleOf } from "../../local-data/protection.ts";
import { isOnDiskOf, listDirectories } from "../../local-data/read-model/directory-locator.ts";
import { runSameProgram, runSameServer } from "../../local-data/read-model/writers.ts";
import { slotTemplate } from "../../local-data/volume-mounts.ts";
import { listWriters, type Writer } from "../../pods/writers.ts";
import { cronTasksPolicy, isCronJob, runsAsJob } from "../../policies/cron-policies.ts";
import { mountRolesPolicy } from "../../policies/data-policies.ts";
import { isPolicySet, readPolicy } from "../../policies/policy.ts";
import { canaryPolicy } from "../../policies/release-policies.ts";
import { findInForce } from "../../releases/in-force.ts";
import { ownerIdOf } from "../../releases/runs.ts";
import { stackOf } from "../../stack/labels.ts";
import { cacheByIdentity } from "../../swarm-state.ts";
import { isUpdatePaused, isUpdateUnderWay } from "../../update-state.ts";
import type { Objection, Proposal, ProposedService } from "../proposal.ts";
import { type DataChange, nameRisk } from "../risks.ts";
import { adviseMembers, adviseSharing } from "./advise-writers.ts";
import { exportOf, listAliases } from "./export-aliases.ts";
import { startToMeet } from "./meeting-writers.ts";
import {
  countReplicas,
  describeSource,
  hasKnownData,
  isOnHost,
  listLastingMounts,
  sourceOf,
  targetOf,
} from "./mounted-data.ts";
import { listProposedBindings } from "./owned-data.ts";
import { findNamesake } from "./predecessors.ts";
import { findRelocatedWriter } from "./relocated-writers.ts";
import { areApart, comparedServicesMax, nameBoth } from "./volume-rules.ts";

/** A spec can ask for any number of replicas. */
const comparedSlotsMax = 32;
const nodeTemplate = /\{\{\s*\.Node\.(ID|Hostname)\b/;
const oneNode = /^\s*node\.(id|hostname)\s*==/i;

export function findAddedWriters(
  change: ProposedService,
  proposal: Proposal,
): readonly DataChange[] {
  const mounts = listWritable(change.after, proposal);
  const toSource = (mount: Mount): string => sourceOf(change.after, mount, 1);
  const isFirst = (mount: Mount): boolean =>
    mounts.find((it) => toSource(it) === toSource(mount) && !isScratch(change.after, it)) === mount;
  const found = mounts.flatMap((mount) => [
    // The same data at a further path has the same writers.
    ...(isFirst(mount) ? findAddedReplicas(change, mount, proposal) : []),
    ...listCowriters(change, mount, proposal).flatMap(
      (other) => judgeCowriter(change, mount, other, proposal) ?? [],
    ),
    ...findLeavingWriters(change, mount, proposal),
  ]);
  return [...found, ...findPinnedWriters(change, proposal)];
}

/** Jobs, hooks and one-off commands exist to work on a service's data, so only one that runs its program is a risk. */
function isRun(spec: ServiceSpec): boolean {
  return runsAsJob(spec) || ownerIdOf(spec) !== undefined;
}

/** Another stack may have begun to write to the same data since the step's deployment was reviewed. */
export function findOtherStacks(change: ProposedService, proposal: Proposal): readonly Objection[] {
  const { after, before, name } = change;
  const { facts, state } = proposal;
  if (!facts.mayBeOvertaken || ownerIdOf(after) || !protectsData(state, after)) return [];
  const isNewTo = (old: ServiceSpec | undefined, mount: Mount): boolean =>
    old === undefined || !overlaps(sourceOf(after, mount, 1), listWrittenSources(old));
  return listWritable(after, proposal)
    .filter((mount) => isNewTo((before ?? findNamesake(after, proposal))?.spec, mount))
    .flatMap((mount) =>
      listCowriters(change, mount, proposal)
        .filter((other) => stackOf(other) !== stackOf({ spec: after }))
        .flatMap((other) => judgeCowriter(change, mount, other, proposal) ?? []),
    )
    .flatMap((it) => (it.kind ? { ...it, risk: nameRisk(it.kind, name, it.place) } : []))
    .filter(({ risk }) => !facts.intent?.acceptedRisks.includes(risk));
}

/** Includes scratch space, which may be another service's data. A cluster volume states its own sharing. */
function listWritable(spec: ServiceSpec, { state }: Proposal): readonly Mount[] {
  const labels = { ...spec.annotations.labels, [mountRolesPolicy.label]: "" };
  const unmarked = { ...spec, annotations: { ...spec.annotations, labels } };
  return listLastingMounts(state, unmarked).filter(
    (it) => it.type !== "CLUSTER" && roleOf(spec, it) !== "shared",
  );
}

function isScratch(spec: ServiceSpec, mount: Mount): boolean {
  return roleOf(spec, mount) === "scratch";
}

export function listUnshared(spec: ServiceSpec, proposal: Proposal): readonly Mount[] {
  return listWritable(spec, proposal).filter((it) => !isScratch(spec, it));
}

function listWritten(spec: ServiceSpec, proposal: Proposal): readonly Mount[] {
  return isRun(spec) ? [] : listUnshared(spec, proposal);
}

function isPerSlot(mount: Mount): boolean {
  return slotTemplate.test(hostPathOf(mount) || mount.source);
}

/** Whether tasks on different nodes have separate data there. A protected path that is in use counts as a share until its node says otherwise. */
function isPerNode(spec: ServiceSpec, mount: Mount, { facts, state }: Proposal): boolean {
  const path = hostPathOf(mount);
  if (facts.pathAnswers?.some((it) => it.path === path && it.files === "shared")) return false;
  const records =
    path !== "" && protectsData(state, spec)
      ? listDirectories(state, path).filter((it) => it.isWritable)
      : [];
  if (records.length === 0 && isUnanswered(mount, facts)) return false;
  return isOnHost(mount) && records.every(({ nodeId }) => isOnDiskOf(state, path, nodeId));
}

function isUnanswered(mount: Mount, { pathAnswers = [] }: Proposal["facts"]): boolean {
  return pathAnswers.some((it) => it.path === hostPathOf(mount) && it.files === "unknown");
}

/** Returns how many tasks of one run can be active together. A run's owner stands for it. */
function countConcurrent(spec: ServiceSpec): number {
  if (ownerIdOf(spec) !== undefined) return 0;
  const { maxConcurrent = 0, totalCompletions = 0 } = spec.replicatedJob ?? {};
  const count = isCronJob(spec)
    ? readPolicy(cronTasksPolicy, spec)
    : Math.min(maxConcurrent, totalCompletions);
  return count === "global" ? 0 : count;
}

/** Returns how many of the service's replicas can write to one copy. */
function countWriters(
  spec: ServiceSpec,
  mount: Mount,
  { isLocal, isProtected }: { readonly isLocal: boolean; readonly isProtected: boolean },
  proposal: Proposal,
): number {
  // Volumes with one export have the same files under any name.
  const name = isProtected && exportOf(mount) ? "" : hostPathOf(mount) || mount.source;
  if (spec.global && (isLocal || slotTemplate.test(name) || nodeTemplate.test(name))) return 1;
  // Nodes can join or get a label without a change of the service.
  const mayGrow = isProtected && !spec.task.placement?.constraints.some((it) => oneNode.test(it));
  if (spec.global) return proposal.eligibleNodes(spec).size + (mayGrow ? 2 : 0);
  if (isRun(spec) && !isProtected) return 0;
  const replicas = isRun(spec) ? countConcurrent(spec) : countReplicas(spec);
  if (slotTemplate.test(name)) return Math.min(1, replicas);
  return isLocal ? Math.min(replicas, replicasPerNodeMax(spec)) : replicas;
}

function findAddedReplicas(
  change: ProposedService,
  mount: Mount,
  proposal: Proposal,
): readonly DataChange[] {
  const { after, before, name } = change;
  const source = sourceOf(after, mount, 1);
  const isProtected = protectsData(proposal.state, after);
  const kind = { isLocal: isPerNode(after, mount, proposal), isProtected };
  const old = before?.spec.task.container?.mounts.find(
    (it) => !it.readonly && sourceOf(before.spec, it, 1) === source,
  );
  const [count, countBefore] = [
    countWriters(after, mount, kind, proposal),
    before && old ? countWriters(before.spec, old, kind, proposal) : 0,
  ];
  if (after.global && count === 1 && countBefore === 1) {
    const everywhere = { ...after, task: { ...after.task, placement: undefined } };
    const isOneCopy = countWriters(everywhere, mount, kind, proposal) > 1;
    return isOneCopy ? findRelocatedWriter(change, mount, proposal) : [];
  }
  if (count <= Math.max(1, countBefore)) return [];
  const own = `${hostPathOf(mount) ? "a volume such as data" : mount.source}-{{.Task.Slot}}`;
  const [several, one] = isRun(after)
    ? ["concurrent tasks", "task at a time"]
    : ["replicas", "replica"];
  const isNew = old === undefined && !(isProtected && exportOf(mount));
  // Only protection keeps the replicas together on the node that has the data.
  const maySplit = kind.isLocal && !isProtected && proposal.eligibleNodes(after).size > 1;
  const apart = maySplit ? ", while a replica on another node starts without it" : "";
  return [
    {
      kind: "share",
      code: "second-writer",
      place: targetOf(mount),
      reason: `${after.global ? "each node's task" : `${count} ${several}`} of ${name} would write to ${describeSource(mount)}, and two writers can corrupt the data${apart}`,
      remedy:
        adviseMembers(after, mount) ??
        `${isUnanswered(mount, proposal.facts) ? "no node has said whether that is a share, so try again, or " : ""}run one ${one}${isNew ? `, or give each its own with ${own}` : ""}${savesDump(after) ? "" : `${hostPathOf(mount) ? "; if they only read it, mount it read-only" : ""}; ${adviseSharing(mount)}`}`,
      // A service that is saved as a dump is a database server, which never survives that.
      destroys: countBefore === 1 && savesDump(after),
      // Under Docker's defaults, a service that starts with several replicas usually means each node to have its own data.
      isOnlyRisk: countBefore !== 1,
    },
  ];
}

/** While a canary or a hook holds an update, the replicas that are added run the previous version, with its mounts. */
function findPinnedWriters(change: ProposedService, proposal: Proposal): readonly DataChange[] {
  const { action, after, before } = change;
  if (!before || (action !== "write" && action !== "stage")) return [];
  const stored = proposal.state.get("service", before.id);
  const awaitsHook =
    action === "write" && stored && findInForce(proposal.state, stored).hold?.stage === "hook";
  if (!awaitsHook && !isPolicySet(canaryPolicy, after)) return [];
  const { pinned = before } = findInForce(proposal.state, before);
  const { annotations } = awaitsHook ? pinned.spec : after;
  const old = { ...after, annotations, task: pinned.spec.task };
  const written = listUnshared(after, proposal).map(({ source }) => source);
  return listUnshared(old, proposal)
    .filter(({ source }) => !written.includes(source))
    .flatMap((it) => findAddedReplicas({ ...change, after: old, before: pinned }, it, proposal))
    .map((it) => ({
      ...it,
      remedy:
        "the held update keeps the others on the previous version, so add replicas once it has continued",
    }));
}

interface Cowriter {
  readonly spec: ServiceSpec;
  readonly mount: Mount;
  /** What the other service writes to. */
  readonly source: string;
}

/** Returns the other services that write to the mount's data, to a part of it, or to a directory around it. */
function listCowriters(
  change: ProposedService,
  mount: Mount,
  proposal: Proposal,
): readonly Cowriter[] {
  const { after: spec, before } = change;
  const own = listSources(spec)(mount)
    .filter((it) => it !== exportOf(mount) || protectsData(proposal.state, spec))
    .concat(listAliases(hostPathOf(mount), change, proposal));
  const written = before ? listWrittenSources(before.spec) : [];
  const candidates = new Set(
    own
      .flatMap((source) => [`${source}/`, source, ...listParents(source)])
      .flatMap((key) => proposal.findUnconfined(listKeys, key).slice(0, comparedServicesMax)),
  );
  return [...candidates]
    .filter((other) => other.annotations.name !== spec.annotations.name)
    .flatMap((other) => {
      const isIgnored =
        isRun(other) && (isRun(spec) || ownerIdOf(other) || !protectsData(proposal.state, other));
      const common = (isIgnored ? [] : listWritable(other, proposal))
        .filter((it) => !isScratch(spec, mount) || !isScratch(other, it))
        .flatMap((it) => listSources(other)(it).map((source) => ({ mount: it, source })))
        .filter(({ source }) => overlaps(source, own));
      // A further replica can meet the other service's on a volume of its slot.
      const found = common.find(({ source }) => !overlaps(source, written)) ?? common[0];
      if (found === undefined) return [];
      const isApart =
        isPerNode(spec, mount, proposal) &&
        areApart(spec, other, proposal) &&
        !isStranded(spec, mount, proposal) &&
        !isStranded(other, found.mount, proposal);
      return isApart ? [] : { spec: other, ...found };
    });
}

/** A replica whose constraints exclude its data's node waits for that very copy, which a move or a restore can bring. */
function isStranded(spec: ServiceSpec, mount: Mount, proposal: Proposal): boolean {
  return listProposedBindings(proposal, spec, 1).some(
    ({ node, place, source }) =>
      source === mount.source &&
      spec.replicated &&
      place?.isRequired &&
      node &&
      !proposal.eligibleNodes(spec).has(node),
  );
}

function overlaps(source: string, others: readonly string[]): boolean {
  return others.some((other) => pathsOverlap(source, other));
}

/** Returns what the replicas have at a mount. */
const listSources = cacheByIdentity((spec: ServiceSpec) =>
  cacheByIdentity((mount: Mount): readonly string[] => {
    const count = isPerSlot(mount) ? Math.min(countReplicas(spec), comparedSlotsMax) : 1;
    const own = Array.from({ length: count || 1 }, (_, index) => sourceOf(spec, mount, index + 1));
    return own.concat(exportOf(mount) ?? []);
  }),
);

function listWrittenSources(spec: ServiceSpec): readonly string[] {
  return (spec.task.container?.mounts ?? [])
    .filter((it) => !it.readonly && it.source !== "")
    .flatMap(listSources(spec));
}

/** A source stands for itself, and a parent with a trailing slash for all that is inside it. */
const listKeys = cacheByIdentity((spec: ServiceSpec): readonly string[] =>
  listWrittenSources(spec).flatMap((it) => [it, ...listParents(it).map((parent) => `${parent}/`)]),
);

function listWritersOf(spec: ServiceSpec, { source }: Mount): readonly Writer[] {
  return listWriters(spec).filter((it) => it.mount.source === source);
}

/** For a protected service that is staged at its hook, returns the version that runs instead, if there is any. */
export function findUnreleased(
  service: Service,
  { state }: Proposal,
): Pick<ProposedService, "before"> | undefined {
  const { hold, pinned } = findInForce(state, service);
  const isStaged = hold?.stage === "hook" && hold.isStaged && protectsData(state, service.spec);
  return isStaged ? { before: service.previousSpec && pinned } : undefined;
}

function judgeCowriter(
  { after, before, name, staged }: ProposedService,
  mount: Mount,
  other: Cowriter,
  proposal: Proposal,
): DataChange | undefined {
  const wrote = (spec: ServiceSpec | undefined): boolean =>
    spec !== undefined && overlaps(other.source, listWrittenSources(spec));
  const isSame = protectsData(proposal.state, after) ? runSameServer : runSameProgram;
  const compete = (one: ServiceSpec, its: ServiceSpec): boolean =>
    isActive(one) &&
    listWritersOf(one, mount).some((own) =>
      listWritersOf(its, other.mount).some((it) => isSame(own, it)),
    );
  const areRivals = isActive(other.spec) && compete(after, other.spec);
  if ((isRun(after) || isRun(other.spec)) && !areRivals) return undefined;
  const partner = proposal.services.get(other.spec.annotations.name);
  const otherBefore = partner?.before?.spec ?? other.spec;
  const comeTogether =
    before !== undefined &&
    isPerNode(after, mount, proposal) &&
    startToMeet(
      { before: before.spec, after, mount },
      { before: otherBefore, after: other.spec, mount: other.mount },
      proposal,
    );
  const becomeRivals = areRivals && !(before && compete(before.spec, otherBefore));
  const becomesData = before && isScratch(before.spec, mount) && !isScratch(after, mount);
  const becomesService = before && isRun(before.spec) && !isRun(after);
  // Another path, even inside the earlier one, can bring the replica to the other service's node.
  const isNewPath =
    before !== undefined &&
    hostPathOf(mount) !== "" &&
    !listWrittenSources(before.spec).includes(sourceOf(after, mount, 1));
  const isAdded =
    isNewPath ||
    !wrote(before?.spec) ||
    comeTogether ||
    becomeRivals ||
    becomesData ||
    becomesService;
  const isSameStack = stackOf({ spec: after }) === stackOf(other);
  const seen = proposal.sees(stackOf(other)) ? other.spec.annotations.name : undefined;
  const warning = seen
    ? describeWarning(after, mount, other, { areRivals, isSameStack }, proposal)
    : undefined;
  const isInFile = proposal.isDeployment && isSameStack && !proposal.isOrphan(other.spec);
  const [stored] = seen ? proposal.state.find("service", { by: "name", name: seen }) : [];
  const arrival = (isInFile && stored && findUnreleased(stored, proposal)) || partner;
  // Different programs that arrive in one file, or get new data in one, are meant to share.
  // A client without an intent sends a file in pieces.
  const arriveTogether =
    proposal.facts.intent === undefined
      ? isSameStack && stackOf(other) !== undefined && before === undefined
      : arrival !== undefined &&
        !wrote(arrival.before?.spec) &&
        ((!before && !arrival.before) || !hasKnownData(proposal.state, after, mount, 1));
  // The file that has staged the service still has both.
  const stayTogether = wrote(staged) && isInFile;
  const isRisk = isAdded && (areRivals || !(arriveTogether || stayTogether));
  // A deployment repeats the warning, since its file is still at fault.
  if (!isRisk && !(warning && (isAdded || proposal.isDeployment))) return undefined;
  const found = warning ?? {
    code: "second-writer",
    reason: `service ${name} would write to ${describeSource(mount)} beside ${seen ?? "a service outside the user's stacks"}, and two writers can corrupt the data`,
    remedy: `mount it read-only; ${adviseSharing(mount)}`,
    isOnlyRisk: true,
  };
  const change = { ...found, place: targetOf(mount) };
  if (!isRisk) return { ...change, kind: undefined };
  // A service cannot give up the protection of another one's data.
  const isGuarded = protectsData(proposal.state, other.spec);
  return { ...change, kind: "share", ...(isGuarded && { destroys: true, isOnlyRisk: false }) };
}

/**
 * Returns what each service stops writing to, through this change or through an update that has not reached all of its
 * tasks. A pod that hands its data over is removed first.
 */
const listLeft = cacheByIdentity((proposal: Proposal) =>
  proposal.state.find("service", { by: "all" }).flatMap((service) => {
    const { name } = service.spec.annotations;
    const change = proposal.services.get(name);
    if (change?.isReplaced) return [];
    const isRemoved = proposal.removedServices.has(name);
    const isUpdating = isUpdateUnderWay(service) || isUpdatePaused(service);
    const tasks = isUpdating
      ? proposal.state.find("task", { by: "service", serviceId: service.id }).filter(mayBeRunning)
      : [];
    const versions = [
      ...((change || isRemoved) && isActive(service.spec) ? [service.spec] : []),
      ...new Map(
        tasks.map((it) => [it.specVersion?.index, { ...service.spec, task: it.spec }]),
      ).values(),
    ];
    return versions.flatMap((spec) => {
      const kept = isRemoved ? [] : listWrittenSources(change?.after ?? service.spec);
      return listWritten(spec, proposal)
        .flatMap(listSources(spec))
        .flatMap((source) => (overlaps(source, kept) ? [] : { isRemoved, spec, source }));
    });
  }),
);

/** The services of one deployment change at the same time, so a new writer can start before the old one has stopped. */
function findLeavingWriters(
  { after, before, name }: ProposedService,
  mount: Mount,
  proposal: Proposal,
): readonly DataChange[] {
  const written = before ? listWrittenSources(before.spec) : [];
  const added = listSources(after)(mount).filter((it) => !overlaps(it, written));
  if (added.length === 0) return [];
  // A service whose very data another one takes over is removed first.
  const taken = listWrittenSources(after);
  const other = listLeft(proposal)
    .filter(
      ({ isRemoved, source }) => overlaps(source, added) && !(isRemoved && taken.includes(source)),
    )
    .find(({ spec }) => spec.annotations.name !== name)?.spec;
  if (
    !other ||
    !isActive(after) ||
    isRun(after) ||
    (isPerNode(after, mount, proposal) && areApart(after, other, proposal))
  )
    return [];
  return [
    {
      kind: "share",
      code: "second-writer",
      place: targetOf(mount),
      reason: `service ${name} could start to write to ${describeSource(mount)} before ${other.annotations.name} has stopped, and two writers can corrupt the data`,
      remedy: `first change or remove only ${other.annotations.name}, and let its tasks stop`,
      isOnlyRisk: true,
    },
  ];
}

/** The kinds of sharing that are rarely intended, and so are reported for any service. */
function describeWarning(
  spec: ServiceSpec,
  mount: Mount,
  other: Cowriter,
  { areRivals, isSameStack }: { readonly areRivals: boolean; readonly isSameStack: boolean },
  { state }: Proposal,
): Pick<DataChange, "code" | "reason" | "remedy"> | undefined {
  const path = hostPathOf(mount);
  const isProjectPath = (it: ServiceSpec): boolean =>
    findHomeOf(state, it)?.relativePaths.includes(path) === true;
  if (!isSameStack && path === hostPathOf(other.mount) && [spec, other.spec].some(isProjectPath))
    return {
      code: "shared-directory",
      reason: `services ${spec.annotations.name} and ${other.spec.annotations.name} are not in the same stack, but both write to ${path}, which can corrupt the data`,
      remedy:
        "if they are one project, deploy it under its existing name, and remove the other stack",
    };
  if (!areRivals || !isLocalVolume(mount)) return undefined;
  return {
    code: "second-writer",
    reason: `services ${nameBoth(spec, other.spec)} run the same program on volume ${mount.source}, and two writers can corrupt the data`,
    remedy: `remove one of them, or give each its own volume; ${adviseSharing(mount)}`,
  };
}

function isActive(spec: ServiceSpec): boolean {
  return spec.replicated?.replicas !== 0 || isCronJob(spec);
}
