import { registryAuthFor } from "../../base/registry-credentials.ts";
import { ExecutorError } from "../executor/port.ts";
import type { Engine } from "./engine.ts";

/** Pulls the images of tasks. Concurrent requests for the same image share one pull. */
export class ImagePuller {
  readonly #engine: Engine;
  readonly #ensuring: Map<string, Promise<readonly string[]>> = new Map();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /**
   * Pulls `reference` with the task's credentials (which may be empty) if the image is missing on this node. Go
   * SwarmKit pulls before every container creation, which delays each task by seconds when the registry is unreachable.
   * An updated tag is still picked up if the reference includes the digest.
   *
   * Returns the volume paths that the image declares. Throws a `rejected` error if the pull fails.
   */
  async ensure(reference: string, authentication: string): Promise<readonly string[]> {
    // Whether a pull succeeds depends on the credentials, so only tasks with the same credentials share one.
    const key = JSON.stringify([reference, authentication]);
    const ensuring =
      this.#ensuring.get(key) ??
      this.#ensure(reference, authentication).finally(() => this.#ensuring.delete(key));
    this.#ensuring.set(key, ensuring);
    return await ensuring;
  }

  async #ensure(reference: string, authentication: string): Promise<readonly string[]> {
    const there = await this.#engine.findImage(reference);
    if (there === undefined) await this.#pull(reference, authentication);
    const image = there ?? (await this.#engine.findImage(reference));
    return Object.keys(image?.Config.Volumes ?? {});
  }

  async #pull(reference: string, authentication: string): Promise<void> {
    const credentials = registryAuthFor(reference, authentication);
    const reason = await this.#engine.pullImage(withTag(reference), credentials);
    if (reason === undefined) return;
    throw new ExecutorError(
      "rejected",
      `No such image: ${reference} (it is not on this node, and pulling it failed: ${reason}${adviceFor(reason)})`,
    );
  }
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
