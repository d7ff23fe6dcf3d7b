// What keeps the networks between hosts from working, and what to do: from what nodes say of themselves and of each other.
import type { Node, Service } from "@swarmkit/proto/types";
import { compareText, overlayDriver } from "@swarmkit/spec";
import {
  networkHindranceOf,
  networkProblemsOf,
  type PathFault,
  pathFaultsOf,
} from "@swarmkit/spec/overlay";
import { formatDetails } from "./details.ts";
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
      ...explainPaths(nodes, wanted),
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

/** Each pair once: no answer may mean that the question was lost, or the answer. */
function explainPaths(nodes: readonly Node[], wanted: Node | undefined): readonly Reason[] {
  const byId = new Map(nodes.filter(isUp).map((node) => [node.id, node]));
  const reasons = new Map<string, Reason>();
  for (const node of byId.values()) {
    for (const [otherId, fault] of pathFaultsOf(node.description?.engine)) {
      const other = byId.get(otherId);
      if (other === undefined) continue;
      if (wanted !== undefined && wanted.id !== node.id && wanted.id !== otherId) continue;
      const pair = [node, other].sort((left, right) =>
        compareText(nodeName(left), nodeName(right)),
      );
      const key = `${pair.map(({ id }) => id).join(" ")} ${fault}`;
      reasons.set(key, explainPath(pair, fault));
    }
  }
  return [...reasons.values()];
}

function explainPath(pair: readonly Node[], fault: PathFault): Reason {
  const names = pair.map(nodeName).join(" and ");
  const hosts = pair.map(({ managerStatus, status }) => {
    return managerStatus?.addr.replace(/:\d+$/, "") || status.addr;
  });
  if (fault === "large") {
    return {
      why: `of what ${names} send each other, only small packets arrive`,
      remedy:
        "something between them takes smaller packets than their own network devices: make the networks anew with " +
        "'--opt com.docker.network.driver.mtu=1300', or let it pass on parts of packets",
    };
  }
  const why = `${names} do not reach each other in the swarm's networks`;
  for (const node of pair) {
    const cause = networkProblemsOf(node.description?.engine).find((each) => each.affectsPaths);
    if (cause === undefined) continue;
    return { why, remedy: `first fix what ${nodeName(node)} reports: ${cause.why}` };
  }
  return {
    why,
    remedy: `let UDP port 4789 through between ${hosts.join(" and ")}, both ways: firewalls of the hosts, and of their provider`,
  };
}
