// Connects to a port of a task, for `swarmctl port-forward` and for the proof of a new task.
import { once } from "node:events";
import type { Socket } from "node:net";
import { wireTexts } from "@swarmkit/spec/text";
import type { Millis } from "../../../../core/lib/time.ts";
import { messageOf } from "../../../base/message-of.ts";
import type { TaskPorts } from "../../executor/port.ts";
import { locateSandbox } from "../../network/namespace-paths.ts";
import { connectInside } from "../../network/namespace-sockets.ts";
import type { Engine } from "../engine.ts";

const connectTimeoutMs: Millis = 5000;

export function createTaskPorts(engine: Pick<Engine, "findContainer">): TaskPorts {
  return async (container, port, signal, given): Promise<Socket | string> => {
    const info = await engine.findContainer(container, signal);
    if (!info?.State.Running) throw new Error("its container is not running");
    if (info.State.Health?.Status === "unhealthy") throw new Error("its container is unhealthy");
    // Unlike a PID, this path cannot come to mean the namespace of another process.
    const { Networks, SandboxKey: namespace } = info.NetworkSettings;
    if (!namespace) return "its container has no network namespace of its own";
    const own = Object.values(Networks).flatMap((it) => [it.IPAddress, it.GlobalIPv6Address]);
    const hosts = given ?? ["127.0.0.1", "::1", ...own.filter(Boolean)];
    signal.throwIfAborted();
    return await connectToFirst(locateSandbox(namespace), hosts, port).catch(
      (error: unknown) =>
        `cannot enter the container's network namespace (${messageOf(error)}), which requires that swarmd runs as root on the engine's host`,
    );
  };
}

/** Returns the socket, or the reason that the connection failed. The caller must handle the socket's errors. */
async function connectToFirst(
  path: string,
  hosts: readonly string[],
  port: number,
): Promise<Socket | string> {
  const signal = AbortSignal.timeout(connectTimeoutMs);
  for (const host of hosts) {
    const socket = connectInside(path, { host, port });
    socket.allowHalfOpen = true;
    try {
      await once(socket, "connect", { signal });
      return socket.setNoDelay();
    } catch {
      socket.destroy();
      if (signal.aborted) return wireTexts.connectionFailed.format("timed out");
    }
  }
  return wireTexts.connectionFailed.format("refused");
}
