// Plans the changes to a host's settings file.
import type { Settings } from "./desired-host.ts";
import {
  editSettings,
  joinNames,
  poolPrefix,
  readListenHost,
  readSettings,
  type SettingsEdit,
  toJoinAddress,
} from "./settings-file.ts";
import type { SurveyedHost } from "./survey.ts";

export function planSettings(host: SurveyedHost): SettingsEdit {
  const { address, facts, hasOwnUnit, settings, wanted } = host;
  if (hasOwnUnit) return editSettings(settings, new Map());
  const own = new Map<string, readonly string[]>();
  if (needsListenAddress(host)) own.set("listen-remote-api", [toJoinAddress(address)]);
  // Existing join and pool settings would conflict with those that `up` adds.
  const added = [...joinNames, ...findPoolSettings([host]).keys()];
  if (facts.certificate === undefined) for (const name of added) own.set(name, []);
  const lasting = [...wanted.settings].filter((setting) => !setsPool(setting));
  return editSettings(settings, new Map([...own, ...lasting]));
}

/** The address pools belong to the swarm, whichever host the inventory gives them to. */
export function findPoolSettings(hosts: readonly SurveyedHost[]): Settings {
  return new Map(hosts.flatMap(({ wanted }) => [...wanted.settings].filter(setsPool)));
}

function setsPool([name, values]: readonly [string, readonly string[]]): boolean {
  return name.startsWith(poolPrefix) && values.length > 0;
}

/** An address in the file is kept, unless the inventory sets another or the host no longer has it. */
function needsListenAddress({ address, facts, settings, wanted }: SurveyedHost): boolean {
  const host = readListenHost(settings);
  if (host === undefined) return settings === undefined || facts.certificate === undefined;
  const isSpecific = /^[\d.]+$|:/.test(host) && /[1-9a-f]/i.test(host);
  if (!isSpecific || host === address) return false;
  // With an advertised address, the two differ on purpose.
  if (wanted.address !== undefined) return !readSettings(settings).has("advertise-remote-api");
  return !/^(127\.|::1$)/.test(host) && facts.addresses !== undefined;
}

/** The settings that swarmd will run with. */
export function findFutureSettings(host: SurveyedHost): Settings {
  return readSettings(planSettings(host).lines);
}

/** The address from which the host will send overlay traffic. */
export function findDataPath(host: SurveyedHost): string {
  const settings = findFutureSettings(host);
  const advertised = settings
    .get("advertise-remote-api")
    ?.at(-1)
    ?.replace(/^\[|\]?:\d+$/g, "");
  const chosen = settings.get("data-path-addr")?.at(-1) ?? advertised ?? host.address;
  return host.facts.addresses?.find((own) => own.interface === chosen)?.address ?? chosen;
}
