// The page's restore. Its plan names the data that is replaced, and the data that is not.
import { findRecord } from "@swarmkit/proto/records";
import type { BackupFile, Mount, Service } from "@swarmkit/proto/types";
import { type RestoreRecord, restoreRecords, toContainerPath } from "@swarmkit/spec/backups";
import { bindingsOf, listDisplaced, listMountings } from "@swarmkit/spec/data-model";
import { isNodeLost } from "@swarmkit/spec/fitness";
import { replacedName } from "@swarmkit/spec/local-data-operations";
import type { SwarmState } from "@swarmkit/spec/swarm-state";
import { CliError } from "../../base/errors.ts";
import { skipFailure } from "../../client/rpc-error.ts";
import { nameSome, nodeName, serviceName } from "../../format/names.ts";
import { formatRelative } from "../../format/time.ts";
import { describeOpenRisks, listUndoCopies } from "../../operations/backups/await-restores.ts";
import { listDataMounts } from "../../operations/backups/load-statuses.ts";
import { listPreviousCopies } from "../../operations/backups/previous-copies.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { nameData } from "../../operations/local-data/name-data.ts";
import { readLocalData } from "../../operations/local-data/requests.ts";
import type { Change } from "../../ui/session/changes.ts";
import type { ChangeStep, RiskStep, Step } from "../../view-model/steps.ts";
import { backupRestore, reviewRestore } from "../backup/restore.ts";
import { toSteps } from "./run-command.ts";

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
    return {
      service,
      steps: service
        ? [...describeRestore(state, service, files), ...warnOfNodes(state, service)]
        : [],
    };
  });
  report(service ? steps : { kind: "change", effect: "create", type: "service", name });
  const last = await findRestore(context, name);
  if (last?.backupId === id && last.serviceId === service?.id) report(listRisks(last));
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
    noun: "service or its data",
    resolved: JSON.stringify([id, service?.id, service?.specVersion?.index, last?.id]),
    async apply() {
      let isDone = false;
      try {
        await apply().catch(explainRisks(context, name, last));
        isDone = true;
      } finally {
        // A service that does not stay up on the restored data needs the undo most.
        await offerUndo(context, name, last, isDone).catch(skipFailure);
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

function warnOfNodes(state: SwarmState, service: Service): readonly Step[] {
  const users = new Set(listMountings(state, service).map(({ user }) => user));
  const lost = [...users]
    .flatMap((user) => bindingsOf(state, user))
    .flatMap(({ node }) => (node && isNodeLost(node) ? nodeName(node) : []));
  const notes: readonly Step[] =
    users.size > 1 ? [{ kind: "info", text: `This applies to all ${users.size} replicas` }] : [];
  if (lost.length === 0) return notes;
  const hosts = nameSome([...new Set(lost)]);
  const text = `${hosts} is down, so its data may be restored on another node, and an undo must wait until it returns`;
  const remedy = "if it is only cut off, shut it down first, because its task keeps running";
  return [...notes, { kind: "warning", text, remedy }];
}

export function describeEffect(
  state: SwarmState,
  service: Service,
  remarkOf: (mount: Mount) => string | undefined,
  namesOf = (mount: Mount): readonly string[] => [mount.source],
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
  const changes = replaced.flatMap((mount) =>
    namesOf(mount).map(
      (source): ChangeStep => ({
        kind: "change",
        effect: "update",
        type: mount.type === "BIND" ? "directory" : "volume",
        name: show({ ...mount, source }),
        remark: remarkOf(mount) ?? "",
      }),
    ),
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
export function describeTime(timeMs: number, nowMs: number): string {
  const utc = new Date(timeMs).toISOString().slice(0, 16).replace("T", " ");
  return `${formatRelative(Math.min(timeMs, nowMs), nowMs)} (${utc} UTC)`;
}

async function findRestore(
  { client }: CommandContext,
  name: string,
): Promise<RestoreRecord | undefined> {
  return (await findRecord(client, restoreRecords, name))?.record;
}

/** The leader finds a risk only once it has chosen the nodes, so a plan asks about those that have stopped the last attempt. */
export function listRisks(last: RestoreRecord): readonly RiskStep[] {
  if (last.phase !== "failed" || last.openRisks.length === 0) return [];
  const earlier = last.acceptedRisks.map(
    (name): RiskStep => ({ kind: "risk", name, text: `the last attempt has accepted ${name}` }),
  );
  const text = describeOpenRisks(last);
  return [...earlier, ...last.openRisks.map((name): RiskStep => ({ kind: "risk", name, text }))];
}

/** Replaces the advice to add a flag. `last` is the record from before the attempt. */
export function explainRisks(
  context: CommandContext,
  name: string,
  last: RestoreRecord | undefined,
): (error: unknown) => Promise<never> {
  return async (error) => {
    const record = await findRestore(context, name).catch(skipFailure);
    if (!(error instanceof CliError) || !record?.openRisks.length || record.id === last?.id)
      throw error;
    const state = record.isIncomplete ? "the service stays stopped" : "its data is unchanged";
    const remedy = `${state}; to review and accept the risk, select Plan again`;
    throw new CliError(error.kind, { ...error.parts, why: describeOpenRisks(record), remedy });
  };
}

/** One old copy stands for all that the restore has left. A restore that has replaced no files leaves no copy. */
async function offerUndo(
  context: CommandContext,
  name: string,
  last: RestoreRecord | undefined,
  isDone: boolean,
): Promise<void> {
  const record = await findRestore(context, name);
  // An incomplete restore must be repeated or canceled first.
  if (record === undefined || record.id === last?.id || record.isIncomplete) return;
  const copies = listUndoCopies(record.notes);
  // The notes also name a stale copy on the new node of a replica that has moved.
  const previous = await readLocalData(context.client, (state) =>
    listPreviousCopies(state, record, listDisplaced(state)),
  );
  const left = previous.find((it) => !replacedName.test(it.name));
  const copy = left
    ? { name: left.name, host: left.hostname }
    : (copies.find((it) => replacedName.test(it.name)) ?? copies[0]);
  if (copy === undefined) return;
  context.report({
    kind: "verdict",
    tone: isDone ? "ok" : "error",
    text: isDone
      ? `Restored ${name}`
      : `The data of ${name} was replaced, and the previous data is kept`,
    next: {
      label: "Undo restore",
      action: { kind: "revert-copy", name: copy.name, node: copy.host },
    },
  });
}
