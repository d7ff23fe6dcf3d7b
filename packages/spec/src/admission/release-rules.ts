// Rules that keep a release whole, and a rollback possible.

import type { ChangeIntent, Service, ServiceSpec } from "@swarmkit/proto/types";
import { nameMount } from "../backups/data-mounts.ts";
import { dependenciesOf } from "../dependencies.ts";
import { deploymentRecords, isUnfinished, listStackRevisions } from "../deployments/records.ts";
import { findPushedDigest } from "../images/pushed-names.ts";
import { imageRecords } from "../images/records.ts";
import { wantedNetworks } from "../networks.ts";
import { listImages } from "../pods/members.ts";
import { hasPreDeployHook } from "../pods/steps.ts";
import { readPolicy } from "../policies/policy.ts";
import { canaryPolicy } from "../policies/release-policies.ts";
import { adviseOnPause, hasUpdateFailed } from "../problems/explain-update.ts";
import { adviseWayBack, chooseWayBack, listServices, nameDowngrade } from "../problems/way-back.ts";
import { adviseOnBudgetWait, describeBudgetWait } from "../releases/budget-wait.ts";
import { compareImages } from "../releases/downgrades.ts";
import { findHoldReason } from "../releases/holds.ts";
import { isUpdateHeld, readRevisionSpec, revisionRecords } from "../releases/revisions.ts";
import { listWrites } from "../releases/update-rules.ts";
import { isSameVersion } from "../releases/versions.ts";
import { modeOf } from "../service-mode.ts";
import { stackOf } from "../stack/labels.ts";
import {
  cacheByIdentity,
  findRecord,
  findResource,
  findResources,
  type SwarmState,
} from "../swarm-state.ts";
import { nameSome, serviceName } from "../text/names.ts";
import { toMs } from "../text/time.ts";
import { isUpdatePaused } from "../update-state.ts";
import {
  type AdmittedChange,
  type Objection,
  type Objections,
  Proposal,
  type ProposedService,
} from "./proposal.ts";

export function findEarlyRelease(
  { action, after, before, name }: ProposedService,
  proposal: Proposal,
): Objections {
  if (before === undefined || proposal.isDeployment || findHoldReason(before) !== "staged")
    return undefined;
  const isNewVersion = action === "write" && !isSameVersion(after.task, before.spec.task);
  // Every deployment of an earlier swarmctl ends by resuming its staged services.
  if (!isNewVersion && !(action === "resume" && proposal.facts.intent)) return undefined;
  return {
    reason: `the new version of service ${name} waits for the rest of its stack's deployment, and this change releases it alone`,
    remedy: adviseOnPause(
      before,
      chooseWayBack(proposal.state, { service: before, stack: stackOf(before) }),
    ),
  };
}

/** After a service has failed or was rolled back, the remaining canaries are only a part of the release. */
export function findPartialRelease(
  { action, before }: ProposedService,
  { state }: Proposal,
): Objections {
  const stack = action === "promote" && before && stackOf(before);
  if (!stack) return undefined;
  const back = adviseWayBack(chooseWayBack(state, { service: before, stack }));
  const remedy = back ? `deploy it again, or ${back.remedy}` : "deploy it again";
  const deployment = findRecord(state, deploymentRecords, stack);
  if (deployment !== undefined && isUnfinished(deployment))
    return { reason: `the last deployment of stack ${stack} is unfinished`, remedy };
  const latest = listStackRevisions(state, stack).at(-1);
  if (latest === undefined || latest.outcome === "deployed") return undefined;
  const undone = state
    .find("service", { by: "all" })
    .find(
      (other) =>
        stackOf(other) === stack &&
        other.updateStatus?.state.startsWith("ROLLBACK") &&
        toMs(other.updateStatus.startedAt) > latest.createdAt,
    );
  return (
    undone && {
      reason: `a part of the last deployment of stack ${stack} was rolled back: service ${serviceName(undone)}`,
      remedy,
    }
  );
}

/**
 * A rollback of a stack also undoes the updates that have succeeded. That of one service is judged only if the client
 * asks, because scripts rely on `service rollback`. An automatic one is stated in the service's spec.
 */
