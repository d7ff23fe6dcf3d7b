// Reports this node's volumes to the managers, and applies the changes to their markers that the managers ask for.

import type {
  ImageVolumes,
  ReportCopiesRequest,
  ReportCopiesResponse,
} from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { reportedCopiesMax } from "../../../core/local-data/copy-reports.ts";
import type { CancelTimer, Clock } from "../../base/clock.ts";
import { fieldOf } from "../../base/json-fields.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { waitAtMost } from "../../base/pause.ts";
import type { NameKeeper, VolumeKeeper } from "../executor/volume-engine.ts";
import type { DirectoryGuard } from "./directory-guard.ts";
import type { LastMountsFile } from "./last-mounts.ts";
import type { VolumeMarkers } from "./volume-markers.ts";

/** Starting a task changes its volumes several times, and one report covers them all. */
const reportDelayMs: Millis = 100;
const retryDelayMs: Millis = 2000;
/** A volume plugin that does not answer blocks the engine's list of volumes, and must not keep the node down. */
const registrationDelayMsMax: Millis = 2000;
/** A node registers again within seconds, unless it has lost its manager. */
const reconnectionMsMax: Millis = 10_000;
/** A manager that does not answer must not hold up a task's last status. */
const confirmationMsMax: Millis = 3000;
/** Nothing tells a node that a stopped service has become sticky, or that its keeper has been removed. */
const refreshMs: Millis = 30_000;
/** Enough for the largest report, of which one round stores only a part. */
const roundsMax = 200;

export interface CopyIndex {
  reportCopies(request: ReportCopiesRequest): Promise<ReportCopiesResponse>;
}

export interface CopyReporterOptions {
  readonly markers: Pick<VolumeMarkers, "list" | "apply">;
  readonly directories: Pick<DirectoryGuard, "confirm" | "describe" | "include">;
  readonly lastMounts: Pick<LastMountsFile, "list" | "noteDepartures">;
  readonly listImageVolumes: () => readonly ImageVolumes[];
  /** The volumes and paths that are not reported as empty, because their data is in memory. */
  readonly listUnsaved?: () => ReadonlySet<string>;
  readonly keeper?: Pick<VolumeKeeper, "update"> | undefined;
  readonly names?: NameKeeper | undefined;
  readonly hostname: () => string;
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
}

export class CopyReporter {
  readonly #options: CopyReporterOptions;
  /** A report must not overtake an earlier one. */
  #previous: Promise<void> = Promise.resolve();
  /** The report that has not begun yet, which serves every caller until it does. */
  #queued: Promise<void> | undefined;
  #isRegistering = false;
  #index: CopyIndex | undefined;
  #reconnected = Promise.withResolvers<void>();
  /** The number of volumes that the current manager knows of. Undefined until it has received a report. */
  #reportedCount: number | undefined;
  #hasReportedEmpty = false;
  #cancelTimer: CancelTimer | undefined;
  #cancelRefresh: CancelTimer | undefined;

  constructor(options: CopyReporterOptions) {
    this.#options = options;
    if (options.names) options.names.onChange = () => this.changed();
  }

  /** Resolves when the node may register, so that the scheduler knows its data when it becomes ready. */
  async connected(index: CopyIndex): Promise<void> {
    this.#index = index;
    this.#reconnected.resolve();
    this.#reconnected = Promise.withResolvers();
    this.#reportedCount = undefined;
    this.#isRegistering = true;
    await waitAtMost(this.#options.clock, registrationDelayMsMax, this.#reportOrRetry());
    this.#isRegistering = false;
  }

  /** Reports soon. */
  changed(delayMs: Millis = reportDelayMs): void {
    const { clock } = this.#options;
    if (this.#index === undefined) return;
    this.#cancelTimer ??= clock.setTimer(clock.now() + delayMs, () => {
      this.#cancelTimer = undefined;
      void this.#reportOrRetry();
    });
  }

