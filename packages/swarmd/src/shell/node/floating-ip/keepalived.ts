// swarmd's own keepalived process. It outlives swarmd, and shares no file with another keepalived on the host.
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { floatingIpLabel } from "@swarmkit/spec/floating-ip";
import type { Verdict } from "../../../core/floating-ip/arbiter.ts";
import {
  allowPeers,
  toKeepalivedConfig,
  type VrrpInstance,
} from "../../../core/floating-ip/keepalived-config.ts";
import { systemClock } from "../../base/clock.ts";
import { pause } from "../../base/pause.ts";
import { signalGroup } from "../../base/signal-group.ts";
import {
  findProcess,
  type HostProcess,
  isAlive,
  parseStat,
  readProcessFile,
  signalIfThere,
} from "../../worker/executor/host-process.ts";
import {
  changeFirewall,
  changeLinks,
  readFirewallChain,
} from "../../worker/network/kernel-tools.ts";
import { findExecutable } from "../../worker/process/find-executable.ts";

const stopMsMax = 3000;
const pollMs = 50;
const firewallCheckMs = 5000;
/** A swarmd that keeps exiting sooner, like a manager with a read-only disk, maintains no routes and counts as stopped. */
const uptimeMsMin = 10_000;
const searchPath = `${process.env["PATH"]}:/usr/sbin`;

export function isKeepalivedInstalled(): boolean {
  return findExecutable("keepalived", { searchPath, directory: "/" }) !== undefined;
}

/** Whether keepalived is 2.2.3 or later. It prints its version to standard error. */
function hasDownTimer(): boolean {
  const { stderr } = spawnSync("keepalived", ["--version"], { env: { PATH: searchPath } });
  const [version = ""] = /(?<=v)[\d.]+/.exec(String(stderr)) ?? [];
  return version.localeCompare("2.2.3", "en", { numeric: true }) >= 0;
}

export class Keepalived {
  readonly #directory: string;
  #started: { readonly instance: VrrpInstance; readonly daemon: HostProcess } | undefined;
  #firewallDueAt = 0;
  #hasDownTimer: boolean | undefined;

  /** Adopts the process of an earlier swarmd. The directory is in memory, so a hung disk cannot block its use. */
  constructor(directory: string) {
    this.#directory = directory;
    const text = this.#read("started.json");
    this.#started = text === undefined ? undefined : JSON.parse(text);
  }

  get instance(): VrrpInstance | undefined {
    return this.#started?.instance;
  }

  get abstains(): boolean {
    return this.#read("abstains") === "1\n";
  }

  /** Why keepalived must be replaced. A stopped one keeps the address while its peers elect another holder. */
  get failure(): string | undefined {
    const daemon = this.#started?.daemon;
    if (daemon === undefined) return undefined;
    if (!isAlive(daemon)) return "keepalived has exited; the host's system log has its messages";
    const pids = [daemon.pid, Number(this.#read("vrrp.pid") ?? daemon.pid)];
    const isStopped = pids.some((pid) => parseStat(readProcessFile(pid, "stat"))?.state === "T");
    return isStopped ? "keepalived was stopped by a signal, and is being replaced" : undefined;
  }

  /** Starts keepalived, or reloads it if its configuration has changed. A reload keeps the address. */
  async run(instance: VrrpInstance): Promise<void> {
    if (instance.address !== this.instance?.address) await this.stop();
    mkdirSync(this.#directory, { recursive: true, mode: 0o700 });
    this.#hasDownTimer ??= hasDownTimer();
    const config = toKeepalivedConfig(instance, this.#directory, this.#hasDownTimer);
    const isChanged = config !== this.#read("keepalived.conf");
    if (isChanged || systemClock.now() >= this.#firewallDueAt) await this.#allow(instance.peers);
    this.#write("keepalived.conf", config);
    if (isChanged && this.#started) signalIfThere(this.#started.daemon.pid, "SIGHUP");
    this.#started = { instance, daemon: this.#started?.daemon ?? (await this.#spawn()) };
    this.#write("started.json", JSON.stringify(this.#started));
  }

  /** keepalived watches both files, and reacts at once. */
  compete({ abstains, priority }: Pick<Verdict, "abstains" | "priority">): void {
    this.#write("priority", `${priority}\n`);
    this.#write("abstains", `${Number(abstains)}\n`);
  }

  /** Tells keepalived that swarmd is alive. */
  beat(uptimeMs: number): void {
    writeFileSync(this.#path("informed"), "");
    if (uptimeMs >= uptimeMsMin) writeFileSync(this.#path("alive"), "");
  }

  /** Whether this node has won an election, or heard a second holder, since the last call. */
  takeEvent(name: "elected" | "contested"): boolean {
    const hasHappened = existsSync(this.#path(name));
    if (hasHappened) rmSync(this.#path(name));
    return hasHappened;
  }

  /** On SIGTERM, a holder tells its peers to take over at once. */
  async stop(): Promise<void> {
    if (!existsSync(this.#directory)) return;
    const daemon = this.#started?.daemon;
    if (daemon && isAlive(daemon)) {
      signalIfThere(daemon.pid, "SIGTERM");
      const timeout = AbortSignal.timeout(stopMsMax);
      while (isAlive(daemon) && !timeout.aborted) await pause(systemClock, pollMs, timeout);
      signalGroup(daemon.pid, "SIGKILL");
    }
    // A keepalived that was killed leaves the address behind.
    await changeLinks([`address flush label ${floatingIpLabel}`], { isForced: true });
    await this.#allow([]);
    rmSync(this.#directory, { recursive: true, force: true });
    this.#started = undefined;
  }

  async #spawn(): Promise<HostProcess> {
    // keepalived tolerates no miss in its first check.
    this.beat(uptimeMsMin);
    this.compete({ abstains: false, priority: 0 });
    const words = [
      "--dont-fork",
      "--vrrp",
      `--use-file=${this.#path("keepalived.conf")}`,
      `--pid=${this.#path("keepalived.pid")}`,
      `--vrrp_pid=${this.#path("vrrp.pid")}`,
    ];
    const env = { PATH: searchPath };
    const child = spawn("keepalived", words, { cwd: "/", detached: true, env, stdio: "ignore" });
    child.unref();
    await once(child, "spawn");
    const daemon = findProcess(child.pid ?? 0);
    if (daemon === undefined) throw new Error("keepalived exited at once");
    return daemon;
  }

  /** Behind a firewall such as ufw, every candidate would hold the address. */
  async #allow(peers: readonly string[]): Promise<void> {
    this.#firewallDueAt = systemClock.now() + firewallCheckMs;
    await changeFirewall(allowPeers(await readFirewallChain("INPUT"), peers));
  }

  #path(name: string): string {
    return join(this.#directory, name);
  }

  #read(name: string): string | undefined {
    return existsSync(this.#path(name)) ? readFileSync(this.#path(name), "utf8") : undefined;
  }

  #write(name: string, text: string): void {
    if (this.#read(name) === text) return;
    writeFileSync(this.#path("new"), text);
    renameSync(this.#path("new"), this.#path(name));
  }
}
