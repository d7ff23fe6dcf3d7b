// Reads and changes the variables that the swarm stores for a stack.

import type { GetProjectResponse, ProjectVariable } from "@swarmkit/proto/types";
import { CliError, usageError } from "../../base/errors.ts";
import type { ControlClient } from "../../client/control-client.ts";
import { ifUnsupported, ignoring } from "../../client/rpc-error.ts";
import { checkNotHidden } from "../../operations/caller-rights.ts";

/** Services often name the file that also has the project's own variables, so the two are changed together. */
export const dotEnv = ".env";
const ownFiles: readonly string[] = ["", dotEnv];

export const noProject: GetProjectResponse = {
  variables: [],
  versions: [],
  currentRevision: 0,
  isOutdated: false,
};

export const unsupported: (cause: unknown) => never = ifUnsupported({
  what: "cannot use the stack's stored project",
  why: "the leader runs Docker or an earlier release",
  remedy: "upgrade the managers",
});

/** For commands that also work without a stored project. Another stack's deployer is refused by their next request. */
export async function findStoredProject(
  client: ControlClient,
  stack: string,
): Promise<GetProjectResponse> {
  const found = client.call("GetProject", { stack });
  return (await found.catch(ignoring("UNIMPLEMENTED", "PERMISSION_DENIED"))) ?? noProject;
}

/** Includes the removed ones. Revealing the values is audited. */
export async function listVariables(
  client: ControlClient,
  stack: string,
  { revealsValues = false }: { readonly revealsValues?: boolean } = {},
): Promise<readonly ProjectVariable[]> {
  await checkNotHidden(client, `the variables of stack ${stack}`, ["viewer"]);
  const request = client.call(revealsValues ? "RevealProject" : "GetProject", { stack });
  return (await request.catch(unsupported)).variables;
}

/**
 * A variable changes where it is stored. `file` is needed if several env files have one of that name. Returns the names
 * that were stored before.
 */
export async function setVariables(
  client: ControlClient,
  stack: string,
  values: ReadonlyMap<string, string>,
  file?: string,
): Promise<readonly string[]> {
  const stored = await listVariables(client, stack);
  const isDotEnvUsed = stored.some((it) => it.file === dotEnv);
  const fresh =
    file === undefined || file === dotEnv ? ownFiles.slice(0, isDotEnvUsed ? 2 : 1) : [file];
  const variables = [...values].flatMap(([name, value]) => {
    const homes = findHomes(stored, name, file);
    return (homes.length > 0 ? homes : fresh).map((home) => ({ name, value, file: home }));
  });
  await client.call("UpdateVariables", { stack, variables });
  return stored.flatMap(({ isRemoved, name }) => (isRemoved ? [] : name));
}

/** Throws CliError, with nothing changed, if a name is unknown. */
export async function removeVariables(
  client: ControlClient,
  stack: string,
  names: readonly string[],
  file?: string,
): Promise<void> {
  const stored = await listVariables(client, stack);
  const variables = names.flatMap((name) => {
    const homes = findHomes(stored, name, file);
    if (homes.length > 0) return homes.map((home) => ({ name, file: home, isRemoved: true }));
    throw new CliError("not-found", {
      what: `cannot remove variable ${name}`,
      why: `stack ${stack} does not store it${file === undefined ? "" : ` for ${file}`}`,
      remedy: `run 'swarmctl stack env ls -p ${stack}' to list its variables`,
    });
  });
  await client.call("UpdateVariables", { stack, variables });
}

export async function removeAllVariables(client: ControlClient, stack: string): Promise<void> {
  await client.call("UpdateVariables", { stack, removesAll: true }).catch(unsupported);
}

/** Returns the file's name, or an empty one for those that are changed together. */
export function toGroup(file: string): string {
  return ownFiles.includes(file) ? "" : file;
}

/** Returns the files that have the variable or, if none has, those from which it was removed. */
function findHomes(
  stored: readonly ProjectVariable[],
  name: string,
  file: string | undefined,
): readonly string[] {
  const named = stored.filter(
    (it) => it.name === name && toGroup(it.file) === toGroup(file ?? it.file),
  );
  const set = named.filter(({ isRemoved }) => !isRemoved);
  const [group, ...others] = new Set((set.length > 0 ? set : named).map((it) => toGroup(it.file)));
  if (others.length === 0)
    return named.flatMap((it) => (toGroup(it.file) === group ? it.file : []));
  throw usageError(
    `variable ${name} is ambiguous`,
    `it is stored for ${[group, ...others].map((it) => it || dotEnv).join(" and ")}`,
    "choose one with --for",
  );
}
