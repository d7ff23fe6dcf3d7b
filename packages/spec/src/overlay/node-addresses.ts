// Where other nodes reach a node, and which networks its host is on. SwarmKit has no fields for these: they are engine labels.
import type { EngineDescription, Node } from "@swarmkit/proto/types";
import { formatAddress, parseAddress } from "../ip-address.ts";
import { formatSubnet, parseSubnet, type Subnet } from "../subnet.ts";

export interface NodeAddresses {
  /** The IP address of `--advertise-remote-api`. */
  readonly advertised?: string | undefined;
  /** The IP address of `--data-path-addr`. */
  readonly dataPath?: string | undefined;
  /** IPv4 networks that the host is on or has a route to, the most important first. */
  readonly hostSubnets?: readonly Subnet[] | undefined;
}

const advertisedLabel = "swarmkit.ts.advertise-addr";
const dataPathLabel = "swarmkit.ts.data-path-addr";
const hostSubnetsLabel = "swarmkit.ts.host-subnets";
/** Managers store the labels of every node. */
const hostSubnetsMax = 32;

export function withNodeAddresses(
  engine: EngineDescription,
  { advertised = "", dataPath = "", hostSubnets = [] }: NodeAddresses,
): EngineDescription {
  const labels = Object.entries({
    [advertisedLabel]: advertised,
    [dataPathLabel]: dataPath,
    [hostSubnetsLabel]: hostSubnets.slice(0, hostSubnetsMax).map(formatSubnet).join(","),
  }).filter(([, value]) => value !== "");
  return { ...engine, labels: { ...engine.labels, ...Object.fromEntries(labels) } };
}

/** Where other nodes reach a node. Empty before it has connected. */
export function advertisedAddressOf(node: Node): string {
  // A manager's own agent is seen at whatever address it called from.
  const ofManager = node.managerStatus?.addr.replace(/:\d+$/, "").replace(/^\[|\]$/g, "") ?? "";
  const seen = ofManager === "" ? node.status.addr : ofManager;
  return toCanonical(labelOf(node, advertisedLabel)) ?? toCanonical(seen) ?? seen;
}

/** The address of the node's `--data-path-addr`; undefined without that flag. */
export function chosenDataPathOf(node: Node): string | undefined {
  return toCanonical(labelOf(node, dataPathLabel));
}

/** Where other nodes send the packets of overlay networks. */
export function dataPathAddressOf(node: Node): string {
  return chosenDataPathOf(node) ?? advertisedAddressOf(node);
}

/** Empty for nodes that do not report them. */
export function hostSubnetsOf(node: Node): readonly Subnet[] {
  const texts = labelOf(node, hostSubnetsLabel).split(",", hostSubnetsMax);
  return texts.flatMap((text) => parseSubnet(text) ?? []);
}

function labelOf({ description }: Node, label: string): string {
  return description?.engine?.labels[label] ?? "";
}

/** As the kernel prints it. Other nodes pass it to `ip` and `wg`, so nothing but an IP address gets through. */
function toCanonical(text: string): string | undefined {
  const address = parseAddress(text);
  return address === undefined ? undefined : formatAddress(address);
}
