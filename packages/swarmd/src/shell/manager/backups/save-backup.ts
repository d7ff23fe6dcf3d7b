// Saves one backup, of a service or of the swarm, and then forgets the backups that have expired.

import { mkdir } from "node:fs/promises";
import { backupMayLagPolicy } from "@swarmkit/spec/backups";
import { copyOn, protectsData, toData } from "@swarmkit/spec/data-model";
import { toRequestName } from "@swarmkit/spec/directories";
import { serviceOfKeptVolume } from "@swarmkit/spec/kept-mounts";
import { slotKey } from "@swarmkit/spec/local-data";
import { readPolicy } from "@swarmkit/spec/policies";
import { type Archive, type SlotSource, toArchivePath } from "../../../core/backups/backup-plan.ts";
import { type BackupOutcome, findServiceOfKey } from "../../../core/backups/backup-status.ts";
import {
  type BackupHead,
  type Catalog,
  type FileHead,
  toTags,
  toWarningTags,
} from "../../../core/backups/catalog.ts";
import { damageWarning, findCheck } from "../../../core/backups/check-job.ts";
import { checkInnerMounts } from "../../../core/backups/completeness.ts";
import {
  checkNested,
  checkSize,
  checkStaleMounts,
  describeErrorOutput,
  describeMoved,
  describeRotated,
  describeSplit,
} from "../../../core/backups/data-checks.ts";
import { checkWriter, listHistory, recordWriter } from "../../../core/backups/lineage.ts";
import { checkOtherFiles } from "../../../core/backups/restores/partial-volumes.ts";
import { describeRuleLimit, isRepetition } from "../../../core/backups/retention.ts";
import type { SaveJob } from "../../../core/backups/save-job.ts";
import { checkTaskStayed, withTaskVolumes } from "../../../core/backups/task-volumes.ts";
import { formatReceipt, orderTree } from "../../../core/backups/trees.ts";
import { listBlobs } from "../../../core/images/pushed-images.ts";
import { isEqual } from "../../../core/lib/equal.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { changeDirectories, describeOtherDirectory } from "../../../core/local-data/directories.ts";
import { messageOf } from "../../base/message-of.ts";
import { BackupProgress } from "./backup-progress.ts";
import { flushRedis } from "./flush-redis.ts";
import { imagesFile, type JobContext, removeStaged, stateFile, volumesOn } from "./job-context.ts";
import { expireBackups } from "./remove-backups.ts";
import type { SnapshotHead } from "./restic.ts";
import { restoreBlobs } from "./restore-images.ts";
import { groupSharers } from "./shared-directories.ts";
import { TaskCommand } from "./task-command.ts";
import { listTaskVolumes } from "./task-container.ts";
import { Trailer } from "./trailer.ts";

const causeCharactersMax = 300;

export class BackupRun {
  readonly #context: JobContext;
  #job: SaveJob;
  readonly #sizes: Record<string, number> = {};
  readonly #warnings = new Set<string>();
  readonly #progress = new BackupProgress();
  #fileCount = 0;

  constructor(context: JobContext, job: SaveJob) {
    this.#context = context;
    this.#job = job;
  }

  async run(): Promise<BackupOutcome> {
    const over = new AbortController();
    void this.#progress.publish(this.#context, this.#job, over.signal);
    return await this.#save().finally(() => over.abort());
  }

