// Searches what cosign has stored beside an image for a valid signature by each key. An entry that cannot be read never
// hides another one, and hints from the registry only change the order of the search.
import { setImmediate } from "node:timers/promises";
import { isSignedBy, type VerifiedSignature } from "../../base/image-signature.ts";
import { parseObject } from "../../base/json-fields.ts";
import { describeFailure } from "../../base/net/http-request.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import { manifestTypes } from "./manifest.ts";
import { type RepositoryReader, StatusError } from "./repository-reader.ts";
import {
  type Referrer,
  readLayers,
  readReferrers,
  readSignatures,
  type SignatureLayer,
} from "./signature-layout.ts";

const indexType = "application/vnd.oci.image.index.v1+json";
const pagesMax = 1000;
/** How registries without the API respond. Any other failure may hide a signature. */
const unsupportedStatuses: ReadonlySet<number> = new Set([400, 404, 405, 406, 501]);

/** Applies to referrers and to layers. An image gains one of each with every signature and attestation. */
const entriesMax = 10_000;
/** A signature is stored in the service, which must fit into a transaction. */
const signatureBytesMax = 1024 * 1024;
/** A larger layer is most likely an attestation, so it is read last. */
const usualSignatureBytesMax = 16 * 1024;
const parallelReadsMax = 8;
const failuresMax = 3;

export interface SignatureQuery {
  readonly digest: string;
  /** Public keys, as base64 DER. */
  readonly keys: readonly string[];
  /** Ends the search, which then returns what it has found. */
  readonly signal: AbortSignal;
}

export interface SignatureSearchResult {
  /** At most one for each key, in the order of the keys. */
  readonly valid: readonly VerifiedSignature[];
  /** Whether the image has any signature or attestation, by any key. */
  readonly hasAny: boolean;
  /** The limits and failures that kept entries from being read, apart from the signal. */
  readonly problems: readonly string[];
}

/** Continues after the first signature, because a node with its own keys may need that of another key. Never rejects. */
export function findSignatures(
  reader: RepositoryReader,
  query: SignatureQuery,
): Promise<SignatureSearchResult> {
  return new Search(reader, query).run();
}

class Search {
  readonly #reader: RepositoryReader;
  readonly #query: SignatureQuery;
  readonly #valid = new Map<string, VerifiedSignature>();
  readonly #limits = new Set<string>();
  readonly #failures = new Set<string>();
  readonly #seenReferrers = new Set<string>();
  readonly #postponedReferrers: string[] = [];
  readonly #postponedLayers: SignatureLayer[] = [];
  #signatureCount = 0;

  constructor(reader: RepositoryReader, query: SignatureQuery) {
    this.#reader = reader;
    this.#query = query;
  }

