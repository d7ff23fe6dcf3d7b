// Tells the receivers about newer images. A notice is not a problem: it never opens or closes, and `status` ignores it.
import type { Service } from "@swarmkit/proto/types";
import { listTrackedImages, type ServiceImage } from "@swarmkit/spec/images";
import { advise } from "@swarmkit/spec/text";
import type { IdSource } from "../lib/ids.ts";
import type { Millis } from "../lib/time.ts";
import {
  noticesPerMessageMax,
  queuedMessagesMax,
  queueMessage,
  shorten,
} from "../notify/announcer.ts";
import { type Notice, notificationRecords, receiverRecords } from "../notify/records.ts";
import { changeWatch, findWatch, listBarred, remember } from "../records/image-watch.ts";
import { listRecords } from "../records/records.ts";
import type { Batch, ReadView } from "../store/types.ts";
import { explainWait, listDueImages } from "./auto-update.ts";

/** A registry's short outage is not news. */
const failuresMin = 3;

interface News {
  readonly serviceId: string;
  /** Identifies what must be told only once. */
  readonly key: string;
  readonly notice: Omit<Notice, "id" | "openedAt" | "closedAt">;
}

/** One transaction queues a message and records its news, so that a leader change neither repeats nor loses any. */
export function tellNews(
  store: Batch,
  services: readonly Service[],
  { ids, now, wallNow }: { readonly ids: IdSource; readonly now: Millis; readonly wallNow: Millis },
): void {
  // Alertmanager would take a notice for an alert.
  const receivers = [...listRecords(store, receiverRecords).values()].filter(
    ({ format }) => format !== "heartbeat" && format !== "alertmanager",
  );
  // Half of a queue stays free for problems. A receiver that is this far behind must not hold up the others.
  const prefixes = receivers
    .map(({ id }) => `${id}/`)
    .filter((it) => listRecords(store, notificationRecords, it).size < queuedMessagesMax / 2);
  if (prefixes.length === 0) return;
  const news = services.flatMap((it) => listNews(store, it, now)).slice(0, noticesPerMessageMax);
  if (news.length === 0) return;
  const notices = news.map(({ notice }) => ({
    ...notice,
    id: ids(),
    openedAt: wallNow,
    closedAt: 0,
  }));
  store.update((tx) => {
    for (const prefix of prefixes)
      queueMessage(tx, prefix, notices, { id: ids(), createdAt: wallNow });
    for (const { key, serviceId } of news)
      changeWatch(tx, serviceId, { told: remember(findWatch(tx, serviceId).told, [key]) });
  });
}

function listNews(view: ReadView, service: Service, now: Millis): readonly News[] {
  const { told } = findWatch(view, service.id);
  const all = listTrackedImages(service.spec).flatMap(
    (it) => findNews(view, service, it, now) ?? [],
  );
  return [...new Map(all.map((it) => [it.key, it])).values()].filter(
    ({ key }) => !told.includes(key),
  );
}

function findNews(
  view: ReadView,
  service: Service,
  own: ServiceImage,
  now: Millis,
): News | undefined {
  const { name } = service.spec.annotations;
  const { applied, checks } = findWatch(view, service.id);
  const toNews = (
    state: NonNullable<Notice["image"]>["state"],
    digest: string,
    title: string,
    reason?: { readonly why: string; readonly kind: "check-image" | "update-image" },
  ): News => ({
    serviceId: service.id,
    key: `${state}@${digest}`,
    notice: {
      kind: "image",
      name,
      severity: "info",
      title: shorten(title),
      reasons: reason ? [{ why: shorten(reason.why), ...advise({ kind: reason.kind, name }) }] : [],
      image: { state, tag: own.tag, digest },
    },
  });
  const check = checks.find(({ image }) => image === own.image);
  if (check !== undefined && check.failures >= failuresMin) {
    const title = `Service ${name} cannot be checked for a newer ${own.tag}`;
    return toNews("unknown", own.digest, title, { why: check.error, kind: "check-image" });
  }
  const latest = check?.latest || own.digest;
  if (latest === own.digest) {
    const title = `An automatic update of service ${name} to a newer ${own.tag} has started`;
    return applied.includes(latest) ? toNews("updating", latest, title) : undefined;
  }
  if (listBarred(view, service).includes(latest) || listDueImages(view, service, now).length > 0)
    return undefined;
  const why = explainWait(view, service, latest, now) || `the tag now points to ${latest}`;
  return toNews("outdated", latest, `Service ${name} has a newer ${own.tag} available`, {
    why,
    kind: "update-image",
  });
}
