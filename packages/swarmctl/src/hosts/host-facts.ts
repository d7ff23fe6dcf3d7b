// What a host says of itself, before there is a swarmd on it as well as later.
import { type FindLines, readFactLines } from "./fact-lines.ts";
import { type Firewall, readFirewall } from "./firewall.ts";
import { type HostCertificate, readCertificate } from "./read-certificate.ts";
import { readTakenPorts, type TakenPort } from "./taken-ports.ts";

export { hostFactsScript } from "./facts-script.ts";

export interface HostAddress {
  /** Without the length of its network. */
  readonly address: string;
  /** Undefined on a host that has no `ip`. */
  readonly interface?: string | undefined;
}

export interface SwarmdFailure {
  /** `MESSAGE [CODE]`. */
  readonly text: string;
  readonly timeMs: number;
}

/** Undefined is what could not be found out, be it for want of a program or of a right. */
export interface HostFacts {
  readonly hostname?: string | undefined;
  /** `amd64`, `arm64`, or what the kernel calls any other. */
  readonly architecture?: string | undefined;
  /** As `Debian GNU/Linux 12 (bookworm)`. */
  readonly systemName?: string | undefined;
  readonly kernel?: string | undefined;
  /** Its clock when it had answered, in whole seconds. */
  readonly clockMs?: number | undefined;
  readonly userId?: number | undefined;
  /** Whether the user is root, or `sudo` makes him root without a password. */
  readonly canBeRoot?: boolean | undefined;
  /** Undefined too where another program is the host's first process. */
  readonly systemdVersion?: number | undefined;
  readonly hasDpkg?: boolean | undefined;
  /** The program that installs packages: `apt-get`, `dnf`, `yum`, `zypper`, `apk` or `pacman`. */
  readonly installer?: string | undefined;
  /** Of the engine that answers, else of the one that is installed. */
  readonly engineVersion?: string | undefined;
  readonly engineAnswers?: boolean | undefined;
  /** Whether its tasks are to be processes of the host, which need no engine. */
  readonly needsNoEngine?: boolean | undefined;
  /** Empty for one that does not say it. */
  readonly swarmdVersion?: string | undefined;
  /** `missing` without a unit; else as systemd has it: `active`, `activating`, `inactive`, `failed`. */
  readonly swarmdState?: string | undefined;
  /** Whether it starts with the host. */
  readonly swarmdStartsAtBoot?: boolean | undefined;
  /** The last error with which it ended; it may run again since. */
  readonly swarmdFailure?: SwarmdFailure | undefined;
  /** Where its settings have the state of swarmd. */
  readonly stateFolder?: string | undefined;
  /** Whether there is a node's identity. */
  readonly hasIdentity?: boolean | undefined;
  readonly certificate?: HostCertificate | undefined;
  /** Where the state is, or will be. */
  readonly freeBytes?: number | undefined;
  /** Where the file system begins that has it. */
  readonly mountPoint?: string | undefined;
  readonly totalBytes?: number | undefined;
  readonly memoryBytes?: number | undefined;
  /** Those that networks between hosts need. */
  readonly missingPrograms?: readonly string[] | undefined;
  /** Modules of the kernel that they need, and that cannot be loaded. */
  readonly missingModules?: readonly string[] | undefined;
  /** Needed modules that are installed, but that the host's configuration forbids to load. */
  readonly blockedModules?: readonly string[] | undefined;
  /** Of 4242, 4789, 7946 and 51821. */
  readonly takenPorts?: readonly TakenPort[] | undefined;
  /** Whether swarmd's network namespaces exist. They outlive swarmd and its state directory. */
  readonly hasOwnNetworks?: boolean | undefined;
  /** Of a firewall that is on. */
  readonly firewall?: Firewall | undefined;
  readonly addresses?: readonly HostAddress[] | undefined;
}

const kibibyte = 1024;

/** From what `hostFactsScript` has written, with anything in between; never throws. */
export function readHostFacts(output: string): HostFacts {
  const all = readFactLines(output);
  const userId = toNumber(all("user")[0]);
  return {
    hostname: all("hostname")[0] || undefined,
    architecture: toArchitecture(all("machine")[0], all("word-bits")[0]),
    systemName: readSetting(all("os-release"), "PRETTY_NAME"),
    kernel: all("kernel")[0] || undefined,
    clockMs: toNumber(all("clock")[0], 1000),
    userId,
    canBeRoot: userId === 0 ? true : toSwitch(all("sudo")[0]),
    systemdVersion: toNumber(/^systemd (\d+)/.exec(all("systemd")[0] ?? "")?.[1]),
    hasDpkg: toSwitch(all("dpkg")[0]),
    installer: all("installer")[0] || undefined,
    ...readEngine(all),
    ...readSwarmd(all),
    ...readDisk(all("disk").at(-1)),
    memoryBytes: toNumber(all("memory")[0], kibibyte),
    missingPrograms: toWords(all("missing-programs")[0]),
    missingModules: toWords(all("missing-modules")[0]),
    blockedModules: toWords(all("blocked-modules")[0]),
    takenPorts: all("ports-seen").length === 0 ? undefined : readTakenPorts(all),
    hasOwnNetworks: toSwitch(all("own-networks")[0]),
    firewall: readFirewall(all),
    addresses: readAddresses(all),
  };
}

