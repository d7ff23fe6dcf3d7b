// Docker's legacy bundle format (.dab): JSON with a few settings and case-insensitive keys. A bundle is translated to a
// Compose document, which is then validated as usual.
import type { Place } from "../source/place.ts";
import type { Entry, MappingNode, Tree } from "../source/tree.ts";

/** Whether the document is a bundle rather than a Compose file. */
export function isBundle(tree: Tree): tree is MappingNode {
  if (tree.kind !== "mapping") return false;
  return !tree.entries.has("services") && findEntry(tree, "Services") !== undefined;
}

export function toCompose(bundle: MappingNode): Tree {
  const services = findEntry(bundle, "Services")?.value;
  if (services?.kind !== "mapping") return bundle;
  const networks = new Map<string, Tree>();
  const converted = [...services.entries].map(([name, entry]): [string, Entry] => {
    const service = entry.value;
    if (service.kind !== "mapping") return [name, entry];
    const listed = findEntry(service, "Networks")?.value;
    for (const network of listed?.kind === "list" ? listed.items : []) {
      if (network.kind === "text")
        networks.set(network.text, { kind: "nothing", place: network.place });
    }
    return [name, { ...entry, value: convertService(service) }];
  });
  const { place } = bundle;
  return mapping(place, {
    services: { kind: "mapping", entries: new Map(converted), place: services.place },
    networks: networks.size === 0 ? undefined : mapping(place, Object.fromEntries(networks)),
  });
}

/** Maps the keys of a bundle service to Compose keys. */
const keys = {
  Image: "image",
  Command: "entrypoint",
  Args: "command",
  Env: "environment",
  WorkingDir: "working_dir",
  User: "user",
  Networks: "networks",
} as const;

function convertService(service: MappingNode): Tree {
  const { place } = service;
  const known = Object.entries(keys).map(([key, name]) => [name, findEntry(service, key)?.value]);
  const labels = findEntry(service, "Labels")?.value;
  const ports = findEntry(service, "Ports")?.value;
  return mapping(place, {
    ...Object.fromEntries(known),
    // Bundle labels are service labels, not container labels.
    deploy: labels === undefined ? undefined : mapping(labels.place, { labels }),
    ports: ports?.kind === "list" ? { ...ports, items: ports.items.map(convertPort) } : ports,
  });
}

function convertPort(port: Tree): Tree {
  if (port.kind !== "mapping") return port;
  return mapping(port.place, {
    target: findEntry(port, "Port")?.value,
    protocol: findEntry(port, "Protocol")?.value,
  });
}

function findEntry({ entries }: MappingNode, name: string): Entry | undefined {
  const wanted = name.toLowerCase();
  return [...entries].find(([key]) => key.toLowerCase() === wanted)?.[1];
}

function mapping(place: Place, values: Readonly<Record<string, Tree | undefined>>): Tree {
  const entries = Object.entries(values).flatMap(([key, value]): [string, Entry][] =>
    value === undefined ? [] : [[key, { place: value.place, value, mark: undefined }]],
  );
  return { kind: "mapping", entries: new Map(entries), place };
}
