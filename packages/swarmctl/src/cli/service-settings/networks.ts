// Network settings: published ports, networks, hosts entries and DNS.

import type {
  EndpointSpecResolutionMode,
  NetworkAttachmentConfig,
  PortConfig,
  Service,
  ServiceSpec,
} from "@swarmkit/proto/types";
import { accept, type Parsed } from "@swarmkit/spec/parse";
import { isSamePort, loopbackPortsPolicy, readPolicy, withPolicy } from "@swarmkit/spec/policies";
import { supportsOverlays } from "@swarmkit/spec/problems";
import { everyComma, noComma } from "../../base/parse/commas.ts";
import { parseHostEntry, withoutHostEntry } from "../../base/parse/host-entry.ts";
import { parseDomain, parseNameServer } from "../../base/parse/name-server.ts";
import { parseNetworkAttachment, type WantedNetwork } from "../../base/parse/network-attachment.ts";
import { parsePort } from "../../base/parse/port.ts";
import { parsePublish, type WantedPort } from "../../base/parse/publish.ts";
import { parseName, parseNames } from "../../base/parse/text.ts";
import { type Detail, detail, heading } from "../../format/details.ts";
import type { CommandContext } from "../../operations/command/context.ts";
import { findNetwork } from "../../operations/find-object.ts";
import { changeTask } from "../../operations/service/change-spec.ts";
import { choiceFlag } from "../flags/choice-flag.ts";
import { each } from "../flags/flag-records.ts";
import { listSetting } from "./list-setting.ts";
import { asGiven, changing, giving, type ListWords, replacing } from "./list-words.ts";
import { containerPart, dnsPart } from "./parts.ts";
import { type Setting, spell, type Topic } from "./setting.ts";
import { textListSetting } from "./text-list-setting.ts";
import { valueSetting } from "./value-setting.ts";

/** A port from the command line may have a loopback address. */
type BoundPort = PortConfig & { readonly address?: string };

const portWords: ListWords<WantedPort, BoundPort> = {
  name: "publish",
  noun: "published ports",
  placeholder: "port",
  removalPlaceholder: "port",
  removalCommas: noComma,
  parse: parsePorts,
  parseRemoval: (items) => {
    const meant = parsePorts(items);
    if (!meant.ok) return meant;
    const isMeant = (old: PortConfig): boolean => meant.value.some((port) => isPort(port, old));
    return accept(async () => (old) => (isMeant(old) ? undefined : old));
  },
  find: choosePublishModes,
};

/** Go SwarmKit's notation, which puts the target port before the published port. */
const olderPortWords: ListWords<PortConfig, PortConfig> = {
  ...portWords,
  parse: each(parsePort),
  find: asGiven,
};
const olderPorts = { key: "ports", commas: everyComma };

const ports: Setting = listSetting<BoundPort>({
  field: "endpoint.ports",
  isCommon: true,
  spellings: [
    giving(portWords, {
      short: "p",
      summary: "publish a port: 8080:80, or published=8080,target=80,mode=host",
    }),
    {
      ...giving(olderPortWords, {
        ...olderPorts,
        summary: "publish ports as name:target:published, for example web:80:8080",
      }),
      isSwarmkits: true,
    },
    replacing(olderPortWords, {
      ...olderPorts,
      summary: "replace all published ports, as name:target:published",
    }),
    ...changing(portWords),
  ],
  shown: { place: "endpoint", toDetails: portDetails },
  replaces: (added, old) =>
    !isSecondAddress(added, old) &&
    isPort({ ...added, publishMode: undefined }, old) &&
    (added.name === "" ? added.publishedPort === old.publishedPort : added.name === old.name),
  read: ({ endpoint }) => endpoint?.ports ?? [],
  write: writePorts,
});

/** A port that has been removed or replaced loses its loopback addresses. */
function writePorts(spec: ServiceSpec, all: readonly BoundPort[]): ServiceSpec {
  const unchanged = all.filter((port) => spec.endpoint?.ports.includes(port));
  const loopback = [
    ...readPolicy(loopbackPortsPolicy, spec).filter((entry) =>
      unchanged.some((port) => isSamePort(port, entry)),
    ),
    ...all.flatMap(({ address, ...port }) => (address === undefined ? [] : [{ ...port, address }])),
  ];
  const plain = all
    .filter((port, index) => !all.slice(0, index).some((other) => isSecondAddress(port, other)))
    .map(({ address: _, ...port }) => port);
  return withPolicy(
    { ...spec, endpoint: { mode: "VIP", ...spec.endpoint, ports: plain } },
    loopbackPortsPolicy,
    loopback,
  );
}

/** One command can publish the same port on several loopback addresses, such as IPv4's and IPv6's. */
function isSecondAddress(port: BoundPort, other: BoundPort): boolean {
  if (port.address === undefined || other.address === undefined) return false;
  return port.address !== other.address && isSamePort(port, other);
}

function parsePorts(items: readonly string[]): Parsed<readonly WantedPort[]> {
  const parsed = each(parsePublish)(items);
  return parsed.ok ? accept(parsed.value.flat()) : parsed;
}

/** Whether a port matches the one on the command line. Unspecified fields match any value. */
function isPort(
  meant: WantedPort,
  { protocol, targetPort, publishedPort, publishMode }: PortConfig,
): boolean {
  if (meant.protocol !== protocol || meant.targetPort !== targetPort) return false;
  if (meant.publishedPort !== 0 && meant.publishedPort !== publishedPort) return false;
  return meant.publishMode === undefined || meant.publishMode === publishMode;
}

