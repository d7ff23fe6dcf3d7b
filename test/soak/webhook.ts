// Receives the swarm's notifications on the machine outside the swarm.
import { spawn } from "node:child_process";
import { join } from "node:path";
import { setTimeout } from "node:timers/promises";
import { readIfThere } from "../../scripts/lib/base/read-if-there.ts";
import { untilConverged, untilNone } from "./convergence.ts";
import {
  type Delivery,
  findHeartbeatErrors,
  findOpen,
  findOutOfOrder,
  findUnreported,
  findUnresolved,
  listNotices,
  type Notice,
} from "./deliveries.ts";
import type { Host } from "./host.ts";
import type { Lab } from "./lab.ts";

const port = 9100;
const delaySeconds = 5;
/** Covers an election, the new leader's grace period for nodes, and the delay. */
const reportTimeoutMs = 90_000;
/** A service's problem stays open for ten minutes after its crashes. */
const healthyTimeoutMs = 720_000;

export class Webhook {
  readonly #lab: Lab;
  readonly #address: string;
  readonly #file: string;
  #receiverCount = 0;

  constructor(lab: Lab, address: string) {
    this.#lab = lab;
    this.#address = address;
    this.#file = join(lab.output, "notifications.log");
  }

  async start(cleanUp: (step: () => unknown) => void): Promise<void> {
    const [first = "", ...rest] = await this.#lab.machines.launcherOutside();
    const program = [join(import.meta.dirname, "webhook-program.ts"), String(port), this.#file];
    const child = spawn(first, [...rest, process.execPath, ...program], {
      stdio: ["pipe", "ignore", "inherit"],
    });
    cleanUp(() => child.kill());
    await this.#add("permanent");
    await this.#add("heartbeat", "--format heartbeat --interval 10s");
  }

  /** Requires that a host's fault is reported while `inject` waits for that, and is closed afterward. */
  expectProblem(
    { name }: Host,
    resolution: "recovered" | "removed",
    inject: (untilReported: () => Promise<void>) => Promise<void>,
  ): Promise<void> {
    return this.#withNewReceiver(async (read) => {
      await inject(() => untilNone(async () => findUnreported(read(), name), reportTimeoutMs));
      await untilConverged(this.#lab);
      await untilNone(async () => findUnresolved(read(), name, resolution));
    });
  }

  expectHeartbeatGap(startMs: number, endMs: number): Promise<void> {
    return untilNone(async () => findHeartbeatErrors(this.#read("heartbeat"), startMs, endMs));
  }

  /** Waits until the swarm has no problem of any kind. */
  untilHealthy(): Promise<void> {
    return this.#withNewReceiver(async (read) => {
      // No message says that there is no problem.
      await setTimeout(3 * delaySeconds * 1000);
      await untilNone(async () => findOpen(read()), healthyTimeoutMs);
    });
  }

  checkOrder(receiver = "permanent"): void {
    const errors = findOutOfOrder(listNotices(this.#read(receiver)));
    if (errors.length > 0) throw new Error(errors.join("\n"));
  }

  /** To the permanent receiver, repeated faults are one flapping problem, which stays open for up to an hour. */
  async #withNewReceiver(action: (read: () => readonly Notice[]) => Promise<void>): Promise<void> {
    this.#receiverCount += 1;
    const name = `temporary-${this.#receiverCount}`;
    await this.#add(name);
    try {
      await action(() => listNotices(this.#read(name)));
    } catch (error) {
      await this.#lab.tryCtl(`notify rm ${name}`);
      throw error;
    }
    await this.#lab.ctl(`notify rm ${name}`);
    this.checkOrder(name);
  }

  async #add(name: string, flags = `--delay ${delaySeconds}s`): Promise<void> {
    this.#lab.workstation.write({ "url.txt": `http://${this.#address}:${port}/${name}` });
    await this.#lab.ctl(`notify add --url-file url.txt ${flags} ${name}`);
  }

  #read(name: string): readonly Delivery[] {
    const lines = readIfThere(this.#file).split("\n").slice(0, -1);
    return lines
      .map((line): Delivery => JSON.parse(line))
      .filter(({ receiver }) => receiver === name);
  }
}