  async run(): Promise<SignatureSearchResult> {
    const { digest, keys } = this.#query;
    const tag = digest.replace(":", "-");
    await this.#addLayers(readLayers(await this.#readTag(`${tag}.sig`)));
    await this.#attempt(async () => {
      for await (const page of listReferrers(this.#reader, digest)) {
        await this.#addReferrers(readReferrers(page));
        if (this.#isOver() || this.#seenReferrers.size === entriesMax) break;
      }
    });
    // A registry without the referrers API has an index under this tag, and may keep it after it gains the API.
    await this.#addReferrers(readReferrers(await this.#readTag(tag)));
    await this.#readManifests(this.#postponedReferrers);
    await this.#verifyLayers(this.#postponedLayers.sort((a, b) => a.size - b.size));
    return {
      valid: keys.flatMap((key) => this.#valid.get(key) ?? []),
      hasAny: this.#signatureCount > 0,
      problems: [...this.#limits, ...this.#failures],
    };
  }

  #isOver(): boolean {
    const { keys, signal } = this.#query;
    return signal.aborted || keys.every((key) => this.#valid.has(key));
  }

  async #addReferrers(referrers: readonly Referrer[]): Promise<void> {
    const likely: string[] = [];
    for (const { digest, isUnlikely } of referrers) {
      if (this.#seenReferrers.size === entriesMax) break;
      if (this.#seenReferrers.has(digest)) continue;
      this.#seenReferrers.add(digest);
      (isUnlikely ? this.#postponedReferrers : likely).push(digest);
    }
    if (this.#seenReferrers.size === entriesMax)
      this.#limits.add(`the image has reached the limit of ${entriesMax} referrers`);
    await this.#readManifests(likely);
  }

  async #readManifests(digests: readonly string[]): Promise<void> {
    const read = async (digest: string): Promise<readonly SignatureLayer[]> =>
      readLayers(await this.#readManifest(digest));
    for await (const batch of this.#inBatches(digests, read)) await this.#addLayers(batch.flat());
  }

  async #addLayers(layers: readonly SignatureLayer[]): Promise<void> {
    const likely: SignatureLayer[] = [];
    for (const layer of layers) {
      this.#signatureCount += layer.format === "simple" ? layer.signatures.length : 1;
      if (this.#signatureCount > entriesMax) {
        this.#limits.add(
          `the image exceeds the limit of ${entriesMax} signatures and attestations`,
        );
      } else if (layer.size > signatureBytesMax) {
        this.#limits.add(
          `a signature or attestation exceeds the limit of ${signatureBytesMax} bytes`,
        );
      } else {
        const isUnlikely = layer.isUnlikely || layer.size > usualSignatureBytesMax;
        (isUnlikely ? this.#postponedLayers : likely).push(layer);
      }
    }
    await this.#verifyLayers(likely);
  }

  async #verifyLayers(layers: readonly SignatureLayer[]): Promise<void> {
    const { digest, keys } = this.#query;
    const read = async (layer: SignatureLayer): Promise<ReturnType<typeof readSignatures>> => {
      const { body } = await this.#reader.read(`blobs/${layer.digest}`, "*/*", signatureBytesMax);
      return readSignatures(layer, body);
    };
    for await (const batch of this.#inBatches(layers, read)) {
      for (const signature of batch.flat()) {
        // Thousands of signatures can share one layer, and the leader must keep sending heartbeats.
        await setImmediate();
        if (this.#isOver()) return;
        for (const key of keys) {
          if (!this.#valid.has(key) && isSignedBy(key, digest, signature))
            this.#valid.set(key, { ...signature, key });
        }
      }
    }
  }

  /** Keeps the order of the items, so that the same signature is found every time. */
  async *#inBatches<Item, Result>(
    items: readonly Item[],
    read: (item: Item) => Promise<Result>,
  ): AsyncGenerator<readonly Result[], void, undefined> {
    for (let at = 0; at < items.length && !this.#isOver(); at += parallelReadsMax) {
      const batch = items.slice(at, at + parallelReadsMax);
      const results = await Promise.all(batch.map((item) => this.#attempt(() => read(item))));
      yield results.filter((result) => result !== undefined);
    }
  }

  /** Unlike an entry that the registry has listed, a tag need not exist. */
  #readTag(tag: string): Promise<object | undefined> {
    return this.#attempt(() =>
      this.#readManifest(tag).catch((error: unknown) => {
        if (isNotFound(error)) return undefined;
        throw error;
      }),
    );
  }

  async #readManifest(reference: string): Promise<object> {
    const { body } = await this.#reader.read(`manifests/${reference}`, manifestTypes.join(", "));
    const manifest = parseObject(body);
    if (manifest === undefined) throw new Error("a manifest is not valid JSON");
    return manifest;
  }

  async #attempt<T>(read: () => Promise<T>): Promise<T | undefined> {
    try {
      return this.#isOver() ? undefined : await read();
    } catch (error) {
      if (!this.#query.signal.aborted && this.#failures.size < failuresMax)
        this.#failures.add(
          isNotFound(error) ? "a listed entry is missing" : describeFailure(error),
        );
      return undefined;
    }
  }
}

function isNotFound(error: unknown): boolean {
  return error instanceof RefusalError && error.code === "not-found";
}

/**
 * Lists the manifests that refer to an image, with the referrers API of the OCI distribution specification. Yields one
 * index for each page, and nothing if the registry lacks the API. Throws if the list is incomplete.
 */
async function* listReferrers(
  reader: RepositoryReader,
  digest: string,
): AsyncGenerator<object, void, undefined> {
  let page = await reader.read(`referrers/${digest}`, indexType).catch((error: unknown) => {
    if (error instanceof StatusError && unsupportedStatuses.has(error.status)) return undefined;
    throw error;
  });
  for (let count = 1; page !== undefined; count += 1) {
    const index = parseObject(page.body);
    if (index === undefined) {
      // Some web servers respond to every unknown path with a page of their own.
      if (count === 1 && !page.headers["content-type"]?.startsWith(indexType)) return;
      throw new Error("the list of referrers is not valid JSON");
    }
    yield index;
    const next = findNextLink(String(page.headers["link"] ?? ""));
    if (next === undefined) return;
    if (count === pagesMax)
      throw new Error(`the list of referrers exceeds the limit of ${pagesMax} pages`);
    page = await reader.readLink(page, next, indexType);
  }
}

/** As in cosign, a link without a relation also leads to the next page. */
function findNextLink(header: string): string | undefined {
  return [...header.matchAll(/<([^<>]*)>([^<]*)/g)].find(([, , parameters = ""]) => {
    const relations = /;\s*rel\s*=\s*"?([^";,]*)/i.exec(parameters)?.[1] ?? "next";
    return relations.toLowerCase().split(" ").includes("next");
  })?.[1];
}
