// Builds the DNS records that answer a query for one of the swarm's names.
import { formatAddress } from "@swarmkit/spec/addresses";
import type { NameScope, Names } from "./names.ts";

export interface Question {
  readonly type: string;
  readonly name: string;
}

export type NameRecord = {
  readonly name: string;
  readonly ttl: number;
} & (
  | { readonly type: "A" | "AAAA" | "PTR"; readonly data: string }
  | { readonly type: "SRV"; readonly data: { readonly port: number; readonly target: string } }
);

/** In seconds. Short, because a client that caches a task's address keeps using it after the task has stopped. */
const ttl = 1;

/** Returns undefined if the name is not in the swarm, and an empty list if it exists but has no record of this type. */
export function answerQuestion(
  names: Names,
  { name, type }: Question,
  scope: NameScope,
): readonly NameRecord[] | undefined {
  const address = readReversed(name.toLowerCase());
  if (address !== undefined) {
    const owner = names.findOwner(address, scope);
    if (owner === undefined) return undefined;
    return type === "PTR" ? [{ type, name, ttl, data: owner }] : [];
  }
  const [, port, protocol, service] =
    /^_([^.]+)\._(tcp|udp|sctp)\.(.+)$/.exec(name.toLowerCase()) ?? [];
  if (port !== undefined && protocol !== undefined && service !== undefined) {
    const found = names.findPorts({ port, protocol, service }, scope);
    if (found === undefined || type !== "SRV") return found && [];
    return found.map((task) => ({
      type,
      name,
      ttl,
      data: { port: task.port, target: task.taskName },
    }));
  }
  const addresses = names.find(name, scope, type === "AAAA" ? 6 : 4);
  if (addresses === undefined) return undefined;
  if (type !== "A" && type !== "AAAA") return [];
  return addresses.map((data) => ({ type, name, ttl, data }));
}

/** Extracts the IP address from the name in a reverse lookup. */
export function readReversed(name: string): string | undefined {
  const [, octets] = /^([\d.]+)\.in-addr\.arpa\.?$/.exec(name) ?? [];
  if (octets !== undefined) return octets.split(".").reverse().join(".");
  const [, digits] = /^((?:[\da-f]\.){32})ip6\.arpa\.?$/.exec(name) ?? [];
  if (digits === undefined) return undefined;
  return formatAddress(BigInt(`0x${digits.split(".").reverse().join("")}`));
}
