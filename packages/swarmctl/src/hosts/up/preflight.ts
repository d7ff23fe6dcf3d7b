// Finds every problem that prevents the hosts from forming one swarm, before anything is changed.

import type { Node } from "@swarmkit/proto/types";
import { checkHost } from "../doctor/check-host.ts";
import type { Finding } from "../doctor/finding.ts";
import { isLinkLocal } from "./choose-address.ts";
import { formatLeaveCommand } from "./desired-host.ts";
import { findFutureSettings } from "./plan-settings.ts";
import type { SurveyedHost } from "./survey.ts";

export interface Obstacle {
  /** The host's name as the user gave it. */
  readonly host: string;
  readonly what: string;
  readonly why: string;
  readonly remedy: string;
}

/** Findings about swarmd are ignored, because `up` installs and starts it. */
const ownSubjects: ReadonlySet<Finding["subject"]> = new Set(["swarmd"]);
/** Half of the hour by which certificates are backdated. */
const clockDifferenceMaxMs = 30 * 60_000;
/** The executors that do not use Docker Engine. */
const withoutEngine: ReadonlySet<string | undefined> = new Set(["process", "fake"]);

export function needsEngine(host: SurveyedHost): boolean {
  const executor = findFutureSettings(host).get("executor")?.at(-1);
  // Without an explicit executor, the node keeps the one that it has used.
  return !withoutEngine.has(executor) && (executor === "docker" || !host.facts.needsNoEngine);
}

/** Returns all findings for a host, whether or not they are blocking. */
export function checkSurvey(host: SurveyedHost): readonly Finding[] {
  const { facts, otherEngine } = host;
  const isMissing = facts.engineVersion === undefined && facts.engineSocket === undefined;
  const remedy = `'swarmctl up' does not install an engine beside ${otherEngine}, so install one yourself: see https://docs.docker.com/engine/install/`;
  return checkHost({ ...facts, needsNoEngine: !needsEngine(host) })
    .filter(({ subject }) => !ownSubjects.has(subject))
    .map((it) => (it.subject === "engine" && isMissing && otherEngine ? { ...it, remedy } : it));
}

/** `swarmId` is the swarm that the hosts should be in. */
export function findObstacles(
  hosts: readonly SurveyedHost[],
  swarmId: string | undefined = findSwarmId(hosts),
): readonly Obstacle[] {
  return [
    ...hosts.flatMap(findOwn),
    ...hosts.flatMap(findLinkLocal),
    ...findDuplicates(hosts),
    ...findWrongClocks(hosts),
    ...findOtherSwarmMembers(hosts, swarmId),
  ];
}

function findOwn(host: SurveyedHost): readonly Obstacle[] {
  const { name } = host.wanted;
  const obstacles = checkSurvey(host)
    .filter(({ weight }) => weight === "blocks")
    .map(({ what, why, remedy }) => ({ host: name, what, why, remedy }));
  if (host.hasOwnUnit && host.facts.certificate === undefined) {
    const what = "its swarmd.service unit does not read /etc/swarmkit/swarmd.conf";
    const why = "the unit sets its own flags, so swarmd would start without the requested settings";
    const remedy = "remove that unit; run 'systemctl cat swarmd' to find the unit file";
    return [...obstacles, { host: name, what, why, remedy }];
  }
  if (host.facts.systemdVersion !== undefined) return obstacles;
  const what = "its init system is not systemd";
  const why = "'swarmctl up' uses systemd to start swarmd at boot";
  const remedy = "use a host with systemd, or start swarmd on it manually";
  return [...obstacles, { host: name, what, why, remedy }];
}

function findLinkLocal({ address, wanted }: SurveyedHost): readonly Obstacle[] {
  // An IPv4 link-local address works within one link, so it is allowed if the user sets it explicitly.
  if (!isLinkLocal(address) || (wanted.address !== undefined && !address.includes(":"))) return [];
  const what = `its address ${address} is link-local`;
  const why = "other nodes cannot route to it";
  const remedy = "give the host a routable address, or set one in the inventory";
  return [{ host: wanted.name, what, why, remedy }];
}

