import type { MessageName } from "../gen/types.ts";

/** Restricts an RPC to clients with one of the roles, unless `insecure` is set. */
export interface Authorization {
  /** Certificate organizational units: `swarm-worker`, `swarm-manager`. */
  readonly roles: readonly string[];
  /** True if clients without a certificate may call the RPC. */
  readonly insecure: boolean;
}

/** Describes an RPC. */
export interface Method<
  Request extends MessageName = MessageName,
  Response extends MessageName = MessageName,
  ClientStreaming extends boolean = boolean,
  ServerStreaming extends boolean = boolean,
> {
  /** For example `/docker.swarmkit.v1.Control/GetNode`. */
  readonly path: string;
  readonly request: Request;
  readonly response: Response;
  readonly clientStreaming: ClientStreaming;
  readonly serverStreaming: ServerStreaming;
  readonly isDeprecated: boolean;
  readonly authorization: Authorization;
}
