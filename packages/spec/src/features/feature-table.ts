// Any manager can become the leader, so a feature needs every manager to support it. The checks of first use, promotion
// and downgrade, the swarm's problems and the manual all read this table.
import type { Network, ServiceSpec } from "@swarmkit/proto/types";
import { keyRecords, loginRuleRecords } from "../access/records.ts";
import { isLanNetwork } from "../addresses/lan-networks.ts";
import { meetsConstraints } from "../constraint.ts";
import { isIsolated } from "../gateway/isolation.ts";
import { acmeKey, acmeRecords } from "../gateway/records.ts";
import { routesOf } from "../gateway/routes.ts";
import { resourceKinds } from "../labels.ts";
import { listLoans } from "../loans/loans.ts";
import { findHomeOf } from "../local-data/directories.ts";
import { isMoveOver, moveRecords } from "../local-data/records.ts";
import { usesNetworkPlugin } from "../networks.ts";
import { isPod } from "../pods/members.ts";
import { findPreset } from "../policies/backup-policies.ts";
import { findNewPolicies, policyTables } from "../policies/check-policies.ts";
import { signatureKeysPolicy } from "../policies/cluster-policies.ts";
import { isPolicySet, type Labeled, type LeaderFeature, type Policy } from "../policies/policy.ts";
import { isExtendedRoute, listRouteOptions } from "../policies/routes-type.ts";
import { isStopped } from "../stopped.ts";
import { findCluster, findResources, listRecords, type SwarmState } from "../swarm-state.ts";
import { nodeName, serviceName } from "../text/names.ts";

/** `consent` refuses, unless the swarm has `--allow-mixed-managers`. */
export type Verdict = "warn" | "consent" | "refuse";

type FindUses = (state: SwarmState) => readonly string[];

export interface FeatureRow {
  readonly title: string;
  /** The first release that has the feature. */
  readonly since: string;
  /** What can happen while a manager lacks the feature. */
  readonly consequence: string;
  /** For a request to use the feature while a manager lacks it, and for the downgrade of a manager. */
  readonly firstUse: Verdict;
  /** For the opposite order. A manager can always join, so that a swarm can move back to Docker. */
  readonly promotion: Verdict;
  /** Names the uses other than policies, which name their feature themselves. */
  readonly findUses?: (state: SwarmState, nowMs: number) => readonly string[];
  /** How to turn the feature off, if not even a worker may be downgraded while it is in use. */
  readonly beforeDowngrade?: string;
}

