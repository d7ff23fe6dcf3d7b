// Records the images that swarmd has pulled, and orders their use by tasks against their removal.
import { parseImageName } from "@swarmkit/spec";
import type { Millis } from "../../../../core/lib/time.ts";
import {
  type ImageEntry,
  type ImageUse,
  noteImageUse,
} from "../../../../core/model/pulled-images.ts";
import { atomicWrite, readFileIfAny } from "../../../base/atomic-file.ts";
import type { Clock } from "../../../base/clock.ts";
import { fieldOf, parseObject, textOf } from "../../../base/json-fields.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";

const version = 1;

export interface ImageLedgerOptions {
  readonly path: string;
  readonly clock: Clock;
  readonly log: Logger;
}

export class ImageLedger {
  readonly #options: ImageLedgerOptions;
  #entries: readonly ImageEntry[];
  #saved: readonly ImageEntry[];
  #saving: Promise<void> | undefined;
  /** Registry credentials are never written to disk. */
  readonly #credentials = new WeakMap<ImageEntry, string>();
  #removal: Promise<unknown> = Promise.resolve();

  private constructor(options: ImageLedgerOptions, entries: readonly ImageEntry[]) {
    this.#options = options;
    this.#entries = entries;
    this.#saved = entries;
  }

  /** An unusable file counts as empty, so its images are kept. */
  static async open(options: ImageLedgerOptions): Promise<ImageLedger> {
    const bytes = await readFileIfAny(options.path).catch(() => undefined);
    return new ImageLedger(options, parseEntries(Buffer.from(bytes ?? []), options.clock.now()));
  }

  /** Least recently used first. */
  get entries(): readonly ImageEntry[] {
    return this.#entries;
  }

  /** Finds or pulls an image for a task. Repeats that if a removal has started meanwhile, which may be of this image. */
  async use<Use extends ImageUse>(credentials: string, find: () => Promise<Use>): Promise<Use> {
    for (;;) {
      const removal = this.#removal;
      await removal;
      const use = await find();
      this.#entries = noteImageUse(this.#entries, use, this.#options.clock.now());
      const entry = this.#entries.at(-1);
      if (entry?.id === use.id) this.#credentials.set(entry, credentials);
      // A slow or full disk must not hold up the task.
      if (use.before !== undefined) void this.save();
      if (removal === this.#removal) return use;
    }
  }

  /** Runs `work` unless a task has used the image since the entry was read. Only one removal may run at a time. */
  async remove({ id, usedAt }: ImageEntry, work: () => Promise<boolean>): Promise<boolean> {
    const entry = this.#entries.find((it) => it.id === id && it.usedAt === usedAt);
    if (entry === undefined) return false;
    const removal = work();
    this.#removal = removal.catch(() => undefined);
    if (await removal) this.forget([entry]);
    return await removal;
  }

  /** Ignores the entries of images that have been used since. */
  forget(gone: readonly ImageEntry[]): void {
    if (gone.length > 0) this.#entries = this.#entries.filter((entry) => !gone.includes(entry));
  }

  /** Returns the credentials to try: the latest for the repository, the latest for the registry, and none. */
  credentialsFor(source: string): ReadonlySet<string> {
    const wanted = parseImageName(source);
    const known = this.#entries
      .map((entry) => ({ name: parseImageName(entry.source), text: this.#credentials.get(entry) }))
      .filter(({ name, text }) => text && name?.registry === wanted?.registry);
    const own = known.findLast(({ name }) => name?.repository === wanted?.repository);
    return new Set([own?.text ?? "", known.at(-1)?.text ?? "", ""]);
  }

  /** Never rejects. After a failure, the next call writes the file again. */
  save(): Promise<void> {
    this.#saving ??= this.#write().finally(() => {
      this.#saving = undefined;
    });
    return this.#saving;
  }

  async #write(): Promise<void> {
    const { log, path } = this.#options;
    try {
      while (this.#saved !== this.#entries) {
        const images = this.#entries;
        await atomicWrite(path, JSON.stringify({ version, images }), 0o600);
        this.#saved = images;
      }
    } catch (error) {
      log.info("cannot record the pulled images; retrying", { reason: messageOf(error) });
    }
  }
}

function parseEntries(bytes: Buffer, now: Millis): readonly ImageEntry[] {
  const file = parseObject(bytes);
  const listOf = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);
  if (fieldOf(file, "version") !== version) return [];
  return listOf(fieldOf(file, "images")).map((image) => ({
    id: textOf(image, "id"),
    names: listOf(fieldOf(image, "names")).map(String),
    source: textOf(image, "source"),
    // The host's clock may have been set back.
    usedAt: Math.min(Number(fieldOf(image, "usedAt")) || 0, now),
  }));
}
