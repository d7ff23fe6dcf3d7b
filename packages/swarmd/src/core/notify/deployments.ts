// Reports the outcomes of deployments. A receiver's record says how far it has been told, so a new leader continues there.
import type { Resource } from "@swarmkit/proto/types";
import { type RevisionOutcome, stackRecords } from "@swarmkit/spec/releases";
import { toMs } from "@swarmkit/spec/text";
import type { IdSource } from "../lib/ids.ts";
import { changeRecord, findResource, listRecords } from "../records/records.ts";
import type { Batch } from "../store/types.ts";
import { queuedMessagesMax, queueMessage, shorten } from "./announcer.ts";
import { type Notice, notificationRecords, receiverRecords } from "./records.ts";

/** An interruption is a problem, which every receiver gets. */
const severities = new Map<RevisionOutcome, Notice["severity"]>([
  ["deployed", "info"],
  ["held", "info"],
  ["paused", "info"],
  ["failed", "error"],
  ["rolled back", "error"],
]);

export function announceMissedRevisions(store: Batch, ids: IdSource): void {
  if (![...listRecords(store, receiverRecords).values()].some((it) => it.deployments)) return;
  const revisions = store
    .find("resource", { by: "name-prefix", prefix: `${stackRecords.kind}/` })
    .toSorted((left, right) => left.meta.version.index - right.meta.version.index);
  announceRevisions(
    revisions.map((object) => ({ object })),
    store,
    ids,
  );
}

interface RevisionChange {
  readonly object: Resource;
  readonly old?: Resource;
}

export function announceRevisions(
  changes: readonly RevisionChange[],
  store: Batch,
  ids: IdSource,
): void {
  for (const [name, receiver] of listRecords(store, receiverRecords)) {
    if (!receiver.deployments) continue;
    const addedAt = toMs(findResource(store, receiverRecords, name)?.meta.createdAt);
    const prefix = `${receiver.id}/`;
    let { dropped } = receiver;
    for (const change of changes) {
      const { updatedAt, version } = change.object.meta;
      if (version.index <= receiver.revisionIndex || toMs(updatedAt) < addedAt) continue;
      const notice = toNotice(change, ids());
      store.update((tx) => {
        // Half of the queue stays free for problems.
        const isFull = listRecords(tx, notificationRecords, prefix).size >= queuedMessagesMax / 2;
        if (notice && isFull) dropped += 1;
        else if (notice)
          queueMessage(tx, prefix, [notice], { id: ids(), createdAt: notice.openedAt });
        changeRecord(tx, receiverRecords, name, { dropped, revisionIndex: version.index });
      });
    }
  }
}

function toNotice({ object, old }: RevisionChange, id: string): Notice | undefined {
  const { author, cause, message, number, outcome } = stackRecords.read(object);
  const severity = severities.get(outcome);
  const isNew = old === undefined || stackRecords.read(old).outcome !== outcome;
  // Any other revision records what a different client had left.
  if (!severity || !isNew || !/^(?:deploy|rollback to \d{1,9})$/.test(cause)) return undefined;
  const name = shorten(object.annotations.name.split("/")[1] ?? "");
  const origin = `${cause}${author && ` by ${author}`}${message && `: ${message}`}`;
  return {
    id,
    kind: "deployment",
    name,
    severity,
    title: shorten(`Stack ${name}, revision ${number}: ${outcome} (${origin})`),
    reasons: [],
    openedAt: Math.floor(toMs(object.meta.updatedAt)),
    closedAt: 0,
    deployment: { author, cause, number, outcome },
  };
}