export const featureTable: Readonly<Record<LeaderFeature, FeatureRow>> = {
  stateful: {
    title: "sticky volumes and moves",
    since: "0.3.0",
    consequence: "tasks start without their data",
    firstUse: "consent",
    promotion: "consent",
    findUses: (state) =>
      [...listRecords(state, moveRecords)].flatMap(([key, move]) =>
        isMoveOver(move) ? [] : `the move of ${key}`,
      ),
  },
  images: {
    title: "pushed and signed images",
    since: "0.3.0",
    consequence: "images cannot be pushed, and signatures are not checked",
    firstUse: "warn",
    promotion: "warn",
    findUses: (state) => {
      const cluster = findCluster(state);
      const hasKeys = cluster !== undefined && isPolicySet(signatureKeysPolicy, cluster.spec);
      return hasKeys ? ["the swarm"] : records(resourceKinds.image)(state);
    },
  },
  releases: {
    title: "canaries, hooks and cron jobs",
    since: "0.3.0",
    consequence: "updates do not wait for hooks or canaries, and no scheduled run starts",
    firstUse: "consent",
    promotion: "consent",
  },
  placement: {
    title: "affinity and zone limits",
    since: "0.3.0",
    consequence: "tasks are placed where they must not run",
    firstUse: "consent",
    promotion: "consent",
  },
  autoscale: {
    title: "autoscaling",
    since: "0.3.0",
    consequence: "services do not scale",
    firstUse: "consent",
    promotion: "consent",
  },
  "volume-index": {
    title: "sticky volumes by default",
    since: "0.4.0",
    consequence: "services that do not set --sticky-volumes start without their data",
    firstUse: "consent",
    promotion: "consent",
    beforeDowngrade:
      "set --sticky-volumes on each service with a local volume, and then run 'swarmctl cluster update --sticky-volumes=false'",
  },
  "route-options": {
    title: "route options",
    since: "0.4.0",
    consequence: "no route is served for a host name that has options",
    firstUse: "refuse",
    promotion: "warn",
    findUses: services((spec) => routesOf(spec).flatMap(listRouteOptions).length > 0),
  },
  "extended-routes": {
    title: "wildcard routes, forward-auth, strip-path, header and body-limit",
    since: "0.6.0",
    consequence: "no route is served for a service that uses them",
    firstUse: "refuse",
    promotion: "warn",
    findUses: services((spec) => routesOf(spec).some(isExtendedRoute)),
  },
  backups: {
    title: "backups",
    since: "0.4.0",
    consequence: "no backups run, and tasks start on volumes that a restore is replacing",
    firstUse: "consent",
    promotion: "consent",
    findUses: records(resourceKinds.backupRepository),
  },
  "backup-history": {
    title: "pinned backups, drills and take-overs",
    since: "0.5.0",
    consequence:
      "pinned backups expire, and a recovered swarm takes the backups of its original for its own",
    firstUse: "refuse",
    promotion: "consent",
    findUses: records(resourceKinds.backupLineage, resourceKinds.backupPin),
  },
  users: {
    title: "users",
    since: "0.4.0",
    consequence: "all users are refused, and changes are not audited",
    firstUse: "refuse",
    promotion: "warn",
    findUses: records(resourceKinds.user, resourceKinds.loginRule),
  },
  pods: {
    title: "sidecars and lifecycle hooks",
    since: "0.4.0",
    consequence: "their signatures are not checked, and their pushed images are not kept",
    firstUse: "consent",
    promotion: "consent",
    findUses: services(({ task }) => isPod(task)),
  },
  "join-tokens": {
    title: "expiring join tokens",
    since: "0.4.0",
    consequence: "these tokens are refused",
    firstUse: "warn",
    promotion: "warn",
    findUses: records(resourceKinds.joinToken),
  },
  notifications: {
    title: "notifications",
    since: "0.4.0",
    consequence: "nothing is sent, not even heartbeats",
    firstUse: "warn",
    promotion: "warn",
    findUses: records(resourceKinds.receiver),
  },
  readiness: {
    title: "--health-action",
    since: "0.4.0",
    consequence: "unhealthy tasks receive traffic",
    firstUse: "consent",
    promotion: "consent",
  },
  fencing: {
    title: "--stop-after",
    since: "0.5.0",
    consequence: "no leases are granted, so these tasks stop and do not start again",
    firstUse: "refuse",
    promotion: "consent",
    beforeDowngrade: "to do without fencing, update these services with --stop-after never first",
  },
  "lan-networks": {
    title: "LAN networks",
    since: "0.4.0",
    consequence: "tasks get no addresses on these networks",
    firstUse: "refuse",
    promotion: "warn",
    findUses: networks(isLanNetwork),
  },
  "encrypt-networks": {
    title: "--encrypt-networks",
    since: "0.4.0",
    consequence: "nodes send plaintext or lose their overlay networks",
    firstUse: "consent",
    promotion: "refuse",
    beforeDowngrade:
      "to do without it, run 'swarmctl cluster update --encrypt-networks=false' first",
  },
  "node-groups": {
    title: "node groups",
    since: "0.4.0",
    consequence: "groups neither heal nor scale",
    firstUse: "refuse",
    promotion: "warn",
    findUses: records(resourceKinds.nodeGroup),
  },
  "network-plugins": {
    title: "network plugins",
    since: "0.4.0",
    consequence: "tasks get addresses from the swarm's pools instead of the plugin",
    firstUse: "refuse",
    promotion: "warn",
    findUses: networks(({ spec }) => usesNetworkPlugin(spec)),
  },
  "gateway-isolation": {
    title: "gateway isolation",
    since: "0.4.0",
    consequence: "tasks are not isolated, and outdated rules block new proxies",
    firstUse: "warn",
    promotion: "warn",
    findUses: services(isIsolated),
    beforeDowngrade: "to do without isolation, run 'swarmctl gateway enable --isolate=false' first",
  },
  "dns-challenges": {
    title: "DNS-01 challenges",
    since: "0.6.0",
    consequence: "orders fail for wildcards, and for hosts whose port 80 is closed",
    firstUse: "refuse",
    promotion: "warn",
    findUses: (state) =>
      listRecords(state, acmeRecords).get(acmeKey)?.dnsProvider ? ["the swarm"] : [],
  },
  "floating-ip": {
    title: "--floating-ip",
    since: "0.5.0",
    consequence: "nodes do not learn of changes to the address or to its candidates",
    firstUse: "consent",
    promotion: "warn",
    beforeDowngrade: "to do without it, run 'swarmctl cluster update --floating-ip none' first",
  },
  "backup-presets": {
    title: "database backup presets",
    since: "0.5.0",
    consequence: "the backups of these databases fail",
    firstUse: "consent",
    promotion: "consent",
    findUses: services((spec) => findPreset(spec) !== undefined),
  },
  "login-clients": {
    title: "client secrets and redirects of login rules",
    since: "0.5.0",
    consequence: "logins that need them fail, and changing a rule drops its redirect",
    firstUse: "refuse",
    promotion: "warn",
    findUses: (state) =>
      [...listRecords(state, loginRuleRecords).values()].some(
        ({ hasClientSecret, redirect }) => hasClientSecret || redirect,
      )
        ? ["the swarm"]
        : [],
  },
  "receiver-options": {
    title: "--deployments and --swarm-name",
    since: "0.5.0",
    consequence: "receivers lose these options, and must be added again",
    firstUse: "warn",
    promotion: "warn",
    findUses: (state) =>
      findResources(state, { namePrefix: `${resourceKinds.receiver}/` }).some(
        ({ annotations: { labels } }) => labels["deployments"] === "true" || labels["swarmName"],
      )
        ? ["the swarm"]
        : [],
  },
  directories: {
    title: "stack homes",
    since: "0.5.0",
    consequence: "tasks with relative bind mounts start on nodes that lack their files",
    firstUse: "consent",
    promotion: "consent",
    findUses: (state) => services((spec) => dependsOnHome(state, spec))(state),
  },
  "safe-defaults": {
    title: "safe defaults",
    since: "0.6.0",
    consequence: "tasks start without their data, and risky changes are accepted",
    firstUse: "consent",
    promotion: "consent",
    beforeDowngrade:
      "run 'swarmctl cluster update --defaults docker' first, and follow the other steps in docs/reference/downgrades.md",
  },
  clusters: {
    title: "--cluster and --keep-identity",
    since: "0.6.0",
    consequence:
      "replicas lose their hostnames and addresses, and a cluster's members stop together",
    firstUse: "consent",
    promotion: "consent",
  },
  "stopped-services": {
    title: "stopped services",
    since: "0.6.0",
    consequence: "stopped cron jobs, global services and autoscaled services run again",
    firstUse: "consent",
    promotion: "consent",
    findUses: services(isStopped),
  },
  loans: {
    title: "lent mounts and devices",
    since: "0.6.0",
    consequence: "deployers cannot use them, and nodes do not check paths for planted links",
    firstUse: "refuse",
    promotion: "warn",
    findUses: (state) => (listLoans(state).length > 0 ? ["the swarm"] : []),
  },
  invitations: {
    title: "invitations",
    since: "0.6.0",
    consequence: "they stay valid until they expire, even if their issuer is removed",
    firstUse: "refuse",
    promotion: "warn",
    findUses: (state, nowMs) =>
      [...listRecords(state, keyRecords).values()].some(
        ({ createdBy, expiresAt, origin }) => createdBy && origin !== "added" && expiresAt > nowMs,
      )
        ? ["the swarm"]
        : [],
  },
};