export function findDowngrade(
  { action, after, before }: ProposedService,
  { facts: { intent }, removedServices, state }: Proposal,
): Objections {
  if (!(intent?.stack || intent?.isRedeployment) || !mayGoBack(action, intent)) return undefined;
  const sources = listWrites(after).map(({ source }) => source);
  // A service that is recreated under its former name takes the data from one that is removed.
  const holders = before ? [before] : sources.length > 0 ? [...removedServices.values()] : [];
  const found = holders
    .flatMap((holder) =>
      compareImages(state, holder, listImages(after.task)).map((it) => ({ ...it, holder })),
    )
    .find(({ kind, mount }) => kind === "downgrade" && sources.includes(mount.source));
  if (found === undefined) return undefined;
  const name = serviceName(found.holder);
  const [tag] = found.image.split("@");
  const isRebuilt = listImages(after.task).some((it) => it.split("@")[0] === tag);
  const image = isRebuilt ? `a later build of ${tag}` : tag;
  const services = intent.stack ? listServices(state, intent.stack) : [];
  const undone = services
    .filter((it) => it.updateStatus?.state === "ROLLBACK_COMPLETED" && hasUpdateFailed(it, state))
    .map(serviceName);
  const otherWay =
    undone.length > 0
      ? `the failed update of ${nameSome(undone)} has already been rolled back, so deploy a fix`
      : isUpdatePaused(found.holder)
        ? `if it cannot, deploy a fix for ${name}`
        : `deploy files that keep the image of ${name}`;
  const offers = services
    .filter(isUpdatePaused)
    .map((service) => chooseWayBack(state, { service }))
    .flatMap((way) => (way.data ? [] : (adviseWayBack(way, (run) => run) ?? [])));
  const commands = offers.map(({ remedy }) => remedy).join(" and ");
  return {
    reason: `service ${name} would return to an earlier image, which may be unable to read ${nameMount(found.mount)} now that ${image} has run on it`,
    remedy:
      offers.length > 0 ? `to roll back only the unfinished updates, run ${commands}` : otherWay,
    action: offers.length === 1 ? offers[0]?.action : undefined,
    risk: nameDowngrade(state, found.holder, found.mount),
  };
}

function mayGoBack(action: ProposedService["action"], intent: ChangeIntent | undefined): boolean {
  return action === "rollback" || action === "restore" || intent?.isRedeployment === true;
}

/** Whether the rules need `missingImages`, for which every manager may have to be asked. */
export function restoresPushedImage(
  state: SwarmState,
  changes: readonly AdmittedChange[],
  intent: ChangeIntent | undefined,
): boolean {
  if (intent?.isReviewed) return false;
  return [...new Proposal(state, changes, { intent, skipsWarnings: true }).services.values()].some(
    ({ action, after }) =>
      mayGoBack(action, intent) && listImages(after.task).some(findPushedDigest),
  );
}

export function findLostImage(
  { action, after, before }: ProposedService,
  { facts, state }: Proposal,
): Objections {
  if (!mayGoBack(action, facts.intent)) return undefined;
  // The service already depends on the images that its tasks run, so a rollback to those makes nothing worse.
  const running = action !== "restore" && before ? listImages(findRunningSpec(before).task) : [];
  return listImages(after.task)
    .filter((image) => !running.includes(image))
    .flatMap((image) => explainLostImage(state, image, facts.missingImages) ?? [])
    .map((reason) => ({ reason, remedy: "push that image again, or choose another revision" }));
}

/** Returns undefined unless the image was pushed to the swarm, and nodes can no longer pull it. */
export function explainLostImage(
  state: SwarmState,
  image: string,
  missingImages: readonly string[] = [],
): string | undefined {
  const digest = findPushedDigest(image);
  if (digest === undefined) return undefined;
  if (findResource(state, imageRecords, digest) === undefined)
    return `image ${image} has been removed from the swarm`;
  return missingImages.includes(digest) ? `no manager has the data of image ${image}` : undefined;
}

/** A version counts as released if any revision has released it. */
export function findUnreleasedRevision(
  { action, after, before, name }: ProposedService,
  { state }: Proposal,
): Objections {
  if (action !== "restore" || before === undefined) return undefined;
  const isSame = (spec: ServiceSpec | undefined): boolean =>
    spec !== undefined && isSameVersion(spec.task, after.task);
  if (isSame(findRunningSpec(before))) return undefined;
  const revisions = findResources(state, revisionRecords, `${before.id}/`)
    .filter((resource) => isSame(readRevisionSpec(resource)))
    .map((resource) => revisionRecords.read(resource));
  const isKnown = revisions.length > 0 || isSame(before.spec);
  if (!isKnown || !revisions.every(({ isUnreleased }) => isUnreleased)) return undefined;
  return {
    reason: `that version of service ${name} was never released, and a rollback skips pre-deploy hooks and canaries`,
    remedy: "choose another revision, or use --force to run it anyway",
  };
}

