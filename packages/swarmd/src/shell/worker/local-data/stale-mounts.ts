// A container keeps the directory that it has mounted, even if the host replaces it or mounts a share over it.
import { stat } from "node:fs/promises";
import { type ListedContainer, taskIdOfContainer } from "@swarmkit/spec/local-data-operations";
import { locateOldest } from "../docker/locate-process.ts";
import { readProcessFile } from "../executor/host-process.ts";

/** Returns the tasks that write to another directory than the one that is at `source` now. */
export async function listStaleTasks(
  containers: readonly ListedContainer[],
  source: string,
): Promise<readonly string[]> {
  const taskIds = new Set<string>();
  for (const container of containers) {
    const taskId = taskIdOfContainer(container);
    if (taskId === undefined || container.State !== "running") continue;
    for (const { Destination, RW, Source } of container.Mounts ?? []) {
      const main = RW && Source === source ? locateOldest(container.Id) : undefined;
      if (typeof main === "object" && (await isStale(main.pid, source, Destination)))
        taskIds.add(taskId);
    }
  }
  return [...taskIds];
}

/** False if that cannot be told. Devices are not compared, because mounting the same share again can change them. */
export async function isStale(pid: number, source: string, target: string): Promise<boolean> {
  // A link in the target would be resolved on the host. A mount point has none.
  const escaped = target.replace(
    /[ \t\n\\]/g,
    (it) => `\\${it.charCodeAt(0).toString(8).padStart(3, "0")}`,
  );
  const lines = readProcessFile(pid, "mountinfo").split("\n");
  if (!lines.some((line) => line.split(" ")[4] === escaped)) return false;
  const [current, mounted] = await Promise.all(
    [source, `/proc/${pid}/root${target}`].map((path) =>
      stat(path, { bigint: true }).catch(() => undefined),
    ),
  );
  // Editors replace single files all the time, and the host's version is then the one to save.
  return current !== undefined && mounted?.isDirectory() === true && current.ino !== mounted.ino;
}
