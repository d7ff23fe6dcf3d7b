import { registryAuthFor } from "../../base/registry-credentials.ts";
import { ExecutorError } from "../executor/port.ts";
import type { Engine } from "./engine.ts";

/** Sees to the images of tasks, to each only once at a time however many tasks want it. */
export class ImagePuller {
  readonly #engine: Engine;
  readonly #ensuring: Map<string, Promise<readonly string[]>> = new Map();

  constructor(engine: Engine) {
    this.#engine = engine;
  }

  /**
   * Pulls `reference` with the credentials of the task's pull options (may be empty), if this node lacks it.
   * SwarmKit's agent pulls before every creation; where no registry answers, that costs each task seconds and
   * gives nothing. A tag that has moved on the registry is seen when the image's digest is part of its name.
   *
   * Answers which paths the image wants to be volumes. Throws a `rejected` error with the reason when the image
   * cannot be had.
   */
  async ensure(reference: string, authentication: string): Promise<readonly string[]> {
    // Credentials decide whether a pull succeeds, so tasks share one only with the same ones.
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

/** Registries do not say whether an image is private or missing, and nobody guesses that a service needs a login. */
function adviceFor(reason: string): string {
  const isRefused = /no basic auth|unauthorized|authentication required|access denied|denied:/i;
  if (!isRefused.test(reason)) return "";
  return "; if it is private, create or update the service with --with-registry-auth";
}

/** Without a tag or digest the engine would pull every tag there is. */
function withTag(reference: string): string {
  const last = reference.slice(reference.lastIndexOf("/") + 1);
  return /[:@]/.test(last) ? reference : `${reference}:latest`;
}
