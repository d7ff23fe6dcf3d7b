// The swarm's `defaults` setting selects a column in one table of default values. No other code reads it.

import type { ClusterSpec } from "@swarmkit/proto/types";
import { readLabel } from "../labels.ts";
import { protectDataPolicy } from "./data-policies.ts";
import { clusterPolicy, keepIdentityPolicy } from "./member-policies.ts";
import { definePolicy, isPolicySet, type Labeled, type Policy, readPolicy } from "./policy.ts";
import {
  healthGracePolicy,
  keepDigestPolicy,
  keepProjectPolicy,
  safeUpdatesPolicy,
} from "./release-policies.ts";
import { choiceType } from "./types.ts";

export type Defaults = "safe" | "docker";

export const defaultsPolicy: Policy<Defaults> = definePolicy<Defaults>({
  name: "defaults",
  title: "Defaults",
  summary: "the values of the settings that a service does not state (default docker)",
  type: choiceType(["safe", "docker"]),
  default: "docker",
  // An explicit `docker` is the user's choice, whereas a missing label means that nobody has chosen yet.
  overridesSwarm: true,
  leaderFeature: "safe-defaults",
});

/** A service policy whose default differs. Under `docker`, the default is the policy's own. */
export interface DefaultsRow<T = unknown> {
  readonly policy: Policy<T>;
  readonly safe: T;
  /** What each column means for a service, for the manual and for the command that switches. */
  readonly effects: readonly Readonly<Record<Defaults, string>>[];
}

export const protectDataRow: DefaultsRow<boolean> = {
  policy: protectDataPolicy,
  safe: true,
  effects: [
    {
      safe: "A replica waits for the node that has its data",
      docker: "A replica without sticky volumes starts on another node, without its data",
    },
    {
      safe: "Anonymous volumes and an image's VOLUME stay with their replica",
      docker: "Anonymous volumes start empty with every task, except those that are kept already",
    },
    {
      safe: "A service starts on the node that has files at its absolute paths",
      docker: "A new service starts on any node, which creates the missing paths",
    },
    {
      safe: "A change that takes data away or adds a writer needs your consent",
      docker: "A change that risks data proceeds with a warning, unless it would destroy data",
    },
    {
      safe: "A backup saves every writable mount",
      docker: "A backup omits anonymous volumes, and absolute paths beside other data",
    },
  ],
};

export const keepIdentityRow: DefaultsRow<boolean> = {
  policy: keepIdentityPolicy,
  safe: true,
  effects: [
    {
      safe: "A replica with data keeps its hostname and its overlay addresses",
      docker:
        "Every task gets new addresses, and a new hostname unless its replica keeps one already",
    },
  ],
};

export const keepDigestRow: DefaultsRow<boolean> = {
  policy: keepDigestPolicy,
  safe: true,
  effects: [
    {
      safe: "A deployment keeps an image's digest until you edit the image or ask for a newer one",
      docker: "Every deployment updates an image whose tag has moved",
    },
  ],
};

export const keepProjectRow: DefaultsRow<boolean> = {
  policy: keepProjectPolicy,
  safe: true,
  effects: [
    {
      safe: "A deployment stores its Compose files and variables in the swarm",
      docker: "A deployment stores neither its files nor its variables",
    },
    {
      safe: "A deployment that brings back a replaced secret or variable, or empties one, needs your consent",
      docker: "A deployment applies whatever secrets and variables its checkout has",
    },
  ],
};

export const healthGraceRow: DefaultsRow<number> = {
  policy: healthGracePolicy,
  // With Docker's interval and retries, a check that never passes still fails before an adoption times out.
  safe: 3 * 60_000,
  effects: [
    {
      safe: "A health check without a start period fails an update after 3 minutes, and stops a new task only an hour later",
      docker: "A health check without a start period counts failures from the start",
    },
  ],
};

/** A grace that the spec states is a limit. The default is a guess, so it must not interrupt a migration. */
export function readOvertimeMs(spec: Labeled, cluster: ClusterSpec | undefined): number {
  return usesSafeDefault(healthGracePolicy, spec, cluster) ? 60 * 60_000 : 0;
}

export const safeUpdatesRow: DefaultsRow<boolean> = {
  policy: safeUpdatesPolicy,
  safe: true,
  effects: [
    {
      safe: "An update waits until its first task has stayed up or become healthy",
      docker: "An update replaces the next task as soon as the previous one has started",
    },
    {
      safe: "A service with a route, a port or a dependent, and no data, keeps its old task until the new one works",
      docker: "An update stops the old task first",
    },
    {
      safe: "An update replaces the replicas that are down first, and waits instead of stopping more than --max-unavailable",
      docker:
        "An update stops the next replica however many are down, unless the service sets --max-unavailable or --cluster",
    },
    {
      safe: "A failed update rolls back, or pauses if the service has data",
      docker: "A failed update pauses",
    },
  ],
};

export const defaultsTable: readonly DefaultsRow[] = [
  protectDataRow,
  keepIdentityRow,
  keepDigestRow,
  keepProjectRow,
  healthGraceRow,
  safeUpdatesRow,
];

/** Returns what the spec states, or else the swarm's default. */
export function readSetting<T>(
  { policy, safe }: DefaultsRow<T>,
  spec: Labeled,
  cluster: ClusterSpec | undefined,
): T {
  return usesSafeDefault(policy, spec, cluster) ? safe : readPolicy(policy, spec);
}

/** A member of an application's cluster has the safe defaults in any swarm, so that one label is enough. */
function usesSafeDefault(policy: Policy, spec: Labeled, cluster: ClusterSpec | undefined): boolean {
  const isSafe = hasSafeDefaults(cluster) || isPolicySet(clusterPolicy, spec);
  return isSafe && !readLabel(spec.annotations.labels, policy.label);
}

export function hasSafeDefaults(cluster: ClusterSpec | undefined): boolean {
  return cluster !== undefined && readPolicy(defaultsPolicy, cluster) === "safe";
}
