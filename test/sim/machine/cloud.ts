// A provider of machines that is slow, fails and lies. A request can take effect long after its caller has gone.

import { createHash } from "node:crypto";
import { getCodec } from "../../../packages/proto/src/index.ts";
import { reportedLabels } from "../../../packages/spec/src/labels.ts";
import { blankMarker } from "../../../packages/spec/src/records/index.ts";
import { requestCertificate } from "../../../packages/swarmd/src/core/ca/certificates.ts";
import { type Outcome, succeed } from "../../../packages/swarmd/src/core/lib/outcome.ts";
import { reportCopies } from "../../../packages/swarmd/src/core/local-data/copy-reports.ts";
import type {
  GroupResult,
  ProviderJob,
} from "../../../packages/swarmd/src/core/node-groups/jobs.ts";
import type { WriteTransaction } from "../../../packages/swarmd/src/core/store/types.ts";
import type { GroupCheck } from "../check/group-check.ts";
import type { Random } from "../engine/random.ts";
import type { World } from "../engine/world.ts";
import type { Cluster } from "./cluster.ts";
import type { JobRun } from "./job-host.ts";

export const hashText = (text: string): string => createHash("sha256").update(text).digest("hex");

export class Cloud {
  readonly name = "cloud";
  readonly epoch = 0;
  readonly pausedUntilMs = 0;
  /** The node ID of each existing machine, by name. */
  readonly machines = new Map<string, string>();
  /** The probability of each kind of misbehavior. */
  troubleShare = 0;
  /** The share of new machines that get data which they report only when asked. */
  hiddenDataShare = 0;
  readonly #world: World;
  readonly #cluster: Cluster;
  readonly #check: GroupCheck;
  readonly #random: Random;
  readonly #deleted: string[] = [];
  /** Even numbers give all agents the same resources. */
  #lastNumber = 100;

  constructor(world: World, cluster: Cluster, check: GroupCheck, random: Random) {
    this.#world = world;
    this.#cluster = cluster;
    this.#check = check;
    this.#random = random;
  }

  handle(_kind: string, action: unknown): boolean {
    (action as () => void)();
    return true;
  }

  ask(job: ProviderJob, run: JobRun<GroupResult>): void {
    const isTroubled = (): boolean => this.#random.chance(this.troubleShare);
    const drawDelay = (): number => this.#random.between(50, isTroubled() ? 25_000 : 1500);
    const delayMs = drawDelay();
    const failure = isTroubled() ? { error: "the cloud is unavailable" } : undefined;
    if (job.kind === "list") {
      const stale = isTroubled() ? [...this.#deleted.slice(-2), "foreign-machine"] : [];
      const names = [...this.machines.keys(), ...stale].filter(() => !isTroubled());
      run.finish(delayMs, () => failure ?? { names });
      return;
    }
    this.#world.note(this.name, job.kind, job.name);
    if (job.kind === "create") this.#check.sawCreate(job.name);
    else this.#check.sawDelete(job.name, this.machines.get(job.name));
    const act = (): void =>
      job.kind === "create" ? this.#boot(job.name, job.token) : this.destroy(job.name);
    if (!isTroubled()) this.#world.post(isTroubled() ? drawDelay() : delayMs - 1, this, "act", act);
    run.finish(delayMs, () => failure ?? {});
  }

  /** The machine stops for good, but the provider still lists it. */
  crash(name: string): void {
    const { agents } = this.#cluster;
    const index = agents.findIndex((agent) => agent.name === this.machines.get(name));
    if (index >= 0) agents.splice(index, 1)[0]?.destroy();
  }

  destroy(name: string): void {
    this.crash(name);
    if (this.machines.delete(name)) this.#deleted.push(name);
  }

  report(tx: WriteTransaction, nodeId: string): Outcome<unknown> {
    const marker = { ...blankMarker, dataId: nodeId, generation: 1, state: "current" };
    const copies = this.#check.withData.has(nodeId) ? [{ name: `data-${nodeId}`, marker }] : [];
    const request = getCodec("ReportCopiesRequest").create({ hostname: nodeId, copies });
    return reportCopies(request, tx, nodeId);
  }

  #boot(name: string, token: string): void {
    this.#lastNumber += 2;
    const nodeId = `agent-${this.#lastNumber}`;
    this.machines.set(name, nodeId);
    if (this.#random.chance(this.troubleShare)) return;
    const csr = new TextEncoder().encode(name);
    const request = getCodec("IssueNodeCertificateRequest").create({ token, csr });
    this.#cluster.operator.requestWrite(`join ${name}`, (tx, { now }) => {
      const context = {
        caller: { nodeId: "" },
        ids: () => nodeId,
        isEqualSecret: Object.is,
        hash: hashText,
        wallNow: now,
      };
      return succeed(requestCertificate(request, tx, context as never));
    });
    this.#startOnceJoined(name, nodeId);
  }

  #startOnceJoined(name: string, nodeId: string): void {
    if (!this.machines.has(name)) return;
    if (!this.#check.nodes.has(nodeId)) {
      this.#world.post(500, this, "boot", () => this.#startOnceJoined(name, nodeId));
      return;
    }
    if (this.#random.chance(this.hiddenDataShare)) this.#check.withData.add(nodeId);
    this.#cluster.addAgent(nodeId);
    this.#cluster.agents.at(-1)?.setLabels({ [reportedLabels.version]: "1.0.0" });
  }
}
