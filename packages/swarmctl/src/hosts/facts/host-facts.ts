// Facts that a host reports about itself, both before and after swarmd is installed.
import { type FindLines, readFactLines } from "./fact-lines.ts";
import { type Firewall, readFirewall } from "./firewall.ts";
import { type Installation, readInstallation } from "./installation.ts";
import { type HostCertificate, readCertificate } from "./read-certificate.ts";

interface TakenPort {
  readonly port: number;
  readonly protocol: "tcp" | "udp";
  /** Undefined if the kernel owns the socket, or if only root could see its owner. */
  readonly program?: string | undefined;
}

export { hostFactsScript } from "./facts-script.ts";

export interface HostAddress {
  /** Without a prefix length. */
  readonly address: string;
  /** The address with its prefix length. */
  readonly cidr?: string | undefined;
  /** Undefined if the host has no `ip` program. */
  readonly interface?: string | undefined;
}

export interface SwarmdFailure {
  /** `MESSAGE [CODE]`. */
  readonly text: string;
  readonly timeMs: number;
}

/** A field is undefined if it could not be determined, because a program or a permission was missing. */
export interface HostFacts {
  readonly hostname?: string | undefined;
  /** `amd64`, `arm64`, or the kernel's name for any other architecture. */
  readonly architecture?: string | undefined;
  /** For example, `Debian GNU/Linux 12 (bookworm)`. */
  readonly systemName?: string | undefined;
  /** The host's time when it responded, with a resolution of one second. */
  readonly clockMs?: number | undefined;
  readonly userId?: number | undefined;
  /** The user who became root through sudo. */
  readonly sudoUser?: string | undefined;
  /** Whether the user is root or can use `sudo` without a password. */
  readonly canBeRoot?: boolean | undefined;
  /** Also undefined if systemd is not the host's init system. */
  readonly systemdVersion?: number | undefined;
  readonly hasDpkg?: boolean | undefined;
  /** The package manager: `apt-get`, `dnf`, `yum`, `zypper`, `apk` or `pacman`. */
  readonly installer?: string | undefined;
  /** The version of the running engine, or else of the installed one. */
  readonly engineVersion?: string | undefined;
  readonly engineAnswers?: boolean | undefined;
  /** The fields of the engine's `/info` that name a limit which it cannot enforce. */
  readonly lackingLimits?: readonly string[] | undefined;
  /** Whether the installed engine is the snap. */
  readonly isEngineSnap?: boolean | undefined;
  /** The socket that `engine-addr` names. Undefined if it is not set. */
  readonly engineSocket?: string | undefined;
  /** Whether the node uses an executor that does not need Docker Engine. */
  readonly needsNoEngine?: boolean | undefined;
  /** Empty if swarmd does not report its version. */
  readonly swarmdVersion?: string | undefined;
  readonly installation?: Installation | undefined;
  /** `missing` if there is no unit. Otherwise the systemd state: `active`, `activating`, `inactive` or `failed`. */
  readonly swarmdState?: string | undefined;
  /** Whether the unit is enabled. */
  readonly swarmdStartsAtBoot?: boolean | undefined;
  /** The last error that swarmd exited with. It may have restarted since. */
  readonly swarmdFailure?: SwarmdFailure | undefined;
  /** swarmd's state directory, according to its settings. */
  readonly stateDirectory?: string | undefined;
  /** Whether the host has a node certificate. */
  readonly hasIdentity?: boolean | undefined;
  readonly certificate?: HostCertificate | undefined;
  /** Free space on the file system of the state directory, even if that directory does not exist yet. */
  readonly freeBytes?: number | undefined;
  /** The mount point of that file system. */
  readonly mountPoint?: string | undefined;
  readonly memoryBytes?: number | undefined;
  readonly hasRsync?: boolean | undefined;
  /** Missing programs that overlay networks require. */
  readonly missingPrograms?: readonly string[] | undefined;
  /** Kernel modules that overlay networks require and that are not installed. */
  readonly missingModules?: readonly string[] | undefined;
  /** Required modules that are installed, but that the host's configuration prevents from loading. */
  readonly blockedModules?: readonly string[] | undefined;
  /** Which of the ports 4242, 4789, 7946 and 51821 are in use. */
  readonly takenPorts?: readonly TakenPort[] | undefined;
  /** Whether swarmd's network namespaces exist. They outlive swarmd and its state directory. */
  readonly hasOwnNetworks?: boolean | undefined;
  /** Set only if a firewall is active. */
  readonly firewall?: Firewall | undefined;
  /** The TCP ports that the gateway's proxy publishes on a host with ufw. */
  readonly gatewayPorts?: readonly string[] | undefined;
  /** The settings that open ports for clients. Set only along with `firewall`. */
  readonly listeners?: ReadonlyMap<string, readonly string[]> | undefined;
  readonly addresses?: readonly HostAddress[] | undefined;
}