/** Shows the allocated ports, or the requested ports if none are allocated yet. */
function portDetails({ endpoint, spec }: Service, depth: number): readonly Detail[] {
  const allocated = endpoint?.ports ?? [];
  const all = allocated.length > 0 ? allocated : (spec.endpoint?.ports ?? []);
  if (all.length === 0) return [];
  return [
    heading(depth, "Ports"),
    ...all.flatMap((port) => [
      { depth: depth + 1, label: "Name", value: port.name },
      ...detail(depth + 2, "Protocol", port.protocol),
      ...detail(depth + 2, "Port", String(port.targetPort)),
      ...detail(depth + 2, "SwarmPort", String(port.publishedPort)),
    ]),
  ];
}

const networkWords: ListWords<WantedNetwork, NetworkAttachmentConfig> = {
  name: "network",
  noun: "networks",
  completes: "network",
  placeholder: "network",
  removalPlaceholder: "network",
  parse: each(parseNetworkAttachment),
  find: async (context, wanted) => {
    const found: NetworkAttachmentConfig[] = [];
    for (const { name, ...attachment } of wanted) {
      found.push({ ...attachment, target: (await findNetwork(context, name)).id });
    }
    return found;
  },
  parseRemoval: (items) => {
    const names = parseNames(items);
    if (!names.ok) return names;
    return accept(async (context) => {
      const targets = new Set(names.value);
      for (const name of names.value) targets.add((await findNetwork(context, name)).id);
      return (old) => (targets.has(old.target) ? undefined : old);
    });
  },
};

const networks: Setting = listSetting<NetworkAttachmentConfig>({
  field: "task.networks",
  isCommon: true,
  spellings: [
    giving(networkWords, {
      summary: "attach to a network, by name or as name=front,alias=db",
    }),
    replacing(networkWords, { summary: "replace all networks" }),
    ...changing(networkWords),
  ],
  shown: {
    place: "task",
    toDetails: ({ spec }, depth) =>
      detail(depth, "Networks", spec.task.networks.map(({ target }) => target).join(" ")),
  },
  replaces: (added, old) => added.target === old.target,
  inherit: (added, { addresses }) => (added.addresses.length > 0 ? added : { ...added, addresses }),
  // Old clients set networks on the service spec. Those apply only while the task spec has none.
  read: ({ task, networks: older }) => (task.networks.length > 0 ? task.networks : older),
  write: (spec, all) => ({ ...changeTask(spec, { networks: all }), networks: [] }),
});

const endpointMode: Setting = valueSetting<EndpointSpecResolutionMode>({
  field: "endpoint.mode",
  spellings: spell(
    "endpointMode",
    choiceFlag<EndpointSpecResolutionMode>("service discovery by virtual IP or DNS round robin", {
      vip: "VIP",
      dnsrr: "DNSRR",
    }),
  ),
  shown: {
    place: "endpoint",
    toDetails: ({ spec }, depth) =>
      detail(depth, "Endpoint Mode", spec.endpoint?.mode === "DNSRR" ? "dnsrr" : ""),
  },
  write: (spec, mode) => ({ ...spec, endpoint: { ports: [], ...spec.endpoint, mode } }),
});

const hosts: Setting = textListSetting(containerPart, "hosts", {
  name: "host",
  noun: "/etc/hosts entries",
  placeholder: "name:address",
  removalPlaceholder: "name[:address]",
  label: "Hosts",
  summary: "add an /etc/hosts entry: db:10.0.0.5",
  parse: each(parseHostEntry),
  parseRemoval: (items) =>
    accept(async () => (line) => {
      let left: string | undefined = line;
      for (const item of items)
        left = left === undefined ? undefined : withoutHostEntry(left, item);
      return left;
    }),
});

const dns: Setting = textListSetting(dnsPart, "nameservers", {
  name: "dns",
  noun: "DNS servers",
  label: "DNS",
  placeholder: "address",
  summary: "DNS server",
  parse: each(parseNameServer),
});

const dnsSearch: Setting = textListSetting(dnsPart, "search", {
  name: "dnsSearch",
  noun: "DNS search domains",
  label: "DNS Search",
  placeholder: "domain",
  summary: "DNS search domain",
  parse: each(parseDomain),
});

const dnsOption: Setting = textListSetting(dnsPart, "options", {
  name: "dnsOption",
  noun: "DNS resolver options",
  label: "DNS Options",
  placeholder: "option",
  summary: "DNS resolver option, for example ndots:2",
  parse: each(parseName),
});

export const networkTopic: Topic = {
  heading: "Ports and networks:",
  settings: [ports, networks, endpointMode, hosts, dns, dnsSearch, dnsOption],
};

/**
 * Fills in the default publish mode. As in Docker, the default is the routing mesh. If no node supports the mesh, the
 * service would stay pending forever, so host mode is used instead, as with `--ports`.
 */
async function choosePublishModes(
  context: CommandContext,
  ports: readonly WantedPort[],
): Promise<readonly PortConfig[]> {
  const isOpen = ports.some(({ publishMode }) => publishMode === undefined);
  const { nodes } = isOpen ? await context.client.call("ListNodes", {}) : { nodes: [] };
  const usual = nodes.some(supportsOverlays) ? "INGRESS" : "HOST";
  if (isOpen && usual === "HOST") {
    const why = "no node supports the routing mesh";
    context.report({
      kind: "note",
      text: `${why}, so the ports are published only on nodes that run a task (mode=host)`,
    });
  }
  return ports.map((port) => ({ ...port, publishMode: port.publishMode ?? usual }));
}
