// Carries the swarm's log limits to the nodes.
import { getCodec } from "@swarmkit/proto";
import type { LogLimits, SessionMessage } from "@swarmkit/proto/types";

/** Returns a field for a session message. SwarmKit's message cannot change, and other agents skip the field. */
export function encodeLogLimits(limits: LogLimits): Uint8Array {
  return getCodec("SessionLogLimits").encode({ limits });
}

/** Undefined if the leader is Docker or an earlier release. */
export function findLogLimits({ $unknown = [] }: SessionMessage): LogLimits | undefined {
  return $unknown.flatMap((field) => getCodec("SessionLogLimits").decode(field).limits ?? [])[0];
}
