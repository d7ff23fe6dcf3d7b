// The leader's client for the volume requests that a node serves.

import type { Node } from "@swarmkit/proto/types";
import { toRequestName } from "@swarmkit/spec/directories";
import { type VolumeInspection, volumeRequestPrefix } from "@swarmkit/spec/local-data";
import { hasFeature } from "@swarmkit/spec/policies";
import type { CopyRecord } from "@swarmkit/spec/records";
import type { CopyEnd } from "../../../core/local-data/copy-jobs.ts";
import type { VolumeOperation } from "../../../core/local-data/volume-request.ts";
import { hostOf } from "../../../core/model/engine-support.ts";
import { messageOf } from "../../base/message-of.ts";
import { readBody } from "../../base/read-body.ts";
import type { EngineCall, EngineReply } from "../api/engine-api.ts";

export type CallNode = (
  nodeId: string,
  call: EngineCall,
  signal: AbortSignal,
) => Promise<EngineReply>;

export interface VolumeCall {
  /** A volume's name, or a path of the host. */
  readonly volume: string;
  readonly operation: VolumeOperation;
  readonly query?: string;
  readonly body?: AsyncIterable<Uint8Array>;
}

/** JSON responses have a few short fields. */
const responseBytesMax = 64 * 1024;

export class NodeVolumes {
  readonly #call: CallNode;
  readonly #end: Pick<CopyEnd, "hostname" | "nodeId">;

  constructor(call: CallNode, end: Pick<CopyEnd, "hostname" | "nodeId">) {
    this.#call = call;
    this.#end = end;
  }

  get id(): string {
    return this.#end.nodeId;
  }

  async ask<T>(call: VolumeCall, signal: AbortSignal): Promise<T> {
    return await readJson(this.stream(call, signal));
  }

  /** Errors name the node, since either end of a transfer can fail. */
  async *stream(call: VolumeCall, signal: AbortSignal): AsyncGenerator<Uint8Array> {
    const { volume, operation, query, body } = call;
    const path = `${volumeRequestPrefix}${toRequestName(volume)}/${operation}${query ? `?${query}` : ""}`;
    try {
      const request = { method: "POST", path, headers: {}, ...(body && { body }) };
      const reply = await this.#call(this.#end.nodeId, request, signal);
      if (reply.status !== 200) throw new Error((await readJson<Error>(reply.body)).message);
      yield* reply.body;
      // A canceled response just ends.
      signal.throwIfAborted();
    } catch (error) {
      throw new Error(`${this.#end.hostname}: ${messageOf(error)}`, { cause: error });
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
  return (await volumes.ask<VolumeInspection>({ volume: name, operation: "inspect" }, signal))
    .isModified;
}

export async function readJson<T>(body: AsyncIterable<Uint8Array>): Promise<T> {
  return JSON.parse((await readBody(body, responseBytesMax)).toString()) as T;
}
