/**
 * Encodes the whole store without blocking the process for long. 100,000 tasks take about a second, and a leader that
 * is silent for that long is considered dead. The event loop runs between slices of a few milliseconds.
 */
import { performance } from "node:perf_hooks";
import { setImmediate } from "node:timers/promises";
import { getCodec, type MessageName } from "@swarmkit/proto";
import type { StoreSnapshot } from "@swarmkit/proto/types";
import type { SnapshotField } from "../../../../core/store/schema.ts";
import { concatInSlices } from "../../../base/concat-in-slices.ts";
import { WireWriter } from "../../../base/wire.ts";

/** How long one slice may block the event loop. A single object is never split. */
const encodeSliceMs = 4;

/** The fields of a StoreSnapshot and their message types, in field number order starting at 1. */
const fields: Readonly<Record<SnapshotField, MessageName>> = {
  nodes: "Node",
  services: "Service",
  networks: "Network",
  tasks: "Task",
  clusters: "Cluster",
  secrets: "Secret",
  resources: "Resource",
  extensions: "Extension",
  configs: "Config",
  volumes: "Volume",
};

/**
 * Yields an encoded StoreSnapshot in consecutive parts, letting the event loop run between them. The objects must not
 * change in the meantime; those in a store snapshot are frozen.
 */
export async function* encodeStoreSnapshotParts(
  snapshot: StoreSnapshot,
): AsyncGenerator<Uint8Array, void, undefined> {
  let part = new WireWriter();
  let sliceEndMs = performance.now() + encodeSliceMs;
  for (const [position, [field, message]] of Object.entries(fields).entries()) {
    const codec = getCodec<MessageName>(message);
    for (const object of snapshot[field as SnapshotField]) {
      part.bytes(position + 1, codec.encode(object));
      if (performance.now() < sliceEndMs) continue;
      yield part.finish();
      part = new WireWriter();
      await setImmediate();
      sliceEndMs = performance.now() + encodeSliceMs;
    }
  }
  for (const bytes of [part.finish(), ...(snapshot.$unknown ?? [])]) {
    if (bytes.length > 0) yield bytes;
  }
}

/** Produces the same bytes as the codec, in slices. */
export async function encodeStoreSnapshotInSlices(snapshot: StoreSnapshot): Promise<Uint8Array> {
  const parts: Uint8Array[] = [];
  for await (const part of encodeStoreSnapshotParts(snapshot)) parts.push(part);
  return await concatInSlices(parts);
}
