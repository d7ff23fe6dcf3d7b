// Diagnoses overlay network problems for `network doctor`, from what nodes report about themselves and their peers.

import type { Cluster, Network, Node, Service, Task } from "@swarmkit/proto/types";
import { compareText } from "@swarmkit/spec";
import { encryptsNetworks, networkHindranceOf, networkProblemsOf } from "@swarmkit/spec/overlay";
import { findUnawareManagers } from "@swarmkit/spec/policies";
import type { Reason } from "@swarmkit/spec/problems";
import {
  explainFull,
  explainOverlaps,
  explainSilence,
  findTakenPorts,
  supportsOverlays,
} from "@swarmkit/spec/problems";
import { formatDetails, reasonDetails } from "../details.ts";
import { nameSome, nodeName } from "../names.ts";
import { describeNat } from "./explain-nat.ts";
import { explainPaths } from "./explain-paths.ts";

export interface NetworkHealth {
  /** Nodes that support overlay networks. */
  readonly carriers: readonly string[];
  readonly findings: readonly Reason[];
  /** Describes each node behind NAT. Absent if there is none. */
  readonly nat?: readonly string[];
}

export interface NetworkFacts {
  readonly nodes: readonly Node[];
  readonly services: readonly Service[];
  readonly cluster?: Cluster | undefined;
  /** Defaults to the networks that the nodes are attached to. */
  readonly networks?: readonly Network[];
  /** Required to detect exhausted subnets. */
  readonly tasks?: readonly Task[];
}

/** Checks one node, or all nodes if `wanted` is undefined. */
export function findNetworkHealth(
  { cluster, nodes, services, networks = attachedNetworks(nodes), tasks = [] }: NetworkFacts,
  wanted: Node | undefined,
): NetworkHealth {
  const shown = (wanted === undefined ? nodes : [wanted]).filter(
    ({ spec }) => spec.membership === "ACCEPTED",
  );
  const carriers = shown.filter((node) => isUp(node) && supportsOverlays(node));
  const nat = carriers.flatMap((node) => describeNat(node) ?? []).sort(compareText);
  return {
    carriers: carriers.map(nodeName).sort(compareText),
    ...(nat.length > 0 && { nat }),
    findings: [
      ...(encryptsNetworks(cluster?.spec) ? explainOlderManagers(nodes) : []),
      ...shown.flatMap((node) => [
        ...(isUp(node) ? [] : explainSilence(node, nodes)),
        ...explainNode(node),
      ]),
      ...shown.filter(isUp).flatMap((node) => explainProblems(node)),
      ...findBrokenPaths(nodes, wanted, cluster),
      ...networks.flatMap((network) => [
        ...explainOverlaps(network, shown),
        ...explainFull(network, { nodes, services, tasks }, carriers),
      ]),
      ...services.flatMap((service) => [...findTakenPorts(service, shown).values()]),
    ],
  };
}

/** Explains why running nodes cannot reach each other. */
export function findBrokenPaths(
  nodes: readonly Node[],
  wanted: Node | undefined,
  cluster: Cluster | undefined,
): readonly Reason[] {
  return explainPaths(
    nodes.filter((node) => isUp(node) && supportsOverlays(node)),
    wanted,
    encryptsNetworks(cluster?.spec),
  );
}

export function formatNetworkHealth(
  { carriers, findings, nat = [] }: NetworkHealth,
  widthMax: number,
): string {
  const who = carriers.length === 0 ? "no node" : nameSome(carriers);
  const summary = [`Overlay networks are available on ${who}`, ...nat, ""].join("\n");
  if (findings.length === 0) return `${summary}These nodes report no problems\n`;
  const lines = reasonDetails("What is wrong", findings);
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

function explainNode(node: Node): readonly Reason[] {
  const name = nodeName(node);
  if (!isUp(node)) {
    const why = `${name} is ${node.status.state}: the state of its networks is unknown`;
    return [{ why, remedy: "check that swarmd is running on it and can reach a manager" }];
  }
  if (supportsOverlays(node)) return [];
  const reason = networkHindranceOf(node.description?.engine);
  const why = `${name} does not support overlay networks`;
  if (reason === "") {
    const remedy =
      "if the node runs containers, upgrade swarmd on it; only containers can use overlay networks";
    return [{ why: `${why}, and reports no reason`, remedy }];
  }
  const meanwhile =
    node.attachments.length === 0
      ? "tasks on overlay networks run on other nodes"
      : "the tasks that it still runs may be unreachable, although they count as running";
  return [
    {
      why: `${why}: ${reason}`,
      remedy: `fix the problem and restart swarmd on ${name}; until then, ${meanwhile}`,
    },
  ];
}

function explainOlderManagers(nodes: readonly Node[]): readonly Reason[] {
  return findUnawareManagers(nodes, "encrypt-networks").map((name) => ({
    why: `manager ${name} ignores --encrypt-networks, so the nodes that connect to it send plaintext`,
    remedy: `upgrade swarmd on ${name}, or demote it`,
  }));
}

function explainProblems(node: Node): readonly Reason[] {
  return networkProblemsOf(node.description?.engine).map(({ remedy, why }) => ({
    why: `${nodeName(node)}: ${why}`,
    remedy,
  }));
}
