// What users ask about images: which version a name means, and where it runs.
import type { Platform, ResolveImageRequest, ResolveImageResponse } from "@swarmkit/proto/types";
import { formatImageName, parseImageName } from "@swarmkit/spec";
import type { ReadView } from "../../../core/store/types.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { readRegistryCredentials, registryAuthFor } from "../../base/registry-credentials.ts";
import { type ImageDescription, RegistryClient } from "../registry/registry-client.ts";

/** What nodes without an engine say in place of its version. */
const enginesThatPullNothing: ReadonlySet<string | undefined> = new Set(["process", "fake"]);

export class ImageApi {
  readonly #view: () => ReadView;
  readonly #registries: RegistryClient;

  /** `engineSocket` is that of this host's Docker engine, whose registry settings apply. */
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

  /** Asks the registry. Throws a `RefusalError` that names it. */
  async describe(request: ResolveImageRequest, signal: AbortSignal): Promise<ImageDescription> {
    const name = parseImageName(request.image);
    if (name === undefined) {
      throw new RefusalError("invalid-argument", `"${request.image}" is not an image's name`);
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

  /** Where tasks are processes, images are names only, and no registry need hear of them. */
  #isPulled(): boolean {
    const nodes = this.#view().find("node", { by: "all" });
    const engines = nodes.flatMap(({ description }) => description?.engine ?? []);
    return !(
      engines.length > 0 &&
      engines.every(({ engineVersion }) => enginesThatPullNothing.has(engineVersion))
    );
  }
}

/** Nodes report `arm` with its variant, as `armv7l`, and no scheduler matches the two. Docker leaves it open as well. */
function toPlacementPlatform(platform: Platform): Platform {
  return platform.architecture.toLowerCase() === "arm"
    ? { ...platform, architecture: "" }
    : platform;
}
