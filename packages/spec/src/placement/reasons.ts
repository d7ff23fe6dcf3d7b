// Every reason why a node cannot take a task: how the scheduler writes it, how a client recognizes it, and what the user
// can do. A task's status has only text, and Go's managers write the same words, so the words must not change.
import { adviseOnFullNetwork, formatFullNetworks, fullNetworksIn } from "./full-networks.ts";

interface ReasonRecord {
  /** The words by which the reason is recognized. */
  readonly words: string;
  /** `nodes` is `1 node` or `N nodes`. By default, the text is `WORDS on NODES`. */
  write?(nodes: string, networks: readonly string[]): string;
  /** `update` is the command that updates the service. */
  remedy(update: string, networks: readonly string[]): string;
  /** Whether the remedy suggests another node, which would not have the task's local data. */
  readonly suggestsNode?: true;
}

export type ReasonCode =
  | "unavailable"
  | "resources"
  | "plugin"
  | "constraints"
  | "platform"
  | "host-port"
  | "max-replicas"
  | "volume"
  | "address"
  | "copy"
  | "earlier-release"
  | "outdated-directory"
  | "missing-files"
  | "pressure"
  | "affinity"
  | "zone-max"
  | "cluster-member";

const reasons: Readonly<Record<ReasonCode, ReasonRecord>> = {
  unavailable: {
    words: "not available for new tasks",
    write: (nodes) => `${nodes} not available for new tasks`,
    remedy: () =>
      "start swarmd and Docker Engine on nodes that are down, and run 'swarmctl node activate NODE' for nodes that should accept tasks again",
  },
  resources: {
    words: "insufficient resources",
    remedy: (update) => `lower the reservations ('${update} --reserve-memory SIZE'), or add a node`,
    suggestsNode: true,
  },
  plugin: {
    words: "missing plugin",
    remedy: () =>
      "install the plugin on a node; run 'swarmctl node inspect NODE' to list a node's plugins",
  },
  constraints: {
    words: "scheduling constraints not satisfied",
    remedy: (update) =>
      `change the constraints ('${update} --constraint-rm OLD --constraint-add NEW'), or add a node that meets them`,
  },
  platform: {
    words: "unsupported platform",
    remedy: () =>
      "use an image built for the nodes' platform, or add a node with a supported platform",
    suggestsNode: true,
  },
  "host-port": {
    words: "host-mode port already in use",
    remedy: (update) =>
      `publish another port ('${update} --publish-rm OLD --publish-add NEW'), run fewer tasks, or add a node`,
    suggestsNode: true,
  },
  "max-replicas": {
    words: "max replicas per node",
    write: () => "max replicas per node limit exceed",
    remedy: (update) =>
      `raise the limit ('${update} --replicas-max-per-node COUNT'), or add a node`,
    suggestsNode: true,
  },
  volume: {
    words: "cannot fulfill requested CSI volume mounts",
    remedy: () => "run 'swarmctl volume inspect VOLUME' to see its state and the nodes that use it",
  },
  address: {
    words: "no free address",
    write: (nodes, networks) => `${formatFullNetworks(networks)} for ${nodes}`,
    remedy: (_, [network = "NETWORK"]) => adviseOnFullNetwork(network),
  },
  copy: {
    words: "volumes cannot be copied",
    remedy: () => "upgrade swarmd on a node that should run the task",
  },
  "earlier-release": {
    words: "swarmd is too old for protected data",
    remedy: (update) => adviseOnEarlierRelease(update, "that node"),
  },
  "outdated-directory": {
    words: "outdated copy of a directory",
    remedy: () =>
      "let the task run where the data was last used, or replace the outdated files with the current ones and confirm that with 'swarmctl service move SERVICE.SLOT NODE --no-copy' or, for a job or a global service, 'swarmctl stack deploy --lenient'",
  },
  "missing-files": {
    words: "another node has the files of a bind mount",
    write: (nodes) => `another node has the files of a bind mount, unlike ${nodes}`,
    remedy: () =>
      "let the task run on a node that has the files, or copy them to its node; to continue without them, run 'swarmctl volume choose PATH --node NODE --force'",
  },
  pressure: {
    words: "low disk space, inodes or memory",
    remedy: () => "run 'swarmctl node df' to see what is using the space",
  },
  affinity: {
    words: "affinity rules not satisfied",
    remedy: (update) =>
      `change the rule on the service that has it ('${update} --affinity RULE' for this one, with ~ for a preference), run fewer tasks, or add a node that satisfies it`,
    suggestsNode: true,
  },
  "zone-max": {
    words: "zone limit reached",
    remedy: (update) =>
      `raise the limit ('${update} --zone-max LIMIT'), or label or add a node in another zone`,
    suggestsNode: true,
  },
  "cluster-member": {
    words: "another member of its cluster",
    remedy: () =>
      "activate the drained node, add a node, or let two members share a host with 'swarmctl service move SERVICE.SLOT NODE'",
  },
};

