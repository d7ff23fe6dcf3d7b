// Reports that Docker Engine's own firewall rules are gone. Only the engine can restore them.
import { stat } from "node:fs/promises";
import type { HostFault } from "@swarmkit/spec/fitness";
import type { NetworkProblem } from "@swarmkit/spec/overlay";
import { isEqual } from "../../../core/lib/equal.ts";
import type { Millis } from "../../../core/lib/time.ts";
import {
  type EngineRules,
  findLandmarks,
  judgeEngineRules,
} from "../../../core/network/engine-rules.ts";
import type { Clock } from "../../base/clock.ts";
import type { Logger } from "../../base/log.ts";
import { messageOf } from "../../base/message-of.ts";
import { pause } from "../../base/pause.ts";
import { type Revision, RevisionCache } from "../../base/revision-cache.ts";
import { SavedState } from "./dns/saved-state.ts";
import { readEngineRules } from "./kernel-tools.ts";
import type { ProblemReports } from "./problem-reports.ts";

/** The engine deletes and rewrites its rules when it starts, and after firewalld has reloaded. */
const settleMs: Millis = 4000;
/** The engine recreates this socket at each start, whereas systemd may keep the API socket. */
const metricsSocket = "/run/docker/metrics.sock";

const kind = "firewall-rules";
const problem: NetworkProblem = {
  why: "Docker's firewall rules were deleted, so containers have no outbound access and host-mode ports fail",
  remedy: "restart Docker on the host ('systemctl restart docker')",
  affectsPaths: false,
};

export interface EngineFirewallOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly signal: AbortSignal;
  readonly engine: { readonly socketPath: string };
  readonly problems: ProblemReports;
}

export class EngineFirewall {
  readonly #options: EngineFirewallOptions;
  readonly #expected = new SavedState<EngineRules>("engine-rules");
  readonly #landmarks = new RevisionCache<readonly string[]>();
  #revision: Revision;
  #isLost = false;
  #isChecking = false;

  constructor(options: EngineFirewallOptions) {
    this.#options = options;
  }

  get faults(): readonly HostFault[] {
    return this.#isLost ? [{ kind, detail: "" }] : [];
  }

  /** Runs no programs while the revision of the host's rules stays the same. */
  async check(revision: Revision): Promise<void> {
    const { clock, log, signal } = this.#options;
    this.#revision = revision;
    if (this.#isChecking) return;
    this.#isChecking = true;
    try {
      for (
        let last: EngineRules | undefined;
        !signal.aborted;
        await pause(clock, settleMs, signal)
      ) {
        const found = await this.#read();
        const before = this.#expected.read();
        const { expected, isLost } = judgeEngineRules(before, found);
        if (signal.aborted || (isLost === this.#isLost && isEqual(before, expected))) return;
        if (isEqual(found, last)) {
          this.#report(isLost);
          return this.#expected.write(expected);
        }
        last = found;
      }
    } catch (error) {
      log.debug("cannot check Docker's firewall rules", { reason: messageOf(error) });
    } finally {
      this.#isChecking = false;
    }
  }

  forget(): void {
    this.#expected.remove();
  }

  async #read(): Promise<EngineRules> {
    const landmarks = await this.#landmarks.get(this.#revision, async () =>
      findLandmarks(await readEngineRules()),
    );
    const sockets = [this.#options.engine.socketPath, metricsSocket];
    const files = await Promise.all(sockets.map((path) => stat(path).catch(() => undefined)));
    return { instance: files.map((file) => file?.mtimeMs).join(), landmarks };
  }

  #report(isLost: boolean): void {
    const { log, problems } = this.#options;
    if (isLost && !this.#isLost) log.warn(`${problem.why}: ${problem.remedy}`);
    this.#isLost = isLost;
    if (isLost) problems.set(kind, problem);
    else problems.clear(kind);
  }
}
