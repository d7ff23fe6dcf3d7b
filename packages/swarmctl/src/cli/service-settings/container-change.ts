// Applies the flags of `service update` to one container of a pod.
import { isDeepStrictEqual } from "node:util";
import type { ServiceSpec } from "@swarmkit/proto/types";
import {
  isPod,
  joinService,
  omitContainerSettings,
  type ServicePart,
  splitService,
} from "@swarmkit/spec/pods";
import { CliError, usageError } from "../../base/errors.ts";

type Change = (spec: ServiceSpec) => ServiceSpec;

/** Without a name, changes the main container. `find` sees the container as a service of its own. */
export async function findContainerChange(
  before: ServiceSpec,
  name: string | undefined,
  find: (part: ServiceSpec) => Promise<Change>,
): Promise<Change> {
  if (name === undefined && !isPod(before.task)) return await find(before);
  const change = await find(findPart(splitService(before), name).spec);
  return (spec) => {
    const parts = splitService(spec);
    const part = findPart(parts, name);
    const changed = { ...part, spec: change(part.spec) };
    if (part.role.kind !== "MAIN") checkOwnSettings(part.spec, changed.spec);
    // Joining can reorder lists, which would replace the tasks.
    const task = joinService(parts).task;
    const joined = joinService(parts.map((other) => (other === part ? changed : other)));
    return isDeepStrictEqual(joined.task, task) ? { ...joined, task: spec.task } : joined;
  };
}

function findPart(parts: readonly ServicePart[], name: string | undefined): ServicePart {
  const containers = parts.filter(({ role }) => role.parent === "");
  const part = containers.find(({ role }) => name === undefined || role.name === name);
  if (part !== undefined) return part;
  const names = containers.map(({ role }) => role.name).join(", ");
  throw new CliError("not-found", {
    what: `cannot update container ${name}`,
    why:
      containers.length > 1
        ? `the service's containers are ${names}`
        : "the service has no sidecars",
    remedy: "omit --container for the main container; to change a step, deploy the Compose file",
  });
}

function checkOwnSettings(before: ServiceSpec, after: ServiceSpec): void {
  if (isDeepStrictEqual(omitContainerSettings(before), omitContainerSettings(after))) return;
  const why = "some of the flags apply to the whole service";
  throw usageError("--container cannot be used", why, "set those in a separate update");
}
