// A client that deploys what a deployer has stored gives up its own rights, request by request. The limit travels like
// an intent, as a field that other programs skip.

import { getCodec } from "@swarmkit/proto";
import type { Message, RightsLimit } from "@swarmkit/proto/types";

/** The names only explain a refusal, and tell one writer from several. */
const writersMax = 10;
const nameLengthMax = 200;

export function withRightsLimit<Request extends Message>(
  request: Request,
  limit: RightsLimit,
): Request {
  const field = getCodec("RightsFields").encode({ limit });
  return { ...request, $unknown: [...(request.$unknown ?? []), field] };
}

export function readRightsLimit({ $unknown = [] }: Message): RightsLimit | undefined {
  return combineLimits(
    $unknown.map((field) => {
      try {
        return getCodec("RightsFields").decode(field).limit;
      } catch {
        // Another program may use the same field number for something else.
        return undefined;
      }
    }),
  );
}

/** Returns the rights that all limits share. A route or a range of ports counts only if each one spells it alike. */
export function combineLimits(
  limits: readonly (RightsLimit | undefined)[],
): RightsLimit | undefined {
  const given = limits.filter((limit) => limit !== undefined);
  const [first] = given;
  if (first === undefined) return undefined;
  const share = (field: "ports" | "routes"): readonly string[] =>
    first[field].filter((item) => given.every((limit) => limit[field].includes(item)));
  const names = given.flatMap(({ writers }) => writers.map((it) => it.slice(0, nameLengthMax)));
  return {
    stack: first.stack,
    writers: [...new Set(names)].slice(0, writersMax),
    routes: share("routes"),
    ports: share("ports"),
    workersOnly: given.some(({ workersOnly }) => workersOnly),
  };
}
