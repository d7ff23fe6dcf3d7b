// Makes the engine pull an image that was pushed to the swarm.
import { text } from "node:stream/consumers";
import { parseImageName } from "@swarmkit/spec";
import { parseManifest, toEngineImage } from "@swarmkit/spec/images";
import { messageOf } from "../../../base/message-of.ts";
import { RefusalError } from "../../../base/refusal-error.ts";
import { ExecutorError, type FetchBlob } from "../../executor/port.ts";
import type { Engine } from "../engine.ts";
import { LoopbackRegistry } from "./loopback-registry.ts";
import type { Pull } from "./pull-progress.ts";

const manifestTimeoutMs = 120_000;

/** Throws a retryable error while the managers are unreachable, and otherwise a `rejected` one. */
export async function pullPushedImage(
  engine: Engine,
  fetchBlob: FetchBlob,
  reference: string,
  pull: Pull,
): Promise<void> {
  const { digest, repository = "" } = parseImageName(reference) ?? {};
  if (digest === undefined)
    throw rejected(reference, "a pushed image needs its digest; omit --no-resolve-image");
  const fetch = (blob: string, offset: number, signal: AbortSignal): AsyncIterable<Uint8Array> =>
    fetchBlob({ digest: blob, offset, imageDigest: digest }, signal);
  const signals = [AbortSignal.timeout(manifestTimeoutMs), pull.signal ?? []].flat();
  const manifestText = await text(fetch(digest, 0, AbortSignal.any(signals))).catch(
    (error: unknown) => {
      throw explain(reference, error);
    },
  );
  const manifest = parseManifest(manifestText);
  if (manifest === undefined) throw rejected(reference, "its manifest is invalid");
  const registry = new LoopbackRegistry({ digest, manifest, manifestText, fetch });
  try {
    const { address, authentication } = await registry.listen();
    const temporary = `${address}/${repository}@${digest}`;
    const reason = await engine.pullImage(temporary, authentication, pull);
    if (reason !== undefined) {
      if (registry.failure !== undefined) throw explain(reference, registry.failure);
      const advice = registry.isReached
        ? ""
        : "; swarmd and the engine must share the host's network namespace";
      throw rejected(reference, `the engine could not pull it: ${reason}${advice}`);
    }
    await engine.renameImage(temporary, toEngineImage(reference));
  } finally {
    registry.close();
  }
}

function explain(reference: string, error: unknown): ExecutorError {
  const reason = messageOf(error);
  if (error instanceof RefusalError && error.code === "not-found") {
    return rejected(reference, `${reason}; push the image again`);
  }
  return new ExecutorError("unavailable", `cannot get image ${reference}: ${reason}`, {
    cause: error,
  });
}

function rejected(reference: string, why: string): ExecutorError {
  return new ExecutorError("rejected", `No such image: ${reference} (${why})`);
}
