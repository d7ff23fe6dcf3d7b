// Plans who can use a new manager. A client fails over only to managers that admit it in the same way.
import { findFutureSettings } from "./plan-settings.ts";
import { settingNames, toJoinAddress } from "./settings-file.ts";
import { isManagerNow, type SurveyedHost } from "./survey.ts";

export const groupSetting = "control-socket-group";
const accessSettings = settingNames.filter((name) => /control|docker-api|listen-users/.test(name));
/** Stands for a host's own address, so that the values of different hosts can be compared. */
const ownAddress = "ADDRESS:";

function readAccess(host: SurveyedHost, name: string): string {
  const values = findFutureSettings(host).get(name) ?? [];
  return values.toSorted().join(", ").replaceAll(toJoinAddress(host.address, ""), ownAddress);
}

/**
 * Returns a group that the user is already in, so that no new login is needed. It admits nobody else, or only users
 * whom Docker makes root on this host anyway.
 */
export function chooseGroup({ facts, groups }: SurveyedHost): string | undefined {
  const user = facts.sudoUser;
  if (user === undefined) return undefined;
  if (groups.get(user)?.join() === user) return user;
  return groups.get("docker")?.includes(user) ? "docker" : undefined;
}

/** Gives a new manager the settings on which `managers` agree, unless they depend on files, or it has its own. */
export function withAccess(host: SurveyedHost, managers: readonly SurveyedHost[]): SurveyedHost {
  const findShared = (name: string): string => {
    const [value = "", ...others] = new Set(managers.map((other) => readAccess(other, name)));
    return others.length === 0 ? value : "";
  };
  const settings = new Map(host.wanted.settings);
  const offer = (name: string, value: string | undefined): void => {
    const isKnown = host.swarmdFlags?.includes(name) !== false && !host.hasOwnUnit;
    if (value && isKnown && !settings.has(name) && !readAccess(host, name))
      settings.set(name, [value]);
  };
  const group = findShared(groupSetting);
  if (managers.every((other) => readAccess(other, groupSetting)))
    offer(groupSetting, host.groups.has(group) ? group : chooseGroup(host));
  const listener = findShared("listen-users");
  if ([ownAddress, ":", "0.0.0.0:", "[::]:"].some((start) => listener.startsWith(start)))
    offer("listen-users", listener.replace(ownAddress, toJoinAddress(host.address, "")));
  return { ...host, wanted: { ...host.wanted, settings } };
}

/** Names the users whom the host's planned group admits. */
export function describeGrant(host: SurveyedHost): string {
  const group = readAccess(host, groupSetting);
  const members = host.groups.get(group)?.join(", ");
  return `the group ${group}${members ? ` (${members})` : ""} gets to use swarmctl without sudo, which is equivalent to root access on every node; to allow only root, add --setting-rm ${groupSetting}`;
}

/** Returns warnings if managers are added that clients may be unable to fail over to. */
export function compareAccess(
  managers: readonly SurveyedHost[],
  isNew: boolean,
): readonly string[] {
  if (managers.every(isManagerNow)) return [];
  const risk = "so clients may be unable to fail over";
  const warnings = accessSettings.flatMap((name) => {
    const byValue = Map.groupBy(managers, (host) => readAccess(host, name) || "unset");
    if (byValue.size < 2) return [];
    const values = [...byValue].map(
      ([value, hosts]) => `${value} on ${hosts.map(({ wanted }) => wanted.name).join(", ")}`,
    );
    return `${name} differs between the managers (${values.join("; ")}), ${risk}; add --setting ${name}=VALUE`;
  });
  if (isNew || managers.some(isManagerNow)) return warnings;
  return [
    ...warnings,
    `${groupSetting} and listen-users may differ from those of the managers that are not listed, ${risk}; compare /etc/swarmkit/swarmd.conf, and add --setting NAME=VALUE`,
  ];
}
