// Sends an image from the local engine to the swarm. Only the blobs that the manager lacks travel.
import { createHash } from "node:crypto";
import { Readable } from "node:stream";
import { createZstdCompress } from "node:zlib";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import type { CommitImageRequest, Node } from "@swarmkit/proto/types";
import {
  type Blob,
  blobsOf,
  findUnrunnable,
  proofPrefix,
  toPushedName,
  toPushedReference,
} from "@swarmkit/spec/images";
import { CliError, usageError } from "../../base/errors.ts";
import { RpcError } from "../../client/rpc-error.ts";
import { describeTrouble, isTransient } from "../../client/trouble.ts";
import { formatTransfer } from "../../format/progress.ts";
import { formatBytes } from "../../format/quantity.ts";
import type { SavedImage } from "../../local/saved-image.ts";
import type { CommandContext } from "../command/context.ts";
import { ProgressOutput } from "../progress-output.ts";
import { choosePlatform, describeOmitted } from "./choose-platform.ts";

export interface LocalImage {
  /** The name in the swarm. */
  readonly name: string;
  /** What a service spec has once the image is pushed. */
  readonly reference: string;
  readonly saved: SavedImage;
}

/** Who gets the image and its name. */
export type PushTarget = Partial<Pick<CommitImageRequest, "isBuild" | "isShared" | "stack">>;

/** How long a push keeps trying without progress, for example while the manager restarts. */
const troubleMsMax = 60_000;
const retryDelayMs = 1000;
const redrawIntervalMs = 200;
const messageBytes = 64 * 1024;

/** Throws if no node could run the image. The caller must discard the result. */
export async function openLocalImage(
  context: CommandContext,
  wanted: string,
  nodes: readonly Node[],
  platform: string | undefined,
): Promise<LocalImage> {
  const name = toSwarmName(wanted, wanted);
  // Without a tag, Docker would save every tag of the repository.
  const tagged = /:[^/]+$/.test(wanted) ? wanted : `${wanted}:latest`;
  const saved = await (await context.openLocalEngine()).save(tagged, context.signal);
  const choice = choosePlatform(saved, nodes, platform);
  if (!choice.ok) {
    await saved[0].discard();
    const { why, remedy } = choice;
    throw new CliError("failed", { what: `cannot push ${wanted}`, why, remedy });
  }
  const image = await toLocalImage(choice.value, { wanted, name }, nodes);
  const note = describeOmitted(tagged, choice.value, saved, nodes);
  if (platform === undefined && note !== undefined) context.report({ kind: "note", text: note });
  return image;
}

/** Throws if the local image `wanted` cannot be pushed as `pushedName`. */
export function toSwarmName(wanted: string, pushedName: string): string {
  const isId = /@|^(?:sha256:)?[0-9a-f]{12,64}$/.test(wanted);
  const name = isId ? undefined : toPushedName(pushedName);
  if (name !== undefined) return name;
  throw usageError(
    `cannot push ${wanted}`,
    "it is not a valid image name",
    "use NAME or NAME:TAG; give an ID or a digest a name with 'docker tag'",
  );
}

/** Discards the image and throws if no node could run it. */
export async function toLocalImage(
  saved: SavedImage,
  { name, wanted }: { readonly name: string; readonly wanted: string },
  nodes: readonly Node[],
): Promise<LocalImage> {
  const problem = findUnrunnable(saved.platform, saved.manifest.layers, nodes);
  if (problem === undefined)
    return { name, reference: toPushedReference(name, saved.manifestBlob.digest), saved };
  await saved.discard();
  throw new CliError("failed", { what: `cannot push ${wanted}`, ...problem });
}

export async function pushImage(
  context: CommandContext,
  image: LocalImage,
  target: PushTarget,
  isQuiet: boolean,
): Promise<void> {
  const push = new Push(context, image, target, isQuiet);
  try {
    await push.run();
  } catch (error) {
    throw explain(error, image.name);
  }
  // On a terminal, a deployment mentions only what it changes.
  const isRoutine = context.terminal !== undefined && target.isBuild === true && !push.hasSent;
  if (!isQuiet && !isRoutine) context.report({ kind: "progress", text: push.summarize() });
}

class Push {
  readonly #context: CommandContext;
  readonly #image: LocalImage;
  readonly #target: PushTarget;
  readonly #progress: ProgressOutput;
  readonly #sentDigests = new Set<string>();
  #wireBytes = 0;
  /** What the manager had at the start of the last attempt. Undefined until it has responded. */
  #storedBytes: number | undefined;
  #drawnAt = Number.NEGATIVE_INFINITY;

