// Leaves the swarm through the node socket. Every node, including workers, has one next to the control socket for
// operations that need no manager.
import { getCodec, services } from "@swarmkit/proto";
import type { DeepPartial, LeaveSwarmRequest, LeaveSwarmResponse } from "@swarmkit/proto/types";
import { CliError } from "../base/errors.ts";
import { version } from "../base/version.ts";
import { type ConnectOptions, openConnection } from "./connection.ts";
import { readNodeStatus } from "./node-status.ts";
import { callUnary } from "./unary-call.ts";

const replyBytesMax = 64 * 1024;

/**
 * Makes the node leave its swarm within `timeoutMs`. Throws RpcError if the node refuses, and CliError if it is
 * unreachable.
 */
export async function leaveSwarm(
  options: ConnectOptions,
  request: DeepPartial<LeaveSwarmRequest>,
  timeoutMs: number,
): Promise<LeaveSwarmResponse> {
  const { signal } = options;
  const status = await readNodeStatus(options.socketPath);
  if (status?.state === "joining") throw inNoSwarm();
  const socketPath = `${options.socketPath}.node`;
  const connection = await openConnection({ ...options, socketPath });
  try {
    const { path } = services.LocalNode.LeaveSwarm;
    const codec = getCodec("LeaveSwarmRequest");
    const message = codec.encode(codec.create(request));
    const userAgent = `swarmctl/${version}`;
    const call = { path, message, userAgent, timeoutMs, replyBytesMax, signal, socketPath };
    return getCodec("LeaveSwarmResponse").decode(await callUnary(connection, call));
  } finally {
    connection.destroy();
  }
}

function inNoSwarm(): CliError {
  return new CliError("failed", {
    what: "there is no swarm to leave",
    why: "this node is still waiting to join",
    remedy: "stop swarmd, and empty its --state-dir if you want it to join another swarm",
  });
}