const kibibyte = 1024;

/** Parses the output of `hostFactsScript`, ignoring unrelated lines. Never throws. */
export function readHostFacts(output: string): HostFacts {
  const all = readFactLines(output);
  const firewall = readFirewall(all);
  const userId = toNumber(all("user")[0]);
  return {
    hostname: all("hostname")[0] || undefined,
    architecture: toArchitecture(all("machine")[0], all("word-bits")[0]),
    systemName: readSetting(all("os-release"), "PRETTY_NAME"),
    clockMs: toNumber(all("clock")[0], 1000),
    userId,
    sudoUser: all("sudo-user")[0] || undefined,
    canBeRoot: userId === 0 ? true : toSwitch(all("sudo")[0]),
    systemdVersion: toNumber(/^systemd (\d+)/.exec(all("systemd")[0] ?? "")?.[1]),
    hasDpkg: toSwitch(all("dpkg")[0]),
    installer: all("installer")[0] || undefined,
    ...readEngine(all),
    lackingLimits: all("engine-lacks"),
    isEngineSnap: all("engine-snap").length > 0 || undefined,
    engineSocket: all("engine-socket")[0] || undefined,
    ...readSwarmd(all),
    ...readDisk(all("disk").at(-1)),
    memoryBytes: toNumber(all("memory")[0], kibibyte),
    hasRsync: toSwitch(all("rsync")[0]),
    missingPrograms: toWords(all("missing-programs")[0]),
    missingModules: toWords(all("missing-modules")[0]),
    blockedModules: toWords(all("blocked-modules")[0]),
    takenPorts: all("ports-seen").length === 0 ? undefined : readTakenPorts(all),
    hasOwnNetworks: toSwitch(all("own-networks")[0]),
    firewall,
    listeners: firewall && new Map(["listen-dns", "listen-users"].map((it) => [it, all(it)])),
    gatewayPorts: firewall && [
      ...new Set(
        all("gateway-ports")
          .join()
          .match(/(?<=:)\d+(?=->)/g),
      ),
    ],
    addresses: readAddresses(all),
  };
}

function readEngine(all: FindLines): Pick<HostFacts, "engineVersion" | "engineAnswers"> {
  const installed = findVersion(all("engine-program")[0] ?? all("engine-snap").at(-1));
  const told = all("engine")[0];
  if (told === undefined || told === "forbidden") return { engineVersion: installed };
  if (told === "missing") return { engineVersion: installed, engineAnswers: false };
  const answer = all("engine-answer").join(" ");
  // The engine's API response also contains the versions of its components.
  const answered = findVersion(/"Version":"([^"]*)","ApiVersion"/.exec(answer)?.[1] ?? answer);
  return { engineVersion: answered ?? installed, engineAnswers: answered !== undefined };
}

type SwarmdFacts = Pick<
  HostFacts,
  | "needsNoEngine"
  | "swarmdVersion"
  | "installation"
  | "swarmdState"
  | "swarmdStartsAtBoot"
  | "swarmdFailure"
  | "stateDirectory"
  | "hasIdentity"
  | "certificate"
