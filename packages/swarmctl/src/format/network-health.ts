// What keeps the networks between hosts from working, and what to do: from what nodes say of themselves and of each other.
import type { Network, Node, Service, Task } from "@swarmkit/proto/types";
import { compareText, overlayDriver } from "@swarmkit/spec";
import { networkHindranceOf, networkProblemsOf } from "@swarmkit/spec/overlay";
import { formatDetails } from "./details.ts";
import { explainPaths } from "./explain-paths.ts";
import type { Reason } from "./explain-placement.ts";
import { explainFull, explainOverlaps } from "./explain-subnets.ts";
import { nameSome, nodeName } from "./names.ts";
import { findTakenPorts } from "./taken-ports.ts";

export interface NetworkHealth {
  /** Nodes that carry the networks. */
  readonly carriers: readonly string[];
  readonly findings: readonly Reason[];
}

export interface NetworkFacts {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  /** Default: those that the nodes are attached to. */
  readonly networks?: readonly Network[];
  /** Without them, full networks are not found. */
  readonly tasks?: readonly Task[];
}

/** Of one node, or of all. */
export function findNetworkHealth(
  { nodes, services, networks = attachedNetworks(nodes), tasks = [] }: NetworkFacts,
  wanted: Node | undefined,
): NetworkHealth {
  const shown = (wanted === undefined ? nodes : [wanted]).filter(
    ({ spec }) => spec.membership === "ACCEPTED",
  );
  const carriers = shown.filter((node) => isUp(node) && carries(node));
  return {
    carriers: carriers.map(nodeName).sort(compareText),
    findings: [
      ...shown.flatMap((node) => explainNode(node)),
      ...shown.filter(isUp).flatMap((node) => explainProblems(node)),
      ...explainPaths(
        nodes.filter((node) => isUp(node) && carries(node)),
        wanted,
      ),
      ...networks.flatMap((network) => [
        ...explainOverlaps(network, shown),
        ...explainFull(network, { nodes, services, tasks }, carriers),
      ]),
      ...services.flatMap((service) => [...findTakenPorts(service, shown).values()]),
    ],
  };
}

export function formatNetworkHealth(
  { carriers, findings }: NetworkHealth,
  widthMax: number,
): string {
  const who = carriers.length === 0 ? "no node" : nameSome(carriers);
  const summary = `Networks between hosts are carried by ${who}\n`;
  if (findings.length === 0) return `${summary}These nodes know of nothing that is wrong\n`;
  const lines = findings.flatMap(({ why, remedy }) => [
    { depth: 0, label: "What is wrong", value: why },
    { depth: 0, label: "What to do", value: remedy },
  ]);
  return summary + formatDetails(lines, widthMax);
}

function attachedNetworks(nodes: readonly Node[]): readonly Network[] {
  const all = nodes.flatMap(({ attachments }) =>
    attachments.flatMap(({ network }) => network ?? []),
  );
  return [...new Map(all.map((network) => [network.id, network])).values()];
}

function isUp({ status }: Node): boolean {
  return status.state === "READY";
}

function carries({ description }: Node): boolean {
  const plugins = description?.engine?.plugins ?? [];
  return plugins.some(({ type, name }) => type === "Network" && name === overlayDriver);
}

function explainNode(node: Node): readonly Reason[] {
  const name = nodeName(node);
  if (!isUp(node)) {
    const why = `${name} is ${node.status.state}: nobody knows how its networks are`;
    return [{ why, remedy: "see whether swarmd runs there and reaches a manager" }];
  }
  if (carries(node)) return [];
  const reason = networkHindranceOf(node.description?.engine);
  const why = `${name} carries no networks between hosts`;
  if (reason === "") {
    const remedy = "update its swarmd if it runs containers; without containers there are none";
    return [{ why: `${why}, and does not say why`, remedy }];
  }
  return [
    {
      why: `${why}: ${reason}`,
      remedy: `put that right and start swarmd on ${name} anew; until then tasks of such networks run elsewhere`,
    },
  ];
}

function explainProblems(node: Node): readonly Reason[] {
  return networkProblemsOf(node.description?.engine).map(({ remedy, why }) => ({
    why: `${nodeName(node)}: ${why}`,
    remedy,
  }));
}