export function adviseOnEarlierRelease(update: string, hosts: string): string {
  return `upgrade ${hosts} with 'swarmctl up HOST --upgrade'; or, if the service may start without its files, run '${update} --protect-data=false'`;
}

/** The diagnoses that clients act on. Any other diagnosis is only shown. */
export const diagnoses = {
  down: "down",
  cpus: "CPUs",
  memory: "of memory",
  overlay: "without overlay networks",
  configNetwork: "without config-only network",
  ipamDriver: "without IPAM driver",
  lan: "without support for LAN networks",
  globalDriver: "with unsupported global-scope network driver",
} as const;

export interface ReasonText {
  readonly code: ReasonCode;
  readonly nodeCount: number;
  /** For `address`: the networks that are full. */
  readonly networks?: readonly string[];
  /** How many of the nodes have each diagnosis. */
  readonly details: readonly (readonly [diagnosis: string, nodeCount: number])[];
}

/** For example `insufficient resources on 2 nodes: 2 without 512 MiB of memory`. */
export function formatReason({ code, details, networks = [], nodeCount }: ReasonText): string {
  const { words, write } = reasons[code];
  const nodes = `${nodeCount} ${nodeCount === 1 ? "node" : "nodes"}`;
  const headline = write?.(nodes, networks) ?? `${words} on ${nodes}`;
  // Semicolons separate the reasons.
  const counted = details.map(([diagnosis, count]) => `${count} ${diagnosis.replaceAll(";", ",")}`);
  return counted.length === 0 ? headline : `${headline}: ${counted.join(", ")}`;
}

export function nameReason(code: ReasonCode): string {
  return reasons[code].words;
}

export function joinReasons(texts: readonly string[]): string {
  return texts.join("; ");
}

const noNode = "no suitable node";

/** The status of a task that any node could have taken. */
export function formatNoNode(joined: string): string {
  return joined === "" ? noNode : `${noNode} (${joined})`;
}

export interface WaitReason {
  /** Undefined if another release or implementation has written a reason that this one does not know. */
  readonly code: ReasonCode | undefined;
  readonly text: string;
  /** The text before the diagnoses, and the diagnoses. */
  readonly headline: string;
  readonly details: string;
  readonly networks: readonly string[];
}

export function parseReasons(err: string): readonly WaitReason[] {
  const isList = err.startsWith(`${noNode} (`) && err.endsWith(")");
  const codes = Object.keys(reasons) as readonly ReasonCode[];
  return (isList ? err.slice(noNode.length + 2, -1).split("; ") : [err]).map((text) => {
    const [headline = "", ...rest] = text.split(": ");
    const code = codes.find((one) => headline.includes(reasons[one].words));
    return { code, text, headline, details: rest.join(": "), networks: fullNetworksIn(headline) };
  });
}

export function hasReason(err: string, code: ReasonCode): boolean {
  return err.includes(reasons[code].words);
}

export function hasDiagnosis({ details }: WaitReason, diagnosis: keyof typeof diagnoses): boolean {
  return details.includes(` ${diagnoses[diagnosis]}`);
}

export function adviseOnReason(
  { code, networks }: Pick<WaitReason, "code" | "networks">,
  update: string,
): string {
  if (code !== undefined) return reasons[code].remedy(update, networks);
  return "run 'swarmctl node ls' to check the nodes, and see swarmd's log on the leader for details";
}

export function suggestsNode({ code }: WaitReason): boolean {
  return code !== undefined && reasons[code].suggestsNode === true;
}