  constructor(context: CommandContext, image: LocalImage, target: PushTarget, isQuiet: boolean) {
    this.#context = context;
    this.#image = image;
    this.#target = target;
    this.#progress = new ProgressOutput(context, isQuiet);
  }

  get hasSent(): boolean {
    return this.#sentDigests.size > 0;
  }

  async run(): Promise<void> {
    const { now, pause, signal } = this.#context;
    let failure: { readonly bytes: number; readonly at: number } | undefined;
    try {
      for (;;) {
        try {
          return await this.#attempt();
        } catch (error) {
          // The first failure after progress starts the clock.
          const bytes = this.#storedBytes;
          if (bytes !== undefined && bytes !== failure?.bytes) failure = { bytes, at: now() };
          const mayRecover =
            isTransient(error) && failure !== undefined && now() - failure.at < troubleMsMax;
          if (signal.aborted || !mayRecover) throw error;
          this.#progress.show([
            { text: `${this.#image.name}: resuming after an error: ${describeTrouble(error)}` },
          ]);
          await pause(retryDelayMs, signal);
        }
      }
    } finally {
      this.#progress.show([]);
    }
  }

  summarize(): string {
    const { name, saved } = this.#image;
    if (!this.hasSent) return `${name}: the swarm already has this image`;
    const layers = new Set(saved.manifest.layers.map(({ digest }) => digest));
    const sentCount = [...layers].filter((digest) => this.#sentDigests.has(digest)).length;
    return `${name}: sent ${sentCount} of ${layers.size} layers (${formatBytes(this.#wireBytes)})`;
  }

  async #attempt(): Promise<void> {
    const { client } = this.#context;
    const { name, saved } = this.#image;
    const blobs = [...blobsOf(saved.manifest), saved.manifestBlob];
    const { blobs: states } = await client.call("FindBlobs", {
      digests: blobs.map(({ digest }) => digest),
    });
    this.#storedBytes = states.reduce((total, { receivedBytes }) => total + receivedBytes, 0);
    for (const [index, blob] of blobs.entries()) {
      const { isComplete = false, receivedBytes = 0 } = states[index] ?? {};
      if (isComplete) continue;
      this.#sentDigests.add(blob.digest);
      await client.pushBlob({ blob, offset: receivedBytes }, this.#compress(blob, receivedBytes));
    }
    if (this.hasSent) this.#progress.show([{ text: `${name}: storing the image` }]);
    const request = { ...this.#target, name, manifest: saved.manifestBlob };
    if ((await client.commitImage(request))?.needsProofs !== true) return;
    const proofs: Record<string, string> = {};
    for (const { digest } of blobs) {
      const hash = createHash("sha256").update(proofPrefix);
      for await (const chunk of saved.read(digest, 0)) {
        hash.update(chunk);
        countBulkData(chunk);
      }
      proofs[digest] = hash.digest("hex");
    }
    await client.commitImage({ ...request, proofs });
  }

  async *#compress(blob: Blob, offset: number): AsyncGenerator<Uint8Array, void, undefined> {
    const input = Readable.from(this.#read(blob, offset), { objectMode: false });
    for await (const chunk of input.compose(createZstdCompress({ chunkSize: messageBytes }))) {
      for (let at = 0; at < chunk.length; at += messageBytes)
        yield chunk.subarray(at, at + messageBytes);
      this.#wireBytes += chunk.length;
    }
  }

  async *#read(blob: Blob, offset: number): AsyncGenerator<Uint8Array, void, undefined> {
    const { now } = this.#context;
    const { name, saved } = this.#image;
    const number = saved.manifest.layers.findIndex(({ digest }) => digest === blob.digest) + 1;
    const text = `${name}: sending layer ${number} of ${saved.manifest.layers.length}`;
    let position = offset;
    this.#drawnAt = Number.NEGATIVE_INFINITY;
    for await (const chunk of saved.read(blob.digest, offset)) {
      if (number > 0 && now() - this.#drawnAt >= redrawIntervalMs) {
        this.#drawnAt = now();
        this.#progress.show([{ text, detail: formatTransfer(position, blob.size) }]);
      }
      yield chunk;
      position += chunk.length;
      countBulkData(chunk);
    }
  }
}

function explain(error: unknown, name: string): unknown {
  if (!(error instanceof RpcError)) return error;
  const what = `cannot push ${name}`;
  if (error.status === "UNIMPLEMENTED") {
    return new CliError("failed", {
      what,
      why: "the manager or the leader runs Docker or an older swarmd",
      remedy: "upgrade it, or use a registry",
    });
  }
  if (error.status !== "FAILED_PRECONDITION" && error.status !== "DATA_LOSS") return error;
  return new CliError("failed", {
    what,
    why: error.message,
    remedy: "fix the problem and push again; the transfer resumes",
  });
}
