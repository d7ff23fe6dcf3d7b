// DNS for the containers on this node's overlay networks. See docs/inside/decisions/0006-dns.md for the design.
import type { Task } from "@swarmkit/proto/types";
import type { Millis } from "../../../../core/lib/time.ts";
import { bare } from "../../../../core/network/addresses.ts";
import { type DnsProfile, dnsProfileOf } from "../../../../core/network/dns-upstream.ts";
import type { EndpointMap } from "../../../../core/network/endpoint-map.ts";
import { Names } from "../../../../core/network/names.ts";
import type { CancelTimer, Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { waitAtMost } from "../../../base/pause.ts";
import { NameServers, type ServedNetwork } from "../name-servers.ts";
import type { NetworkedEngine } from "../networked-engine.ts";
import type { ProblemReports } from "../problem-reports.ts";
import { ContainerRedirects } from "./container-redirects.ts";
import { DnsProblems } from "./dns-problems.ts";
import { EngineResolvers } from "./engine-resolvers.ts";
import type { ContainerEndpoint, Joining } from "./redirected-container.ts";
import { Responder } from "./responder.ts";
import { RestartGuard } from "./restart-guard.ts";
import { dismissStandIn } from "./stand-in.ts";

/** Changes are saved in batches. */
const saveDelayMs: Millis = 250;
/** Saving is slow with thousands of tasks, so the next save is delayed by this multiple of the last one's duration. */
const savePauseFactor = 10;
/** How long an exiting swarmd waits for upstream servers. */
const finishTimeoutMs: Millis = 300;

export interface SwarmDnsOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly map: EndpointMap;
  readonly engine: Pick<NetworkedEngine, "listSandboxes">;
  readonly problems: ProblemReports;
}

export class SwarmDns {
  readonly servers: NameServers;
  readonly #options: SwarmDnsOptions;
  readonly #containers: ContainerRedirects;
  readonly #responder: Responder;
  readonly #guard = new RestartGuard();
  readonly #problems: DnsProblems;
  /** By task id. */
  readonly #profiles = new Map<string, DnsProfile>();
  /** The state saved by the previous swarmd process. It answers queries until the endpoint map is complete. */
  #restored:
    | { readonly names: Names; readonly profiles: ReadonlyMap<string, DnsProfile> }
    | undefined;
  #resuming: Promise<unknown> = Promise.resolve();
  /** The servers that are starting, by network ID. */
  readonly #starting = new Map<string, Promise<void>>();
  /** Undefined until the node's own map is complete. */
  #nodeId: string | undefined;
  #isResumed = false;
  #isClosed = false;
  #saving: Promise<void> = Promise.resolve();
  #cancelSave: CancelTimer | undefined;
  #saveDelayMs: Millis = saveDelayMs;

