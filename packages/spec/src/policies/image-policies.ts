// The policies that watch registries for newer images. A leader that ignores them leaves every service as it is.
import { definePolicy, type Policy } from "./policy.ts";
import { booleanType, durationOrNever } from "./types.ts";

export const checkImagesPolicy: Policy<number> = definePolicy({
  name: "check-images",
  title: "Check Images",
  summary: "look for newer images this often, and notify (at least 5m; default never)",
  type: durationOrNever(5 * 60_000),
  default: Number.POSITIVE_INFINITY,
});

export const autoUpdatePolicy: Policy<boolean> = definePolicy({
  name: "auto-update",
  title: "Auto Update",
  summary: "release the newer images that the swarm's --check-images finds",
  type: booleanType,
  default: false,
  // An update runs a job again.
  modes: ["replicated", "global"],
});