  /**
   * Never rejects. A program such as Redis writes its first file as it stops, and the managers must know of that file before
   * they let the replacement start on another node.
   */
  async confirmEmpty(): Promise<void> {
    if (this.#hasReportedEmpty && this.#index !== undefined)
      await waitAtMost(this.#options.clock, confirmationMsMax, this.#reportOrRetry());
  }

  disconnected(): void {
    this.#cancelRefresh?.();
    this.#index = undefined;
    this.#cancelTimer?.();
    this.#cancelTimer = undefined;
  }

  /**
   * Resolves when the index shows this node's markers as they are now. The caller's request outlives the session, which
   * ends whenever the node's description changes, so an interrupted report continues in the next one.
   */
  async report(): Promise<void> {
    for (;;) {
      // The next session may reuse the connection, so the index does not tell them apart.
      const session = this.#reconnected;
      try {
        return await this.#enqueue();
      } catch (error) {
        if (this.#index === undefined)
          await waitAtMost(this.#options.clock, reconnectionMsMax, this.#reconnected.promise);
        if (this.#index === undefined || this.#reconnected === session) throw error;
      }
    }
  }

  #enqueue(): Promise<void> {
    this.#queued ??= this.#previous.then(() => {
      this.#queued = undefined;
      return this.#report();
    });
    this.#previous = this.#queued.catch(() => undefined);
    return this.#queued;
  }

  async #reportOrRetry(): Promise<void> {
    try {
      await this.#enqueue();
    } catch (error) {
      this.#options.log.info("cannot report the local volumes; retrying", {
        reason: messageOf(error),
      });
      this.changed(retryDelayMs);
    }
  }

  async #report(): Promise<void> {
    const { markers, directories, hostname, names, signal } = this.#options;
    for (let round = 0; round < roundsMax; round += 1) {
      const index = this.#index;
      const all = await markers.list(signal);
      if (all === undefined) return;
      const stacks = names?.stacks ?? [];
      const paths = await directories.describe();
      const lastMounts = await this.#options.lastMounts.list();
      const dataCount = all.length + lastMounts.length;
      const count = dataCount + stacks.length + Object.keys(paths.localPaths).length;
      if (count === 0 && this.#reportedCount === 0) return;
      // Most nodes have no volumes, and must not slow down the registrations after a failover.
      if (dataCount === 0 && this.#isRegistering) return this.changed(retryDelayMs);
      if (index === undefined) throw new Error("the node is not connected to a manager");
      const copies = all
        .toSorted((left, right) => (right.marker?.usedAt ?? 0) - (left.marker?.usedAt ?? 0))
        .slice(0, reportedCopiesMax);
      const imageVolumes = this.#options.listImageVolumes();
      const unsaved = this.#options.listUnsaved?.();
      const empty = [...paths.empty, ...copies.flatMap((it) => (it.isEmpty ? it.name : []))].filter(
        (name) => !unsaved?.has(name),
      );
      const request = { ...paths, hostname: hostname(), copies, empty, imageVolumes, stacks };
      this.#hasReportedEmpty ||= empty.length > 0;
      const response = await index.reportCopies({ ...request, lastMounts }).catch(unlessOld);
      if (response === undefined) return;
      for (const change of response.changes) await markers.apply(change, signal);
      if (response.changes.length > 0 || response.isIncomplete) continue;
      await this.#options.lastMounts.noteDepartures(response.departed);
      this.#reportedCount = copies.length;
      this.#hasReportedEmpty = empty.length > 0;
      directories.confirm(paths);
      directories.include(response.leftPaths);
      if (stacks.length > 0) void names?.update(response.stacks);
      if (count > 0) this.#protect(response);
      return;
    }
    throw new Error("the managers keep asking for changes");
  }

  #protect({ kept, released }: ReportCopiesResponse): void {
    const { clock, keeper } = this.#options;
    if (keeper === undefined || this.#index === undefined) return;
    void keeper.update(kept, released);
    this.#cancelRefresh?.();
    this.#cancelRefresh = clock.setTimer(clock.now() + refreshMs, () => this.changed());
  }
}

/** Docker Engine managers and older managers keep no index. */
function unlessOld(error: unknown): undefined {
  if (fieldOf(error, "code") === "unimplemented") return undefined;
  throw error;
}
