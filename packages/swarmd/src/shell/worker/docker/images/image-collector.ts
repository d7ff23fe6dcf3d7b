// Removes unused images when the engine's disk fills. Whatever cannot be verified keeps an image.
//
// A task between its pull and its container is safe: the leader knows of a task that asked for the image before the
// candidates were chosen, and the ledger refuses the removal if a task has asked since.
import { isPushedImage, listImageNames, registryAuthFor } from "@swarmkit/spec/images";
import { type FileSystemSize, findUsedShare } from "../../../../core/agent/pressure.ts";
import type { Millis } from "../../../../core/lib/time.ts";
import {
  CollectionBackOff,
  chooseCandidates,
  collectFromShare,
  collectToShare,
  type ImageEntry,
} from "../../../../core/model/pulled-images.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import { pause } from "../../../base/pause.ts";
import type { JudgeImages } from "../../executor/port.ts";
import type { Engine } from "../engine.ts";
import type { ImageLedger } from "./image-ledger.ts";
import { toImageNames } from "./image-puller.ts";

const intervalMs: Millis = 30_000;
/** Registries limit requests for manifests, so the delay for an image doubles with each refusal. */
const retryDelayMsMax: Millis = 3_600_000;

export interface ImageCollectorOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly engine: Engine;
  readonly ledger: ImageLedger;
  readonly judge: JudgeImages;
  /** Measures the file system that holds the images. */
  readonly measureDisk: () => Promise<FileSystemSize>;
}

export class ImageCollector {
  readonly #options: ImageCollectorOptions;
  readonly #backOff = new CollectionBackOff();
  /** The candidates that their registry did not serve, by ID. */
  readonly #refusals = new Map<string, { readonly at: Millis; readonly delayMs: Millis }>();

  constructor(options: ImageCollectorOptions) {
    this.#options = options;
  }

  async run(signal: AbortSignal): Promise<void> {
    const { clock, ledger, log } = this.#options;
    let lastReason: string | undefined;
    for (;;) {
      await pause(clock, intervalMs, signal);
      if (signal.aborted) return;
      const reason = await this.#collect(signal).then(() => undefined, messageOf);
      if (signal.aborted) return;
      if (reason && reason !== lastReason) log.info("cannot collect unused images", { reason });
      lastReason = reason;
      await ledger.save();
    }
  }

  async #collect(signal: AbortSignal): Promise<void> {
    const { clock, judge, ledger, log } = this.#options;
    const used = ledger.entries.length === 0 ? 0 : await this.#readUsedShare();
    if (used < collectFromShare) return this.#backOff.reset();
    if (!this.#backOff.isDue(used, clock.now())) return;
    const candidates = await this.#findCandidates();
    const removable = candidates.length === 0 ? [] : await judge(candidates);
    if (candidates.length > 0) this.#backOff.asked(used, clock.now());
    for (const id of this.#refusals.keys()) if (!removable.includes(id)) this.#refusals.delete(id);
    for (const image of candidates.filter(({ id }) => removable.includes(id))) {
      const share = await this.#readUsedShare();
      if (share <= collectToShare || signal.aborted) return;
      // Registries can be slow, so the leader's first answer may be minutes old.
      if (!(await this.#canPull(image)) || (await judge([image])).length === 0) continue;
      if (!(await ledger.remove(image, () => this.#remove(image)))) continue;
      this.#backOff.reset();
      log.info("removed an unused image to free disk space", {
        image: image.source,
        used: `${Math.round(100 * share)}%`,
      });
    }
  }

  async #readUsedShare(): Promise<number> {
    return findUsedShare(await this.#options.measureDisk());
  }

  async #findCandidates(): Promise<readonly ImageEntry[]> {
    const { clock, engine, ledger } = this.#options;
    const { entries } = ledger;
    const [listed, containers] = await Promise.all([
      engine.listImages(),
      engine.listContainers([]),
    ]);
    const images = toImageNames(listed);
    ledger.forget(entries.filter(({ id }) => !images.has(id)));
    const held = [...listed.map((it) => it.ParentId), ...containers.map((it) => it.ImageID)];
    return chooseCandidates(entries, { images, heldIds: new Set(held) }, clock.now());
  }

  async #canPull({ id, source }: ImageEntry): Promise<boolean> {
    const { clock, engine, ledger, log } = this.#options;
    // The leader checks the swarm's own store.
    if (isPushedImage(source)) return true;
    const last = this.#refusals.get(id);
    if (last !== undefined && clock.now() < last.at + last.delayMs) return false;
    for (const text of ledger.credentialsFor(source)) {
      if (await engine.canPull(source, registryAuthFor(source, text)).catch(() => false))
        return true;
    }
    if (!last) log.info("keeping an unused image that cannot be pulled again", { image: source });
    const delayMs = last ? Math.min(2 * last.delayMs, retryDelayMsMax) : intervalMs;
    this.#refusals.set(id, { at: clock.now(), delayMs });
    return false;
  }

  async #remove({ id, names }: ImageEntry): Promise<boolean> {
    const { engine } = this.#options;
    const current = listImageNames((await engine.findImage(id)) ?? {});
    if (current.length !== names.length || current.some((it) => !names.includes(it))) return false;
    // Without force, which would ignore stopped containers, the engine removes an ID only if it has one name.
    for (const name of [...names.slice(1), id]) await engine.removeImage(name);
    return (await engine.findImage(id)) === undefined;
  }
}
