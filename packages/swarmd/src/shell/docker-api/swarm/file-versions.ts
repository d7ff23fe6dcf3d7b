// Docker's clients take the name of a secret or config literally, and so find its first version even after a rotation.
import type { Config, ContainerSpec, Secret } from "@swarmkit/proto/types";
import { findNewest, versionPrefixLengthMax } from "@swarmkit/spec/stack";
import type { ApiCall } from "../http/route.ts";
import { findStackCommand } from "./stack-commands.ts";
import type { SwarmClient } from "./swarm-client.ts";

/** A deployment gets the newest versions of its external objects. Any other client has asked for an ID, and gets a warning. */
export async function resolveFileVersions(
  container: ContainerSpec,
  call: ApiCall,
  swarm: SwarmClient,
): Promise<Pick<ContainerSpec, "configs" | "secrets"> & { readonly warnings: readonly string[] }> {
  const command = findStackCommand(call);
  const warnings: string[] = [];
  const findSuccessor = (
    objects: readonly (Config | Secret)[],
    id: string,
    name: string,
  ): { readonly id: string; readonly name: string } | undefined => {
    const newest = findNewest(objects, name);
    const newestName = newest?.spec.annotations.name ?? name;
    if (newest === undefined || newestName === name || command?.definedIds.has(id))
      return undefined;
    if (command !== undefined) return { id: newest.id, name: newestName };
    warnings.push(
      `${name} has been rotated, but this service gets its first version; use ${newestName} for the current data`,
    );
    return undefined;
  };
  const allSecrets = container.secrets.length > 0 ? (await swarm.call("ListSecrets")).secrets : [];
  const allConfigs =
    container.configs.length > 0
      ? (
          await swarm.call("ListConfigs", {
            filters: {
              namePrefixes: container.configs.map(({ configName }) =>
                configName.slice(0, versionPrefixLengthMax),
              ),
            },
          })
        ).configs
      : [];
  const secrets = container.secrets.map((use) => {
    const next = findSuccessor(allSecrets, use.secretId, use.secretName);
    return next ? { ...use, secretId: next.id, secretName: next.name } : use;
  });
  const configs = container.configs.map((use) => {
    // A credential spec refers to its config by ID as well.
    const next = use.file && findSuccessor(allConfigs, use.configId, use.configName);
    return next ? { ...use, configId: next.id, configName: next.name } : use;
  });
  return { secrets, configs, warnings };
}
