// A local Docker Engine whose images have one small layer each.
import { createHash } from "node:crypto";
import { type Blob, formatManifest } from "@swarmkit/spec/images";
import type { BuildCommand, LocalEngine } from "../local/local-engine.ts";
import type { SavedImage, SavedPlatforms } from "../local/saved-image.ts";

export class FakeEngine implements LocalEngine {
  readonly builds: BuildCommand[] = [];
  /** The number of saved images that have not been discarded. */
  openCount = 0;
  /** The content of every image's layer. */
  content = "layer";
  architecture = "amd64";
  /** The further architectures of a saved image, each with an optional variant, as in `arm/v7`. */
  otherArchitectures: readonly string[] = [];
  buildError: Error | undefined;

  async build(command: BuildCommand): Promise<SavedImage> {
    this.builds.push(command);
    if (this.buildError !== undefined) throw this.buildError;
    return (await this.save())[0];
  }

  async save(): Promise<SavedPlatforms> {
    this.openCount += 1;
    const others = this.otherArchitectures.map((name) => this.#toImage(name));
    return [this.#toImage(this.architecture), ...others];
  }

  #toImage(name: string): SavedImage {
    const [architecture = "", variant = ""] = name.split("/");
    const contents = new Map<string, Uint8Array>();
    const add = (text: string): Blob => {
      const digest = `sha256:${createHash("sha256").update(text).digest("hex")}`;
      contents.set(digest, Buffer.from(text));
      return { digest, size: Buffer.byteLength(text) };
    };
    const platform = { architecture, os: "linux" };
    const manifest = {
      config: add(JSON.stringify({ ...platform, ...(variant !== "" && { variant }) })),
      layers: [{ ...add(this.content), compression: "none" as const }],
    };
    return {
      manifest,
      manifestBlob: add(formatManifest(manifest)),
      platform,
      variant,
      async *read(digest, offset) {
        yield (contents.get(digest) ?? new Uint8Array()).subarray(offset);
      },
      discard: async () => {
        this.openCount -= 1;
      },
    };
  }
}
