// Puts the container of `task debug` into the namespaces of the task that it debugs.
import type { Task } from "@swarmkit/proto/types";
import { otherMarkers, readLabel, serviceMarkers } from "@swarmkit/spec/labels";
import type { Permission } from "@swarmkit/spec/policies";
import type { HostConfig } from "dockerode";
import { ExecutorError } from "../executor/port.ts";
import { taskLabels } from "./container-config.ts";
import type { Engine } from "./engine.ts";

/** Returns no settings for any other task. The target is in a service label, which a deployer cannot set. */
export async function joinDebugTarget(
  { nodeId, serviceAnnotations }: Task,
  engine: Engine,
  allowed: readonly Permission[],
  signal: AbortSignal,
): Promise<HostConfig> {
  const wanted = readLabel(serviceAnnotations.labels, serviceMarkers.debugs);
  if (wanted === undefined) return {};
  const [taskId, sidecar] = wanted.split("/");
  const labels = [`${taskLabels.taskId}=${taskId}`, `${taskLabels.nodeId}=${nodeId}`];
  const all = await engine.listContainers(labels, signal);
  const listed = all.find(({ Labels }) => Labels[otherMarkers.member] === sidecar);
  const target = listed && (await engine.findContainer(listed.Id, signal));
  if (target?.State.Running !== true)
    throw new ExecutorError("rejected", `task ${wanted} is no longer running on this node`);
  // The target may have started before the node's owner withdrew a permission.
  const { PidMode, Privileged, UsernsMode } = target.HostConfig;
  const uses = { pid: PidMode === "host", privileged: Privileged, userns: UsernsMode === "host" };
  const missing = (["pid", "privileged", "userns"] as const).filter(
    (permission) => uses[permission] && !allowed.includes(permission),
  );
  if (missing.length > 0) {
    const remedy = `start its swarmd with --allow ${missing.join(",")}`;
    const message = `this node does not allow the debugged task's access to the host: ${remedy}`;
    throw new ExecutorError("rejected", message);
  }
  const namespace = `container:${target.Id}`;
  return {
    PidMode: namespace,
    NetworkMode: namespace,
    // Opening /proc/1/root needs this capability if the task runs as another user.
    CapAdd: ["SYS_PTRACE"],
    ...(uses.userns && { UsernsMode }),
  };
}
