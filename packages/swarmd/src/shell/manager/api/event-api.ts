// Feeds and serves this manager's event history. A failure becomes a gap in the history and never stops the manager.
import { setImmediate } from "node:timers/promises";
import { constants, zstdCompressSync, zstdDecompressSync } from "node:zlib";
import { getCodec } from "@swarmkit/proto";
import type { ListEventsRequest, ListEventsResponse } from "@swarmkit/proto/types";
import { EventHistory } from "../../../core/events/event-history.ts";
import type { Compression } from "../../../core/events/event-log.ts";
import type { Commit, ReadView } from "../../../core/store/types.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { unwrap } from "../../base/refusal-error.ts";

/** Far above the size of any valid segment. */
const decompressedBytesMax = 4 * 1024 * 1024;
/** How long a search may block the event loop. */
const searchSliceMs = 2;

const zstd: Compression = {
  compress: (text) =>
    zstdCompressSync(text, { params: { [constants.ZSTD_c_compressionLevel]: 1 } }),
  decompress: (data) =>
    zstdDecompressSync(data, { maxOutputLength: decompressedBytesMax }).toString(),
};

export interface EventApiOptions {
  readonly clock: Pick<Clock, "now">;
  readonly log: Logger;
  readonly view: () => ReadView;
  /** Whether commits come from this manager's own log rather than from a leader. */
  readonly isReplaying: () => boolean;
}

export class EventApi {
  readonly #options: EventApiOptions;
  readonly #history = new EventHistory(zstd);

  constructor(options: EventApiOptions) {
    this.#options = options;
  }

  handle(commit: Commit): void {
    if (commit.isRestored) return;
    const { clock, isReplaying, view } = this.#options;
    try {
      this.#history.record(commit, view(), isReplaying() ? undefined : clock.now());
    } catch (error) {
      this.#skip(commit.index, error);
    }
  }

  /** Throws a `RefusalError` if the request is invalid. */
  async list(request: ListEventsRequest): Promise<ListEventsResponse> {
    const { clock } = this.#options;
    const search = this.#history.search(request, clock.now());
    let sliceEndMs = clock.now() + searchSliceMs;
    for (;;) {
      const step = search.next();
      if (step.done) return unwrap(step.value);
      if (clock.now() < sliceEndMs) continue;
      await setImmediate();
      sliceEndMs = clock.now() + searchSliceMs;
    }
  }

  /** Encodes the history for a Raft snapshot. */
  save(): Uint8Array | undefined {
    const { clock, log } = this.#options;
    try {
      return getCodec("StoredEventHistory").encode(this.#history.save(clock.now()));
    } catch (error) {
      log.warn("saving a Raft snapshot without the event history", { error: String(error) });
      return undefined;
    }
  }

  /** `saved` is undefined if the snapshot comes from Docker, an older release or a backup. */
  restore(saved: Uint8Array | undefined, index: number): void {
    try {
      if (saved === undefined) this.#history.skipTo(index, this.#options.clock.now());
      else this.#history.restore(getCodec("StoredEventHistory").decode(saved), index);
    } catch (error) {
      this.#skip(index, error);
    }
  }

  #skip(index: number, error: unknown): void {
    const { clock, log } = this.#options;
    log.warn("some events are missing from the event history", { index, error: String(error) });
    this.#history.skipTo(index, clock.now());
  }
}
