// What Docker's client has its engine do, and here is done by starting swarmd: the answer is the lines to run.
import { defaultPort, portOf, withPort } from "../../args/node-address.ts";
import { parseText } from "../../args/text.ts";
import type { CommandContext } from "../../context.ts";
import type { FlagRecords, FlagValues, ValueFlag } from "../../define-command.ts";
import { CliError, type ErrorParts } from "../../errors.ts";
import { formatShellLine } from "../../format/shell-line.ts";

export type Line = readonly string[];

/** Shows the lines as data, for they may hold a token, and fails: nothing was done. */
export function runElsewhere(
  { write }: CommandContext,
  lines: readonly Line[],
  parts: ErrorParts,
): never {
  write(lines.map((words) => `${formatShellLine(words)}\n`).join(""));
  throw new CliError("failed", parts);
}

/** A flag of Docker's whose value is passed on as it is. */
export function passedOn(placeholder: string, summary: string): ValueFlag<string> {
  return { kind: "value", placeholder, summary, parse: parseText };
}

/** What `swarm init` and `swarm join` have in common. */
export interface NodeFlags {
  readonly advertiseAddr: string;
  readonly availability: string;
  readonly dataPathAddr: string;
  readonly listenAddr: string;
}

export const nodeFlags: FlagRecords<NodeFlags> = {
  advertiseAddr: passedOn("address", "what other nodes are told to dial"),
  availability: passedOn("choice", "whether the node gets tasks: active, pause, drain"),
  dataPathAddr: passedOn("address", "IP address or interface for overlay traffic"),
  listenAddr: passedOn("address", "where it listens for other nodes"),
};

/** The flags of swarmd for them. */
export function toSwarmdFlags({
  advertiseAddr,
  dataPathAddr,
  listenAddr,
}: FlagValues<NodeFlags>): Line {
  const port = portOf(listenAddr ?? "") ?? defaultPort;
  return [
    ...(listenAddr === undefined ? [] : ["--listen-remote-api", withPort(listenAddr, port)]),
    ...(advertiseAddr === undefined
      ? []
      : ["--advertise-remote-api", withPort(advertiseAddr, port)]),
    ...(dataPathAddr === undefined ? [] : ["--data-path-addr", dataPathAddr]),
  ];
}

/** What is left to be said to a manager when the node is there. */
export function toNodeLines(
  { availability }: FlagValues<NodeFlags>,
  node: string,
): readonly Line[] {
  if (availability === undefined || availability === "active") return [];
  return [["swarmctl", "node", "update", "--availability", availability, node]];
}
