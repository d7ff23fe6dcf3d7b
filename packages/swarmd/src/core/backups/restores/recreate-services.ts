// Creates the saved services that are missing, in the transaction that holds their volumes and queues their restores.

import type {
  BackupEntry,
  RecreateServicesRequest,
  RecreateServicesResponse,
  Service,
} from "@swarmkit/proto/types";
import { isJob, isWanted } from "@swarmkit/spec";
import {
  adviseAcceptance,
  formatFinding,
  nameRisk,
  readFindings,
  withIntent,
} from "@swarmkit/spec/admission";
import {
  isRestoreActive,
  isRestoreWatched,
  listChangedPasswords,
  newRestore,
  presetOfDump,
  restoreRecords,
} from "@swarmkit/spec/backups";
import {
  type Copy,
  copyOn,
  currentOf,
  overlaps,
  protectsData,
  sharedSite,
  toData,
} from "@swarmkit/spec/data-model";
import { nameSome } from "@swarmkit/spec/parse";
import { describeBackupTime } from "@swarmkit/spec/problems";
import { isCronJob } from "@swarmkit/spec/releases";
import { dependenciesOf, stackOf } from "@swarmkit/spec/stack";
import { describeFailedBackup, serviceName } from "@swarmkit/spec/text";
import { admitted } from "../../control/admission.ts";
import type { ControlContext } from "../../control/context.ts";
import { restoreService } from "../../control/releases.ts";
import { isEqual } from "../../lib/equal.ts";
import { type Outcome, type Refusal, succeed } from "../../lib/outcome.ts";
import { holdUnplaced } from "../../local-data/restore-holds.ts";
import { changeRecord, findRecord, listRecords, putRecord } from "../../records/records.ts";
import type { ReadView, WriteTransaction } from "../../store/types.ts";
import { obstacle } from "../backup-plan.ts";
import { findCheck } from "../check-job.ts";
import { listSavedData, listUnsaved } from "../saved-data.ts";
import { findVerification } from "../verification.ts";
import { listAllSlots, listAllVolumes, queueRestore } from "./restore-requests.ts";
import { rebindSpec, recreateRecords } from "./saved-objects.ts";
import type { SavedService } from "./saved-services.ts";

export interface Member extends SavedService {
  /** Has the signatures of the service's images. */
  readonly context: ControlContext;
}

/** A saved service returns as it was, and the restore has its own checks of its data and of that data's writers. */
const acceptedCodes = [
  "dropped-directory",
  "dropped-volume",
  "empty-start",
  "second-writer",
  "shared-directory",
];

export function findLive(view: ReadView, { service }: SavedService): Service | undefined {
  return view.find("service", { by: "name", name: serviceName(service) })[0];
}

export class Recreation {
  readonly #request: RecreateServicesRequest;
  readonly #tx: WriteTransaction;
  readonly #notes: string[] = [];
  readonly #warnings: string[] = [];
  readonly #restoring = new Set<string>();
  readonly #created = new Map<Member, Service>();
  #batchId = "";

  constructor(request: RecreateServicesRequest, tx: WriteTransaction) {
    this.#request = request;
    this.#tx = tx;
  }

