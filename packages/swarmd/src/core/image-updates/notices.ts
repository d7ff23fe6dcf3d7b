// Tells the receivers about newer images. A notice is not a problem: it never opens or closes, and `status` ignores it.
import type { Service, ServiceSpec } from "@swarmkit/proto/types";
import { backupPolicy } from "@swarmkit/spec/backups";
import { listDataPaths, listTrackedImages, type ServiceImage } from "@swarmkit/spec/images";
import { formatShellLine } from "@swarmkit/spec/parse";
import { isPolicySet } from "@swarmkit/spec/policies";
import { chooseWayBack } from "@swarmkit/spec/problems";
import { describeCurrent, findHoldReason } from "@swarmkit/spec/releases";
import { advise, formatAction, nameSome } from "@swarmkit/spec/text";
import type { IdSource } from "../lib/ids.ts";
import type { Millis } from "../lib/time.ts";
import {
  noticesPerMessageMax,
  queuedMessagesMax,
  queueMessage,
  shorten,
} from "../notify/announcer.ts";
import { type Notice, notificationRecords, receiverRecords } from "../notify/records.ts";
import { listRecords } from "../records/records.ts";
import {
  changeWatch,
  findWatch,
  listBarred,
  listRevisions,
  remember,
} from "../releases/image-watch.ts";
import type { Batch, ReadView } from "../store/types.ts";
import { automaticCause, explainWait, listDueImages } from "./auto-update.ts";

/** A registry's short outage is not news. */
const failuresMin = 3;

type Reason = Notice["reasons"][number];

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
  const all = [
    ...listUpdateNews(view, service),
    ...listTrackedImages(service.spec).flatMap((it) => findNews(view, service, it, now) ?? []),
  ];
  return [...new Map(all.map((it) => [it.key, it])).values()].filter(
    ({ key }) => !told.includes(key),
  );
}

/** A failure is also a problem, which has its cause. Only this notice says that no user made the change, and whether there is a backup. */
function listUpdateNews(view: ReadView, service: Service): readonly News[] {
  const { applied } = findWatch(view, service.id);
  if (applied.length === 0) return [];
  const last = listRevisions(view, service.id).at(-1);
  const current = describeCurrent(service, last);
  const isRolledBack = current.cause === "automatic rollback";
  const { cause, spec } = (isRolledBack && last) || { ...current, spec: service.spec };
  if (cause !== automaticCause || spec === undefined) return [];
  const hasFailed = isRolledBack || current.outcome === "failed";
  const { name } = spec.annotations;
  const isHeld = findHoldReason(service) === "promotion";
  const [state, what, reasons] = hasFailed
    ? (["failed", "has failed", [explainFailure(view, service, spec, isRolledBack)]] as const)
    : isHeld
      ? (["held", "waits for your promotion", [explainHold(name)]] as const)
      : (["updating", "has started", explainRisk(spec)] as const);
  return listTrackedImages(spec)
    .filter(({ digest }) => applied.includes(digest))
    .map(({ digest, tag }) => {
      const title = `An automatic update of service ${name} to a newer ${tag} ${what}`;
      return toNews(service, { state, tag, digest }, title, reasons);
    });
}

function explainRisk(spec: ServiceSpec): readonly Reason[] {
  const paths = listDataPaths(spec);
  if (paths.length === 0 || isPolicySet(backupPolicy, spec)) return [];
  return [
    {
      why: `the newer image may migrate the data in ${nameSome(paths)}, and no backup was made first`,
      remedy:
        "check the application, and give the service a backup schedule before its next update",
    },
  ];
}

function explainHold(name: string): Reason {
  const why = "only its canaries run the newer image, and no later image is released meanwhile";
  return { why, ...advise({ kind: "promote", name }, (run) => `check them, and then run ${run}`) };
}

function explainFailure(
  view: ReadView,
  service: Service,
  spec: ServiceSpec,
  isRolledBack: boolean,
): Reason {
  const { name } = spec.annotations;
  const paths = listDataPaths(spec);
  const state = isRolledBack
    ? "the service returns to its previous image, and the newer one is not tried again"
    : "the update is paused until you decide";
  const explain = advise({ kind: "explain", name });
  if (paths.length === 0) return { why: state, ...explain };
  const why = `${state}; the newer image may have changed the data in ${nameSome(paths)}`;
  if (!isPolicySet(backupPolicy, spec))
    return { why: `${why}, and no backup was made first`, ...explain };
  const { restore } = chooseWayBack(view, { service });
  const list = formatShellLine(["swarmctl", "backup", "ls", name]);
  const back = restore
    ? `roll back and then ${restore}`
    : `restore that backup, which '${list}' lists`;
  return {
    why: `${why}, and a backup was made first`,
    ...explain,
    remedy: `${explain.remedy}; if the previous image cannot read the data, ${back}`,
  };
}

function findNews(
  view: ReadView,
  service: Service,
  { digest, image, tag }: ServiceImage,
  now: Millis,
): News | undefined {
  const { name } = service.spec.annotations;
  const { checks } = findWatch(view, service.id);
  const check = checks.find((it) => it.image === image);
  if (check !== undefined && check.failures >= failuresMin) {
    const title = `Service ${name} cannot be checked for a newer ${tag}`;
    const reason = { why: check.error, ...advise({ kind: "check-image", name }) };
    return toNews(service, { state: "unknown", tag, digest }, title, [reason]);
  }
  const latest = check?.latest || digest;
  if (latest === digest || listBarred(view, service).includes(latest)) return undefined;
  if (listDueImages(view, service, now).length > 0) return undefined;
  const why = explainWait(view, service, latest, now) || `the tag now points to ${latest}`;
  const title = `Service ${name} has a newer ${tag} available`;
  // An update by hand makes no backup, which may be the very step that has failed.
  const advice = isPolicySet(backupPolicy, service.spec)
    ? advise(
        { kind: "back-up", name },
        (run) => `run ${run}, and then '${formatAction({ kind: "update-image", name })}'`,
      )
    : advise({ kind: "update-image", name });
  return toNews(service, { state: "outdated", tag, digest: latest }, title, [{ why, ...advice }]);
}

function toNews(
  { id, spec }: Service,
  image: NonNullable<Notice["image"]>,
  title: string,
  reasons: readonly Reason[],
): News {
  return {
    serviceId: id,
    key: `${image.state}@${image.digest}`,
    notice: {
      kind: "image",
      name: spec.annotations.name,
      severity: "info",
      title: shorten(title),
      reasons: reasons.map((it) => ({ ...it, why: shorten(it.why) })),
      image,
    },
  };
}
