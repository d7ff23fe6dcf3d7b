// Resolves image references to a digest and the supported platforms.
import type { Platform, ResolveImageRequest, ResolveImageResponse } from "@swarmkit/proto/types";
import { formatImageName, parseImageName } from "@swarmkit/spec";
import type { ReadView } from "../../../core/store/types.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { readRegistryCredentials, registryAuthFor } from "../../base/registry-credentials.ts";
import { type ImageDescription, RegistryClient } from "../registry/registry-client.ts";

/** The engine versions reported by nodes that do not use Docker Engine. */
const enginesThatPullNothing: ReadonlySet<string | undefined> = new Set(["process", "fake"]);

export class ImageApi {
  readonly #view: () => ReadView;
  readonly #registries: RegistryClient;

  /** `engineSocket` is the socket of this host's Docker Engine, whose registry settings apply. */
  constructor(view: () => ReadView, engineSocket?: string) {
    this.#view = view;
    this.#registries = new RegistryClient({ directory: "/etc/docker", socketPath: engineSocket });
  }

  /** Throws a `RefusalError` that names the registry. */
  async resolve(request: ResolveImageRequest, signal: AbortSignal): Promise<ResolveImageResponse> {
    const { image } = request;
    if (!this.#isPulled()) return { image, platforms: [] };
    const { digest, platforms } = await this.describe(request, signal);
    const name = parseImageName(image);
    const pinned = name === undefined ? image : formatImageName({ ...name, digest });
    return { image: pinned, platforms: platforms.map(toPlacementPlatform) };
  }

  /** Queries the registry. Throws a `RefusalError` that names it. */
  async describe(request: ResolveImageRequest, signal: AbortSignal): Promise<ImageDescription> {
    const name = parseImageName(request.image);
    if (name === undefined) {
      throw new RefusalError("invalid-argument", `"${request.image}" is not a valid image name`);
    }
    const credentials = readRegistryCredentials(
      registryAuthFor(request.image, request.registryAuth),
    );
    try {
      return await this.#registries.describe(name, { credentials, signal });
    } catch (error) {
      if (!(error instanceof RefusalError)) throw error;
      const message = `registry ${name.registry}: ${error.message}`;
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

/**
 * Nodes report `arm` with its variant, such as `armv7l`, which schedulers do not match. Docker also leaves it
 * unconstrained.
 */
function toPlacementPlatform(platform: Platform): Platform {
  return platform.architecture.toLowerCase() === "arm"
    ? { ...platform, architecture: "" }
    : platform;
}
