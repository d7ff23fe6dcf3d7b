import type { Server } from "@grpc/grpc-js";
import type { HealthCheckRequest, HealthCheckResponseServingStatus } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import { RpcError } from "../../grpc/rpc-error.ts";
import type { Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";

/**
 * Reports the health of named services as SwarmKit does: `Raft` on the TCP port and `ControlAPI` on the control socket.
 */
export class HealthService {
  readonly #statuses = new Map<string, HealthCheckResponseServingStatus>([["", "SERVING"]]);

  set(name: string, status: HealthCheckResponseServingStatus): void {
    this.#statuses.set(name, status);
  }

  addTo(server: Server, options: { readonly gate: Gate; readonly log: Logger }): void {
    const check = ({ service }: HealthCheckRequest) => {
      const status = this.#statuses.get(service);
      if (status === undefined) throw new RpcError("not-found", "unknown service");
      return { status };
    };
    addService(server, "Health", { Check: check }, options);
  }
}
