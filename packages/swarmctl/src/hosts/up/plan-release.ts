// Compares what a host has installed and what it runs with the release that `up` offers.
import type { Node } from "@swarmkit/proto/types";
import { swarmdVersionOf } from "@swarmkit/spec/swarmd-version";
import { version as ownVersion } from "../../base/version.ts";
import type { HostPackage, PackageFormat } from "../../operations/command/host-access.ts";
import type { HostPlan } from "./plan.ts";
import type { Obstacle } from "./preflight.ts";
import type { SurveyedHost } from "./survey.ts";
import { isDowngrade } from "./versions.ts";

/** The release's Node binary requires glibc 2.28. */
const glibcMinorMin = 28;

export interface ReleasePlan {
  /** `replace` installs other files and restarts swarmd. `restart` only starts the files that are installed already. */
  readonly action: "install" | "replace" | "restart" | "keep";
  /** Undefined if there is no package for the host's architecture. */
  readonly offered: HostPackage | undefined;
  /** The version that runs, or the installed one if swarmd is stopped. Undefined if it is unknown. */
  readonly before: string | undefined;
  /** The version that the action leads to. Undefined if it is unknown. */
  readonly after: string | undefined;
  /** What `--upgrade` would change, if it was not given. */
  readonly hint: string | undefined;
}

export interface ReleaseInput {
  /** The packages from the command line, in order. */
  readonly given: readonly HostPackage[];
  readonly own: readonly HostPackage[];
  readonly nodes: readonly Node[];
  readonly upgrades: boolean;
}

export function planRelease(plan: HostPlan, input: ReleaseInput): ReleasePlan {
  const { host, installs, isRunning, starts } = plan;
  const { certificate, installation, swarmdVersion } = host.facts;
  const offered = choosePackage(host, input);
  if (installs) {
    const after = offered?.version;
    return { action: "install", offered, before: undefined, after, hint: undefined };
  }
  const installed = installation?.version ?? (swarmdVersion || undefined);
  const node = input.nodes.find(({ id }) => id === certificate?.nodeId);
  const reported = (isRunning && node !== undefined && swarmdVersionOf(node)) || undefined;
  const isStale =
    isRunning && (installation?.isStale === true || (reported ?? installed) !== installed);
  const before = reported ?? (isStale ? undefined : installed);
  if (!input.upgrades) {
    const restart = "swarmd has not been restarted since its files changed; add --upgrade to do so";
    const hint =
      describeOtherRelease(host, installed, offered) ?? (isStale && !starts ? restart : undefined);
    return { action: "keep", offered, before, after: starts ? installed : before, hint };
  }
  if (offered === undefined || !hasFilesOf(host, offered) || needsDpkg(host, offered)) {
    return { action: "replace", offered, before, after: offered?.version, hint: undefined };
  }
  const action = isStale ? "restart" : "keep";
  return { action, offered, before, after: installed, hint: undefined };
}

/** Whether the host needs libatomic before it starts the offered files, which the user may have installed manually. */
export function needsLibatomic(plan: HostPlan, release: ReleasePlan | undefined): boolean {
  if (!plan.host.lacksLibatomic || release === undefined) return false;
  const { action, offered } = release;
  if (action !== "keep") return true;
  return plan.starts && offered !== undefined && hasFilesOf(plan.host, offered);
}

/** Given both formats, a host keeps the way in which it was installed. */
export function preferredFormat({ facts: { hasDpkg, installation } }: SurveyedHost): PackageFormat {
  const usesDpkg = installation === undefined ? hasDpkg : installation.packageVersion !== undefined;
  return usesDpkg ? "deb" : "tar.gz";
}

function choosePackage(host: SurveyedHost, { given, own }: ReleaseInput): HostPackage | undefined {
  const { architecture } = host.facts;
  const fitting = given.filter((offered) => offered.architecture === architecture);
  return (
    fitting.findLast(({ format }) => format === preferredFormat(host)) ??
    fitting.at(-1) ??
    own.find((offered) => offered.architecture === architecture)
  );
}

function hasFilesOf({ facts, files }: SurveyedHost, offered: HostPackage): boolean {
  // The npm package has its own launchers and Node, and no units.
  const isCompared = (path: string): boolean =>
    facts.installation?.kind !== "npm" || path.startsWith("lib/swarmkit/swarm");
  const wanted = [...offered.files].filter(([path]) => isCompared(path));
  return wanted.length > 0 && wanted.every(([path, value]) => files.get(path) === value);
}

