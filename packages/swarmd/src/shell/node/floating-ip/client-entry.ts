// Attracts clients to this node while it can serve them: with the floating IP, and with an endpoint for load balancers.
import { readFile } from "node:fs/promises";
import { getCodec } from "@swarmkit/proto";
import type { FloatingIpPlan, SessionMessage } from "@swarmkit/proto/types";
import { isHostAddress } from "@swarmkit/spec/floating-ip";
import { dataPathAddressOf } from "@swarmkit/spec/overlay";
import {
  judgeServing,
  type Serving,
  type ServingFacts,
} from "../../../core/floating-ip/election.ts";
import { isEqual } from "../../../core/lib/equal.ts";
import { atomicWrite } from "../../base/atomic-file.ts";
import { type Clock, systemClock } from "../../base/clock.ts";
import { messageOf } from "../../base/message-of.ts";
import type { HttpListener, Page } from "../../base/net/http-listener.ts";
import { pause } from "../../base/pause.ts";
import type { ProbePace } from "../../worker/agent/probe-pace.ts";
import type { Candidate, CandidateOptions } from "./candidate.ts";

export interface ClientEntryOptions extends Omit<CandidateOptions, "judge" | "orders"> {
  /** Keeps the orders for a start without a quorum. */
  readonly file: string;
  readonly clock?: Clock;
  readonly pace: ProbePace;
  /** Undefined while swarmd is starting. */
  readonly facts: () => Omit<ServingFacts, "hasGateway" | "isDrained"> | undefined;
}

/** The time for a load balancer to count several failed checks. */
const balancerMs = 10_000;
const noPlan: FloatingIpPlan = {
  address: "",
  peers: [],
  holderPeers: [],
  hasGateway: false,
  overruled: [],
};

type Orders = ReturnType<CandidateOptions["orders"]> & { readonly isDrained: boolean };

export const noOrders: Orders = {
  plan: noPlan,
  isDrained: false,
  isManager: false,
  ownAddress: "",
};

/** Returns undefined without a usable file. The orders of another swarm do not apply. */
export async function readOrders(file: string, swarmId: string): Promise<Orders | undefined> {
  const saved = await readFile(file, "utf8")
    .then(JSON.parse)
    .catch(() => undefined);
  if (saved === undefined) return undefined;
  if (saved?.swarmId !== swarmId) return noOrders;
  return { ...saved.orders, plan: { ...noPlan, ...saved.orders.plan } };
}

export class ClientEntry {
  readonly #options: ClientEntryOptions;
  #orders = noOrders;
  #candidate: Candidate | undefined;
  #listener: HttpListener | undefined;
  #saving = Promise.resolve();
  #isSaved = false;
  #readyAt = -Infinity;
  readonly #stopping = new AbortController();

  constructor(options: ClientEntryOptions) {
    this.#options = options;
  }

  get report(): string | undefined {
    return this.#candidate?.report;
  }

  async open(): Promise<void> {
    const { clock = systemClock, file, flags, swarmId } = this.#options;
    const saved = await readOrders(file, swarmId);
    this.#orders = saved ?? this.#orders;
    this.#isSaved = saved !== undefined;
    if (this.#isSaved) await this.#wake();
    if (flags.listenHealth === undefined) return;
    const { HttpListener, HttpRefusal } = await import("../../base/net/http-listener.ts");
    const ready = (): Page => {
      const reason = this.#judge()?.reason ?? "swarmd is starting";
      if (reason !== "") throw new HttpRefusal(503, reason);
      this.#readyAt = clock.now();
      return { contentType: "text/plain", text: "ready\n" };
    };
    const pages = { "/ready": ready };
    this.#listener = await HttpListener.open({
      flag: "--listen-health",
      address: flags.listenHealth,
      pages,
    });
  }

  /** The last plan stays in effect under a leader that sends none. */
  observe({ $unknown = [], node }: SessionMessage): void {
    if (node === undefined || this.#stopping.signal.aborted) return;
    const before = this.#orders;
    const [plan = before.plan] = $unknown.flatMap(
      (field) => getCodec("SessionFloatingIp").decode(field).plan ?? [],
    );
    if (plan.address !== "" && ![plan.address, ...plan.peers].every(isHostAddress)) return;
    const isDrained = node.spec.availability === "DRAIN";
    const isManager = node.role === "MANAGER";
    const orders = { plan, isDrained, isManager, ownAddress: dataPathAddressOf(node) };
    if (isEqual(orders, before)) return;
    this.#orders = orders;
    this.#save();
    if (plan.address) void this.#wake();
  }

  async handOver(): Promise<void> {
    await this.#candidate?.handOver();
    const { clock = systemClock } = this.#options;
    const leftMs = this.#readyAt + balancerMs - clock.now();
    if (leftMs > 0 && this.#judge()?.reason) await pause(clock, leftMs, this.#stopping.signal);
  }

  /** Unless it is released, the address stays for the next swarmd. */
  async stop(options: { readonly releases: boolean }): Promise<void> {
    this.#stopping.abort();
    this.#listener?.close();
    await this.#candidate?.stop(options).catch((error) => this.#warn("release", error));
    await this.#saving;
  }

  async #wake(): Promise<void> {
    const { Candidate } = await import("./candidate.ts");
    if (this.#stopping.signal.aborted) return;
    const isFirst = this.#candidate === undefined;
    this.#candidate ??= new Candidate({
      ...this.#options,
      orders: () => this.#orders,
      judge: () => this.#judge(),
    });
    this.#candidate.wake();
    if (isFirst) this.#options.changed();
  }

  #judge(): Serving | undefined {
    // A disk fault moves the floating IP and fails the check of a load balancer, so it must be noticed soon.
    this.#options.pace.wake();
    const facts = this.#options.facts();
    const { isDrained, plan } = this.#orders;
    return facts && judgeServing({ ...facts, isDrained, hasGateway: plan.hasGateway });
  }

  /** Omits what is known about the holders, which may have changed by the next start. A node becomes a peer only after it has reported. */
  #save(): void {
    if (!this.report && !this.#listener && !this.#isSaved) return;
    const { file, swarmId } = this.#options;
    const orders = {
      ...this.#orders,
      plan: { ...this.#orders.plan, holderPeers: [], overruled: [] },
    };
    this.#isSaved = true;
    this.#saving = this.#saving
      .then(() => atomicWrite(file, JSON.stringify({ swarmId, orders }), 0o600))
      .catch((error) => this.#warn("save", error));
  }

  #warn(action: string, error: unknown): void {
    this.#options.log.warn(`cannot ${action} the floating IP`, { reason: messageOf(error) });
  }
}
