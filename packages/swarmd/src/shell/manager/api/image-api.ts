// Resolves image references to a digest and the supported platforms, and finds their signatures.

import type { ResolveImageRequest, ResolveImageResponse, ServiceSpec } from "@swarmkit/proto/types";
import { formatImageName, type ImageName, parseImageName } from "@swarmkit/spec";
import {
  isPushedImage,
  manifestMediaType,
  type RegistryCredentials,
  readRegistryCredentials,
  registryAuthFor,
  toPlacementPlatform,
  toPushedReference,
} from "@swarmkit/spec/images";
import { findPodProblem, type Member } from "@swarmkit/spec/pods";
import {
  type FoundSignatures,
  findRequiredChecks,
  findUnverifiable,
  refuseImage,
} from "../../../core/control/image-signatures.ts";
import { findDeployedPlatforms } from "../../../core/images/deployed-platforms.ts";
import { toImageScope } from "../../../core/images/image-owners.ts";
import {
  findPushedImage,
  findUnambiguousImage,
  type PushedImage,
} from "../../../core/images/pushed-images.ts";
import { type Outcome, succeed } from "../../../core/lib/outcome.ts";
import { localPrincipal, type Principal } from "../../../core/model/principal.ts";
import type { ReadView } from "../../../core/store/types.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { RateLimitError } from "../registry/rate-limit.ts";
import {
  type DescribeOptions,
  type ImageDescription,
  RegistryClient,
} from "../registry/registry-client.ts";

/** The engine versions reported by nodes that do not use Docker Engine. */
const enginesThatPullNothing: ReadonlySet<string | undefined> = new Set(["process", "fake"]);

export class ImageApi {
  readonly #view: () => ReadView;
  readonly #registries: RegistryClient;
  /** For deployers, which must not get this host's client certificates. */
  readonly #anonymousRegistries: RegistryClient;

  /** `engineSocket` is the socket of this host's Docker Engine, whose registry settings apply. */
  constructor(view: () => ReadView, engineSocket?: string) {
    this.#view = view;
    const engine = { directory: "/etc/docker", socketPath: engineSocket };
    this.#registries = new RegistryClient(engine);
    this.#anonymousRegistries = new RegistryClient({ ...engine, isAnonymous: true });
  }

