// Container names, which are unique in the whole swarm.
import { ApiProblem } from "../http/api-problem.ts";
import type { Engines } from "./engines.ts";
import { removeRun } from "./runs/remove-run.ts";
import { isOver, listRuns, nameOf } from "./runs/run-services.ts";
import { ensureNameIsFree, nameConflict } from "./standalone/container-records.ts";

/** Keeps a name within the limit of a DNS name, which it becomes on overlay networks. */
const nameLengthMax = 253;

/** Throws if the name is invalid, or if a standalone container or a run has it. */
export async function checkName(engines: Engines, name: string): Promise<void> {
  if (!/^[a-zA-Z0-9][a-zA-Z0-9_.-]*$/.test(name)) {
    const rule = "only [a-zA-Z0-9][a-zA-Z0-9_.-] are allowed";
    throw new ApiProblem(400, `Invalid container name (${name}), ${rule}`);
  }
  if (name.length > nameLengthMax) {
    throw new ApiProblem(400, `Invalid container name: more than ${nameLengthMax} characters`);
  }
  await ensureNameIsFree(engines, name);
  const holder = (await listRuns(engines.swarm)).find(({ service }) => nameOf(service) === name);
  if (holder === undefined) return;
  if (!isOver(holder)) throw nameConflict(name, holder.service.id);
  await removeRun(engines, holder.service.id);
}
