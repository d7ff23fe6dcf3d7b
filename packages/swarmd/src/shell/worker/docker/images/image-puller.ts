import {
  isPushedImage,
  listImageNames,
  registryAuthFor,
  toEngineImage,
} from "@swarmkit/spec/images";
import type { PullPolicy } from "@swarmkit/spec/policies";
import { wireTexts } from "@swarmkit/spec/text";
import type { ContainerCreateOptions, ImageInfo } from "dockerode";
import type { ImageHealthCheck } from "../../../../core/container/health-monitor.ts";
import type { Millis } from "../../../../core/lib/time.ts";
import type { ImageNames, ImageUse } from "../../../../core/model/pulled-images.ts";
import type { Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { orAborted } from "../../../base/or-aborted.ts";
import { settlesWithin } from "../../../base/pause.ts";
import { ExecutorError, type FetchBlob, type PullProgress } from "../../executor/port.ts";
import type { Engine } from "../engine.ts";
import type { ImageLedger } from "./image-ledger.ts";
import { type Pull, PullTally } from "./pull-progress.ts";
import { pullPushedImage } from "./pull-pushed-image.ts";
import { restartStalled } from "./restart-stalled.ts";

export interface FoundImage extends ImageUse {
  /** The volume paths that the image declares. */
  readonly volumes: readonly string[];
  readonly healthCheck: ImageHealthCheck;
}

/** A pull outlives the last task that waits for it by this long, because a replacement is likely to need the same image. */
const abandonedMsMax: Millis = 5000;

interface TaskPull {
  readonly found: Promise<FoundImage>;
  readonly abort: AbortController;
}

interface PullAhead {
  readonly reference: string;
  readonly authentication: string;
  readonly pulling: Promise<unknown>;
  readonly abort: AbortController;
  isTakenOver: boolean;
}

/** Called only if the engine has to pull. Returns the signal that cancels the pull. */
type BeforePull = (tally: PullTally) => Promise<AbortSignal>;

/** Pulls the images of tasks. Concurrent requests for the same image share one pull. */
export class ImagePuller {
  /** Undefined until the node can reach managers. */
  fetchBlob: FetchBlob | undefined;
  ledger: ImageLedger | undefined;
  readonly #engine: Engine;
  readonly #clock: Clock;
  readonly #log: Logger;
  readonly #ensuring: Map<string, TaskPull> = new Map();
  /** The pulls in progress, by reference. */
  readonly #tallies: Map<string, PullTally> = new Map();
  /** The reference that each task is waiting for, by the task's name. */
  readonly #awaited: Map<string, string> = new Map();
  /** The calls of `ensure` that are still waiting. */
  readonly #waiters: Set<{ readonly reference: string }> = new Set();
  #ahead: PullAhead | undefined;

  constructor(engine: Engine, clock: Clock, log: Logger) {
    this.#engine = engine;
    this.#clock = clock;
    this.#log = log;
  }

  /**
   * Pulls `reference` with the task's credentials (which may be empty) if the image is missing on this node. Go
   * SwarmKit pulls before every container creation, which delays each task by seconds when the registry is unreachable.
   * An updated tag is still picked up if the reference includes the digest.
   *
   * Throws a `rejected` error if the pull fails. `signal` ends the wait, and soon afterward a pull that no other task needs.
   */
  async ensure(
    reference: string,
    authentication: string,
    policy: PullPolicy = "missing",
    signal?: AbortSignal,
  ): Promise<FoundImage> {
    // Whether a pull succeeds depends on the credentials, so only tasks with the same credentials share one.
    const key = JSON.stringify([reference, authentication, policy]);
    let pull = this.#ensuring.get(key);
    if (pull === undefined) {
      const abort = new AbortController();
      const found = this.#ensureForTask(reference, authentication, policy, abort.signal)
        .catch((error: unknown) => Promise.reject(abort.signal.reason ?? error))
        .finally(() => this.#ensuring.delete(key));
      pull = { found, abort };
      this.#ensuring.set(key, pull);
    }
    const waiter = { reference };
    this.#waiters.add(waiter);
    try {
      return await (signal ? orAborted(pull.found, signal) : pull.found);
    } finally {
      this.#waiters.delete(waiter);
      if (signal?.aborted) void this.#cancelIfAbandoned(reference, pull);
    }
  }

  /**
   * Pulls an image that no task needs yet, once no other pull is in progress. A task that needs the image takes the pull
   * over, after which `signal` has no effect. A task that pulls any other image interrupts it, and the result is false.
   * `watch` is called with the pull's progress if the image is missing, and the pull starts when it resolves.
   */
  async pullAhead(
    reference: string,
    authentication: string,
    signal: AbortSignal,
    watch: (tally: PullTally) => Promise<void>,
  ): Promise<boolean> {
    while (this.#ensuring.size > 0 || this.#ahead !== undefined)
      await orAborted(
        Promise.allSettled([
          ...this.#ensuring.values().map(({ found }) => found),
          this.#ahead?.pulling,
        ]),
        signal,
      );
    signal.throwIfAborted();
    const abort = new AbortController();
    const pulling = this.#find(reference, authentication, "missing", async (tally) => {
      await watch(tally);
      return abort.signal;
    });
    const ahead = { reference, authentication, pulling, abort, isTakenOver: false };
    const cancel = (): void => void (ahead.isTakenOver || abort.abort());
    this.#ahead = ahead;
    signal.addEventListener("abort", cancel);
    try {
      await pulling;
      return true;
    } catch (error) {
      signal.throwIfAborted();
      if (abort.signal.aborted) return false;
      throw error;
    } finally {
      signal.removeEventListener("abort", cancel);
      this.#ahead = undefined;
    }
  }

  /** Until `ensuring` settles, `findPull` reports the pull of the reference as that of the task. */
  async follow<T>(taskName: string, reference: string, ensuring: Promise<T>): Promise<T> {
    this.#awaited.set(taskName, reference);
    return await ensuring.finally(() => this.#awaited.delete(taskName));
  }

  findPull(taskName: string): PullProgress | undefined {
    return this.#tallies.get(this.#awaited.get(taskName) ?? "")?.progress;
  }

  async #ensureForTask(
    reference: string,
    authentication: string,
    policy: PullPolicy,
    signal: AbortSignal,
  ): Promise<FoundImage> {
    const ahead = this.#ahead;
    const credentials = registryAuthFor(reference, authentication);
    const isSame = isPushedImage(reference) || ahead?.authentication === credentials;
    if (ahead?.reference === reference && isSame) {
      ahead.isTakenOver = true;
      signal.addEventListener("abort", () => ahead.abort.abort());
      // After a failure, the task makes its own attempt.
      await Promise.allSettled([ahead.pulling]);
      signal.throwIfAborted();
    }
    return await this.#find(reference, authentication, policy, async () => {
      // The engine downloads only a few layers at a time, and the link may be slow.
      if (this.#ahead?.isTakenOver === false) this.#ahead.abort.abort();
      return signal;
    });
  }

  #find(
    reference: string,
    authentication: string,
    policy: PullPolicy,
    beforePull: BeforePull,
  ): Promise<FoundImage> {
    const find = (): Promise<FoundImage> =>
      this.#ensure(reference, authentication, policy, beforePull);
    return this.ledger?.use(registryAuthFor(reference, authentication), find) ?? find();
  }

  async #ensure(
    reference: string,
    authentication: string,
    policy: PullPolicy,
    beforePull: BeforePull,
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
      await this.#count(reference, async (tally) =>
        restartStalled(
          { tally, signal: await beforePull(tally) },
          (pull) => this.#pull(reference, authentication, isRefreshed, pull),
          {
            clock: this.#clock,
            countAllChanges: () =>
              new Set([tally, ...this.#tallies.values()])
                .values()
                .reduce((sum, { changeCount }) => sum + changeCount, 0),
            stalled: () => this.#handleStall(reference),
          },
        ),
      );
    const image = there ?? (await this.#engine.findImage(toEngineImage(reference)));
    const volumes = Object.keys(image?.Config.Volumes ?? {});
    const [names, healthCheck] = [listImageNames(image ?? {}), toHealthCheck(image?.Config)];
    return { id: image?.Id ?? "", names, reference, before, volumes, healthCheck };
  }

  #isNeeded(reference: string): boolean {
    return this.#waiters.values().some((waiter) => waiter.reference === reference);
  }

  /** Such a pull takes bandwidth, and blocks every pull ahead. A task that joins it just as it is canceled retries. */
  async #cancelIfAbandoned(reference: string, { abort, found }: TaskPull): Promise<void> {
    const isOver = await settlesWithin(this.#clock, abandonedMsMax, found, abort.signal);
    if (isOver || abort.signal.aborted || this.#isNeeded(reference)) return;
    this.#log.info("canceling an image pull that no task needs", { image: reference });
    abort.abort(new ExecutorError("unavailable", `the pull of ${reference} was canceled`));
  }

  /** Ends a pull that no task waits for, because it blocks every pull ahead. A task that joins it just then retries. */
  #handleStall(reference: string): void {
    const isNeeded = this.#isNeeded(reference);
    const action = isNeeded ? "restarting it" : "canceling it, because no task needs the image";
    this.#log.warn(`an image pull has stalled; ${action}`, { image: reference });
    if (!isNeeded) throw new ExecutorError("unavailable", `the pull of ${reference} has stalled`);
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
    pull: Pull,
  ): Promise<void> {
    if (isPushedImage(reference) && this.fetchBlob !== undefined) {
      return await pullPushedImage(this.#engine, this.fetchBlob, reference, pull);
    }
    const credentials = registryAuthFor(reference, authentication);
    const reason = await this.#engine.pullImage(withTag(reference), credentials, pull);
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
