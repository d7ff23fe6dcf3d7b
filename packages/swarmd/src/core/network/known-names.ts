// Lists the names that `Names` resolves on a network, so that the kernel can recognize them while swarmd is not running.
import type { CarriedNetwork, CarriedService } from "@swarmkit/proto/types";
import { bare } from "./addresses.ts";
import { type EndpointMap, normalizeName } from "./endpoint-map.ts";
import { tasksPrefix } from "./names.ts";

/** A name that ends with a dot matches only itself. Any other also matches the names that continue with more labels. */
export type NamePattern = string;

export function listKnownNames(map: EndpointMap, network: CarriedNetwork): readonly NamePattern[] {
  const qualify = (name: string): readonly NamePattern[] => [
    `${normalizeName(name)}.`,
    `${normalizeName(name)}.${network.name}.`,
  ];
  const tasks = map
    .endpointsOf(network.id)
    .filter(({ taskName }) => taskName !== "")
    .flatMap(({ address, aliases, serviceId, taskName }) => [
      // `web.2` also matches `web.2.TASKID` and the qualified forms of both.
      ...(serviceId === "" ? qualify(taskName) : [taskName]),
      ...aliases.flatMap(qualify),
      reverseNameOf(address),
    ]);
  const services = [...map.services.values()].flatMap((service) => {
    const attachment = service.places.find(({ networkId }) => networkId === network.id);
    if (attachment === undefined) return [];
    const prefixes = ["", tasksPrefix, ...portPrefixesOf(service)];
    const names = [service.name, ...attachment.aliases];
    return [
      ...names.flatMap((name) => prefixes.flatMap((prefix) => qualify(prefix + name))),
      ...(attachment.virtualAddress === "" ? [] : [reverseNameOf(attachment.virtualAddress)]),
    ];
  });
  return [...tasks, ...services];
}

/** Limits the SRV names per service. A port range can have thousands of ports, and those are not looked up by SRV. */
const portsMax = 16;

function portPrefixesOf({ hostPorts, ports }: CarriedService): readonly string[] {
  return [...ports, ...hostPorts]
    .slice(0, portsMax)
    .flatMap(({ name, protocol, targetPort }) =>
      [name, String(targetPort)]
        .filter((port) => port !== "")
        .map((port) => `_${port}._${protocol}.`),
    );
}

function reverseNameOf(address: string): NamePattern {
  return `${bare(address).split(".").reverse().join(".")}.in-addr.arpa.`;
}
