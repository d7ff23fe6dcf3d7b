import type { Cluster, Node } from "@swarmkit/proto/types";

export type TokenRole = "worker" | "manager";

export function joinTokenOf({ rootCa }: Cluster, role: TokenRole): string {
  return rootCa.joinTokens[role];
}

/** Formats the join command. It uses the leader's address, although any manager's would work. */
export function formatJoinToken(token: string, role: TokenRole, nodes: readonly Node[]): string {
  const leader = nodes.find(({ managerStatus }) => managerStatus?.leader === true);
  return formatJoinCommand(token, role, leader?.managerStatus?.addr ?? "MANAGER:4242");
}

/** Reachable managers come first, because a joining node waits for each one that does not respond. */
export function listJoinAddresses(nodes: readonly Node[]): readonly string[] {
  const rank = ({ managerStatus }: Node): number =>
    Number(managerStatus?.reachability !== "REACHABLE");
  return nodes
    .toSorted((left, right) => rank(left) - rank(right))
    .flatMap(({ managerStatus }) => managerStatus?.addr || []);
}

export function formatJoinCommand(token: string, role: TokenRole, address: string): string {
  return (
    `To add a ${role} to this swarm, run this command on the new host:\n\n` +
    `    swarmd --join-addr ${address} --join-token ${token}\n`
  );
}
