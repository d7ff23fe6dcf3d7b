import type { Network } from "@swarmkit/proto/types";
import { driverOf, isPredefined } from "@swarmkit/spec";
import { type FilterKeys, partKey } from "../filter-key.ts";
import { commonKeys } from "./common.ts";

export const networkKeys: FilterKeys<Network> = {
  driver: { fits: ({ driverState, spec }, name) => (driverState?.name || driverOf(spec)) === name },
  id: partKey(({ id }) => id),
  label: commonKeys.label,
  name: partKey(({ spec }) => spec.annotations.name),
  // swarmctl lists only swarm-scoped networks.
  scope: { words: ["swarm", "global", "local"], fits: (_, scope) => scope === "swarm" },
  type: {
    words: ["custom", "builtin"],
    fits: ({ spec }, type) => isPredefined(spec) === (type === "builtin"),
  },
};
