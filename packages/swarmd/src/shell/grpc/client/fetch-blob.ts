// Downloads a blob of a pushed image from whichever manager has it. Nodes and managers both do this.

import { services } from "@swarmkit/proto";
import { countBulkData } from "@swarmkit/proto/bulk-data";
import type { FetchBlobRequest } from "@swarmkit/proto/types";
import { exchangeWindowBytes } from "../exchange-traffic.ts";
import { RpcError } from "../rpc-error.ts";
import { RpcClient, type Trust } from "./client.ts";

export interface BlobHolder {
  /** `host:port` or `unix:PATH`. */
  readonly address: string;
  readonly trust: Trust;
}

/** A manager that sends nothing for this long is given up for the next one, in milliseconds. */
const stallMs = 20_000;

/**
 * Continues with the next manager if one fails. Throws an `RpcError`: "data-loss" if a manager has found its copy corrupt
 * after sending a part of it, "not-found" if no manager that responded has the blob, and otherwise "unavailable".
 */
export async function* fetchBlob(
  holders: readonly BlobHolder[],
  request: FetchBlobRequest,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  let { offset } = request;
  const failures: RpcError[] = [];
  for (const holder of holders) {
    try {
      for await (const data of fetchFrom(holder, { ...request, offset }, signal)) {
        offset += data.length;
        countBulkData(data);
        yield data;
      }
      return;
    } catch (error) {
      signal.throwIfAborted();
      if (!(error instanceof RpcError)) throw error;
      if (error.code === "data-loss" && offset > request.offset) throw error;
      failures.push(error);
    }
  }
  const lacking = ["not-found", "permission-denied", "unimplemented", "data-loss"];
  const outage = failures.find(({ code }) => !lacking.includes(code));
  if (outage === undefined && failures.length > 0)
    throw new RpcError("not-found", `no manager has blob ${request.digest}`);
  throw new RpcError(
    "unavailable",
    `no reachable manager has blob ${request.digest}: ${outage?.message ?? "none is known"}`,
  );
}

/** Uses its own connection, so that heartbeats never queue behind the data. */
async function* fetchFrom(
  { address, trust }: BlobHolder,
  request: FetchBlobRequest,
  signal: AbortSignal,
): AsyncGenerator<Uint8Array, void, undefined> {
  const client = new RpcClient(address, trust, { callWindowBytes: exchangeWindowBytes });
  const stalled = new AbortController();
  let timer = setTimeout(() => stalled.abort(), stallMs);
  try {
    for await (const { data } of client.stream(
      services.Blobs.FetchBlob,
      request,
      AbortSignal.any([signal, stalled.signal]),
    )) {
      // The time that the reader takes is not the manager's fault.
      clearTimeout(timer);
      yield data;
      timer = setTimeout(() => stalled.abort(), stallMs);
    }
    // A canceled stream just ends.
    signal.throwIfAborted();
    if (stalled.signal.aborted) throw new RpcError("unavailable", `${address} is not responding`);
  } finally {
    clearTimeout(timer);
    client.close();
  }
}