export function findRemovalBeforeHook({
  action,
  after,
  before,
  isReplaced,
  name,
}: ProposedService): Objections {
  if (!isReplaced || action !== "write" || !before || !hasPreDeployHook(after)) return undefined;
  const cause =
    modeOf(before.spec) === modeOf(after)
      ? "a container that leaves with its data"
      : "a change of its mode";
  return {
    reason: `service ${name} would be removed before its pre-deploy hook has run: ${cause} recreates the service`,
    remedy: "rename it as well and deploy with --prune, or use --lenient to accept the downtime",
  };
}

export function findLostDependencies(change: ProposedService, proposal: Proposal): Objections {
  if (!proposal.isDeployment) return undefined;
  return [...findSeparations(change, proposal, true), ...findLostNames(change, proposal)];
}

export function findLostPeers(change: ProposedService, proposal: Proposal): Objections {
  return proposal.isDeployment ? findSeparations(change, proposal, false) : undefined;
}

/** A pruned service is removed before its successor starts, and its name goes with it. */
function findLostNames(
  { after, before, displaced, name }: ProposedService,
  proposal: Proposal,
): readonly Objection[] {
  const aliasesOf = ({ task }: ServiceSpec): readonly string[] =>
    task.networks.flatMap(({ aliases }) => aliases);
  return (before === undefined ? displaced : []).flatMap((old) => {
    const lost = aliasesOf(old.spec).find((alias) => !aliasesOf(after).includes(alias));
    const client = listUpdates(proposal).find(
      (it) =>
        (hasCanary(it.after) || hasPreDeployHook(it.after)) &&
        dependenciesOf(findRunningSpec(it.before)).has(serviceName(old)),
    );
    if (lost === undefined || client === undefined) return [];
    return {
      reason: `service ${name} replaces ${serviceName(old)}, on which the running ${client.name} depends: its old version could not reach "${lost}" during the hook or the canary`,
      remedy: `give ${name} the network alias ${lost} until the next deployment`,
    };
  });
}

/** A service without canaries moves to its new networks at once, and the old tasks of one with canaries stay behind. */
function findSeparations(
  held: ProposedService,
  proposal: Proposal,
  isNeeded: boolean,
): readonly Objection[] {
  if (!isUpdate(held) || !hasCanary(held.after)) return [];
  const old = findRunningSpec(held.before);
  return listReattached(proposal)
    .filter(
      ({ after, before }) => sharesNetwork(old, before.spec) && sharesNetwork(held.after, after),
    )
    .filter(({ after }) => !hasCanary(after) && !sharesNetwork(old, after))
    .filter(
      ({ after, name }) =>
        isNeeded === (dependenciesOf(held.after).has(name) || dependenciesOf(after).has(held.name)),
    )
    .map(({ name }) => ({
      subject: name,
      reason: `service ${name} leaves the network of the old tasks of ${held.name}: they could not reach each other until the canaries are promoted`,
      remedy: `attach ${name} to both networks, and remove the old one in the next deployment`,
    }));
}

type Update = ProposedService & { readonly before: Service };

function isUpdate(change: ProposedService): change is Update {
  return change.action === "write" && change.before !== undefined && !change.isReplaced;
}

function listUpdates({ services }: Proposal): readonly Update[] {
  return [...services.values()].filter(isUpdate);
}

const listReattached = cacheByIdentity((proposal: Proposal) =>
  listUpdates(proposal).filter(({ after, before }) => changesNetworks(before.spec, after)),
);

function changesNetworks(before: ServiceSpec, after: ServiceSpec): boolean {
  const [old, next] = [before, after].map((spec) =>
    wantedNetworks(spec.task, spec)
      .map(({ target }) => target)
      .join(),
  );
  return old !== next;
}

function findRunningSpec(service: Service): ServiceSpec {
  return (isUpdateHeld(service) ? service.previousSpec : undefined) ?? service.spec;
}

function hasCanary(spec: ServiceSpec): boolean {
  return readPolicy(canaryPolicy, spec).amount > 0;
}

function sharesNetwork(left: ServiceSpec, right: ServiceSpec): boolean {
  const targets = new Set(wantedNetworks(left.task, left).map(({ target }) => target));
  return wantedNetworks(right.task, right).some(({ target }) => targets.has(target));
}

export function findWaitingUpdate({ name }: ProposedService, { facts }: Proposal): Objections {
  const wait = facts.budgetWaits?.get(name);
  if (wait === undefined) return undefined;
  const reason = `the update of ${name} would wait: ${describeBudgetWait(wait)}`;
  return { reason, remedy: adviseOnBudgetWait(wait) };
}