/** Finds hosts that share an address, hostname or node ID. */
function findDuplicates(hosts: readonly SurveyedHost[]): readonly Obstacle[] {
  const kinds = [
    {
      keyOf: ({ address }: SurveyedHost) => address,
      say: (address: string, other: string) => ({
        what: `it has the same address as ${other}, ${address}`,
        why: "either they are the same host, or other nodes cannot tell them apart",
        remedy: "list each host once, and set a distinct address for each in the inventory",
      }),
    },
    {
      keyOf: (host: SurveyedHost) =>
        findFutureSettings(host).get("hostname")?.at(-1) ?? host.facts.hostname,
      say: (hostname: string, other: string) => ({
        what: `it has the same hostname as ${other}, ${hostname}`,
        why: "node and task lists identify nodes by hostname",
        remedy: "run 'hostnamectl set-hostname NAME', or use the hostname setting",
      }),
    },
    {
      keyOf: ({ facts }: SurveyedHost) => facts.certificate?.nodeId,
      say: (nodeId: string, other: string) => ({
        what: `it has the same node ID as ${other}, ${nodeId}`,
        why: "either they are the same host, or one is a clone of the other",
        remedy:
          "list each host once; if you are sure that this host is a clone, stop swarmd on it and empty /var/lib/swarmd",
      }),
    },
  ];
  return kinds.flatMap(({ keyOf, say }) => {
    const first = new Map<string, string>();
    return hosts.flatMap((host) => {
      const key = keyOf(host);
      if (key === undefined) return [];
      const other = first.get(key);
      if (other !== undefined) return [{ host: host.wanted.name, ...say(key, other) }];
      first.set(key, host.wanted.name);
      return [];
    });
  });
}

/** Compares each clock with the median of all hosts, because the local clock may be the wrong one. */
function findWrongClocks(hosts: readonly SurveyedHost[]): readonly Obstacle[] {
  const ahead = hosts.flatMap(({ clockAheadMs }) => clockAheadMs ?? []).sort((a, b) => a - b);
  const middle = ahead[Math.floor((ahead.length - 1) / 2)] ?? 0;
  return hosts.flatMap(({ wanted, clockAheadMs = middle }) => {
    const differenceMs = clockAheadMs - middle;
    if (Math.abs(differenceMs) <= clockDifferenceMaxMs) return [];
    const minutes = Math.round(Math.abs(differenceMs) / 60_000);
    return [
      {
        host: wanted.name,
        what: `its clock is ${minutes} minutes ${differenceMs > 0 ? "ahead of" : "behind"} the other hosts`,
        why: "it would reject the swarm's certificates as expired or not yet valid",
        remedy: "timedatectl set-ntp true",
      },
    ];
  });
}

/** Returns the swarm that most of the hosts already belong to, or undefined if none is in a swarm. */
export function findSwarmId(hosts: readonly SurveyedHost[]): string | undefined {
  const counts = new Map<string, number>();
  for (const { facts } of hosts) {
    const swarmId = facts.certificate?.swarmId;
    if (swarmId !== undefined) counts.set(swarmId, (counts.get(swarmId) ?? 0) + 1);
  }
  return [...counts].sort(([, left], [, right]) => right - left)[0]?.[0];
}

/**
 * Finds hosts whose node has been removed from their swarm. An empty `nodes` means that the swarm could not be queried.
 */
export function findRemoved(
  hosts: readonly SurveyedHost[],
  nodes: readonly Node[],
  swarmId: string | undefined = findSwarmId(hosts),
): readonly Obstacle[] {
  const known = new Set(nodes.map(({ id }) => id));
  const isRemoved = ({ facts: { certificate } }: SurveyedHost): boolean =>
    certificate !== undefined && certificate.swarmId === swarmId && !known.has(certificate.nodeId);
  return (nodes.length === 0 ? [] : hosts).filter(isRemoved).map(({ facts, wanted }) => ({
    host: wanted.name,
    what: "it was removed from the swarm",
    why: `it still has the identity of node ${facts.certificate?.nodeId}, which no manager lists`,
    remedy: `stop swarmd on it and empty ${facts.stateDirectory ?? "/var/lib/swarmd"}, so that it joins as a new node`,
  }));
}

function findOtherSwarmMembers(
  hosts: readonly SurveyedHost[],
  swarmId: string | undefined,
): readonly Obstacle[] {
  return hosts.flatMap(({ facts, wanted }) => {
    const own = facts.certificate?.swarmId;
    if (own === undefined || own === swarmId) return [];
    return [
      {
        host: wanted.name,
        what: `it is in another swarm, ${own}`,
        why: `a host can be in only one swarm, and this command targets ${swarmId}`,
        remedy: `omit the host, or remove it from that swarm: ${formatLeaveCommand(wanted)}`,
      },
    ];
  });
}