  run(members: readonly Member[]): Outcome<RecreateServicesResponse> {
    const { copyName, name } = this.#request;
    if (copyName !== "" && !members.some(({ data }) => data?.service === name))
      return obstacle(
        "--as needs one service that has a backup; run 'swarmctl backup ls' to choose one",
      );
    // Finishing an interrupted or failed request must not revert the services that it has already restored.
    const isResumed = members.some(({ data, service }) => {
      const old = findRecord(this.#tx, restoreRecords, serviceName(service));
      return (
        old !== undefined &&
        old.backupId === data?.id &&
        (isRestoreActive(old) || old.phase === "failed")
      );
    });
    for (const member of members) {
      const live = findLive(this.#tx, member);
      const refusal = live
        ? this.#continue(member, live, isResumed)
        : this.#create(member, members);
      if (refusal !== undefined) return refusal;
    }
    for (const [member, service] of this.#created) {
      const refusal = this.#checkSharers(member, service);
      if (refusal !== undefined) return refusal;
      this.#holdUnsaved(member, service);
    }
    return succeed({
      serviceIds: members.flatMap((it) => findLive(this.#tx, it)?.id ?? []),
      created: [...this.#created.values()].map(serviceName),
      restoring: [...this.#restoring],
      notes: this.#notes,
      warnings: this.#warnings,
    });
  }

  #create(member: Member, members: readonly Member[]): Refusal | undefined {
    const tx = this.#tx;
    const { context, data, source } = member;
    const name = serviceName(member.service);
    recreateRecords(tx, member);
    const spec = rebindSpec(tx, member);
    if (this.#request.copyName !== "") return this.#restore(member, { ...member.service, spec });
    if (runsOnce(member, members)) {
      this.#notes.push(`${name}: not recreated, because it would run again; deploy it to run it`);
      return undefined;
    }
    // As in a rollback, the pre-deploy hook does not run.
    const request = withIntent({ serviceId: "", spec, cause: "backup restore" }, { acceptedCodes });
    const created = admitted("RestoreService", restoreService)(request, tx, context);
    if (!created.ok) return obstacle(`cannot recreate ${name}: ${created.message}`);
    const service = created.value.service as Service;
    this.#created.set(member, service);
    this.#notes.push(`${name}: using its spec ${describeBackupTime(source.timeMs, context.now)}`);
    const findings = readFindings(created.value).filter(({ code }) => code !== "empty-start");
    this.#warnings.push(...findings.map(formatFinding));
    if (data === undefined || members.some((other) => supersedes(other, member))) return undefined;
    const heldVolumes = listAllVolumes(tx, service);
    const present = heldVolumes.filter((it) => mayExist(tx, it));
    for (const volume of present)
      this.#warnings.push(
        `${volume} may have newer data than the backup, which replaces it and keeps it as a copy; --keep-data recreates ${name} with its present data instead`,
      );
    const refusal = this.#restore(member, service);
    const lostVolumes = this.#request.force
      ? []
      : heldVolumes.filter((it) => !present.includes(it));
    const isRecovery = lostVolumes.length === heldVolumes.length;
    this.#batchId ||= context.ids();
    changeRecord(tx, restoreRecords, name, {
      batchId: this.#batchId,
      ...holdUnplaced(tx, service, heldVolumes),
      lostVolumes,
      isIncomplete: true,
      isRecovery,
    });
    return refusal;
  }

  /** A service that exists keeps its spec, and also its data unless the user has chosen a time. */
  #continue(member: Member, live: Service, isResumed: boolean): Refusal | undefined {
    const { backupId, force, keepsData, untilMs } = this.#request;
    const { data, service } = member;
    const name = serviceName(live);
    const isAlone = name === this.#request.name;
    if (!isAlone && stackOf(live) !== stackOf(service))
      return obstacle(`service ${name} is not part of the stack now; remove that service first`);
    const old = findRecord(this.#tx, restoreRecords, name) ?? newRestore;
    if (keepsData && old.serviceId === live.id && isRestoreActive(old))
      return obstacle(
        old.phase === "replacing"
          ? `a restore is already replacing the data of ${name}, and keeps it as a copy; find that with 'swarmctl volume ls --local'`
          : `a running restore will replace the data of ${name}; to keep the present data, run 'swarmctl backup restore ${this.#request.name}${isAlone ? "" : " --stack"} --cancel'`,
      );
    const isChosen = backupId !== "" || untilMs !== 0;
    const mismatch = describeMismatch(this.#tx, member, live, backupId);
    if (mismatch && isChosen && !force) return obstacle(`${mismatch}, or add --force`);
    const warning = mismatch ?? describeChangedPasswords(member, live);
    if (warning) this.#warnings.push(warning);
    // RestoreBackup restores a single service that exists.
    if (isAlone) return undefined;
    const isSame = old.serviceId === live.id && (!isChosen || old.backupId === (data?.id ?? ""));
    if (isSame && old.phase === "failed" && old.isIncomplete && data !== undefined)
      return this.#restore(
        {
          ...member,
          data: { ...data, ...(old.backupId !== "" && { id: old.backupId, timeMs: old.savedAt }) },
        },
        live,
      );
    if (
      isSame &&
      (isRestoreActive(old) ||
        old.isIncomplete ||
        isRestoreWatched(old) ||
        (isResumed && old.phase === "done"))
    ) {
      this.#restoring.add(name);
      this.#notes.push(`${name}: an earlier restore is ${old.phase}, and is not repeated`);
    } else if (isChosen && data !== undefined) return this.#restore(member, live);
    else this.#notes.push(`${name}: exists, and keeps its spec and data`);
    return undefined;
  }

  #restore({ context, data }: Member, service: Service): Refusal | undefined {
    const name = this.#request.copyName || serviceName(service);
    const backupId = data?.id ?? "";
    const refusal = data && this.#checkVerification(data, service);
    if (refusal !== undefined) return refusal;
    const queued = queueRestore(service, { ...this.#request, backupId }, this.#tx, context);
    this.#restoring.add(name);
    const time = data?.timeMs ? describeBackupTime(data.timeMs, context.now) : "again";
    this.#notes.push(`${name}: restoring backup ${backupId} ${time}`);
    return queued.ok ? undefined : queued;
  }

  #checkVerification(data: BackupEntry, service: Service): Refusal | undefined {
    const { acceptedRisks = [], backupId, copyName, isStack, name, nodeId } = this.#request;
    const target = [
      name,
      ...(isStack ? ["--stack"] : []),
      ...(nodeId ? ["--node", nodeId] : []),
      ...(copyName ? ["--as", copyName] : []),
    ];
    const failure = describeFailedBackup(findVerification(this.#tx, data.service), data, target);
    if (failure === undefined) return undefined;
    const risk = nameRisk("replace", serviceName(service), data.id);
    const isAccepted = backupId !== "" || copyName !== "" || acceptedRisks.includes(risk);
    if (!isAccepted && protectsData(this.#tx, service.spec))
      return obstacle(`${formatFinding(failure)}; ${adviseAcceptance([risk])}`);
    this.#warnings.push(formatFinding(failure));
    return undefined;
  }

  #checkSharers({ data }: Member, service: Service): Refusal | undefined {
    if (data === undefined || this.#request.force) return undefined;
    const own = listSavedCopies(this.#tx, service);
    const known = [...this.#restoring, ...[...this.#created.values()].map(serviceName)];
    const sharer = this.#tx
      .find("service", { by: "all" })
      .filter((it) => !known.includes(serviceName(it)))
      .find((it) =>
        listSavedCopies(this.#tx, it).some((copy) =>
          own.some((other) => copy.name === other.name && overlaps(copy, other)),
        ),
      );
    if (sharer === undefined) return undefined;
    return obstacle(
      `service ${serviceName(sharer)} writes to the data of ${data.service}; if it has replaced ${data.service}, run 'swarmctl backup restore ${serviceName(sharer)} --from ${data.service} --id ${data.id}'; only if both can safely write at once, add --keep-data to share the present data, or --force to replace it for both`,
    );
  }

  /** As in a recovery, a failed restore keeps a service from starting without its data until the user decides. */
  #holdUnsaved({ context }: Member, service: Service): void {
    const tx = this.#tx;
    const name = serviceName(service);
    const held = [...listRecords(tx, restoreRecords).values()]
      .filter(({ serviceId }) => tx.get("service", serviceId))
      .flatMap(({ heldVolumes }) => heldVolumes);
    const volumes = listAllVolumes(tx, service).filter((it) => !held.includes(it));
    const lost = volumes.filter((it) => !mayExist(tx, it));
    const kept = [...volumes.filter((it) => !lost.includes(it)), ...listUnsaved(tx, service)];
    if (kept.length > 0)
      this.#notes.push(`${name}: using the present data of ${nameSome(kept)}, not a backup`);
    if (lost.length === 0) return;
    const error = `volume ${nameSome(lost)} no longer exists, and this restore has no backup of it`;
    if (this.#request.force || service.spec.replicated === undefined) {
      this.#warnings.push(`${name} starts empty: ${error}`);
      return;
    }
    const hold = {
      id: context.ids(),
      serviceId: service.id,
      ...holdUnplaced(tx, service, lost),
      isIncomplete: true,
    };
    putRecord(tx, restoreRecords, name, { ...newRestore, ...hold, phase: "failed", error });
    this.#restoring.add(name);
  }
}

/** Only its node knows whether a directory exists, and it refuses to start a task on an empty stand-in. */
function mayExist(view: ReadView, name: string): boolean {
  return toData(name).kind === "path" || currentOf(view, name).some((it) => it.onNodes.length > 0);
}

/** Data that has no place yet may go to any node. */
function listSavedCopies(view: ReadView, service: Service): readonly Copy[] {
  return listAllSlots(view, service)
    .flatMap((slot) => listSavedData(view, service, slot))
    .map((it) => copyOn(view, it, it.place?.nodeId ?? sharedSite));
}

/** Compose files often define one-off work as an ordinary service. */
function runsOnce({ data, service, state }: Member, members: readonly Member[]): boolean {
  if (data !== undefined || isCronJob(service.spec)) return false;
  const tasks = state.find("task", { by: "service", serviceId: service.id });
  return (
    isJob(service.spec) ||
    (!tasks.some(isWanted) && tasks.some(({ status }) => status.state === "COMPLETE")) ||
    members.some((it) => dependenciesOf(it.service.spec).get(serviceName(service)) === "completed")
  );
}

/** Whether another service has a newer backup of all the same volumes. */
function supersedes({ data: other }: Member, { data }: Member): boolean {
  if (other === undefined || data === undefined || other.timeMs <= data.timeMs) return false;
  return data.files.every(({ hostname, source }) =>
    other.files.some(
      (it) =>
        source !== "" && !source.includes("{{") && it.source === source && it.hostname === hostname,
    ),
  );
}

/** A preset keeps the configured passwords. Secrets are compared by their data instead, because a restore changes their IDs. */
function describeChangedPasswords({ data, service }: Member, live: Service): string | undefined {
  if (data === undefined || data.files.some(({ path }) => presetOfDump(path))) return undefined;
  const names = listChangedPasswords(service.spec, live.spec).filter((it) => !it.endsWith("_FILE"));
  if (names.length === 0) return undefined;
  return `${nameSome(names)} of ${serviceName(live)} has changed since the backup, so you may have to set the current password in the restored database; to avoid that, choose a later backup`;
}

function describeMismatch(
  view: ReadView,
  saved: Member,
  live: Service,
  backupId: string,
): string | undefined {
  const read = (state: ReadView, { spec }: Service) =>
    (spec.task.container?.secrets ?? []).flatMap(
      (it) => state.get("secret", it.secretId)?.spec ?? [],
    );
  const lacking = read(saved.state, saved.service)
    .filter(({ data }) => !read(view, live).some((it) => isEqual(it.data, data)))
    .map(({ annotations }) => annotations.name);
  if (lacking.length === 0) return undefined;
  const again = backupId === "" ? "repeat this command" : `restore with --id ${backupId}`;
  const advice = findCheck(view).damage
    ? "the backup may be lost, so run 'swarmctl backup repair' before you remove anything"
    : `to get that back too, remove the service or its stack and ${again}`;
  return `secret ${nameSome(lacking)} of ${serviceName(live)} has changed since the backup, whose data may need the earlier value; ${advice}`;
}