function readEngine(all: FindLines): Pick<HostFacts, "engineVersion" | "engineAnswers"> {
  const installed = findVersion(all("engine-program")[0]);
  const told = all("engine")[0];
  if (told === undefined || told === "forbidden") return { engineVersion: installed };
  if (told === "missing") return { engineVersion: installed, engineAnswers: false };
  const answer = all("engine-answer").join(" ");
  // The engine's own answer has versions of its components as well.
  const answered = findVersion(/"Version":"([^"]*)","ApiVersion"/.exec(answer)?.[1] ?? answer);
  return { engineVersion: answered ?? installed, engineAnswers: answered !== undefined };
}

type SwarmdFacts = Pick<
  HostFacts,
  | "needsNoEngine"
  | "swarmdVersion"
  | "swarmdState"
  | "swarmdStartsAtBoot"
  | "swarmdFailure"
  | "stateFolder"
  | "hasIdentity"
  | "certificate"
>;

function readSwarmd(all: FindLines): SwarmdFacts {
  const isLoaded = readSetting(all("unit"), "LoadState");
  const state = readSetting(all("unit"), "ActiveState");
  const file = readSetting(all("unit"), "UnitFileState");
  return {
    needsNoEngine: all("executor").some((text) => /^(?:process|fake)(?: asked)?$/.test(text)),
    swarmdVersion:
      all("swarmd").length === 0 ? undefined : (findVersion(all("swarmd").join(" ")) ?? ""),
    swarmdState: isLoaded === "not-found" && state !== "active" ? "missing" : state,
    swarmdStartsAtBoot: file === undefined ? undefined : file.startsWith("enabled"),
    swarmdFailure: readFailure(all("failure")[0]),
    stateFolder: all("state-dir")[0] || undefined,
    hasIdentity: toSwitch(all("identity")[0]),
    certificate: readCertificate(all("certificate")),
  };
}

/** A line of the journal, which begins with its time in seconds. */
function readFailure(line: string | undefined): SwarmdFailure | undefined {
  const [, seconds, text] = /^(\d{1,12})(?:\.\d+)? .*?swarmd: error: (.+)/.exec(line ?? "") ?? [];
  return text === undefined ? undefined : { text, timeMs: Number(seconds) * 1000 };
}

/** A line of `df -P -k`; the name of a file system may have spaces. */
function readDisk(
  line: string | undefined,
): Pick<HostFacts, "freeBytes" | "mountPoint" | "totalBytes"> {
  const [, total, free, mountPoint] =
    /\s(\d+)\s+\d+\s+(-?\d+)\s+(?:\d+%|-)\s+(.+)$/.exec(line ?? "") ?? [];
  return {
    mountPoint,
    // What is left for root alone counts as less than nothing.
    freeBytes: free?.startsWith("-") ? 0 : toNumber(free, kibibyte),
    totalBytes: toNumber(total, kibibyte),
  };
}

function readAddresses(all: FindLines): readonly HostAddress[] | undefined {
  const named = all("address").flatMap((line) => {
    const [, name, address] = /^\d+:\s+(\S+)\s+inet6?\s+([\da-f.:]+)/.exec(line) ?? [];
    return name === undefined || address === undefined ? [] : [{ address, interface: name }];
  });
  if (named.length > 0) return named;
  return toWords(all("addresses")[0])?.map((address) => ({ address }));
}

/** Of lines `NAME=value` as shells and systemd write them. */
function readSetting(lines: readonly string[], name: string): string | undefined {
  const value = lines.find((line) => line.startsWith(`${name}=`))?.slice(name.length + 1);
  return value?.replace(/^(["'])(.*)\1$/, "$2") || undefined;
}

/** A 64-bit kernel may run a 32-bit system, as Raspberry Pi OS does. */
function toArchitecture(machine: string | undefined, bits: string | undefined): string | undefined {
  if (machine === "x86_64") return bits === "32" ? "i386" : "amd64";
  if (machine === "aarch64") return bits === "32" ? "armhf" : "arm64";
  return machine || undefined;
}

/** The first thing in a text that is a version, with what it has behind its numbers. */
function findVersion(text: string | undefined): string | undefined {
  return /(?:^|[\sv])(\d+\.\d+[\w.+~-]*)/.exec(text ?? "")?.[1];
}

function toNumber(text: string | undefined, factor = 1): number | undefined {
  return /^\d{1,15}$/.test(text ?? "") ? Number(text) * factor : undefined;
}

function toSwitch(text: string | undefined): boolean | undefined {
  if (text === "yes") return true;
  return text === "no" ? false : undefined;
}

function toWords(text: string | undefined): readonly string[] | undefined {
  return text?.split(/\s+/).filter((word) => word !== "");
}
