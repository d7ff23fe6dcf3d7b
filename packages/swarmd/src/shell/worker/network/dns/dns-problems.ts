// Reports this node's DNS problems to the log and to `swarmctl network doctor`.
import { dirname } from "node:path";
import type { Logger } from "../../../base/log.ts";
import { messageOf } from "../../../base/message-of.ts";
import type { NetworkedEngine } from "../networked-engine.ts";
import type { ProblemReports } from "../problem-reports.ts";
import { HiddenSandboxError } from "./redirected-container.ts";
import { inspectSandbox } from "./sandbox.ts";

export class DnsProblems {
  readonly #reports: ProblemReports;
  readonly #log: Logger;
  readonly #engine: Pick<NetworkedEngine, "listSandboxes">;
  #areSandboxesHidden = false;
  #hasGuardFailed = false;

  constructor(
    reports: ProblemReports,
    log: Logger,
    engine: Pick<NetworkedEngine, "listSandboxes">,
  ) {
    this.#engine = engine;
    this.#reports = reports;
    this.#log = log;
  }

  get areSandboxesHidden(): boolean {
    return this.#areSandboxesHidden;
  }

  /** Checks access to one running container's namespace. A swarmd that runs in a container finds at least its own. */
  async probe(): Promise<void> {
    for await (const sandbox of this.#engine.listSandboxes()) {
      if (inspectSandbox(sandbox) !== "visible") await this.#suspect(sandbox);
      return;
    }
  }

  /** Records the outcome of setting up a container. */
  noteRedirect(error: unknown): void {
    if (error instanceof HiddenSandboxError) this.#suspect(error.sandbox).catch(() => undefined);
    else if (error === undefined) this.#reports.clear("dns.redirect");
    else {
      const why = `cannot set up DNS in a container: ${messageOf(error)}`;
      this.#report("dns.redirect", why, "fix this error on the host, then replace the task");
    }
  }

  /** Records the outcome of the periodic rewrite of the containers' rules. */
  noteRepair(error: unknown): void {
    if (error === undefined) this.#reports.clear("dns.repair");
    else {
      const why = `cannot repair the DNS rules in a container: ${messageOf(error)}`;
      this.#report("dns.repair", why, "fix this error on the host; swarmd keeps retrying");
    }
  }

  /** Reports only repeated failures, because one is expected when a network is removed concurrently. */
  noteGuard(error: unknown): void {
    if (error === undefined) this.#reports.clear("dns.restart");
    else if (this.#hasGuardFailed) {
      const why = `DNS lookups will fail while swarmd restarts: ${messageOf(error)}`;
      this.#report("dns.restart", why, "check that the nft_socket kernel module is available");
    }
    this.#hasGuardFailed = error !== undefined;
  }

  /** Confirms that a namespace is hidden. Its container may simply have stopped, or never started. */
  async #suspect(sandbox: string): Promise<void> {
    for await (const running of this.#engine.listSandboxes()) {
      if (running === sandbox && inspectSandbox(sandbox) !== "visible") this.#noteHidden(sandbox);
    }
  }

  #noteHidden(sandbox: string): void {
    this.#areSandboxesHidden = true;
    const directory = dirname(sandbox);
    this.#report(
      "dns.namespaces",
      `swarmd cannot enter the containers' network namespaces in ${directory}, so the engine's resolver answers first: ` +
        "standalone containers and tasks with 'ndots' cannot resolve services, and all DNS lookups fail while swarmd is stopped",
      `if swarmd runs in a container, add '-v ${directory}:${directory}:rslave'; then replace the node's tasks`,
    );
  }

  #report(key: string, why: string, remedy: string): void {
    if (this.#reports.all.get(key)?.why !== why) this.#log.warn(why, { remedy });
    this.#reports.set(key, { why, remedy, affectsPaths: false });
  }
}
