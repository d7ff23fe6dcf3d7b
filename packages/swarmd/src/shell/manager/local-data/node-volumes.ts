// The leader's client for the volume requests that a node serves.

import type { Node } from "@swarmkit/proto/types";
import { toRequestName } from "@swarmkit/spec/directories";
import { formatVolumeRequest } from "@swarmkit/spec/local-data-operations";
import { hasFeature } from "@swarmkit/spec/policies";
import type { CopyRecord } from "@swarmkit/spec/records";
import type { CopyEnd } from "../../../core/local-data/copy-jobs.ts";
import type {
  StreamOperation,
  VolumeOperation,
  VolumeQuery,
  VolumeResult,
} from "../../../core/local-data/volume-request.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import { messageOf } from "../../base/message-of.ts";
import { readBody } from "../../base/net/read-body.ts";
import type { EngineCall, EngineReply } from "../api/engine-api.ts";

export type CallNode = (
  nodeId: string,
  call: EngineCall,
  signal: AbortSignal,
) => Promise<EngineReply>;

/** A call needs a query if its operation has a required parameter. */
export type VolumeCall<Name extends VolumeOperation> = {
  /** A volume's name, or a path of the host. */
  readonly volume: string;
  readonly operation: Name;
  readonly query?: NoInfer<VolumeQuery<Name>>;
  readonly body?: AsyncIterable<Uint8Array> | undefined;
} & NoInfer<object extends VolumeQuery<Name> ? unknown : { readonly query: object }>;

/** Names the node, since either end of a transfer can fail. */
export class NodeError extends Error {
  override readonly name = "NodeError";
  /** The node's HTTP status. Undefined if the node has not answered, or has failed in the middle of a stream. */
  readonly status: number | undefined;

  constructor(hostname: string, cause: unknown, status: number | undefined) {
    super(`${hostname}: ${messageOf(cause)}`, { cause });
    this.status = status;
  }
}

/** JSON responses have a few short fields. */
const responseBytesMax = 64 * 1024;

export class NodeVolumes {
  readonly id: string;
  readonly hostname: string;
  readonly #call: CallNode;

  constructor(call: CallNode, { hostname, nodeId }: Pick<CopyEnd, "hostname" | "nodeId">) {
    this.id = nodeId;
    this.hostname = hostname;
    this.#call = call;
  }

  async ask<Name extends Exclude<VolumeOperation, StreamOperation>>(
    call: VolumeCall<Name>,
    signal: AbortSignal,
  ): Promise<VolumeResult<Name>> {
    return await readJson(this.#send(call, signal));
  }

  /** The request is sent when the stream is first read. */
  stream<Name extends StreamOperation>(
    call: VolumeCall<Name>,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    return this.#send(call, signal);
  }

  async *#send<Name extends VolumeOperation>(
    { volume, operation, query, body }: VolumeCall<Name>,
    signal: AbortSignal,
  ): AsyncGenerator<Uint8Array> {
    const path = formatVolumeRequest(toRequestName(volume), operation, query);
    let status: number | undefined;
    try {
      const request = { method: "POST", path, headers: {}, ...(body && { body }) };
      const reply = await this.#call(this.id, request, signal);
      if (reply.status !== 200) {
        status = reply.status;
        throw new Error((await readJson<Error>(reply.body)).message);
      }
      yield* reply.body;
      // A canceled response just ends.
      signal.throwIfAborted();
    } catch (error) {
      throw new NodeError(this.hostname, error, status);
    }
  }
}

/** Whether something outside the swarm has written to an outdated copy since its move. Only its node can tell. */
export async function isModifiedCopy(
  call: CallNode,
  node: Node,
  { name, presence, state }: CopyRecord,
  signal: AbortSignal,
): Promise<boolean> {
  if (state !== "outdated" || presence === "missing" || !hasFeature(node, "volume-markers"))
    return false;
  const volumes = new NodeVolumes(call, { nodeId: node.id, hostname: hostOf(node) });
  return (await volumes.ask({ volume: name, operation: "inspect" }, signal)).isModified;
}

export async function readJson<T>(body: AsyncIterable<Uint8Array>): Promise<T> {
  return JSON.parse((await readBody(body, responseBytesMax)).toString()) as T;
}