  async #save(): Promise<BackupOutcome> {
    const { head, plan } = this.#job;
    // Listing first also fails early if the repository is unreachable, before any task is paused.
    const catalog = await this.#context.restic.list();
    const { store } = this.#context;
    const refusal = checkWriter(store.view(), catalog);
    if (refusal ?? checkWriter(store.view()))
      await store.write((tx) => succeed(recordWriter(tx, catalog)));
    if (refusal !== undefined) throw new Error(refusal.message);
    if (isRepetition(catalog, head))
      this.#job = { ...this.#job, head: { ...head, isUnscheduled: true } };
    const sources: SlotSource[] = [];
    for (const slot of plan?.slots ?? []) {
      await this.#checkMounts(slot);
      const source = await this.#addTaskVolumes(slot);
      await this.#checkDumped(source);
      sources.push(source);
    }
    const slots = await this.#mergeSharers(sources);
    const files = slots.flatMap((slot) => slot.files);
    this.#fileCount = files.length + slots.filter(({ dump }) => dump).length;
    const earlier = listHistory(store.view(), catalog).filter((it) => it.service === head.service);
    this.#warnings.add(describeSplit(files, earlier));
    const omitted = plan === undefined ? await this.#saveSwarm(catalog) : plan.warning;
    for (const slot of slots) await this.#saveSlot(slot, catalog);
    this.#warnings.add(describeRuleLimit(catalog, head));
    const kept = this.#isDamaged
      ? damageWarning
      : plan === undefined && (await expireBackups(this.#context, this.#job, catalog));
    return {
      backupId: head.id,
      savedAt: head.timeMs,
      bytes: Object.values(this.#sizes).reduce((sum, bytes) => sum + bytes, 0),
      sizes: plan === undefined ? {} : this.#listSizes(slots),
      warning: [omitted, ...this.#warnings, kept].filter(Boolean).join("; "),
    };
  }

  async #checkMounts(slot: SlotSource): Promise<void> {
    const { signal, store } = this.#context;
    const node = volumesOn(this.#context, slot);
    for (const file of slot.files.filter(({ volume }) => slot.paths.includes(volume))) {
      const call = { volume: file.volume, operation: "inspect", query: { tasks: true } } as const;
      const { innerMounts, pathType, staleTaskIds = [] } = await node.ask(call, signal);
      if (file.isLog && pathType === "file") {
        if (staleTaskIds.length > 0) this.#warnings.add(describeRotated(file));
        continue;
      }
      const view = store.view();
      const service = findServiceOfKey(view, this.#job.key);
      if (innerMounts === undefined && service && protectsData(view, service.spec))
        this.#warnings.add(
          `the backup lacks any file system that is mounted inside ${file.source}, which the older swarmd on ${slot.hostname} does not report`,
        );
      const problem =
        checkStaleMounts(view, file, staleTaskIds, pathType === "file") ??
        (service && checkInnerMounts(view, service, file, innerMounts ?? []));
      if (problem !== undefined) throw new Error(problem);
    }
  }

  async #checkDumped(slot: SlotSource): Promise<void> {
    const node = volumesOn(this.#context, slot);
    for (const part of slot.dump?.parts ?? []) {
      const { volume, except } = part;
      const call = { volume, operation: "inspect", query: { except } } as const;
      const { otherFiles } = await node.ask(call, this.#context.signal);
      const warning = checkOtherFiles(this.#job, { ...part, hostname: slot.hostname }, otherFiles);
      if (!warning.ok) throw new Error(warning.message);
      this.#warnings.add(warning.value);
    }
  }

  /** Only the node knows the names of a task's own volumes. */
  async #addTaskVolumes(slot: SlotSource): Promise<SlotSource> {
    const view = this.#context.store.view();
    const service = findServiceOfKey(view, this.#job.key);
    if (slot.task === undefined || service === undefined) return slot;
    const hasKept = slot.files.some(({ volume }) => serviceOfKeptVolume(volume));
    if (!hasKept && !protectsData(view, service.spec)) return slot;
    return withTaskVolumes(view, service, slot, await listTaskVolumes(this.#context, slot.task));
  }

  async #mergeSharers(slots: readonly SlotSource[]): Promise<readonly SlotSource[]> {
    const namesOf = ({ files }: SlotSource): readonly string[] => files.map((it) => it.volume);
    const groups = await groupSharers(this.#context, slots, (first, other) =>
      !first.dump && isEqual(namesOf(first), namesOf(other)) ? namesOf(first) : [],
    );
    return [...groups].map(([first, others]) => {
      const sharers = others.map(({ slot }) => slot);
      return { ...first, files: first.files.map((file) => ({ ...file, sharers })) };
    });
  }

  /** Each sharer gets the size too, so that the next backup rejects the empty mount point of a host that has lost the share. */
  #listSizes(slots: readonly SlotSource[]): Readonly<Record<string, number>> {
    const sizes = { ...this.#sizes };
    for (const { path, sharers = [], volume } of slots.flatMap(({ files }) => files))
      for (const slot of sharers)
        sizes[toArchivePath(slotKey(this.#job.key, slot), volume)] = sizes[path] ?? 0;
    return sizes;
  }

  get #isDamaged(): boolean {
    return findCheck(this.#context.store.view(), this.#job.repositoryId).damage !== "";
  }

  /** The state comes first: an image that is pushed meanwhile is then merely not needed. Returns a warning. */
  async #saveSwarm(catalog: Catalog): Promise<string> {
    const { blobs, saveState, store } = this.#context;
    const file = { slot: 0, source: "", hostname: "" };
    const hasImages = listBlobs(store.view()).size > 0;
    this.#fileCount = hasImages ? 2 : 1;
    await this.#saveFile({ ...file, path: stateFile }, saveState());
    const lost = new Map<string, number>();
    let bytes = 0;
    for (const [digest, size] of listBlobs(store.view())) {
      bytes += size;
      await blobs.keeper.copy({ digest, size }).catch(() => lost.set(digest, size));
    }
    if (!hasImages && bytes > 0) throw new Error("the first image was pushed during the backup");
    if (!hasImages) return "";
    // A backup that lacks these blobs would displace the ones that have them.
    const previous = listHistory(store.view(), catalog).findLast(({ files }) =>
      files.some(({ path }) => path === imagesFile),
    );
    const missingCount = await restoreBlobs(this.#context, previous, lost).catch(
      (error: unknown) => {
        if (!this.#isDamaged) throw error;
        return lost.size;
      },
    );
    await saveImages(this.#context, this.#job.head, { rereads: this.#isDamaged });
    this.#sizes[imagesFile] = bytes;
    return missingCount === 0 ? "" : "some pushed images are incomplete; see 'swarmctl image ls'";
  }

  async #saveSlot(slot: SlotSource, catalog: Catalog): Promise<void> {
    const { signal, store } = this.#context;
    const { dump, files } = slot;
    const node = volumesOn(this.#context, slot);
    for (const path of slot.paths) {
      const found = await node.ask({ volume: path, operation: "inspect" }, signal);
      const { identity, isLocal, mountPoint = "", pathType } = found;
      const other = describeOtherDirectory(store.view(), this.#job.head.service, slot.slot, {
        [path]: identity,
      });
      if (other !== undefined) throw new Error(other);
      // The restore of a missing path needs what an earlier backup has found.
      if (pathType === "missing") continue;
      const changes = { isFile: pathType === "file", ...(isLocal && { mountPoint }) };
      await store.write((tx) =>
        succeed(changeDirectories(tx, copyOn(tx, toData(path), slot.nodeId), changes)),
      );
    }
    if (dump !== undefined) {
      const command = new TaskCommand(this.#context, dump.task, dump.words);
      await this.#saveFile(dump.file, command.dump(), { command });
      this.#warnings.add(describeErrorOutput(dump.file.path, command.errorOutput));
    }
    const unflushed = dump === undefined ? await this.#flush(slot) : "";
    this.#warnings.add(unflushed);
    const names = files.map((file) => file.readFrom ?? file.volume);
    const [volume = "", ...others] = names;
    const isPaused = this.#job.head.method === "pause";
    const query = { also: others.map(toRequestName) };
    try {
      const { stagings } = isPaused
        ? await node.ask({ volume, operation: "snapshot", query }, signal)
        : { stagings: names };
      for (const [index, file] of files.entries()) {
        const call = { volume: stagings[index] ?? "", operation: "inspect" } as const;
        const inspect = { ...call, query: { outer: toRequestName(file.volume) } };
        const inspection = await node.ask(inspect, signal);
        const { hasFiles, idShift = "", nestedPaths = [] } = inspection;
        // An earlier snapshot is what a power failure would leave, but none is no backup.
        if (unflushed && !hasFiles && files.length === 1)
          throw new Error(`${unflushed}, and ${file.source} has no files`);
        const unsaved = nestedPaths.filter((path) => !files.some((it) => it.target === path));
        const problem = checkNested(store.view(), file.volume, unsaved);
        if (problem !== undefined) throw new Error(problem);
        if (!file.readFrom && (await this.#saveTree(slot, { ...file, idShift }, catalog))) continue;
        const trailer = new Trailer();
        const options = { trailer: trailer.success, strict: isPaused, report: !isPaused };
        const archive = node.stream({ ...call, operation: "export", query: options }, signal);
        const data = confirm(trailer, archive, slot, async (report) => {
          const stop = checkTaskStayed(store.view(), slot, file);
          if (stop !== undefined) throw new Error(stop);
          await this.#saveWarning(file, report);
        });
        await this.#saveFile({ ...file, idShift }, data, { hasFiles });
      }
    } finally {
      if (isPaused) await removeStaged(node, names);
    }
  }

  /** Returns a warning if the user has accepted files that lack what the server has in memory, or "". */
  async #flush({ task }: SlotSource): Promise<string> {
    const problem = task ? await flushRedis(this.#context, task) : "";
    const { isForced, key } = this.#job;
    const service = findServiceOfKey(this.#context.store.view(), key);
    if (problem === "" || isForced || (service && readPolicy(backupMayLagPolicy, service.spec)))
      return problem;
    throw new Error(
      `${problem}; to back up its last snapshot instead, run 'swarmctl backup run --force ${key}', or set the label ${backupMayLagPolicy.label}=true`,
    );
  }

  /** Returns false if the volume must be saved as an archive. The receipt commits the tree, so a failure leaves no backup. */
  async #saveTree(slot: SlotSource, file: Archive, catalog: Catalog): Promise<boolean> {
    const { restic, signal, store } = this.#context;
    const { path, volume } = file;
    const order = orderTree(store.view(), this.#job, catalog, { ...file, nodeId: slot.nodeId });
    if (order === undefined) return false;
    this.#progress.readSource = file.source;
    const giveUp = (why: string): void => {
      signal.throwIfAborted();
      const cause = why.slice(0, causeCharactersMax).toWellFormed();
      this.#warnings.add(
        `all of ${volume} was sent through the leader, which is slower (${cause})`,
      );
    };
    const saved = await volumesOn(this.#context, slot)
      .ask({ volume, operation: "save", query: { order } }, signal)
      .catch((error: unknown) => giveUp(messageOf(error)));
    if (saved?.bytes === undefined) return false;
    // A path or a local address can lead to another repository on each host.
    const begun = (await restic.list()).incomplete.find(({ id }) => id === this.#job.head.id);
    const { snapshotId } = begun?.files.find((it) => it.path === path) ?? {};
    if (snapshotId === undefined) {
      giveUp(`${slot.hostname} has another repository at the same location`);
      return false;
    }
    const head = this.#describe({ ...file, tree: { snapshotId, bytes: saved.bytes } });
    await this.#saveWarning(file, saved.report ?? "");
    await restic.save(head, path, [Buffer.from(formatReceipt(order))]);
    this.#sizes[path] = saved.bytes;
    this.#progress.readBytes += saved.bytes;
    return true;
  }

  /** Must finish before the file is committed, so that the backup never exists without its warning. */
  async #saveWarning(file: Archive, report: string): Promise<void> {
    const text = describeMoved(file.volume, report);
    if (text === "") return;
    const { head } = this.#job;
    const tags = toWarningTags(head, file, text);
    // The ID keeps backups from sharing this blob, whose loss would then affect them all.
    const content = Buffer.from(`${head.id}: ${text}\n`);
    await this.#context.restic.save({ ...head, tags }, "/warning.txt", [content]);
    this.#warnings.add(
      `${text}; back up again${head.method === "live" ? ", or use --backup-method pause" : ""}`,
    );
  }

  /** The size is checked before restic's input is closed, so a rejected file leaves no snapshot. */
  async #saveFile(
    file: FileHead & Pick<Archive, "isLog">,
    data: AsyncIterable<Uint8Array>,
    { hasFiles = true, command }: { hasFiles?: boolean; command?: TaskCommand } = {},
  ): Promise<void> {
    const { key: service } = this.#job;
    const previous = file.isLog ? {} : this.#job.sizes;
    const [sizes, progress] = [this.#sizes, this.#progress];
    progress.readSource = file.source;
    async function* check(): AsyncGenerator<Uint8Array> {
      let bytes = 0;
      for await (const chunk of data) {
        bytes += chunk.length;
        progress.readBytes += chunk.length;
        yield chunk;
      }
      const saved = { path: file.path, bytes: hasFiles ? bytes : 0 };
      sizes[file.path] = saved.bytes;
      const problem = checkSize(service, saved, previous, command?.errorOutput);
      if (problem !== undefined) throw new Error(problem);
    }
    await this.#context.restic.save(this.#describe(file), file.path, check());
  }

  #describe(file: FileHead): SnapshotHead {
    const { head } = this.#job;
    return { ...head, tags: toTags(head, file, this.#fileCount) };
  }
}

/** Saves this manager's blobs as the second file of a backup of the swarm. */
export async function saveImages(
  { paths, restic }: JobContext,
  head: BackupHead,
  { rereads }: { readonly rereads: boolean },
): Promise<void> {
  const tags = toTags(head, { slot: 0, source: "", hostname: "", path: imagesFile }, 2);
  // restic refuses to save nothing, which is all there is if every blob has been lost.
  await mkdir(`${paths.blobs}/.keep`, { recursive: true, mode: 0o700 });
  // restic fails if the previous snapshot lacks data, unless it is forced to read every file.
  const flags = [...(rereads ? ["--force"] : []), "--exclude", "*.partial"];
  await restic.saveDirectory({ ...head, tags }, paths.blobs, flags);
}

async function* confirm(
  trailer: Trailer,
  archive: AsyncIterable<Uint8Array>,
  { hostname }: SlotSource,
  onReport: (report: string) => Promise<void>,
): AsyncGenerator<Uint8Array> {
  yield* trailer.strip(archive);
  if (trailer.status !== 0) throw new Error(`${hostname}: the transfer was interrupted`);
  await onReport(String(trailer.report));
}
