// What keeps hosts from being nodes of one swarm, all of it before anything is changed.
import type { Node } from "@swarmkit/proto/types";
import type { Finding } from "../finding.ts";
import { judgeHost } from "../judge-host.ts";
import { isLinkLocal } from "./choose-address.ts";
import { findFutureSettings } from "./plan-settings.ts";
import type { SurveyedHost } from "./survey.ts";

export interface Obstacle {
  /** As the user calls the host. */
  readonly host: string;
  readonly what: string;
  readonly why: string;
  readonly remedy: string;
}

/** What `up` does itself is no finding: it installs and starts swarmd. */
const ownSubjects: ReadonlySet<Finding["subject"]> = new Set(["swarmd"]);
/** Half of the hour by which certificates begin before they are made. */
const clockDifferenceMaxMs = 30 * 60_000;
/** Executors of swarmd that ask no engine. */
const withoutEngine: ReadonlySet<string | undefined> = new Set(["process", "fake"]);

/** What is wrong with each host, be it that it blocks or not. */
export function judgeSurvey(host: SurveyedHost): readonly Finding[] {
  const { facts } = host;
  const executor = findFutureSettings(host).get("executor")?.at(-1);
  const needsNoEngine = facts.needsNoEngine === true || withoutEngine.has(executor);
  return judgeHost({ ...facts, needsNoEngine }).filter(({ subject }) => !ownSubjects.has(subject));
}

/** `swarmId` is the swarm that they are to be in. */
export function findObstacles(
  hosts: readonly SurveyedHost[],
  swarmId: string | undefined = findSwarmId(hosts),
): readonly Obstacle[] {
  return [
    ...hosts.flatMap(findOwn),
    ...hosts.flatMap(findLinkLocal),
    ...findDoubles(hosts),
    ...findWrongClocks(hosts),
    ...findForeigners(hosts, swarmId),
  ];
}

function findOwn(host: SurveyedHost): readonly Obstacle[] {
  const { name } = host.wanted;
  const obstacles = judgeSurvey(host)
    .filter(({ weight }) => weight === "blocks")
    .map(({ what, why, remedy }) => ({ host: name, what, why, remedy }));
  if (host.hasOwnUnit && host.facts.certificate === undefined) {
    const what = "its unit swarmd.service does not read /etc/swarmkit/swarmd.conf";
    const why = "it has flags of its own, and would start swarmd without those that are wanted";
    const remedy = "remove that unit: 'systemctl cat swarmd' shows its file";
    return [...obstacles, { host: name, what, why, remedy }];
  }
  if (host.facts.systemdVersion !== undefined) return obstacles;
  const what = "systemd is not its first process";
  const why = "it is what starts swarmd with the host";
  const remedy = "take a host with systemd, or start swarmd there yourself";
  return [...obstacles, { host: name, what, why, remedy }];
}

function findLinkLocal({ address, wanted }: SurveyedHost): readonly Obstacle[] {
  // An IPv4 link-local address works on one link, for a user who asks for it.
  if (!isLinkLocal(address) || (wanted.address !== undefined && !address.includes(":"))) return [];
  const what = `its address ${address} is link-local`;
  const why = "other nodes cannot route to it";
  const remedy = "give the host a routable address, or name one in the inventory";
  return [{ host: wanted.name, what, why, remedy }];
}

/** Hosts that others would take for each other. */
function findDoubles(hosts: readonly SurveyedHost[]): readonly Obstacle[] {
  const kinds = [
    {
      keyOf: ({ address }: SurveyedHost) => address,
      say: (address: string, other: string) => ({
        what: `it has the address of ${other}, ${address}`,
        why: "they are one host, or nobody can tell them apart",
        remedy: "name each host once, and say its own address where they share one",
      }),
    },
    {
      keyOf: (host: SurveyedHost) =>
        findFutureSettings(host).get("hostname")?.at(-1) ?? host.facts.hostname,
      say: (hostname: string, other: string) => ({
        what: `it is called ${hostname}, as ${other} is`,
        why: "lists of nodes and tasks show that name",
        remedy: "hostnamectl set-hostname NAME, or give it the setting hostname",
      }),
    },
    {
      keyOf: ({ facts }: SurveyedHost) => facts.certificate?.nodeId,
      say: (nodeId: string, other: string) => ({
        what: `it has the identity of ${other}, node ${nodeId}`,
        why: "they are one host, or one was copied from the other",
        remedy:
          "name each host once; only on a separate, copied machine, stop swarmd and empty /var/lib/swarmd",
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

/** Against the clock that most hosts are near: ours may be the one that is wrong. */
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
        what: `its clock is ${minutes} minutes ${differenceMs > 0 ? "before" : "behind"} the others`,
        why: "certificates of the swarm would not count there yet, or no more",
        remedy: "timedatectl set-ntp true",
      },
    ];
  });
}

/** The swarm that most of the hosts are in already; undefined where none is in any. */
export function findSwarmId(hosts: readonly SurveyedHost[]): string | undefined {
  const counts = new Map<string, number>();
  for (const { facts } of hosts) {
    const swarmId = facts.certificate?.swarmId;
    if (swarmId !== undefined) counts.set(swarmId, (counts.get(swarmId) ?? 0) + 1);
  }
  return [...counts].sort(([, left], [, right]) => right - left)[0]?.[0];
}

/** Hosts with an identity that their swarm knows no more. Without nodes it could not be asked. */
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
    why: `no manager lists node ${facts.certificate?.nodeId}, which it still is`,
    remedy: `stop swarmd there and empty ${facts.stateFolder ?? "/var/lib/swarmd"}: then it joins anew`,
  }));
}

function findForeigners(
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
        why: `a host is in one swarm only, and this command is for ${swarmId}`,
        remedy: `leave it out, or take it out of that swarm: swarmctl down ${wanted.name}`,
      },
    ];
  });
}
