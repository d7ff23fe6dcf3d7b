// A socket for commands from the host's administrator to the node itself, on both managers and workers. It is separate
// from the control socket, because clients take a missing control socket to mean that the node is not a manager. The
// same users may open both.
import type { LeaveSwarmRequest, LeaveSwarmResponse } from "@swarmkit/proto/types";
import type { Outcome } from "../../core/lib/outcome.ts";
import type { Millis } from "../../core/lib/time.ts";
import type { Logger } from "../base/log.ts";
import { messageOf } from "../base/message-of.ts";
import { unwrap } from "../base/refusal-error.ts";
import { LocalListener } from "../grpc/listen/local-listener.ts";
import { createServer, unauthenticatedLimits } from "../grpc/server/create-server.ts";
import { addService } from "../grpc/server/service.ts";
import type { NodeIdentity } from "../identity/node-identity.ts";

/** How long clients have to read their response during shutdown. */
const answerMsMax: Millis = 1000;

export interface NodeSocketOptions {
  /** The path of the control socket, whether or not it exists. */
  readonly controlSocket: string;
  readonly group?: number | undefined;
  readonly identity: NodeIdentity;
  readonly log: Logger;
  readonly leave: (request: LeaveSwarmRequest) => Promise<Outcome<LeaveSwarmResponse>>;
}

export class NodeSocket {
  readonly #listener: LocalListener;
  readonly #options: NodeSocketOptions;
  readonly #path: string;

  constructor(options: NodeSocketOptions) {
    const { controlSocket, group, identity, leave, log } = options;
    const { nodeId, organization } = identity;
    this.#options = options;
    this.#path = `${controlSocket}.node`;
    const server = createServer(unauthenticatedLimits);
    const peer = { kind: "local", address: this.#path } as const;
    const context = { nodeId, organization, isBlacklisted: () => false };
    const LeaveSwarm = async (request: LeaveSwarmRequest): Promise<LeaveSwarmResponse> =>
      unwrap(await leave(request));
    addService(server, "LocalNode", { LeaveSwarm }, { gate: { context, peerOf: () => peer }, log });
    this.#listener = new LocalListener(server, { path: this.#path, group, identity, log });
  }

  /** Never rejects, because the node works without this socket. */
  async open(): Promise<void> {
    try {
      await this.#listener.listen();
      this.#listener.serve();
    } catch (error) {
      const reason = messageOf(error);
      this.#options.log.warn(
        "cannot open the node socket; local commands such as leave are unavailable",
        { reason },
      );
    }
  }

  /** Stops accepting commands and closes the connections once pending responses are sent. */
  async close(): Promise<void> {
    await this.#listener.drain(answerMsMax);
  }
}
