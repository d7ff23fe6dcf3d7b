// What the audit log says about a request to a node's engine.

import { taskName } from "@swarmkit/spec";
import { listVolumeMounts } from "@swarmkit/spec/local-data";
import type { EngineAction } from "../engine-exchange/engine-request.ts";
import type { ReadView } from "../store/types.ts";
import { findContainerTask } from "./engine-rules.ts";
import { findTaskStack } from "./ownership.ts";

const sessions: ReadonlySet<string> = new Set([
  ...["POST containers/exec", "POST containers/attach", "POST containers/forward"],
  ...["GET containers/archive", "PUT containers/archive", "GET containers/export"],
]);

/** Returns undefined for a request that is not recorded. An exec is recorded once, when it is created. */
export function findAuditType({
  isChange,
  name,
}: EngineAction): "exec" | "change" | "reveal" | undefined {
  if (name === "volumes/export") return "reveal";
  if (sessions.has(name)) return "exec";
  return isChange && name !== "POST exec/start" ? "change" : undefined;
}

/** Names the task if the request is for its container, and otherwise the object as `NODE/NAME`. */
export function describeEngineRequest(
  view: ReadView,
  nodeId: string,
  { forwardedPort, name, target }: EngineAction,
): Readonly<Record<"kind" | "name" | "request" | "stack", string>> {
  const request = forwardedPort === undefined ? name : `port-forward ${forwardedPort}`;
  const task = name.includes(" containers") ? findContainerTask(view, nodeId, target) : undefined;
  if (task !== undefined) {
    const stack = findTaskStack(view, task) ?? "";
    return { request, kind: "task", name: taskName(task), stack };
  }
  const host = view.get("node", nodeId)?.description?.hostname || nodeId;
  const mounter = (
    request.includes("volumes") ? view.find("task", { by: "node", nodeId }) : []
  ).find((one) => listVolumeMounts(one).some((mount) => mount.name === target));
  const stack = (mounter && findTaskStack(view, mounter)) ?? "";
  return { request, kind: "engine", name: target === "" ? host : `${host}/${target}`, stack };
}
