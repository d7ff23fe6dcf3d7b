// The faults that a node finds on its own host. SwarmKit has no field for them, so each is an engine label.
import type { EngineDescription, TaskStatus } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";

/** A fault that can cause another comes before it. */
export const hostFaultKinds = [
  "disk-hung",
  "disk-unwritable",
  "engine-stopped",
  "engine-hung",
  "firewall-rules",
  "starts-failing",
  "conntrack-full",
  "data-path",
  "packet-loss",
  "mtu-black-hole",
  "unstable",
] as const;

export type HostFaultKind = (typeof hostFaultKinds)[number];

export interface HostFault {
  readonly kind: HostFaultKind;
  /** A directory, an error or a port; possibly empty. Each change opens a new session, so it has no counts or times. */
  readonly detail: string;
}

const detailCharactersMax = 200;
const networkKinds: readonly HostFaultKind[] = [
  "firewall-rules",
  "conntrack-full",
  "data-path",
  "packet-loss",
  "mtu-black-hole",
];

export function isEngineFault({ kind }: { readonly kind: string }): boolean {
  return kind === "engine-stopped" || kind === "engine-hung";
}

/** Whether the host can run tasks, but connections to it or through it may fail. */
export function isNetworkFault({ kind }: Pick<HostFault, "kind">): boolean {
  return networkKinds.includes(kind);
}

/** Adds to the faults that the description already has. */
export function withHostFaults(
  engine: EngineDescription,
  faults: readonly HostFault[],
): EngineDescription {
  if (faults.length === 0) return engine;
  const labels = { ...engine.labels };
  for (const { kind, detail } of faults) labels[reportedLabels.fault + kind] = toLine(detail);
  // Release 0.4.0 reads and writes only this label.
  if (faults.some(isEngineFault)) labels[reportedLabels.engineDown] = "true";
  return { ...engine, labels };
}

export function withoutHostFaults(engine: EngineDescription): EngineDescription {
  const others = Object.entries(engine.labels).filter(
    ([key]) => key !== reportedLabels.engineDown && !key.startsWith(reportedLabels.fault),
  );
  return { ...engine, labels: Object.fromEntries(others) };
}

/** Returns the most fundamental fault first. */
export function hostFaultsOf(engine: EngineDescription | undefined): readonly HostFault[] {
  const faults = hostFaultKinds.flatMap((kind) => {
    const detail = readLabel(engine?.labels, reportedLabels.fault + kind);
    return detail === undefined ? [] : [{ kind, detail: toLine(detail) }];
  });
  return isEngineUnobserved(engine) ? [{ kind: "engine-stopped", detail: "" }] : faults;
}

/** A node of release 0.4.0 reports that its engine is down, but not what has become of its containers. */
export function isEngineUnobserved(engine: EngineDescription | undefined): boolean {
  return (
    readLabel(engine?.labels, reportedLabels.engineDown) === "true" &&
    !Object.keys(engine?.labels ?? {}).some((key) => key.startsWith(reportedLabels.fault))
  );
}

function toLine(text: string): string {
  const line = text.replace(/[\s\p{Cc}]+/gu, " ");
  return line.trim().slice(0, detailCharactersMax);
}

/** Starts the error of a task that its host failed. The status outlives the fault, so it carries the blame itself. */
export const hostFailurePrefix = "node fault: ";

export function isHostFailure({ err }: TaskStatus): boolean {
  return err.startsWith(hostFailurePrefix);
}
