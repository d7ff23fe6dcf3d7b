// Connects to a port of a task, for `swarmctl port-forward` and for the proof of a new task.
import type { Socket } from "node:net";
import { Semaphore } from "../../base/semaphore.ts";
import type { TaskPorts } from "../executor/port.ts";
import { connectInside } from "./connect-inside.ts";
import type { Engine } from "./engine.ts";

/** Each is a Node.js process. The budget of forwarded connections limits how many wait. */
const childrenMax = 4;

export function createTaskPorts(engine: Pick<Engine, "findContainer">): TaskPorts {
  const children = new Semaphore(childrenMax);
  return async (container, port, signal, given): Promise<Socket | string> => {
    const info = await engine.findContainer(container, signal);
    if (!info?.State.Running) throw new Error("its container is not running");
    if (info.State.Health?.Status === "unhealthy") throw new Error("its container is unhealthy");
    // Unlike a PID, this path cannot come to mean the namespace of another process.
    const { Networks, SandboxKey: namespace } = info.NetworkSettings;
    if (!namespace) return "its container has no network namespace of its own";
    const own = Object.values(Networks).flatMap((it) => [it.IPAddress, it.GlobalIPv6Address]);
    const hosts = given ?? ["127.0.0.1", "::1", ...own.filter(Boolean)];
    return await children.run(() => connectInside({ namespace, hosts, port }, signal));
  };
}
