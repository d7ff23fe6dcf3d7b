import type { Task } from "@swarmkit/proto/types";
import { filesDirectory } from "../executor/memory-files.ts";
import { resourceVariables } from "../executor/resource-variables.ts";

/**
 * The variable that points a task to its secrets and configs. Each file has its container path below that directory.
 */
const filesVariable = "SWARMKIT_FILES";

/** The default search path if swarmd has no PATH. */
export const searchPathDefault = "/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin";

export type Environment = Readonly<Record<string, string>>;

/**
 * Builds a task's environment. Only PATH is inherited from swarmd. As in Docker, an entry without a value unsets the
 * variable.
 */
export function toEnvironment(task: Task, home: string | undefined): Environment {
  const { container, generic } = task.spec;
  const { env = [], secrets = [], configs = [] } = container ?? {};
  const { PATH = searchPathDefault } = process.env;
  const variables = new Map([["PATH", PATH]]);
  if (home !== undefined) variables.set("HOME", home);
  if (secrets.length + configs.length > 0 || generic !== undefined)
    variables.set(filesVariable, filesDirectory(task));
  for (const entry of [...env, ...resourceVariables(task.assignedGenericResources)]) {
    const separator = entry.indexOf("=");
    if (separator < 0) variables.delete(entry);
    else variables.set(entry.slice(0, separator), entry.slice(separator + 1));
  }
  return Object.fromEntries(variables);
}
