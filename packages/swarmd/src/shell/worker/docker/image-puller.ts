import {
  isPushedImage,
  listImageNames,
  registryAuthFor,
  toEngineImage,
} from "@swarmkit/spec/images";
import type { PullPolicy } from "@swarmkit/spec/policies";
import { wireTexts } from "@swarmkit/spec/text";
import type { ContainerCreateOptions, ImageInfo } from "dockerode";
import type { ImageHealthCheck } from "../../../core/container/health-monitor.ts";
import type { ImageNames, ImageUse } from "../../../core/model/pulled-images.ts";
import { ExecutorError, type FetchBlob, type PullProgress } from "../executor/port.ts";
import type { Engine } from "./engine.ts";
import type { ImageLedger } from "./image-ledger.ts";
import { PullTally } from "./pull-progress.ts";
import { pullPushedImage } from "./pull-pushed-image.ts";

export interface FoundImage extends ImageUse {
  /** The volume paths that the image declares. */
  readonly volumes: readonly string[];
  readonly healthCheck: ImageHealthCheck;
}

/** Pulls the images of tasks. Concurrent requests for the same image share one pull. */
export class ImagePuller {
  /** Undefined until the node can reach managers. */
  fetchBlob: FetchBlob | undefined;
  ledger: ImageLedger | undefined;
  readonly #engine: Engine;
  readonly #ensuring: Map<string, Promise<FoundImage>> = new Map();
  /** The pulls in progress, by reference. */
  readonly #tallies: Map<string, PullTally> = new Map();
  /** The reference that each task is waiting for, by the task's name. */
  readonly #awaited: Map<string, string> = new Map();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /**
   * Pulls `reference` with the task's credentials (which may be empty) if the image is missing on this node. Go
   * SwarmKit pulls before every container creation, which delays each task by seconds when the registry is unreachable.
   * An updated tag is still picked up if the reference includes the digest.
   *
   * Throws a `rejected` error if the pull fails.
   */
  async ensure(
    reference: string,
    authentication: string,
    policy: PullPolicy = "missing",
  ): Promise<FoundImage> {
    // Whether a pull succeeds depends on the credentials, so only tasks with the same credentials share one.
    const key = JSON.stringify([reference, authentication, policy]);
    const find = (): Promise<FoundImage> => this.#ensure(reference, authentication, policy);
    const ensuring =
      this.#ensuring.get(key) ??
      (this.ledger?.use(registryAuthFor(reference, authentication), find) ?? find()).finally(() =>
        this.#ensuring.delete(key),
      );
    this.#ensuring.set(key, ensuring);
    return await ensuring;
  }

  /** Until `ensuring` settles, `findPull` reports the pull of the reference as that of the task. */
  async follow<T>(taskName: string, reference: string, ensuring: Promise<T>): Promise<T> {
    this.#awaited.set(taskName, reference);
    return await ensuring.finally(() => this.#awaited.delete(taskName));
  }

  findPull(taskName: string): PullProgress | undefined {
    return this.#tallies.get(this.#awaited.get(taskName) ?? "")?.progress;
  }

  async #ensure(
    reference: string,
    authentication: string,
    policy: PullPolicy,
  ): Promise<FoundImage> {
    // A digest always refers to the same image.
    const isRefreshed = policy === "always" && !reference.includes("@");
    const there = isRefreshed ? undefined : await this.#engine.findImage(toEngineImage(reference));
    // The policy is about registries. A pushed image is as local as an image can be in a swarm.
    if (there === undefined && policy === "never" && !isPushedImage(reference)) {
      const why = "it is not on this node, and the service's pull policy is never";
      throw new ExecutorError("rejected", wireTexts.imageMissing.format(`${reference} (${why})`));
    }
    // Without the listing, the image counts as the user's.
    const before =
      there || !this.ledger
        ? undefined
        : await this.#engine.listImages().then(toImageNames, () => undefined);
    if (there === undefined)
      await this.#count(reference, (tally) =>
        this.#pull(reference, authentication, isRefreshed, tally),
      );
    const image = there ?? (await this.#engine.findImage(toEngineImage(reference)));
    const volumes = Object.keys(image?.Config.Volumes ?? {});
    const [names, healthCheck] = [listImageNames(image ?? {}), toHealthCheck(image?.Config)];
    return { id: image?.Id ?? "", names, reference, before, volumes, healthCheck };
  }

  /** Tasks with different credentials pull separately, and then the last pull stands for all of them. */
  async #count(reference: string, pull: (tally: PullTally) => Promise<void>): Promise<void> {
    const tally = new PullTally();
    this.#tallies.set(reference, tally);
    try {
      await pull(tally);
    } finally {
      if (this.#tallies.get(reference) === tally) this.#tallies.delete(reference);
    }
  }

  async #pull(
    reference: string,
    authentication: string,
    isRefreshed: boolean,
    tally: PullTally,
  ): Promise<void> {
    if (isPushedImage(reference) && this.fetchBlob !== undefined) {
      return await pullPushedImage(this.#engine, this.fetchBlob, reference, tally);
    }
    const credentials = registryAuthFor(reference, authentication);
    const reason = await this.#engine.pullImage(withTag(reference), credentials, tally);
    if (reason === undefined) return;
    const need = isRefreshed ? "the service's pull policy is always" : "it is not on this node";
    throw new ExecutorError(
      "rejected",
      wireTexts.imageMissing.format(
        `${reference} (${need}, and pulling it failed: ${reason}${adviceFor(reason)})`,
      ),
    );
  }
}

function toHealthCheck(config: object | undefined): ImageHealthCheck {
  const check = (config as ContainerCreateOptions | undefined)?.Healthcheck;
  const toMillis = (nanoseconds = 0): number => nanoseconds / 1e6;
  return {
    test: check?.Test ?? [],
    intervalMs: toMillis(check?.Interval),
    startPeriodMs: toMillis(check?.StartPeriod),
    startIntervalMs: toMillis(check?.StartInterval),
  };
}

export function toImageNames(images: readonly ImageInfo[]): ImageNames {
  return new Map(images.map((image) => [image.Id, listImageNames(image)]));
}

/** Suggests registry authentication, because registries do not distinguish private images from missing ones. */
function adviceFor(reason: string): string {
  const isRefused = /no basic auth|unauthorized|authentication required|access denied|denied:/i;
  if (!isRefused.test(reason)) return "";
  return "; if it is private, create or update the service with --with-registry-auth";
}

/** Without a tag or digest, the engine would pull all tags. */
function withTag(reference: string): string {
  const last = reference.slice(reference.lastIndexOf("/") + 1);
  return /[:@]/.test(last) ? reference : `${reference}:latest`;
}
