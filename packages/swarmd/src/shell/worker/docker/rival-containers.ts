// The managers know only the swarm's own writers. A container of Compose or `docker run` can have the same data open.
import {
  containerName,
  listWrittenData,
  taskIdOfContainer,
} from "@swarmkit/spec/local-data-operations";
import type { ContainerInspectInfo } from "dockerode";
import { ExecutorError } from "../executor/port.ts";
import type { Engine } from "./engine.ts";

/**
 * Throws a retryable error while an unmanaged container runs the same program on the same data. Lock files do not help
 * there, because each container has its own process IDs. Other sharing, such as a backup or a shell, is usually intended.
 */
export async function checkNoRival(
  engine: Engine,
  own: ContainerInspectInfo,
  signal: AbortSignal,
): Promise<void> {
  const data = listWrittenData(own);
  if (data.size === 0) return;
  for (const other of await engine.listMounting([...data.keys()], signal)) {
    const shared = [...listWrittenData(other)].find(([path, source]) => data.get(path) === source);
    if (shared === undefined || taskIdOfContainer(other)) continue;
    const info = await engine.findContainer(other.Id, signal);
    if (!info?.State.Running || commandOf(info) !== commandOf(own)) continue;
    const why = `it runs the same program on ${shared[1]}`;
    throw new ExecutorError(
      "unavailable",
      `waiting for container ${containerName(other)} to stop, because ${why}`,
    );
  }
}

function commandOf({ Args, Path }: ContainerInspectInfo): string {
  return JSON.stringify([Path, ...Args]);
}
