// Finds the problems in the settings that a host would run with, before anything is changed.
import { findSettingsConflict, findValueFault } from "@swarmkit/spec/swarmd-settings";
import type { Settings } from "./desired-host.ts";
import { settingsFile } from "./host-files.ts";
import type { HostPlan } from "./plan.ts";
import { findPoolSettings } from "./plan-settings.ts";
import type { Obstacle } from "./preflight.ts";
import { describeUnknownSetting, readSettings, settingNames } from "./settings-file.ts";
import type { SurveyedHost } from "./survey.ts";

/**
 * Finds names to remove that are not known settings and are in no host's file. Removing a misspelled line is allowed.
 */
export function findUnknownRemovals(hosts: readonly SurveyedHost[]): readonly Obstacle[] {
  const known = new Set([
    ...settingNames,
    ...hosts.flatMap(({ settings, swarmdFlags = [] }) => [
      ...swarmdFlags,
      ...readSettings(settings).keys(),
    ]),
  ]);
  return hosts.flatMap(({ wanted }) =>
    [...wanted.settings]
      .filter(([name, values]) => values.length === 0 && !known.has(name))
      .map(([name]) => ({
        host: wanted.name,
        what: "cannot remove a setting",
        why: describeUnknownSetting(name),
        remedy: "'swarmd --help' lists the settings",
      })),
  );
}

export interface SettingsContext {
  /** Whether running nodes are upgraded before their settings change. */
  readonly upgrades: boolean;
  readonly managerCount: number;
}

const knownFlags: readonly string[] = [...settingNames, "config-file", "help", "version"];

type Fault = Omit<Obstacle, "host">;

export function findSettingObstacles(
  plan: HostPlan,
  { managerCount, upgrades }: SettingsContext,
): readonly Obstacle[] {
  const { host, installs, isRunning, settings, starts } = plan;
  const future = readSettings(settings.lines);
  const isReplaced = installs || (upgrades && isRunning);
  const faults = [
    ...findUnknownNames(plan, isReplaced ? undefined : host.swarmdFlags),
    ...(starts || upgrades ? findBrokenLines(plan) : []),
    ...(starts ? findConflicts(host, future) : []),
    ...(isRunning && (starts || upgrades) ? findLock(host, future) : []),
  ];
  if (plan.role === "worker" && future.get("manager")?.[0]?.toLowerCase() === "true") {
    faults.push({
      what: "it cannot be a worker while the manager setting is true",
      why: "swarmd would refuse to start",
      remedy: "add --setting-rm manager",
    });
  }
  if (managerCount > 1 && future.get("force-new-cluster")?.[0]?.toLowerCase() === "true") {
    faults.push({
      what: "its settings would contain force-new-cluster",
      why: "with that setting, swarmd removes the other managers from the swarm every time it starts",
      remedy: "use it on a single manager only, then remove it: --setting-rm force-new-cluster",
    });
  }
  return faults.map((fault) => ({ host: host.wanted.name, ...fault }));
}

/**
 * `installed` lists the flags of the swarmd that will read the file, or is undefined if that release is not installed
 * yet.
 */
function findUnknownNames(
  { host, membership, settings }: HostPlan,
  installed: readonly string[] | undefined,
): readonly Fault[] {
  const pools = membership === "init" ? findPoolSettings([host]).keys() : [];
  const names = [...readSettings(settings.added).keys(), ...pools];
  return names
    .filter((name) => !(installed ?? settingNames).includes(name))
    .map((name) => {
      const isNewer = settingNames.includes(name);
      return {
        what: "invalid setting",
        why: isNewer
          ? `the installed swarmd ${host.facts.swarmdVersion} does not support ${name}`
          : describeUnknownSetting(name),
        remedy: isNewer ? "add --upgrade" : "'swarmd --help' lists the settings",
      };
    });
}

/** An invalid line added manually after swarmd started would make both the restart and the rollback fail. */
function findBrokenLines({ host, settings }: HostPlan): readonly Fault[] {
  const { hasOwnUnit, swarmdFlags = settingNames } = host;
  if (hasOwnUnit) return [];
  const isNewer = swarmdFlags.some((name) => !knownFlags.includes(name));
  const kept = readSettings(settings.lines.filter((line) => !settings.added.includes(line)));
  return [...kept].flatMap(([name, values]) => {
    // A newer swarmd may accept more values, and an existing member may keep any hostname.
    const checked = isNewer || name === "hostname" ? [] : values;
    const why = swarmdFlags.includes(name)
      ? checked.map((value) => findValueFault(name, value)).find(Boolean)
      : describeUnknownSetting(name);
    const remedy = "correct that line, or remove it with --setting-rm";
    return why === undefined ? [] : [{ what: `${settingsFile} has an invalid line`, why, remedy }];
  });
}

function findConflicts({ facts, settings }: SurveyedHost, future: Settings): readonly Fault[] {
  const why = findSettingsConflict(future);
  if (why !== undefined) {
    return [
      {
        what: "invalid settings",
        why,
        remedy: "change one of the settings, or remove it with --setting-rm",
      },
    ];
  }
  const [before, after] = [readSettings(settings), future].map((all) =>
    (all.get("state-dir")?.at(-1) ?? "/var/lib/swarmd").replace(/\/+$/, ""),
  );
  if (facts.certificate === undefined || before === after) return [];
  return [
    {
      what: `state-dir cannot change from ${before} to ${after}`,
      why: "swarmd would lose the node's identity and create a new swarm",
      remedy: "stop swarmd on that host, move the directory, and edit /etc/swarmkit/swarmd.conf",
    },
  ];
}

function findLock({ isLocked }: SurveyedHost, future: Settings): readonly Fault[] {
  if (!isLocked || future.has("unlock-key") || future.has("unlock-key-file")) return [];
  return [
    {
      what: "swarmd cannot be restarted",
      why: "this manager is locked, and the new settings do not include an unlock key",
      remedy: "put the key in a file on that host, and add --setting unlock-key-file=PATH",
    },
  ];
}