>;

function readSwarmd(all: FindLines): SwarmdFacts {
  const isLoaded = readSetting(all("unit"), "LoadState");
  const state = readSetting(all("unit"), "ActiveState");
  const file = readSetting(all("unit"), "UnitFileState");
  const versions = all("program-version").length > 0 ? all("program-version") : all("swarmd");
  return {
    needsNoEngine: all("executor").some((text) => /^(?:process|fake)(?: asked)?$/.test(text)),
    swarmdVersion:
      all("swarmd").length === 0 ? undefined : (findVersion(all("swarmd").join(" ")) ?? ""),
    installation: readInstallation(all, findVersion(versions.join(" "))),
    swarmdState: isLoaded === "not-found" && state !== "active" ? "missing" : state,
    swarmdStartsAtBoot: file === undefined ? undefined : file.startsWith("enabled"),
    swarmdFailure: readFailure(all("failure")[0]),
    stateDirectory: all("state-dir")[0] || undefined,
    hasIdentity: toSwitch(all("identity")[0]),
    certificate: readCertificate(all("certificate")),
  };
}

/** Parses a journal line, which starts with a Unix timestamp. */
function readFailure(line: string | undefined): SwarmdFailure | undefined {
  const [, seconds, text] = /^(\d{1,12})(?:\.\d+)? .*?swarmd: error: (.+)/.exec(line ?? "") ?? [];
  return text === undefined ? undefined : { text, timeMs: Number(seconds) * 1000 };
}

/** Parses a line of `df -P -k`. The file system name may contain spaces. */
function readDisk(line: string | undefined): Pick<HostFacts, "freeBytes" | "mountPoint"> {
  const [, free, mountPoint] = /\s\d+\s+\d+\s+(-?\d+)\s+(?:\d+%|-)\s+(.+)$/.exec(line ?? "") ?? [];
  return {
    mountPoint,
    // The value is negative when only the space reserved for root is left.
    freeBytes: free?.startsWith("-") ? 0 : toNumber(free, kibibyte),
  };
}

function readAddresses(all: FindLines): readonly HostAddress[] | undefined {
  const named = all("address").flatMap((line) => {
    const [, name, cidr, address] = /^\d+:\s+(\S+)\s+inet6?\s+(([\da-f.:]+)\S*)/.exec(line) ?? [];
    return name === undefined || address === undefined ? [] : [{ address, cidr, interface: name }];
  });
  if (named.length > 0) return named;
  return toWords(all("addresses")[0])?.map((address) => ({ address }));
}

/** Reads a value from `NAME=value` lines in shell or systemd syntax. */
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

/** Returns the first version number in the text, including any suffix. */
export function findVersion(text: string | undefined): string | undefined {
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

/**
 * Finds the ports in use on a host from the kernel's tables in /proc, because not every host has `ss`. Returns the
 * ports sorted and without duplicates.
 */
function readTakenPorts(all: FindLines): readonly TakenPort[] {
  const owners = new Map(
    all("owner").flatMap((line) => {
      const [, inode, program] = /^\[?(\d+)\]? (.+)$/.exec(line) ?? [];
      return inode === undefined || program === undefined ? [] : [[inode, program] as const];
    }),
  );
  const ports = new Map<string, TakenPort>();
  for (const protocol of ["tcp", "udp"] as const) {
    for (const line of [...all(`socket-${protocol}`), ...all(`socket-${protocol}6`)]) {
      const fields = line.split(/\s+/);
      const port = Number.parseInt(fields[1]?.split(":")[1] ?? "", 16);
      if (!(port > 0 && port < 65_536)) continue;
      const key = `${port}/${protocol}`;
      const program = ports.get(key)?.program ?? owners.get(fields[9] ?? "");
      ports.set(key, { port, protocol, ...(program !== undefined && { program }) });
    }
  }
  return [...ports.values()].sort((left, right) => left.port - right.port);
}
