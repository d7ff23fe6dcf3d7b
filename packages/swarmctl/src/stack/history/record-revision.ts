// Keeps a stack's history around a deployment or a rollback.
import type { GetProjectResponse, ServiceSpec } from "@swarmkit/proto/types";
import { hasOpenFailure } from "@swarmkit/spec/release-history";
import {
  isUndecided,
  keptDeploymentsCount,
  type RevisionOutcome,
  selectKept,
} from "@swarmkit/spec/releases";
import { CliError, type ErrorKind } from "../../base/errors.ts";
import { readSwarm } from "../../client/load-state.ts";
import { hasStatus, isOutOfSequence, RpcError, skipFailure } from "../../client/rpc-error.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { isNewRevision, writeMessage } from "../../operations/history/messages.ts";
import { DeploymentLease, type LeaseTerms } from "../apply/deployment-lease.ts";
import { byName, nameOf, ofStack, type Present } from "../present.ts";
import { loadSnapshot, type StackSnapshot } from "../snapshot.ts";
import {
  conclude,
  describeDifferences,
  hasHeldService,
  isMixed,
  isSameRelease,
  judgeHistory,
  judgeStack,
  specsOf,
} from "./judge-revisions.ts";
import { resolvePlaceholders } from "./rebind-specs.ts";
import {
  addRevision,
  loadStackHistory,
  type StackRevision,
  saveRevision,
} from "./stack-history.ts";

export interface RevisionHooks {
  /** Runs under the lease, before anything changes. */
  readonly onBegin?: ((project: GetProjectResponse) => Promise<void>) | undefined;
  /** Runs under the lease, after a failure that has left every service as it was. */
  readonly onUndone?: (() => Promise<void>) | undefined;
  /** Receives the number of the revision that describes the change, once or twice. A failure is only a warning. */
  readonly onRevision?:
    | ((number: number, project: GetProjectResponse) => Promise<void>)
    | undefined;
  /** Runs under the lease, after a success has been recorded. */
  readonly onEnd?: () => void;
}

export interface Change extends LeaseTerms, RevisionHooks {
  readonly message: string;
  /** The specs that the stack's services are to have. */
  readonly specs: readonly ServiceSpec[];
  readonly isDetached: boolean;
  /** The names of the services that the change is limited to. Undefined if it covers the whole stack. */
  readonly only?: readonly string[] | undefined;
}

/** With the swarm and the history as the change has found them. */
interface Started extends Change, StackSnapshot {}

/** After any other error, the stack may belong to another deployment, or the managers may be unreachable. */
const errorOutcomes: Partial<Record<ErrorKind, RevisionOutcome>> = {
  "not-converged": "failed",
  "rolled-back": "failed",
  timeout: "in progress",
};

/** `apply` may return a snapshot that it has taken after its last write. */
export async function withRevision(
  context: CommandContext,
  planned: Change,
  apply: (lease: DeploymentLease, present: Present) => Promise<StackSnapshot | undefined>,
): Promise<void> {
  const lease = new DeploymentLease(context, planned);
  await lease.hold(async () => {
    const snapshot = await loadSnapshot(context, planned.stack);
    const { present } = snapshot;
    await planned.onBegin?.(snapshot.project);
    const change = { ...planned, ...snapshot, specs: resolvePlaceholders(planned.specs, present) };
    const changes = summarize(change);
    // The history must not have the revision of a later deployment.
    if (changes !== "") lease.checkIn(snapshot);
    if (changes !== "") await tolerate(context, recordBefore(context, change, changes));
    let after: StackSnapshot | undefined;
    try {
      after = await apply(lease, present);
    } catch (error) {
      const outcome = error instanceof CliError ? errorOutcomes[error.kind] : undefined;
      if (outcome !== undefined && changes !== "")
        await tolerate(context, recordAfter(context, change, changes, outcome));
      await reportUndone(context, change, lease).catch(skipFailure);
      throw error;
    }
    await tolerate(context, recordAfter(context, change, changes, undefined, after));
    planned.onEnd?.();
  });
}

async function reportUndone(
  context: CommandContext,
  { onUndone, present, stack }: Started,
  lease: DeploymentLease,
): Promise<void> {
  if (onUndone === undefined || context.signal.aborted) return;
  const snapshot = await loadSnapshot(context, stack);
  const specs = specsOf(snapshot.present, stack);
  if (describeDifferences(specsOf(present, stack), specs).length > 0) return;
  lease.checkIn(snapshot);
  await onUndone();
}

