// What keeps the networks between hosts from working, and what to do: from what nodes say of themselves and of each other.
import type { Node, Service } from "@swarmkit/proto/types";
import { compareText, overlayDriver } from "@swarmkit/spec";
import { networkHindranceOf, networkProblemsOf } from "@swarmkit/spec/overlay";
import { formatDetails } from "./details.ts";
import { explainPaths } from "./explain-paths.ts";
import type { Reason } from "./explain-placement.ts";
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
}

/** Of one node, or of all. */
export function findNetworkHealth(
  { nodes, services }: NetworkFacts,
  wanted: Node | undefined,
): NetworkHealth {
  const shown = (wanted === undefined ? nodes : [wanted]).filter(
    ({ spec }) => spec.membership === "ACCEPTED",
  );
  return {
    carriers: shown
      .filter((node) => isUp(node) && carries(node))
      .map(nodeName)
      .sort(compareText),
    findings: [
      ...shown.flatMap((node) => explainNode(node)),
      ...shown.filter(isUp).flatMap((node) => explainProblems(node)),
      ...explainPaths(
        nodes.filter((node) => isUp(node) && carries(node)),
        wanted,
      ),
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
