// Container information that DNS needs from the engine.
import type { ContainerInspectInfo } from "dockerode";
import { shortIdLength } from "../../../../core/model/networks/task-dns-names.ts";
import type { Engine } from "../engine.ts";

/** The paths of the running containers' network namespaces. */
export async function* listSandboxes(
  engine: Pick<Engine, "findContainer" | "listContainers">,
): AsyncIterable<string> {
  const containers = await engine.listContainers([]);
  for (const { Id } of containers.filter(({ State }) => State === "running")) {
    const info = await engine.findContainer(Id);
    if (info?.State.Running && info.NetworkSettings.SandboxKey)
      yield info.NetworkSettings.SandboxKey;
  }
}

/**
 * Returns the DNS names of an endpoint's container, starting with the container name. Undefined until the container has
 * joined.
 */
export async function readContainerNames(
  engine: Pick<Engine, "findContainer" | "findNetwork">,
  networkName: string,
  endpointId: string,
): Promise<readonly string[] | undefined> {
  const { Containers = {} } = (await engine.findNetwork(networkName)) ?? {};
  const [id] = Object.entries(Containers).find(([, own]) => own.EndpointID === endpointId) ?? [];
  const info = id === undefined ? undefined : await engine.findContainer(id);
  if (info === undefined) return undefined;
  const endpoints = Object.values(info.NetworkSettings.Networks);
  return dnsNamesOf(info, endpoints.find((own) => own.EndpointID === endpointId)?.Aliases);
}

/** Returns a standalone container's DNS names on a network where it has these aliases. */
export function dnsNamesOf(
  { Config, Id, Name }: ContainerInspectInfo,
  aliases: readonly string[] | null | undefined,
): readonly string[] {
  const names = [Name.slice(1), ...(aliases ?? []), Config.Hostname, Id.slice(0, shortIdLength)];
  return [...new Set(names)].filter((name) => name !== "");
}
