// Builds shell commands for remedies, adapted to the host's distribution.
import { type NetworkProgram, packagesOf } from "@swarmkit/spec/overlay";
import type { HostFacts } from "../facts/host-facts.ts";

type Names = Readonly<Record<string, string>>;

interface Installer {
  readonly words: string;
  /** Package names that differ from Debian's. */
  readonly names: Names;
  /** The distribution's own Docker Engine package, if it has one. */
  readonly engine?: string;
}

const redHat: Names = { iproute2: "iproute", conntrack: "conntrack-tools" };
const installers: ReadonlyMap<string, Installer> = new Map([
  ["apt-get", { words: "apt-get install --yes", names: {}, engine: "docker.io" }],
  ["dnf", { words: "dnf install --assumeyes", names: redHat }],
  ["yum", { words: "yum install --assumeyes", names: redHat }],
  ["zypper", { words: "zypper --non-interactive install", names: {}, engine: "docker" }],
  ["apk", { words: "apk add", names: {}, engine: "docker" }],
  ["pacman", { words: "pacman -S --noconfirm", names: {}, engine: "docker" }],
]);

/** Prefixes a command with sudo unless the user logs in as root. */
export function asRoot({ sudoUser, userId }: HostFacts, line: string): string {
  return userId || sudoUser ? `sudo ${line}` : line;
}

export function installPrograms(facts: HostFacts, programs: readonly string[]): string {
  return installPackages(facts, packagesOf(programs as readonly NetworkProgram[]));
}

/** `packages` are Debian's names. */
export function installPackages(facts: HostFacts, packages: readonly string[]): string {
  const installer = installers.get(facts.installer ?? "");
  if (installer === undefined) return `install ${packages.join(", ")}`;
  const names = packages.map((name) => installer.names[name] ?? name);
  return asRoot(facts, `${installer.words} ${names.join(" ")}`);
}

export function startEngine(facts: HostFacts): string {
  return facts.isEngineSnap
    ? asRoot(facts, "snap start --enable docker")
    : startUnit(facts, "docker");
}

/** Installs or upgrades the engine. A package would be a second engine beside the snap. */
export function installEngine(facts: HostFacts): string {
  if (facts.isEngineSnap) return asRoot(facts, "snap refresh docker");
  const installer = installers.get(facts.installer ?? "");
  if (installer?.engine === undefined) {
    return "install Docker Engine: see https://docs.docker.com/engine/install/";
  }
  return asRoot(facts, `${installer.words} ${installer.engine}`);
}

/** Enables NTP time synchronization, installing chrony if necessary. */
export function setClock(facts: HostFacts): string {
  const set = asRoot(facts, "timedatectl set-ntp true");
  const installer = installers.get(facts.installer ?? "");
  return installer === undefined ? set : `${set} || ${asRoot(facts, `${installer.words} chrony`)}`;
}

/** Shows the last lines of swarmd's log. */
export function showLog(facts: HostFacts): string {
  return asRoot(facts, "journalctl --unit=swarmd --lines=20 --no-pager");
}

/** Starts a service and, with systemd, enables it at boot. */
export function startUnit(facts: HostFacts, name: string): string {
  if (facts.systemdVersion === undefined) return asRoot(facts, `service ${name} start`);
  return asRoot(facts, `systemctl enable --now ${name}`);
}
