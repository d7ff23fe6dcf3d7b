// Finds data that seems to be in a named volume, but is in an anonymous one that is mounted inside it.
import type { LocalVolumes } from "./local-volumes.ts";
import { hasFiles } from "./marker-file.ts";

/** swarmd names a task's anonymous volumes after its node and the task. */
const anonymousName = /^swarmkit\.\w{25}\.\w{25}\./;

/** Returns paths in the containers that write to the volume. */
export async function listNestedPaths(
  volumes: LocalVolumes,
  outer: string,
  signal: AbortSignal,
): Promise<readonly string[]> {
  const paths: string[] = [];
  for (const { Mounts: mounts } of await volumes.listWriters([outer], signal)) {
    const roots = mounts.filter(({ Name }) => Name === outer).map((it) => `${it.Destination}/`);
    for (const { Name: name = "", Destination: path } of mounts) {
      if (!anonymousName.test(name) || !roots.some((root) => path.startsWith(root))) continue;
      // A volume with a driver cannot be read, and so may have files.
      if (await volumes.locate(name, signal).then(hasFiles, () => true)) paths.push(path);
    }
  }
  return paths;
}