/** Whether dpkg must install a package even though the host has the right files. */
function needsDpkg({ facts: { installation } }: SurveyedHost, offered: HostPackage): boolean {
  if (installation?.kind !== "dpkg")
    return installation?.kind === "archive" && offered.format === "deb";
  const { isPackageModified, packageVersion } = installation;
  return isPackageModified || (offered.format === "deb" && offered.version !== packageVersion);
}

function describeOtherRelease(
  host: SurveyedHost,
  installed: string | undefined,
  offered: HostPackage | undefined,
): string | undefined {
  const version = offered === undefined ? ownVersion : offered.version;
  const isComparable = offered !== undefined && offered.files.size > 0;
  if (isComparable && hasFilesOf(host, offered)) return undefined;
  if (installed !== undefined && version !== undefined && installed !== version) {
    const verb = isDowngrade(installed, version) ? "downgrade" : "upgrade";
    return `swarmd ${installed} is installed; add --upgrade to ${verb} to ${version}`;
  }
  // A single executable keeps its files elsewhere.
  if (!isComparable || !host.files.has("lib/swarmkit/swarmd.cjs")) return undefined;
  const name = installed === undefined ? "swarmd" : `swarmd ${installed}`;
  return `another build of ${name} is installed; add --upgrade to replace it`;
}

/** Finds the reasons why the host cannot get the files that its plan requires. */
export function findReleaseObstacles(
  host: SurveyedHost,
  { action, after, before, offered }: ReleasePlan,
): readonly Obstacle[] {
  const { name } = host.wanted;
  if (action === "keep" && before !== undefined && after !== undefined && before !== after) {
    return [
      {
        host: name,
        what: "a restart would change the release",
        why: `swarmd ${before} is running, but the files of ${after} are installed`,
        remedy: `add --upgrade, or run 'systemctl restart swarmd' on that host if you want ${after}`,
      },
    ];
  }
  if (action !== "install" && action !== "replace") return [];
  if (offered === undefined) {
    const { architecture = "its CPU architecture" } = host.facts;
    return [
      {
        host: name,
        what: "no package is available for it",
        why: `it needs a package for ${architecture}, and this swarmctl does not include one`,
        remedy: "specify a release file with --package",
      },
    ];
  }
  const conflict = findOwnerConflict(host, offered, action);
  if (conflict === undefined) return findPackageObstacles(host, offered.format);
  return [{ host: name, what: "swarmd cannot be replaced", ...conflict }];
}

/** Overwriting the files of a package manager would leave it with the wrong version. */
function findOwnerConflict(
  { facts }: SurveyedHost,
  { architecture, format, version = "VERSION" }: HostPackage,
  action: "install" | "replace",
): Pick<Obstacle, "why" | "remedy"> | undefined {
  const { kind, program } = facts.installation ?? {};
  if (kind === "dpkg" && format !== "deb") {
    return {
      why: "it was installed from the Debian package, and an archive would overwrite or hide the files that dpkg owns",
      remedy: `add --package swarmkit_${version}_${architecture}.deb`,
    };
  }
  if (action === "install" || (kind !== "npm" && kind !== "other")) return undefined;
  return kind === "npm"
    ? {
        why: `npm installed ${program}`,
        remedy: "install the new release with npm, then run this command again to restart swarmd",
      }
    : {
        why: `${program} is not part of a release archive or package`,
        remedy: "replace that file manually, and restart swarmd",
      };
}

/** Finds reasons why a release in this format could not be installed or run on the host. */
function findPackageObstacles(host: SurveyedHost, format: PackageFormat): readonly Obstacle[] {
  const { facts, libc, missingUnpackers, wanted } = host;
  const faults: Pick<Obstacle, "why" | "remedy">[] = [];
  if (format === "deb" && facts.hasDpkg === false) {
    faults.push({
      why: "the package is a .deb, and the host has no dpkg",
      remedy: "specify the release's .tar.gz with --package",
    });
  }
  if (format === "tar.gz" && missingUnpackers.length > 0) {
    const names = missingUnpackers.join(" and ");
    faults.push({ why: `the host does not have ${names}`, remedy: `install ${names} on the host` });
  }
  const isMusl = libc.includes("musl");
  if (isMusl || Number(/^glibc 2\.(\d+)/.exec(libc)?.[1]) < glibcMinorMin) {
    faults.push({
      why: `it requires glibc 2.${glibcMinorMin} or later, and the host has ${isMusl ? "musl" : libc}`,
      remedy: "use a newer distribution with glibc",
    });
  }
  return faults.map((fault) => ({
    host: wanted.name,
    what: "swarmd cannot be installed",
    ...fault,
  }));
}
