// The page's restore and its undo. Each plan names the data that is replaced, and the data that is not.
import { findRecord } from "@swarmkit/proto/records";
import type { BackupFile, Mount, Revert, Service } from "@swarmkit/proto/types";
import { restoreRecords, toContainerPath } from "@swarmkit/spec/backups";
import { listDisplaced, listMountings } from "@swarmkit/spec/data-model";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { skipFailure } from "../../client/rpc-error.ts";
import { nameSome, serviceName } from "../../format/names.ts";
import { formatRelative } from "../../format/time.ts";
import { listDataMounts } from "../../operations/backups/load-statuses.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { nameData } from "../../operations/local-data/name-data.ts";
import { withLabels } from "../../operations/local-data/old-copies.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { ChangeStep, Step } from "../../view-model/steps.ts";
import { backupRestore, reviewRestore } from "../backup/restore.ts";
import { findCompanions } from "../volume/companions.ts";
import { findReverts, putBack, toRevert } from "../volume/revert.ts";
import { runConfined, toSteps } from "./run-command.ts";

const noun = "service or its data";

export async function prepareRestore(
  context: CommandContext,
  name: string,
  wantedId: string | undefined,
): Promise<Change> {
  const { client, nowMs, report } = context;
  const { files, id, timeMs } = await reviewRestore(context, name, wantedId);
  const source = `the backup from ${describeTime(timeMs, nowMs)}`;
  const { service, steps } = await readLocalData(client, (state) => {
    const [service] = state.find("service", { by: "name", name });
    return { service, steps: service ? describeRestore(state, service, files) : [] };
  });
  report(service ? steps : { kind: "change", effect: "create", type: "service", name });
  const before = await findRestoreId(context, name);
  const { apply, ...rest } = toSteps(
    context,
    { command: backupRestore, name: "backup restore", subject: name, flags: { id } },
    service
      ? `Loads ${source}, and stops ${name} while its data is replaced. The present data is kept as an old copy, so you can undo this`
      : `Creates ${name} again, with the settings and the data of ${source}. Any data that it has left is kept as an old copy`,
  );
  return {
    ...rest,
    title: `Restore ${name}`,
    message: `Restored ${name}`,
    isDestructive: true,
    noun,
    resolved: JSON.stringify([id, service?.id, service?.specVersion?.index, before]),
    async apply() {
      let isDone = false;
      try {
        await apply();
        isDone = true;
      } finally {
        // A service that does not stay up on the restored data needs the undo most.
        await offerUndo(context, name, before, isDone).catch(skipFailure);
      }
    },
  };
}

/** The leader matches archives by their source, and then by their path. Only loading a dump shows which mounts it fills. */
function describeRestore(
  state: SwarmState,
  service: Service,
  files: readonly BackupFile[],
): readonly Step[] {
  const mounts = listDataMounts(state, service);
  const isArchived = ({ source, target }: Mount): boolean =>
    files.some(
      (it) => it.source !== "" && (it.source === source || it.target === toContainerPath(target)),
    );
  const others = mounts.filter((it) => !isArchived(it));
  const hasDump = files.some(({ source }) => source === "");
  const remark =
    others.length > 1 ? "replaced if it holds the database" : "replaced by the database dump";
  const isSole =
    mounts.length === 1 && !hasDump && new Set(files.map((it) => it.source)).size === 1;
  return describeEffect(state, service, (mount) =>
    isArchived(mount) || isSole ? "replaced by the backup" : hasDump ? remark : undefined,
  );
}

function describeEffect(
  state: SwarmState,
  service: Service,
  remarkOf: (mount: Mount) => string | undefined,
): readonly Step[] {
  const mounts = listDataMounts(state, service);
  const show = ({ source, target }: Mount): string => nameData(state, service, source) || target;
  const replaced = mounts.filter(remarkOf);
  const kept = mounts.filter((it) => !remarkOf(it)).map(show);
  const sharers = state
    .find("service", { by: "all" })
    .filter(({ id }) => id !== service.id)
    .filter((it) =>
      listMountings(state, it).some(({ name }) => replaced.some(({ source }) => source === name)),
    )
    .map(serviceName);
  const changes = replaced.map(
    (mount): ChangeStep => ({
      kind: "change",
      effect: "update",
      type: mount.type === "BIND" ? "directory" : "volume",
      name: show(mount),
      remark: remarkOf(mount) ?? "",
    }),
  );
  const unchanged = [...kept, "the service's image and settings"].join(", ");
  const text = `${nameSome(sharers)} also ${sharers.length > 1 ? "use" : "uses"} this data`;
  return [
    ...changes,
    { kind: "info", text: `Not changed: ${unchanged}` },
    ...(sharers.length > 0 ? [{ kind: "warning", text } as const] : []),
  ];
}

