// Resolves image references with a registry (Distribution API, version 2).

import { createHash } from "node:crypto";
import type { Platform } from "@swarmkit/proto/types";
import type { ImageName } from "@swarmkit/spec";
import { isDigest, type RegistryCredentials } from "@swarmkit/spec/images";
import { setNewest } from "../../../core/lib/keyed.ts";
import { describeFailure, type HttpAnswer } from "../../base/net/http-request.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { findSignatures, type SignatureSearchResult } from "./find-signatures.ts";
import type { EngineSettings } from "./insecure-registries.ts";
import { manifestTypes, readConfigPlatform, readManifest, singleTypes } from "./manifest.ts";
import { RegistryConnections } from "./registry-connections.ts";
import { RepositoryReader } from "./repository-reader.ts";

/** Timeout for all requests about one image. The user is waiting for the result. */
const totalTimeoutMs = 15_000;
const cachedImagesMax = 1000;

export interface ImageDescription {
  readonly digest: string;
  readonly mediaType: string;
  /** Size of the manifest, in bytes. */
  readonly size: number;
  /** The platforms as named by the registry; empty if unknown. */
  readonly platforms: readonly Platform[];
}

export interface DescribeOptions {
  readonly credentials?: RegistryCredentials | undefined;
  readonly signal: AbortSignal;
  /** Returns the image's platforms if the caller knows them, which saves fetching the manifest. */
  readonly recall?:
    | ((digest: string, isSinglePlatform: boolean) => readonly Platform[] | undefined)
    | undefined;
}

export class RegistryClient {
  readonly #connections: RegistryConnections;
  /** By repository and digest, oldest first. */
  readonly #images = new Map<string, Promise<ImageDescription | undefined>>();

  constructor(engine: EngineSettings) {
    this.#connections = new RegistryConnections(engine);
  }

  /**
   * Describes the image that a reference currently points to. Throws a `RefusalError`: `not-found`,
   * `failed-precondition` for missing credentials, or `unavailable`. The message is meant to follow "registry NAME: "
   * and contains no secrets.
   */
  describe(name: ImageName, options: DescribeOptions): Promise<ImageDescription> {
    return this.#read(name, options, async (reader, signal) => {
      // Registries count a GET as a pull, but not a HEAD. It also proves that this caller may see what is cached.
      const headers = await reader.readHeaders(toManifestPath(name), manifestTypes.join(", "));
      const digest = name.digest ?? headers?.["docker-content-digest"];
      if (headers === undefined || typeof digest !== "string")
        return await readImage(reader, name, signal);
      const key = `${name.registry}/${name.repository}@${digest}`;
      const pending = this.#images.get(key);
      const cached = pending && (await pending);
      // The tag may have moved between the two requests, or the configuration may have been unavailable.
      if (cached?.digest === digest && cached.platforms.length > 0) return cached;
      const mediaType = mediaTypeOf(headers);
      const platforms = options.recall?.(digest, singleTypes.has(mediaType));
      if (platforms)
        return { digest, mediaType, size: Number(headers["content-length"] ?? 0), platforms };
      const reading = readImage(reader, name, signal);
      const settled = reading.catch(() => undefined);
      setNewest(this.#images, key, settled, cachedImagesMax);
      return await reading;
    });
  }

  /** Returns a tag's digest without a GET, which registries count as a pull. Throws like `describe`. */
  findDigest(name: ImageName, options: DescribeOptions): Promise<string> {
    return this.#read(name, options, async (reader) => {
      const headers = await reader.head(toManifestPath(name), manifestTypes.join(", "));
      const digest = headers["docker-content-digest"];
      if (typeof digest === "string" && isDigest(digest)) return digest;
      throw new RefusalError("unavailable", "its response to a HEAD request has no digest");
    });
  }

  /**
   * Searches for signatures of the image with the name's digest. Throws like `describe` if none is valid and the search
   * was incomplete, because the image may then be signed after all.
   */
  findSignatures(
    name: ImageName,
    keys: readonly string[],
    options: DescribeOptions,
  ): Promise<Omit<SignatureSearchResult, "problems">> {
    return this.#read(name, options, async (reader, signal) => {
      const query = { digest: name.digest ?? "", keys, signal };
      const { problems, ...found } = await findSignatures(reader, query);
      if (found.valid.length > 0) return found;
      signal.throwIfAborted();
      if (problems.length === 0) return found;
      const advice =
        "no readable entry is a signature by the swarm's keys, so add one with 'cosign sign --key'";
      throw new RefusalError(
        "unavailable",
        [...problems, ...(found.hasAny ? [advice] : [])].join("; "),
      );
    });
  }

  async #read<T>(
    name: ImageName,
    options: DescribeOptions,
    read: (reader: RepositoryReader, signal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    const timeout = AbortSignal.timeout(totalTimeoutMs);
    const signal = AbortSignal.any([options.signal, timeout]);
    const { registry, repository } = name;
    try {
      const connection = await this.#connections.open(registry);
      const { credentials } = options;
      const reader = new RepositoryReader({ connection, repository, credentials, signal });
      return await read(reader, signal);
    } catch (error) {
      // The user may correct the engine's settings and retry immediately.
      this.#connections.forget(registry);
      if (error instanceof RefusalError) throw error;
      const why = timeout.aborted
        ? `timed out after ${totalTimeoutMs / 1000} s`
        : describeFailure(error);
      throw new RefusalError("unavailable", why, { cause: error });
    }
  }
}

function toManifestPath({ tag, digest }: ImageName): string {
  return `manifests/${digest ?? tag ?? ""}`;
}

function mediaTypeOf(headers: HttpAnswer["headers"]): string {
  return headers["content-type"]?.split(";")[0]?.trim() ?? "";
}

async function readImage(
  reader: RepositoryReader,
  name: ImageName,
  signal: AbortSignal,
): Promise<ImageDescription> {
  const { digest } = name;
  const { headers, body } = await reader.read(toManifestPath(name), manifestTypes.join(", "));
  const mediaType = mediaTypeOf(headers);
  const contents = readManifest(mediaType, body);
  if (contents === undefined) {
    throw new RefusalError("unavailable", "the response is not an image manifest");
  }
  const [algorithm = ""] = digest?.split(":") ?? ["sha256"];
  const actual = `${algorithm}:${createHash(algorithm).update(body).digest("hex")}`;
  if (digest !== undefined && actual !== digest) {
    throw new RefusalError(
      "unavailable",
      "the returned manifest does not match the requested digest",
    );
  }
  const platforms =
    contents.kind === "list"
      ? contents.platforms
      : await readPlatform(reader, contents.config, signal);
  return { digest: actual, mediaType, size: body.length, platforms };
}

/**
 * A single-platform image has its platform in its configuration. If that is unavailable, the image may run anywhere.
 */
async function readPlatform(
  reader: RepositoryReader,
  config: string,
  signal: AbortSignal,
): Promise<readonly Platform[]> {
  try {
    const { body } = await reader.read(`blobs/${config}`, "*/*");
    const platform = readConfigPlatform(body);
    return platform === undefined ? [] : [platform];
  } catch (error) {
    if (signal.aborted) throw error;
    return [];
  }
}
