// Reports the outcomes of deployments. A receiver's record says how far it has been told, so a new leader continues there.
import type { Resource } from "@swarmkit/proto/types";
import { type RevisionOutcome, stackRecords } from "@swarmkit/spec/releases";
import { toMs } from "@swarmkit/spec/text";
import { changeRecord, findResource, findResources, listRecords } from "../records/records.ts";
import type { JobWorld } from "../store/job-planner.ts";
import type { Batch, ReadView } from "../store/types.ts";
import { queuedMessagesMax, queueMessage, shorten } from "./announcer.ts";
import {
  type Notice,
  notificationRecords,
  type ReceiverRecord,
  receiverRecords,
} from "./records.ts";

/** An interruption is a problem, which every receiver gets. */
const severities = new Map<RevisionOutcome, Notice["severity"]>([
  ["deployed", "info"],
  ["held", "info"],
  ["paused", "info"],
  ["failed", "error"],
  ["rolled back", "error"],
]);

interface RevisionChange {
  readonly object: Resource;
  readonly old?: Resource;
}

export class DeploymentReporter {
  /** The IDs of the receivers that have missed no change. The others continue from the stacks' histories. */
  readonly #upToDate = new Set<string>();

  update(changes: readonly RevisionChange[], { committed, store }: JobWorld): void {
    const upToDate = new Set(this.#upToDate);
    this.#upToDate.clear();
    for (const [name, receiver] of listRecords(store, receiverRecords)) {
      if (!receiver.deployments) continue;
      const due = upToDate.has(receiver.id) ? changes : listHistory(committed);
      if (due.every((change) => report(change, name, receiver, store)))
        this.#upToDate.add(receiver.id);
    }
  }
}

function listHistory(view: ReadView): readonly RevisionChange[] {
  return findResources(view, stackRecords)
    .toSorted((left, right) => left.meta.version.index - right.meta.version.index)
    .map((object) => ({ object }));
}

/** Returns false if the change must wait for room in the queue. */
function report(
  change: RevisionChange,
  name: string,
  { id, revisionIndex }: ReceiverRecord,
  store: Batch,
): boolean {
  const { updatedAt, version } = change.object.meta;
  const addedAt = toMs(findResource(store, receiverRecords, name)?.meta.createdAt);
  if (version.index <= revisionIndex || toMs(updatedAt) < addedAt) return true;
  const notice = toNotice(change);
  const prefix = `${id}/`;
  // Half of the queue stays free for problems.
  if (notice && listRecords(store, notificationRecords, prefix).size >= queuedMessagesMax / 2)
    return false;
  store.update((tx) => {
    if (notice)
      queueMessage(tx, prefix, [notice], { id: `${id}-${notice.id}`, createdAt: notice.openedAt });
    changeRecord(tx, receiverRecords, name, { revisionIndex: version.index });
  });
  return true;
}

function toNotice({ object, old }: RevisionChange): Notice | undefined {
  const { author, cause, message, number, outcome } = stackRecords.read(object);
  const severity = severities.get(outcome);
  const isNew = old === undefined || stackRecords.read(old).outcome !== outcome;
  // Any other revision records what a different client had left.
  if (!severity || !isNew || !/^(?:deploy|rollback to \d{1,9})$/.test(cause)) return undefined;
  const name = shorten(object.annotations.name.split("/")[1] ?? "");
  const origin = `${cause}${author && ` by ${author}`}${message && `: ${message}`}`;
  return {
    // The history does not show whether a rewrite has changed the outcome, so a repetition must be recognizable.
    id: `${object.id}-${outcome.replace(" ", "-")}`,
    kind: "deployment",
    name,
    severity,
    title: shorten(`Stack ${name}, revision ${number}: ${outcome} (${origin})`),
    reasons: [],
    openedAt: Math.floor(toMs(object.meta.updatedAt)),
    closedAt: 0,
    deployment: { author, cause, message: shorten(message), number, outcome },
  };
}
