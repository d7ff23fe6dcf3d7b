// Another manager's Blobs service on loopback, with handlers that the test supplies.
import { silentLogger } from "../../../base/log.ts";
import type { Trust } from "../../../grpc/client/connection.ts";
import { addService, type ServiceHandlers } from "../../../grpc/server/service.ts";
import {
  aLeaf,
  asCaller,
  startManager,
  type TestManager,
} from "../../../grpc/testing/test-managers.ts";

export const managerTrust: Trust = asCaller(aLeaf({ nodeId: "self", role: "swarm-manager" }));

export function startBlobServer(handlers: ServiceHandlers<"Blobs">): Promise<TestManager> {
  return startManager({
    nodeId: "peer",
    add: (server, { gate }) => addService(server, "Blobs", handlers, { gate, log: silentLogger }),
  });
}
