// Reports the node's status to systemd, if systemd started this process. Uses `systemd-notify`, because Node.js does
// not support Unix datagram sockets.
import { execFile, execFileSync } from "node:child_process";
import { promisify } from "node:util";
import type { Millis } from "../../core/lib/time.ts";
import { type NodeCondition, ServiceReport } from "../../core/node/service-report.ts";
import { untilBeat } from "../base/beat.ts";
import type { CancelTimer, Clock } from "../base/clock.ts";
import type { Logger } from "../base/log.ts";

/** Interval between status checks, in milliseconds. */
const lookEveryMs: Millis = 1000;
/** Timeout for sending one notification, in milliseconds. */
const notifyTimeoutMs: Millis = 20_000;
/** Timeout for the final notification, which delays the exit. */
const finalStatusTimeoutMs: Millis = 2000;
/** `systemctl status` shows one line. */
const textCharactersMax = 400;

const program = "systemd-notify";
const run = promisify(execFile);

export interface ServiceManagerOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly environment: Record<string, string | undefined>;
}

export class ServiceManager {
  readonly #options: ServiceManagerOptions;
  readonly #socket: string | undefined;
  readonly #watchdogMs: Millis | undefined;
  #report: ServiceReport;
  #cancelLook: CancelTimer = () => undefined;
  #isSilent = false;
  #hasFailed = false;
  #wasStuck = false;

  /**
   * Removes systemd's variables from the environment, so that child processes cannot send notifications for the node.
   */
  constructor(options: ServiceManagerOptions) {
    const { environment } = options;
    const {
      NOTIFY_SOCKET: socket,
      WATCHDOG_PID: watched,
      WATCHDOG_USEC: microseconds,
    } = environment;
    for (const name of ["NOTIFY_SOCKET", "WATCHDOG_PID", "WATCHDOG_USEC"]) delete environment[name];
    const isWatched = watched === undefined || watched === String(process.pid);
    const watchdogMs = isWatched ? Number(microseconds) / 1000 : 0;
    this.#options = options;
    this.#socket = socket === "" ? undefined : socket;
    this.#watchdogMs = watchdogMs > 0 ? watchdogMs : undefined;
    this.#report = new ServiceReport(this.#watchdogMs);
  }

  /** Whether systemd started this process and expects notifications. */
  get isListening(): boolean {
    return this.#socket !== undefined;
  }

  /** Starts reporting the node's status. Does nothing if systemd expects no notifications. */
  follow(look: () => NodeCondition): void {
    if (this.#socket === undefined) return;
    const tell = async (): Promise<void> => {
      await this.#tell(look());
      if (this.#isSilent) return;
      const { clock } = this.#options;
      this.#cancelLook = clock.setTimer(
        clock.now() + untilBeat(clock, lookEveryMs),
        () => void tell(),
      );
    };
    void tell();
  }

  /**
   * Sends the final status, which systemd shows after the process exits. Synchronous, because the exit may follow
   * immediately.
   */
  end(text: string): void {
    if (this.#socket === undefined || this.#isSilent) return;
    this.#isSilent = true;
    this.#cancelLook();
    try {
      execFileSync(program, this.#words([`STATUS=${text}`]), {
        ...this.#spawning(finalStatusTimeoutMs),
        stdio: "ignore",
      });
    } catch {
      // The same information is in the log.
    }
  }

  async #tell(condition: NodeCondition): Promise<void> {
    const { clock, log } = this.#options;
    const { assignments, isStuck } = this.#report.step(clock.now(), condition);
    if (isStuck && !this.#wasStuck) {
      const remedy = "check the disk; systemd will restart swarmd if this persists";
      log.error(`the Raft log is not making progress: ${remedy}`);
    }
    this.#wasStuck = isStuck;
    if (assignments.length > 0) await this.#send(assignments);
  }

  async #send(assignments: readonly string[]): Promise<void> {
    const { log } = this.#options;
    try {
      await run(program, this.#words(assignments), this.#spawning(notifyTimeoutMs));
      this.#hasFailed = false;
    } catch (error) {
      // It is unknown which notifications arrived, so send everything again.
      this.#report = new ServiceReport(this.#watchdogMs);
      const { code, message: reason } = error as NodeJS.ErrnoException;
      if (code === "ENOENT") {
        this.#isSilent = true;
        const remedy = "install it, or remove Type=notify and WatchdogSec= from the unit";
        log.warn(`cannot notify systemd because ${program} is not installed: ${remedy}`);
      } else if (!this.#hasFailed) {
        this.#hasFailed = true;
        log.warn("failed to notify systemd", { reason });
      }
    }
  }

  /** Names this process as the sender, because systemd only accepts notifications from a unit's main process. */
  #words(assignments: readonly string[]): readonly string[] {
    // A newline would start another assignment.
    const lines = assignments.map((text) => text.replace(/\s+/g, " ").slice(0, textCharactersMax));
    return [`--pid=${process.pid}`, ...lines];
  }

  #spawning(timeout: Millis): { env: NodeJS.ProcessEnv; timeout: Millis; killSignal: "SIGKILL" } {
    const env = { ...this.#options.environment, NOTIFY_SOCKET: this.#socket };
    return { env, timeout, killSignal: "SIGKILL" };
  }
}
