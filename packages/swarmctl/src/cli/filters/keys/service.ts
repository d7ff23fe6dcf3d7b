import type { Service } from "@swarmkit/proto/types";
import { modeOf } from "@swarmkit/spec";
import type { FilterKeys } from "../filter-key.ts";
import { commonKeys } from "./common.ts";

/** Docker's names for service modes. */
const modes = {
  replicated: "replicated",
  global: "global",
  "replicated-job": "replicatedJob",
  "global-job": "globalJob",
} as const;

export const serviceKeys: FilterKeys<Service> = {
  ...commonKeys,
  mode: {
    words: Object.keys(modes),
    fits: ({ spec }, mode) => modes[mode as keyof typeof modes] === modeOf(spec),
  },
};
