// Finds the settings with which an earlier release would lose data, confidentiality or traffic, or would not start.
import { describeGap, featureTable, isRefused } from "@swarmkit/spec/features";
import { leaderFeatures } from "@swarmkit/spec/policies";
import { findCluster, type SwarmState } from "@swarmkit/spec/swarm-state";
import type { HostPlan } from "./plan.ts";
import type { Obstacle } from "./preflight.ts";
import { readSettings } from "./settings-file.ts";
import { isDowngrade } from "./versions.ts";

const hostSettingsSince = {
  "0.4.0": ["listen-users", "listen-dns", "dns-zone", "provider-dir"],
  "0.5.0": ["listen-health", "floating-ip-takeover"],
};

export function findDowngradeObstacles(
  { host: { settings, wanted }, role }: HostPlan,
  version: string | undefined,
  state: SwarmState,
): readonly Obstacle[] {
  const reasons = leaderFeatures.flatMap((feature) => {
    const { beforeDowngrade, firstUse, since } = featureTable[feature];
    const isNeeded =
      beforeDowngrade !== undefined ||
      (role === "manager" && isRefused(firstUse, findCluster(state)?.spec));
    const gap = isNeeded && isDowngrade(since, version) && describeGap(state, feature);
    const remedy = beforeDowngrade ?? "stop using the feature, or demote this manager first";
    return gap ? { why: `that release ${gap}`, remedy } : [];
  });
  // The release starts with the current settings, because `up` changes them in a later step.
  const unknown = Object.entries(hostSettingsSince)
    .flatMap(([since, names]) => (isDowngrade(since, version) ? names : []))
    .filter((name) => readSettings(settings).has(name));
  if (unknown.length > 0) {
    reasons.push({
      why: `that release does not start with ${unknown.join(", ")}`,
      remedy: `first run 'swarmctl up' with ${unknown.map((name) => `--setting-rm ${name}`).join(" ")}, and without --upgrade`,
    });
  }
  return reasons.map((it) => ({
    host: wanted.name,
    what: `cannot downgrade to ${version}`,
    ...it,
  }));
}
