// Debian test hosts that resemble fresh cloud servers: systemd, sshd and a network, without swarmkit. They are
// namespaces with overlay file systems on one shared installation, so a hundred fit on this machine.

import { randomBytes } from "node:crypto";
import {
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { describeError, runOrThrow } from "../lib/base/run.ts";
import { skip } from "../lib/base/skip.ts";
import { hasProgramsFor } from "../lib/debian/test-programs.ts";
import { dirsIn } from "../lib/engine/engine-slot.ts";
import { hasNetworkLabFor, NetworkLab } from "../lib/hosts/network-lab.ts";
import { bootedUnit, bootScript, unwantedUnits } from "./debian-boot.ts";
import { DebianHost, removeGroups } from "./debian-host.ts";
import { type DebianImage, ensureDebianRoot } from "./debian-root.ts";
import { HostsSsh } from "./debian-ssh.ts";
import { sharedNode } from "./small-release.ts";

/** The number of hosts that boot concurrently. More would only compete for resources. */
const bootsAtOnce = 8;
/** The machine from which tests connect to the hosts. The name cannot collide with a host name. */
const operator = "(operator)";

/**
 * Whether Debian hosts can be created. Reports `what` as skipped if not, or throws when running as root in CI. The
 * first call builds the root file system, which takes minutes, so call it outside tests, where no timeout applies.
 */
export async function hasDebianHostsFor(what: string, image?: DebianImage): Promise<boolean> {
  if (!hasNetworkLabFor(what)) return false;
  if (!hasProgramsFor(what, ["debootstrap", "ssh-keygen"])) return false;
  try {
    await ensureDebianRoot(image);
    return true;
  } catch (error) {
    if (process.env["CI"] === "true") throw error;
    return skip(what, `cannot bootstrap Debian: ${describeError(error)}`);
  }
}

export class DebianHosts {
  /** The command prefix that runs a program on the operator's machine, which is on the hosts' network. */
  readonly launcher: readonly string[];
  readonly #hosts = new Map<string, DebianHost>();
  readonly #lab: NetworkLab;
  readonly #dir: string;
  readonly #ssh: HostsSsh;

  private constructor(lab: NetworkLab, dir: string, launcher: readonly string[], ssh: HostsSsh) {
    this.#lab = lab;
    this.#dir = dir;
    this.launcher = launcher;
    this.#ssh = ssh;
  }

  /** Resolves once all hosts have booted. */
  static async start(names: readonly string[], image?: DebianImage): Promise<DebianHosts> {
    await removeLeftHosts();
    const root = await ensureDebianRoot(image);
    const lab = await NetworkLab.create("dh");
    const { launcher } = await lab.add(operator);
    const dir = mkdtempSync(join(tmpdir(), `swarmkit-hosts-${process.pid}-`));
    const ssh = await HostsSsh.create(join(dir, "ssh"), launcher);
    writeSettings(dir, ssh.publicKey);
    const hosts = new DebianHosts(lab, dir, launcher, ssh);
    try {
      await hosts.#boot(names, root);
      return hosts;
    } catch (error) {
      await hosts.destroy();
      throw error;
    }
  }

  /** A directory to prepend to PATH. Its `ssh` reaches only these hosts, by name or address. */
  get sshDir(): string {
    return this.#ssh.dir;
  }

  /** Appends text to the configuration of the `ssh` in `sshDir`. */
  configureSsh(text: string): void {
    this.#ssh.configure(text);
  }

  /** Runs a program on the operator's machine and returns its output. */
  async runOutside(...command: readonly string[]): Promise<string> {
    const [program = "", ...words] = [...this.launcher, ...command];
    return (await runOrThrow(program, words)).stdout.trim();
  }

  host(name: string): DebianHost {
    const host = this.#hosts.get(name);
    if (host === undefined) throw new Error(`there is no host ${name}`);
    return host;
  }

  async destroy(): Promise<void> {
    await Promise.all([...this.#hosts.values()].map((host) => host.destroy()));
    await this.#lab.destroy();
    rmSync(this.#dir, { recursive: true, force: true });
  }

  /** If a host fails to boot, starts no more, waits for those in progress and then throws. */
  async #boot(names: readonly string[], root: string): Promise<void> {
    const waiting = [...names];
    const bootOneByOne = async (): Promise<void> => {
      try {
        for (let name = waiting.shift(); name !== undefined; name = waiting.shift()) {
          await (await this.#add(name, root)).boot();
        }
      } finally {
        waiting.length = 0;
      }
    };
    const ends = await Promise.allSettled(Array.from({ length: bootsAtOnce }, bootOneByOne));
    for (const end of ends) if (end.status === "rejected") throw end.reason;
  }

  async #add(name: string, root: string): Promise<DebianHost> {
    const lab = this.#lab;
    const place = await lab.add(name);
    const address = place.address.replace(/:.*/, "");
    const dir = join(this.#dir, name);
    const settings = join(dir, "files/etc");
    mkdirSync(join(settings, "ssh"), { recursive: true });
    writeFileSync(join(settings, "hostname"), `${name}\n`);
    writeFileSync(join(settings, "hosts"), `127.0.0.1 localhost\n127.0.1.1 ${name}\n`);
    writeFileSync(join(settings, "machine-id"), `${randomBytes(16).toString("hex")}\n`);
    await this.#ssh.addHost(name, address, join(settings, "ssh/ssh_host_ed25519_key"));
    const { launcher } = place;
    const host = new DebianHost({ name, address, launcher, lab, dir, root });
    this.#hosts.set(name, host);
    return host;
  }
}

/** Writes the boot script and the files that all hosts have on top of the base installation. */
function writeSettings(dir: string, publicKey: string): void {
  writeFileSync(join(dir, "boot.sh"), bootScript);
  cpSync(process.execPath, join(dir, "settings", sharedNode));
  const settings = join(dir, "settings/etc");
  const units = join(settings, "systemd/system");
  mkdirSync(join(units, "multi-user.target.wants"), { recursive: true });
  writeFileSync(join(units, "booted.service"), bootedUnit);
  symlinkSync("../booted.service", join(units, "multi-user.target.wants/booted.service"));
  for (const unit of unwantedUnits) symlinkSync("/dev/null", join(units, unit));
  mkdirSync(join(settings, "ssh/sshd_config.d"), { recursive: true });
  const keys = "AuthorizedKeysFile .ssh/authorized_keys /etc/ssh/authorized_keys\n";
  writeFileSync(join(settings, "ssh/sshd_config.d/keys.conf"), keys);
  writeFileSync(join(settings, "ssh/authorized_keys"), publicKey);
}

/** Removes the directories and cgroups that hosts of killed tests left behind. */
async function removeLeftHosts(): Promise<void> {
  for (const name of readdirSync(tmpdir())) {
    const [, owner] = /^swarmkit-hosts-(\d+)-/.exec(name) ?? [];
    if (owner === undefined || existsSync(`/proc/${owner}`)) continue;
    const dir = join(tmpdir(), name);
    for (const host of dirsIn(dir)) await removeGroups(host);
    rmSync(dir, { recursive: true, force: true, maxRetries: 5 });
  }
}
