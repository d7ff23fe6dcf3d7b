import { findUnawareManagers } from "@swarmkit/spec/policies";
import { type Refusal, refuse } from "../lib/outcome.ts";
import type { ReadView } from "../store/types.ts";

/**
 * Refuses a feature that a manager lacks, even with `--allow-mixed-managers`. As the leader, that manager would refuse
 * every user, or start tasks on volumes that a restore holds.
 */
export function checkManagers(view: ReadView, feature: "backups" | "users"): Refusal | undefined {
  const unaware = findUnawareManagers(view.find("node", { by: "all" }), feature);
  if (unaware.length === 0) return undefined;
  const what = `these managers do not support ${feature}: ${unaware.join(", ")}`;
  return refuse("failed-precondition", `${what}; upgrade or demote them`);
}