/** Empty if the change needs no revision. It needs one if it ends an unfinished deployment, even without a write. */
function summarize({ history, present, specs, stack }: Started): string {
  const differences = describeDifferences(specsOf(present, stack), specs).join("; ");
  if (differences !== "" || !isCutShort(history.at(-1))) return differences;
  const isAbandoned = isMixed(judgeHistory(history, present, stack), present, stack);
  return isAbandoned ? `none; supersedes revision ${history.at(-1)?.number}` : "";
}

function isCutShort(revision: StackRevision | undefined): boolean {
  return ["in progress", "interrupted", "superseded"].includes(revision?.outcome ?? "");
}

/** Once a service has changed again, nothing else shows that the held revision has succeeded. */
export async function recordPromotion(context: CommandContext, stack: string): Promise<void> {
  const { client } = context;
  const record = async (): Promise<void> => {
    const { history, present } = await loadSnapshot(context, stack);
    const latest = judgeHistory(history, present, stack).at(-1);
    if (latest?.outcome === "deployed")
      await saveRevision({ client, stack, networks: present.networks }, latest);
  };
  await tolerate(context, record());
}

/** Records the change before it starts. What an interrupted deployment leaves behind would otherwise pass for a good state. */
async function recordBefore(
  context: CommandContext,
  change: Started,
  changes: string,
): Promise<void> {
  const { cause, message, present, specs, stack } = change;
  const { client, now } = context;
  const judged = judgeHistory(change.history, present, stack);
  if (isRecordOf(judged.at(-1), specs)) return;
  const history = await closeHistory(context, change, judged);
  // Scaling and restarts cannot leave a mix of releases.
  if (isSameRelease({ specs }, specsOf(present, stack))) return;
  const number = await addRevision({ client, stack, networks: present.networks }, history, {
    createdAt: Math.floor(now()),
    cause,
    outcome: "in progress",
    changes,
    message,
    isUnreleased: true,
    specs,
  });
  await change.onRevision?.(number, change.project);
}

/** Whether the revision is an unfinished deployment of these specs, which a repeated command continues. */
function isRecordOf(revision: StackRevision | undefined, specs: readonly ServiceSpec[]): boolean {
  return (
    revision !== undefined &&
    isUndecided(revision.outcome) &&
    isSameRelease(revision, specs, { comparesReplicas: true })
  );
}

/** Stores the last revision's outcome, and any state that another client has left. Returns the resulting history. */
async function closeHistory(
  { client, now }: CommandContext,
  { history: stored, present, stack }: Started,
  judged: readonly StackRevision[],
): Promise<readonly StackRevision[]> {
  const target = { client, stack, networks: present.networks };
  const history = judged.map((one) => ({ ...one, outcome: conclude(one.outcome) }));
  // Revisions that an earlier release has recorded do not list their images yet.
  for (const revision of new Set([
    ...selectKept(history, keptDeploymentsCount),
    ...history.slice(-1),
  ]))
    await saveRevision(target, revision);
  const latest = history.at(-1);
  const specs = specsOf(present, stack);
  if (specs.length === 0 || (latest !== undefined && isSameRelease(latest, specs))) return history;
  const isMix = isMixed(history, present, stack);
  // The interrupted deployment's own revision accounts for the mix.
  if (isMix && (isCutShort(stored.at(-1)) || stored.at(-1)?.isUnattended)) return history;
  await addRevision(target, history, {
    createdAt: Math.floor(now()),
    cause: "other changes",
    outcome: isMix ? "failed" : conclude(judgeStack(present, stack)),
    changes: describeDifferences(latest?.specs ?? [], specs).join("; "),
    message: "",
    isUnreleased: hasHeldService(present, stack),
    specs,
  });
  return await loadStackHistory(client, stack);
}

