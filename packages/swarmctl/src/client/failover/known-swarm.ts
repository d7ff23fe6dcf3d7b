// What a client knows about how to reach a swarm, and how a manager's answer updates that.
import type { ListManagersResponse } from "@swarmkit/proto/types";
import { type KnownSwarm, parseManagerPlace } from "../ssh/manager-place.ts";

/** Twice the largest swarm that is recommended, because a manager can have a name and an address. */
const managersMax = 18;

/** Returns the URLs to try, in order. */
export function listHosts(known: KnownSwarm): readonly string[] {
  const { host, preferred = host, managers = [], fallbackHosts = [] } = known;
  const all = [host, ...fallbackHosts, ...managers];
  return [...new Set([...(all.includes(preferred) ? [preferred] : []), ...all])];
}

/** Returns what is known after the manager at `url` has given `answer`. */
export function learn(known: KnownSwarm, url: string, answer: ListManagersResponse): KnownSwarm {
  const managers = [...new Set(toUrls(known.host, url, answer))]
    .filter((other) => parseManagerPlace(other).ok)
    .slice(0, managersMax);
  const ca = known.ca === undefined ? {} : { ca: answer.rootCertificate };
  return { ...known, ...ca, managers, preferred: url, clusterId: answer.clusterId };
}

/** Over SSH, the other managers are assumed to have the same user, port and socket as the host that the user named. */
function toUrls(host: string, url: string, answer: ListManagersResponse): readonly string[] {
  const place = parseManagerPlace(host);
  const ssh = place.ok ? place.value.ssh : undefined;
  if (ssh === undefined) return answer.managers.map(({ usersAddress }) => `tcp://${usersAddress}`);
  const others = answer.managers.filter(({ nodeId }) => url !== host || nodeId !== answer.nodeId);
  // A user who names one host has probably named the others in known_hosts and ~/.ssh/config.
  const names = /^[\d.]+$|:/.test(ssh.host) ? [] : others.map(({ hostname }) => hostname);
  const addresses = others.map(({ address }) => address.replace(/:\d+$/, ""));
  const user = ssh.user === undefined ? "" : `${encodeURIComponent(ssh.user)}@`;
  const rest = `${ssh.port === undefined ? "" : `:${ssh.port}`}${URL.parse(host)?.pathname ?? ""}`;
  return [...names, ...addresses]
    .filter((name) => /^(?:\w[\w.-]*|\[[\da-f:.]+\])$/i.test(name))
    .map((name) => `ssh://${user}${name}${rest}`);
}