  constructor(options: SwarmDnsOptions) {
    this.#options = options;
    const { clock, log, map, problems } = options;
    const names = new Names(map);
    const engines = new EngineResolvers(clock);
    this.#problems = new DnsProblems(problems, log, options.engine);
    this.#containers = new ContainerRedirects({
      clock,
      changed: () => this.#saveSoon(),
      completed: (error) => this.#problems.noteRedirect(error),
    });
    this.#responder = new Responder({
      names: () => this.#restored?.names ?? names,
      containers: this.#containers,
      engines,
      profileOf: (id) => this.#profiles.get(id) ?? this.#restored?.profiles.get(id),
    });
    this.servers = new NameServers({
      clock,
      respond: (query, client) => this.#responder.respond(query, client),
      heard: (response, from) => {
        const container = this.#containers.find(from.address);
        if (container !== undefined) engines.hear(response, from, container);
      },
    });
  }

  get isResumed(): boolean {
    return this.#isResumed;
  }

  get questions(): number {
    return this.#responder.questions;
  }

  /** False where swarmd cannot enter containers' namespaces: tasks must then be created with swarmd as their DNS server. */
  get canRedirect(): boolean {
    return !this.#problems.areSandboxesHidden;
  }

  /** Determines `canRedirect`. If the engine does not respond, the first container determines it instead. */
  async probe(): Promise<void> {
    await this.#problems.probe().catch(() => undefined);
  }

  /** Starts serving from the saved state, without waiting for a manager or the engine. */
  async resume(): Promise<void> {
    this.#isResumed = true;
    this.#containers.restore();
    const state = this.#guard.restore();
    if (state !== undefined) {
      this.#restored = { names: new Names(state.map), profiles: state.profiles };
      // If this fails, either the network is gone or the regular setup reports the error.
      this.#resuming = Promise.allSettled(state.networks.map((network) => this.#serve(network)));
      await this.#resuming;
    }
    dismissStandIn();
    void this.#containers.refreshAll();
  }

  /** Called when the endpoint map has changed and is complete. */
  changed(nodeId: string, networks: () => readonly ServedNetwork[]): void {
    if (this.#nodeId === undefined && this.#isResumed) {
      // Earlier releases saved no state. Start serving now, so that held queries do not also wait for the first kernel
      // update.
      const serveAll = (): Promise<unknown> =>
        Promise.allSettled(networks().map((network) => this.#serve(network)));
      this.#resuming = this.#resuming.then(serveAll);
    }
    this.#nodeId = nodeId;
    this.#restored = undefined;
    this.#saveSoon();
  }

  /** Starts serving DNS on a network. Idempotent. */
  async serve(network: ServedNetwork): Promise<void> {
    const starting = this.#resuming.then(() => this.#serve(network));
    this.#starting.set(network.id, starting);
    await starting.finally(() => this.#starting.delete(network.id));
  }

  /** Stops the servers of all other networks, because an open socket would keep their namespaces alive. */
  async keepOnly(networkIds: ReadonlySet<string>): Promise<void> {
    // A server that is still starting would be missed.
    await this.#resuming;
    for (const { id } of this.servers.networks.filter(({ id }) => !networkIds.has(id))) {
      this.servers.stop(id);
      this.#guard.forget(id);
      this.#saveSoon();
    }
  }

  /** Restores rules that were removed. */
  async check(): Promise<void> {
    await this.#guardInTurn(async () => {
      for (const network of this.servers.networks) await this.#guard.serve(network);
      await this.#save();
    });
  }

  /** Call this periodically. `isConfined` tells whether the container with an address is unable to change its rules. */
  async checkContainers(isConfined: (address: string) => boolean): Promise<void> {
    this.#problems.noteRepair(await this.#containers.check(isConfined));
  }

  /** Call this before the task's container starts. */
  taskAdded(task: Task): void {
    if (task.networks.length > 0) this.#profiles.set(task.id, dnsProfileOf(task));
  }

  taskGone(taskId: string): void {
    this.#profiles.delete(taskId);
  }

  async join(sandbox: string, endpoint: ContainerEndpoint, joining: Joining): Promise<void> {
    if (this.canRedirect) await this.#containers.join(sandbox, endpoint, joining);
    // The container's process must not run before the server listens. The caller of `serve` reports a failure.
    await this.#starting.get(endpoint.networkId)?.catch(() => undefined);
  }

  /** Also covers endpoints that joined under the previous swarmd process. */
  addressOf(endpointId: string): string | undefined {
    const endpoints = this.#containers.all.flatMap((container) => container.endpoints);
    return endpoints.find((endpoint) => endpoint.endpointId === endpointId)?.address;
  }

  /** Returns the path of the network namespace of the container with this address. */
  sandboxOf(address: string): string | undefined {
    return this.#containers.find(address)?.sandbox;
  }

  async leave(endpointId: string): Promise<void> {
    await this.#containers.leave(endpointId);
  }

  /**
   * Hands new queries over to the kernel and finishes pending ones. `isUsed` means that containers remain on the
   * networks.
   */
  async close({ isUsed }: { readonly isUsed: boolean }): Promise<void> {
    await this.#resuming;
    const last = this.#guardInTurn(async () => {
      await this.#save();
      await Promise.all(this.servers.networks.map((network) => this.#guard.handOver(network)));
    });
    this.#isClosed = true;
    this.#cancelSave?.();
    await last;
    await waitAtMost(this.#options.clock, finishTimeoutMs, this.#responder.finish());
    // Datagrams are sent in the next turn of the event loop.
    await new Promise(setImmediate);
    await this.keepOnly(new Set());
    this.#containers.close();
    if (isUsed || this.#nodeId === undefined) return;
    this.#containers.clear();
    this.#guard.clear();
  }

  async #serve(network: ServedNetwork): Promise<void> {
    if (this.#isClosed || !(await this.servers.serve(network))) return;
    this.#containers.moveServer(network.id, bare(network.address));
    await this.#guard.serve(network).catch((error) => this.#problems.noteGuard(error));
    this.#saveSoon();
  }

  #saveSoon(): void {
    if (this.#cancelSave !== undefined || this.#isClosed) return;
    const { clock } = this.#options;
    this.#cancelSave = clock.setTimer(clock.now() + this.#saveDelayMs, () => {
      void this.#guardInTurn(async () => {
        const startedAt = clock.now();
        this.#cancelSave = undefined;
        await this.#save();
        this.#saveDelayMs = Math.max(saveDelayMs, (clock.now() - startedAt) * savePauseFactor);
      });
    });
  }

  async #save(): Promise<void> {
    const nodeId = this.#nodeId;
    if (nodeId === undefined) return;
    const { map } = this.#options;
    const state = { map, nodeId, networks: this.servers.networks, profiles: this.#profiles };
    await this.#guard.update(state, this.#containers.all);
  }

  /** DNS works without the guard for as long as swarmd runs, so a failure is only reported. */
  #guardInTurn(work: () => Promise<void>): Promise<void> {
    if (this.#isClosed) return this.#saving;
    this.#saving = this.#saving.then(work).then(
      () => this.#problems.noteGuard(undefined),
      (error: unknown) => this.#problems.noteGuard(error),
    );
    return this.#saving;
  }
}
