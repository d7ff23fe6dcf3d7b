// Published ports that do not route to their service on a node because another program on the host uses them. Each is
// reported as an engine label.
import type { EngineDescription } from "@swarmkit/proto/types";
import { reportedLabels } from "../labels.ts";

/** A listening TCP socket, or an unconnected UDP socket. */
export interface Listener {
  /** Such as `22/tcp`. */
  readonly port: string;
  /** An IP address, or `*` for all addresses of both IPv4 and IPv6. */
  readonly address: string;
  /** Empty for the kernel, and for a process that swarmd cannot see, as from its container. */
  readonly program: string;
}

/** Maps a port such as `22/tcp` to the program that uses it, or to an empty string if that is unknown. */
export type TakenPorts = ReadonlyMap<string, string>;

/** The label prefix, which is followed by the port. */
const labelPrefix = reportedLabels.takenPort;
/** Limited because managers store the labels of every node. */
const portsMax = 100;
const charactersMax = 50;

export function withTakenPorts(engine: EngineDescription, ports: TakenPorts): EngineDescription {
  if (ports.size === 0) return engine;
  const told = [...ports].sort().slice(0, portsMax);
  const labels = told.map(([port, program]) => [
    `${labelPrefix}${port}`,
    program.slice(0, charactersMax),
  ]);
  return { ...engine, labels: { ...engine.labels, ...Object.fromEntries(labels) } };
}

export function takenPortsOf(engine: EngineDescription | undefined): TakenPorts {
  const entries = Object.entries(engine?.labels ?? {}).flatMap(([label, program]) =>
    label.startsWith(labelPrefix) ? [[label.slice(labelPrefix.length), program] as const] : [],
  );
  return new Map(entries);
}
