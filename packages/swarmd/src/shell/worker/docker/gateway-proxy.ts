// What the gateway's container needs beyond its spec: the directory with the proxy's configuration.
import type { Task } from "@swarmkit/proto/types";
import { gatewayDirectory, gatewayUserId } from "@swarmkit/spec/gateway";
import type { TaskFile } from "../executor/port.ts";
import type { NodeGateway } from "../network/gateway/node-gateway.ts";
import { createConfigFile } from "../network/gateway/proxy-files.ts";
import type { FileRules } from "./file-rules.ts";

export type GatewayProxy = Pick<NodeGateway, "awaitServing" | "fileCreated">;

/** Creates the directory, and returns it as a file to mount. */
export function prepareProxy(proxy: GatewayProxy, task: Task, rules: FileRules): TaskFile {
  const owner = { uid: gatewayUserId + rules.uidShift, gid: gatewayUserId + rules.gidShift };
  createConfigFile(task, owner);
  proxy.fileCreated(task);
  return { path: gatewayDirectory, data: new Uint8Array(), mode: 0o755, ...owner };
}