async function recordAfter(
  context: CommandContext,
  change: Started,
  changes: string,
  failure: RevisionOutcome | undefined,
  after?: StackSnapshot,
): Promise<void> {
  const { cause, isDetached, message, stack } = change;
  const { client, now } = context;
  const { history, present, project } = after ?? (await loadSnapshot(context, stack));
  const target = { client, stack, networks: present.networks };
  const [specs, planned] = [specsOf(present, stack), resolvePlaceholders(change.specs, present)];
  const isUnreleased = hasHeldService(present, stack);
  const outcome =
    failure ?? (isDetached ? "in progress" : isUnreleased ? "held" : judgeOthers(change, present));
  const last = history.at(-1);
  const latest = last && { ...last, specs: last.specs && resolvePlaceholders(last.specs, present) };
  let number = latest?.number ?? 0;
  const add = async (summary: string): Promise<void> => {
    const revision = { cause, outcome, changes: summary, message, isUnreleased, specs };
    number = await addRevision(target, history, { ...revision, createdAt: Math.floor(now()) });
  };
  if (changes !== "") {
    // `stack rm` may have run in the meantime.
    if (specs.length === 0) return;
    if (latest === undefined || !isRecordOf(latest, planned)) {
      await add(changes);
    } else if (failure !== "in progress") {
      // After a timeout, only the planned specs can tell whether all services were written.
      await saveRevision(target, { ...latest, outcome, isUnreleased, isUnattended: false, specs });
    }
    if (message !== "") await describeServices(context, { ...change, specs: planned }, present);
  } else if (change.only && hasOtherRollback(change.only, present, stack)) {
    return;
  } else if (latest && outcome === "deployed" && wasUndone(latest, present, stack)) {
    await add(`none; supersedes revision ${latest.number}`);
  } else if (outcome === "deployed" && (await hasOpenRollback(context, present, stack))) {
    await add("none; confirms an automatic rollback");
  } else if (
    latest &&
    outcome === "deployed" &&
    (latest.outcome !== outcome || latest.isUnattended) &&
    isSameRelease(latest, specs)
  ) {
    await saveRevision(target, { ...latest, outcome, isUnreleased, isUnattended: false });
  } else if (change.onRevision && specs.length > 0 && !mayDescribe(latest, specs)) {
    // The files match what other commands have made of the stack, and no revision has that yet.
    await add(describeDifferences(latest?.specs ?? [], specs).join("; "));
  }
  if (number > 0) await change.onRevision?.(number, project);
}

/** A revision that was too large to keep cannot be compared. */
function mayDescribe(revision: StackRevision | undefined, specs: readonly ServiceSpec[]): boolean {
  return revision !== undefined && (revision.specs === undefined || isSameRelease(revision, specs));
}

/** A revision has the specs of all services, so it is no better than those that the change has left alone. */
function judgeOthers({ only, stack }: Change, present: Present): RevisionOutcome {
  if (only === undefined) return "deployed";
  const services = present.services.filter((service) => !only.includes(nameOf(service)));
  return judgeStack({ ...present, services }, stack);
}

/** Finding one service unchanged does not mean that the user has given up the version that another has failed with. */
function hasOtherRollback(only: readonly string[], { services }: Present, stack: string): boolean {
  return ofStack(services, stack).some(
    (it) => !only.includes(nameOf(it)) && it.updateStatus?.state.startsWith("ROLLBACK"),
  );
}

/** A failed revision has the specs that its rollbacks have left, so a stack that runs those does not vindicate it. */
function wasUndone({ outcome }: StackRevision, { services }: Present, stack: string): boolean {
  return (
    ["failed", "rolled back"].includes(outcome) &&
    ofStack(services, stack).some(({ updateStatus }) => updateStatus?.state.startsWith("ROLLBACK"))
  );
}

/** An update that was no deployment has failed, and is reported as a problem until a revision succeeds after it. */
function hasOpenRollback(
  { client }: CommandContext,
  { services }: Present,
  stack: string,
): Promise<boolean> {
  return readSwarm(client, (state) =>
    ofStack(services, stack)
      .filter(({ updateStatus }) => updateStatus?.state === "ROLLBACK_COMPLETED")
      .some((one) => hasOpenFailure(state, one)),
  );
}

/** Copies the message to the histories of the services that the change has written. */
async function describeServices(
  { client }: CommandContext,
  { message, present, specs, stack }: Started,
  after: Present,
): Promise<void> {
  const before = new Map(present.services.map((service) => [service.id, service]));
  const services = byName(ofStack(after.services, stack));
  const written = specs.flatMap((spec) => {
    const service = services.get(nameOf({ spec }));
    const isWritten =
      service !== undefined &&
      isNewRevision(before.get(service.id), service) &&
      isSameRelease({ specs: [spec] }, [service.spec]);
    return isWritten ? [service] : [];
  });
  await Promise.all(written.map((service) => writeMessage(client, service, message)));
}

/** The history must not turn a successful deployment into a failure. The next one records what is missing. */
async function tolerate({ report }: CommandContext, recording: Promise<void>): Promise<void> {
  try {
    await recording;
  } catch (error) {
    if (!(error instanceof RpcError || (error instanceof CliError && error.kind !== "interrupted")))
      throw error;
    // A concurrent deployment has recorded the same state, or `stack rm` has removed the history.
    if (hasStatus(error, "ALREADY_EXISTS", "NOT_FOUND") || isOutOfSequence(error)) return;
    report({ kind: "warning", text: `the stack's history was not updated: ${error.message}` });
  }
}
