// Asks registries whether tags have moved, for a client and for the leader's schedule. The credentials are those that
// the services have stored, which never leave the manager.
import type {
  CheckedImage,
  CheckImagesRequest,
  CheckImagesResponse,
  Service,
} from "@swarmkit/proto/types";
import {
  describeLostPlatform,
  listServiceImages,
  type ServiceImage,
  toLimitKey,
  toLookupKey,
  untrackedReasons,
} from "@swarmkit/spec/images";
import { ownerIdOf } from "@swarmkit/spec/releases";
import { explainWait } from "../../../core/image-updates/auto-update.ts";
import type { ImageJob, ImageResult } from "../../../core/image-updates/image-watcher.ts";
import {
  findRetryAt,
  type RegistryFailure,
  recordLimit,
} from "../../../core/image-updates/lookups.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { localPrincipal, type Principal } from "../../../core/model/principal.ts";
import { messageOf } from "../../base/message-of.ts";
import { unwrap } from "../../base/refusal-error.ts";
import { RateLimitError } from "../registry/rate-limit.ts";
import type { ImageDescription } from "../registry/registry-client.ts";
import type { StoreClient } from "../store/store-client.ts";
import type { ImageApi } from "./image-api.ts";

/** Concurrent lookups of one request. */
const lookupsMax = 4;
/** Leaves time to answer before a client's default timeout. */
const requestMsMax = 20_000;

type Answer =
  { readonly digest: string; readonly platforms?: ServiceImage["platforms"] } | RegistryFailure;

export interface ImageCheckOptions {
  readonly store: Pick<StoreClient, "batch" | "readFresh" | "view">;
  readonly images: Pick<ImageApi, "describe" | "findDigest" | "findSignatures">;
  readonly now: () => Millis;
  readonly wallNow: () => Millis;
}

export class ImageCheckApi {
  readonly #options: ImageCheckOptions;

  constructor(options: ImageCheckOptions) {
    this.#options = options;
  }

  async check(
    { checksPlatforms, serviceIds }: CheckImagesRequest,
    signal: AbortSignal,
    principal: Principal,
  ): Promise<CheckImagesResponse> {
    const view = unwrap(await this.#options.store.readFresh());
    const uses = [...new Set(serviceIds)]
      .flatMap((id) => view.get("service", id) ?? [])
      .filter(({ spec }) => ownerIdOf(spec) === undefined)
      .flatMap((service) => listServiceImages(service.spec).map((own) => ({ own, service })));
    const tracked = uses.map(({ own }) => own).filter(({ untracked }) => untracked === undefined);
    const waiting = [...Map.groupBy(tracked, toLookupKey)];
    const answers = new Map<string, Answer>();
    const timed = AbortSignal.any([signal, AbortSignal.timeout(requestMsMax)]);
    const work = async (): Promise<void> => {
      for (let next = waiting.shift(); next && !timed.aborted; next = waiting.shift()) {
        const answer = await this.#lookUp(next[1], checksPlatforms, timed, principal);
        if (!timed.aborted) answers.set(next[0], answer);
      }
    };
    await Promise.all(Array.from({ length: lookupsMax }, work));
    return {
      images: uses.map(({ own, service }) =>
        this.#toRow(service, own, answers.get(toLookupKey(own))),
      ),
    };
  }

  async perform(job: ImageJob, signal: AbortSignal): Promise<ImageResult> {
    const { images } = this.#options;
    if (job.kind === "lookup")
      return await images.findDigest(toRequest(job.image), signal, localPrincipal).then(
        (digest) => ({ digest }),
        (error) => toFailure(error, job.image),
      );
    const found: ImageDescription[] = [];
    for (const image of job.images) {
      try {
        found.push(await images.describe(toRequest(image), signal));
      } catch (error) {
        return toFailure(error, image);
      }
    }
    return await images.findSignatures(job.spec, job.serviceId).then(
      (signatures) => ({ found, signatures }),
      (error) => ({ error: messageOf(error) }),
    );
  }

  async #lookUp(
    group: readonly ServiceImage[],
    checksPlatforms: boolean,
    signal: AbortSignal,
    principal: Principal,
  ): Promise<Answer> {
    const { images, store, wallNow } = this.#options;
    const [own] = group as [ServiceImage];
    const retryAt = findRetryAt(store.view(), own, wallNow());
    if (retryAt > wallNow()) {
      const time = new Date(retryAt).toISOString().replace(/\.\d+/, "");
      return {
        error: `registry ${own.registry}: its rate limit was reached; try again after ${time}`,
      };
    }
    try {
      const digest = await images.findDigest(toRequest(own), signal, principal);
      if (!checksPlatforms || group.every((it) => it.digest === digest)) return { digest };
      return await images.describe(toRequest(own), signal, principal);
    } catch (error) {
      const failure = toFailure(error, own);
      const { limit } = failure;
      if (limit)
        store.batch((batch) => batch.update((tx) => recordLimit(tx, limit, Math.floor(wallNow()))));
      return failure;
    }
  }

  #toRow(service: Service, own: ServiceImage, answer: Answer | undefined): CheckedImage {
    const { now, store } = this.#options;
    const { container, image, untracked } = own;
    const row = { serviceId: service.id, container, image, latest: "", reason: "" };
    if (untracked !== undefined)
      return { ...row, state: untracked, reason: untrackedReasons[untracked] };
    if (answer === undefined || "error" in answer)
      return {
        ...row,
        state: "unknown",
        reason: answer?.error ?? "timed out; check fewer services at once",
      };
    const { digest: latest, platforms = [] } = answer;
    if (latest === own.digest) return { ...row, state: "current", latest };
    const lost = describeLostPlatform(store.view(), own, platforms);
    if (lost !== undefined) return { ...row, state: "unknown", reason: lost };
    return {
      ...row,
      state: "outdated",
      latest,
      reason: explainWait(store.view(), service, latest, now()),
    };
  }
}

function toRequest({ registryAuth, tag }: ServiceImage): Parameters<ImageApi["describe"]>[0] {
  return { image: tag, registryAuth, stack: "" };
}

function toFailure(error: unknown, image: ServiceImage): RegistryFailure {
  if (!(error instanceof RateLimitError)) return { error: messageOf(error) };
  const limit = { key: toLimitKey(image), retryAfterMs: error.retryAfterMs };
  return { error: error.message, limit };
}