  /** Throws a `RefusalError` that names the registry. */
  async resolve(
    request: ResolveImageRequest,
    signal: AbortSignal,
    principal: Principal = localPrincipal,
  ): Promise<ResolveImageResponse> {
    const { image } = request;
    const scope = toImageScope(principal, request.stack);
    const pushed = findPushedImage(this.#view(), image, scope);
    if (pushed !== undefined) {
      return {
        image: toPushedReference(pushed.name, pushed.digest),
        platforms: [toPlacementPlatform(pushed.platform)],
      };
    }
    if (isPushedImage(image)) throw notPushed();
    if (!this.#isPulled()) return { image, platforms: [] };
    const { digest, platforms } = await this.describe(
      request,
      signal,
      principal,
      (found, isSingle) => findDeployedPlatforms(this.#view(), request.stack, found, isSingle),
    );
    const name = parseImageName(image);
    const pinned = name === undefined ? image : formatImageName({ ...name, digest });
    return { image: pinned, platforms: platforms.map(toPlacementPlatform) };
  }

  /** Queries the registry. Throws a `RefusalError` that names it. */
  async describe(
    request: ResolveImageRequest,
    signal: AbortSignal,
    principal: Principal = localPrincipal,
    recall?: DescribeOptions["recall"],
  ): Promise<ImageDescription> {
    const scope = toImageScope(principal, request.stack);
    if (isPushedImage(request.image))
      return describePushed(findUnambiguousImage(this.#view(), request.image, scope));
    return await this.#ask(request, (name, credentials) =>
      this.#registriesFor(principal).describe(name, { credentials, recall, signal }),
    );
  }

  /** Throws like `describe`. */
  findDigest(
    request: ResolveImageRequest,
    signal: AbortSignal,
    principal: Principal,
  ): Promise<string> {
    return this.#ask(request, (name, credentials) =>
      this.#registriesFor(principal).findDigest(name, { credentials, signal }),
    );
  }

  #registriesFor(principal: Principal): RegistryClient {
    const { granted } = toImageScope(principal, "");
    return granted === undefined ? this.#registries : this.#anonymousRegistries;
  }

  /** Returns undefined if the swarm does not require a signature for this request. */
  async findSignatures(
    spec: ServiceSpec,
    serviceId: string,
  ): Promise<Outcome<FoundSignatures> | undefined> {
    const view = this.#view();
    const { keys, members } = findRequiredChecks(view, spec, view.get("service", serviceId)?.spec);
    // The handler rejects an invalid pod, which could have any number of images.
    if (members.length === 0 || findPodProblem(spec.task) !== undefined) return undefined;
    const labels = new Map<string, string>();
    for (const found of await Promise.all(members.map((member) => this.#verify(member, keys)))) {
      if (!found.ok) return found;
      labels.set(...found.value);
    }
    return succeed({ keys, labels });
  }

  async #verify(
    { spec }: Member,
    keys: readonly string[],
  ): Promise<Outcome<[image: string, label: string]>> {
    const { image = "", pullOptions } = spec.container ?? {};
    const obstacle = findUnverifiable(image);
    if (obstacle !== undefined) return refuseImage(image, obstacle);
    try {
      const request = { image, registryAuth: pullOptions?.registryAuth ?? "" };
      const { signal } = new AbortController();
      const { valid, hasAny } = await this.#ask(request, (name, credentials) =>
        this.#registries.findSignatures(name, keys, { credentials, signal }),
      );
      if (valid.length > 0) return succeed([image, JSON.stringify(valid)]);
      const why = hasAny
        ? "it has only attestations, or signatures by other keys or of another image"
        : "it is not signed";
      return refuseImage(image, `${why}; sign it with 'cosign sign --key'`);
    } catch (error) {
      if (!(error instanceof RefusalError)) throw error;
      return refuseImage(image, `its signatures cannot be read: ${error.message}`);
    }
  }

  async #ask<T>(
    request: Omit<ResolveImageRequest, "stack">,
    ask: (name: ImageName, credentials: RegistryCredentials | undefined) => Promise<T>,
  ): Promise<T> {
    const name = parseImageName(request.image);
    if (name === undefined) {
      throw new RefusalError("invalid-argument", `"${request.image}" is not a valid image name`);
    }
    try {
      return await ask(
        name,
        readRegistryCredentials(registryAuthFor(request.image, request.registryAuth)),
      );
    } catch (error) {
      if (!(error instanceof RefusalError)) throw error;
      const message = `registry ${name.registry}: ${error.message}`;
      if ("retryAfterMs" in error && typeof error.retryAfterMs === "number")
        throw new RateLimitError(message, error.retryAfterMs);
      throw new RefusalError(error.code, message, { cause: error });
    }
  }

  /** If no node uses Docker Engine, images are only names and no registry is contacted. */
  #isPulled(): boolean {
    const nodes = this.#view().find("node", { by: "all" });
    const engines = nodes.flatMap(({ description }) => description?.engine ?? []);
    return !(
      engines.length > 0 &&
      engines.every(({ engineVersion }) => enginesThatPullNothing.has(engineVersion))
    );
  }
}

function describePushed(pushed: PushedImage | undefined): ImageDescription {
  if (pushed === undefined) throw notPushed();
  const { blobs, digest, platform } = pushed;
  return { digest, mediaType: manifestMediaType, size: blobs[0]?.size ?? 0, platforms: [platform] };
}

function notPushed(): RefusalError {
  return new RefusalError("not-found", "no such image has been pushed to the swarm");
}