/** The server does not know the browser's time zone. */
function describeTime(timeMs: number, nowMs: number): string {
  const utc = new Date(timeMs).toISOString().slice(0, 16).replace("T", " ");
  return `${formatRelative(Math.min(timeMs, nowMs), nowMs)} (${utc} UTC)`;
}

async function findRestoreId(
  { client }: CommandContext,
  name: string,
): Promise<string | undefined> {
  return (await findRecord(client, restoreRecords, name))?.record.id;
}

/** One old copy stands for all that the restore has left. There is none if it has replaced no files. */
async function offerUndo(
  context: CommandContext,
  name: string,
  before: string | undefined,
  isDone: boolean,
): Promise<void> {
  const { record } = (await findRecord(context.client, restoreRecords, name)) ?? {};
  // An incomplete restore must be repeated or canceled first.
  if (record === undefined || record.id === before || record.isIncomplete) return;
  const copies = await withLabels(context, await readLocalData(context.client, listDisplaced));
  const copy = copies.find(({ operationId }) => operationId === record.id);
  if (copy === undefined) return;
  context.report({
    kind: "verdict",
    tone: isDone ? "ok" : "error",
    text: isDone
      ? `Restored ${name}`
      : `The data of ${name} was replaced, and the previous data is kept`,
    next: {
      label: "Undo restore",
      action: { kind: "revert-copy", name: copy.name, node: copy.nodeId },
    },
  });
}

/** Takes all copies that the same operation has left, so that the service never runs on data from different times. */
export async function prepareRevert(
  context: CommandContext,
  name: string,
  node: string,
): Promise<Change> {
  const { client, nowMs, report } = context;
  const chosen = await findReverts(context, [name], node || undefined);
  const companions = await findCompanions(context, chosen);
  const reverts = [
    ...chosen,
    ...(await Promise.all(companions.map((it) => toRevert(context, it, undefined)))),
  ]
    // The leader recognizes a repeated request only in the same order.
    .sort((left, right) => (left.target + left.nodeId < right.target + right.nodeId ? -1 : 1));
  const copies = await withLabels(context, await readLocalData(client, listDisplaced));
  const {
    atMs = 0,
    hostname = node,
    reason = "",
  } = copies.find((it) => it.name === name && it.nodeId === chosen[0]?.nodeId) ?? {};
  const { service, steps } = await readLocalData(client, (state) => describeRevert(state, reverts));
  const subject = service ? serviceName(service) : name;
  const own = service && (await readLocalData(client, (state) => listMountings(state, service)));
  const silent = copies.filter((it) => it.isSilent && own?.some((one) => one.name === it.copyOf));
  report(steps);
  if (silent.length > 0)
    report({
      kind: "warning",
      text: `${nameSome([...new Set(silent.map((it) => it.hostname))])} did not answer, so old copies that belong together may be missing from this plan`,
      remedy: "try again when the node is ready",
    });
  const age = atMs === 0 ? "" : ` from ${describeTime(atMs, nowMs)}`;
  const isUndo = reason === "restore";
  const isOneNode = reverts.every(({ nodeId }) => nodeId === reverts[0]?.nodeId);
  return {
    title: isUndo ? `Undo the restore of ${subject}` : `Put back the old data of ${subject}`,
    message: isUndo ? `Undid the restore of ${subject}` : `Put back the old data of ${subject}`,
    words: [
      "volume",
      "revert",
      ...reverts.map((it) => it.name),
      ...(isOneNode && hostname ? ["--node", hostname] : []),
    ],
    isDestructive: true,
    noun,
    resolved: JSON.stringify([
      reverts,
      service?.specVersion?.index,
      await findRestoreId(context, subject),
    ]),
    plan: async () =>
      `Stops ${subject} while its data is replaced with the old copy${age}. The present data is kept as another old copy`,
    apply: () => runConfined(context, {}, (confined) => putBack(confined, reverts)),
  };
}

function describeRevert(
  state: SwarmState,
  reverts: readonly Revert[],
): { readonly service: Service | undefined; readonly steps: readonly Step[] } {
  const listTargets = (service: Service) =>
    listMountings(state, service).filter(
      (it) => it.isWritable && reverts.some(({ target }) => target === it.name),
    );
  const [service] = state
    .find("service", { by: "all" })
    .filter((it) => listTargets(it).length > 0)
    .sort((left, right) => listTargets(right).length - listTargets(left).length);
  if (service === undefined) return { service, steps: [] };
  const targets = listTargets(service).map(({ target }) => target);
  const remarkOf = ({ target }: Mount) =>
    targets.includes(target) ? "replaced by the old copy" : undefined;
  return { service, steps: describeEffect(state, service, remarkOf) };
}