/** Names the objects that use the feature. Empty if it is not in use. Without `nowMs`, expired uses count too. */
export function findUses(state: SwarmState, feature: LeaderFeature, nowMs = 0): readonly string[] {
  const sets = (policies: readonly Policy[], spec: Labeled): boolean => {
    const own = policies.filter(({ leaderFeature }) => leaderFeature === feature);
    return findNewPolicies(own, spec, undefined).length > 0;
  };
  const cluster = findCluster(state);
  return [
    ...(cluster && sets(policyTables.cluster, cluster.spec) ? ["the swarm"] : []),
    ...services((spec) => sets(policyTables.service, spec))(state),
    ...state
      .find("node", { by: "all" })
      .flatMap((node) => (sets(policyTables.node, node.spec) ? `node ${nodeName(node)}` : [])),
    ...(featureTable[feature].findUses?.(state, nowMs) ?? []),
  ];
}

/** Whether only its stack's home keeps the service on one node. */
function dependsOnHome(state: SwarmState, spec: ServiceSpec): boolean {
  if (findHomeOf(state, spec) === undefined) return false;
  return (
    state.find("node", { by: "all" }).filter((it) => meetsConstraints(spec.task, it)).length > 1
  );
}

function services(uses: (spec: ServiceSpec) => boolean): FindUses {
  return (state) =>
    state
      .find("service", { by: "all" })
      .flatMap((service) => (uses(service.spec) ? `service ${serviceName(service)}` : []));
}

function networks(uses: (network: Network) => boolean): FindUses {
  return (state) =>
    state
      .find("network", { by: "all" })
      .flatMap((network) => (uses(network) ? `network ${network.spec.annotations.name}` : []));
}

/** The records are not named, because everyone who can see the swarm's problems would learn its users. */
function records(...kinds: readonly string[]): FindUses {
  return (state) =>
    kinds.some((kind) => findResources(state, { namePrefix: `${kind}/` }).length > 0)
      ? ["the swarm"]
      : [];
}
