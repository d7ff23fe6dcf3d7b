// Finds the settings with which an earlier release would lose data, confidentiality or traffic, or would not start.
import type { Cluster, Service } from "@swarmkit/proto/types";
import { isIsolated } from "@swarmkit/spec/gateway";
import { clusterPolicies, readPolicy } from "@swarmkit/spec/policies";
import type { Obstacle } from "./preflight.ts";
import { readSettings } from "./settings-file.ts";
import type { SurveyedHost } from "./survey.ts";
import { isDowngrade } from "./versions.ts";

interface SwarmSettings {
  readonly cluster: Pick<Cluster, "spec"> | undefined;
  readonly gateway: Service | undefined;
}

/** The release that introduced all of the settings in this file. */
const introducedIn = "0.4.0";
const hostSettings = ["listen-users", "listen-dns", "dns-zone", "provider-dir"];

export function findDowngradeObstacles(
  { settings, wanted: { name: host } }: SurveyedHost,
  version: string | undefined,
  { cluster, gateway }: SwarmSettings,
): readonly Obstacle[] {
  if (!isDowngrade(introducedIn, version)) return [];
  const isEnabled = (name: string): boolean =>
    cluster !== undefined &&
    clusterPolicies.some(
      (policy) => policy.name === name && readPolicy(policy, cluster.spec) === true,
    );
  // The release starts with the current settings, because `up` changes them in a later step.
  const unknown = hostSettings.filter((name) => readSettings(settings).has(name));
  const reasons = [
    isEnabled("encrypt-networks") && {
      why: "that release ignores the swarm's --encrypt-networks, so nodes would send plaintext or lose their overlay networks",
      remedy: "to do without it, run 'swarmctl cluster update --encrypt-networks=false' first",
    },
    isEnabled("sticky-volumes") && {
      why: "that release ignores the swarm's --sticky-volumes, so services that do not set it themselves could start without their data",
      remedy:
        "set --sticky-volumes on each service with a local volume, and then run 'swarmctl cluster update --sticky-volumes=false'",
    },
    gateway !== undefined &&
      isIsolated(gateway.spec) && {
        why: "that release neither updates nor removes the gateway's isolation rules, so they would block new proxies",
        remedy: "to do without isolation, run 'swarmctl gateway enable --isolate=false' first",
      },
    unknown.length > 0 && {
      why: `that release does not start with ${unknown.join(", ")}`,
      remedy: `first run 'swarmctl up' with ${unknown.map((name) => `--setting-rm ${name}`).join(" ")}, and without --upgrade`,
    },
  ];
  return reasons.flatMap((reason) =>
    reason ? { host, what: `cannot downgrade to ${version}`, ...reason } : [],
  );
}
