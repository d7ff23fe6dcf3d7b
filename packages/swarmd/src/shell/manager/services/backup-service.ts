// The Backup gRPC service, an extension to SwarmKit's API.
import type { Server } from "@grpc/grpc-js";
import type { SnapshotChunk } from "@swarmkit/proto/types";
import type { Logger } from "../../base/log.ts";
import type { LeaderRoute } from "../../grpc/forward/leader-route.ts";
import { sendAll } from "../../grpc/send-all.ts";
import type { CallContext, Gate } from "../../grpc/server/call-context.ts";
import { addService } from "../../grpc/server/service.ts";
import type { BackupApi } from "../api/backup-api.ts";

export function addBackupService(
  server: Server,
  backups: BackupApi,
  options: {
    readonly gate: Gate;
    readonly log: Logger;
    readonly leader?: LeaderRoute | undefined;
  },
): void {
  const SaveSnapshot = (
    _: unknown,
    context: CallContext,
    send: (chunk: SnapshotChunk) => void,
  ): Promise<void> => sendAll(backups.save(), context, send);
  addService(server, "Backup", { SaveSnapshot }, options);
}
