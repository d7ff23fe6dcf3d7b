// The interface of the handlers that serve volume requests on a node.

import { pipeline } from "node:stream/promises";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import type { OpenRepository } from "../../base/tree-repository.ts";
import type { DirectLinks } from "../../grpc/direct-links.ts";
import type { Confined } from "./confined.ts";
import type { LocalVolumes } from "./local-volumes.ts";

export interface VolumeRequest {
  readonly volumes: LocalVolumes;
  readonly name: string;
  readonly query: URLSearchParams;
  readonly body: AsyncIterable<Uint8Array>;
  readonly signal: AbortSignal;
  readonly openRepository?: OpenRepository | undefined;
  readonly links?: DirectLinks | undefined;
  /** Replaces the delays between the attempts of a snapshot. */
  readonly retryDelaysMs?: readonly number[];
}

/** The response body. It can still fail after it has begun. */
export type VolumeReply = AsyncIterable<Uint8Array> | Iterable<Uint8Array>;

export function jsonReply(value: object): VolumeReply {
  return [Buffer.from(JSON.stringify(value))];
}

/** Streams a program's output, and fails at the end if the program does. */
export async function* streamReply(
  { input, output, finished }: Confined,
  body?: AsyncIterable<Uint8Array>,
): AsyncGenerator<Uint8Array> {
  if (body === undefined) input.end();
  // The program may exit before it has read everything, and its exit status tells whether that is an error.
  else pipeline(body, input).catch(() => undefined);
  for await (const chunk of output) {
    countBulkData(chunk);
    yield chunk;
  }
  await finished;
}
