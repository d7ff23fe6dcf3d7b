// A node's WireGuard public key. SwarmKit has no field for it, so it is an engine label.
import type { EngineDescription } from "@swarmkit/proto/types";
import { readLabel, reportedLabels } from "../labels.ts";
import { swarmdVersionLabel } from "../swarmd-version.ts";
import { networkHindranceOf } from "./unsupported-reason.ts";

const label = reportedLabels.tunnelKey;
/** Matches a WireGuard key in the base64 format of `wg`. */
const isKey = /^[A-Za-z0-9+/]{43}=$/;

export function withTunnelKey(
  engine: EngineDescription,
  key: string | undefined,
): EngineDescription {
  return key === undefined ? engine : { ...engine, labels: { ...engine.labels, [label]: key } };
}

/** Returns an empty string for a node that cannot encrypt, or that uses another method. */
export function tunnelKeyOf(engine: EngineDescription | undefined): string {
  const key = readLabel(engine?.labels, label) ?? "";
  return isKey.test(key) ? key : "";
}

/** Whether the node can encrypt traffic to every node in its swarm. Docker nodes always can. */
export function canEncrypt(engine: EngineDescription | undefined): boolean {
  if (!Object.hasOwn(engine?.labels ?? {}, swarmdVersionLabel)) return true;
  return tunnelKeyOf(engine) !== "" && networkHindranceOf(engine) === "";
}
