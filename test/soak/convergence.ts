// Waits until the swarm has repaired itself.
import { setTimeout } from "node:timers/promises";
import { describeError } from "../../scripts/lib/base/run.ts";
import { isRunning, type Lab } from "./lab.ts";

/** Longer than the interval of `waitUntil`, whose checks would be a considerable part of the managers' load. */
const intervalMs = 1000;

/** Waits until `find` reports no problem. A timeout error lists the remaining ones. */
export async function untilNone(
  find: () => Promise<readonly string[]>,
  timeoutMs = 180_000,
): Promise<void> {
  const deadline = performance.now() + timeoutMs;
  for (;;) {
    const problems = await find().catch((error: unknown) => [describeError(error)]);
    if (problems.length === 0) return;
    if (performance.now() > deadline)
      throw new Error(`after ${timeoutMs / 1000} s:\n${problems.join("\n")}`);
    await setTimeout(intervalMs);
  }
}

export function untilConverged(lab: Lab): Promise<void> {
  return untilNone(async () => [
    ...(await findNodeProblems(lab)),
    ...(await findTaskProblems(lab)),
  ]);
}

async function findNodeProblems({ control, hosts }: Lab): Promise<readonly string[]> {
  const { nodes } = await control.must("ListNodes", {});
  return hosts.flatMap(({ id, name, node }) => {
    const { status, managerStatus, description } = nodes.find((other) => other.id === id) ?? {};
    if (!node.isRunning) return `swarmd has exited on ${name}:\n${node.tail()}`;
    if (!node.hasLogged("node is ready") || status?.state !== "READY")
      return `${name} is not ready`;
    if (managerStatus && managerStatus.reachability !== "REACHABLE")
      return `${name} is unreachable`;
    const hasOverlays = description?.engine?.plugins.some((plugin) => plugin.name === "overlay");
    return hasOverlays ? [] : `${name} has no overlay networks`;
  });
}

async function findTaskProblems({ control, hosts }: Lab): Promise<readonly string[]> {
  const { services } = await control.must("ListServices", {});
  const { tasks } = await control.must("ListTasks", {});
  // Right after a fault, the store can still show tasks whose containers are gone.
  const lists = hosts.map((host) => host.askEngine<{ Id: string }[]>("/containers/json"));
  const containers = new Set((await Promise.all(lists)).flat().map(({ Id }) => Id));
  return services.flatMap(({ id, spec }) => {
    const wanted = spec.global ? hosts.length : spec.replicated?.replicas;
    if (wanted === undefined) return [];
    const started = tasks.filter(
      ({ serviceId, status }) => serviceId === id && status.state === "RUNNING",
    );
    const running = started.filter(
      (task) => isRunning(task) && containers.has(task.status.container?.containerId ?? ""),
    );
    if (started.length === wanted && running.length === wanted) return [];
    return `${spec.annotations.name} runs ${running.length} of ${wanted} tasks, and ${started.length - running.length} are stopping or gone`;
  });
}
