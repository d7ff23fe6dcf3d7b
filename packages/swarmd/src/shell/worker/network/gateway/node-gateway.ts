// Keeps the local proxy's configuration in step with the routes, certificates and healthy tasks. It does nothing on a
// node without a gateway task.

import { createHash } from "node:crypto";
import { get } from "node:http";
import type { GatewayMessage, GatewayRoute, Task } from "@swarmkit/proto/types";
import { isTerminal } from "@swarmkit/spec";
import {
  gatewayName,
  gatewayPortsOf,
  isGatewayTask,
  readSiteSettings,
  routeKey,
} from "@swarmkit/spec/gateway";
import { type Backend, weighBackends } from "../../../../core/gateway/backends.ts";
import type { KeyPair } from "../../../../core/gateway/certificate-store.ts";
import { toClientScript } from "../../../../core/gateway/client-rules.ts";
import { disconnectScript } from "../../../../core/gateway/disconnect-rules.ts";
import {
  formatProxyConfig,
  revisionHeader,
  revisionHost,
  toProxyConfig,
} from "../../../../core/gateway/proxy-config.ts";
import { isOlderProxy, withFailover } from "../../../../core/gateway/proxy-failover.ts";
import { isEqual } from "../../../../core/lib/equal.ts";
import type { Millis } from "../../../../core/lib/time.ts";
import { bare } from "../../../../core/network/addresses.ts";
import { chooseResponders } from "../../../../core/network/challenge-responders.ts";
import type { EndpointMap } from "../../../../core/network/endpoint-map.ts";
import type { NetworkPlan } from "../../../../core/network/network-plan.ts";
import { findTargets } from "../../../../core/network/task-targets.ts";
import type { CancelTimer, Clock } from "../../../base/clock.ts";
import type { Logger } from "../../../base/log.ts";
import { pause } from "../../../base/pause.ts";
import { exportKey } from "../../../tls/export-key.ts";
import { createPrivateKey, createSelfSigned } from "../../../tls/x509.ts";
import { type EndpointSource, ExecutorError } from "../../executor/port.ts";
import { inspectSandbox } from "../dns/sandbox.ts";
import { runInside } from "../kernel-tools.ts";
import type { NetworkNamespace } from "../network-namespace.ts";
import { startResponder } from "./challenge-responder.ts";
import { GatewaySubscription } from "./gateway-subscription.ts";
import { replaceConfigFile } from "./proxy-files.ts";

const timeoutMs = 1000;

const pollMs: Millis = 25;
const retryMs: Millis = 1000;
/** How long a drain waits for the proxy to load a configuration. */
const reloadMsMax: Millis = 5000;
const startMsMax: Millis = 60_000;

type GatewayNetwork = Pick<NetworkNamespace, "closed" | "plan">;

/** What the gateway runs inside its network's namespace. */
interface Presence {
  /** The node's address in the network. */
  readonly address: string;
  /** Aborted by `leave`, and when the namespace is removed. */
  readonly signal: AbortSignal;
  readonly leave: () => void;
}

interface LocalProxy {
  readonly task: Task;
  /** The revision in the task's file. */
  revision?: string | undefined;
  hasRules?: boolean;
  /** The last script that disconnected lost tasks, and the namespace in which it ran. */
  disconnected?: { readonly sandbox: string; readonly script: string };
}

export interface NodeGatewayOptions {
  readonly clock: Clock;
  readonly log: Logger;
  readonly map: EndpointMap;
  /** Returns a network once the kernel has it. */
  readonly findNetwork: (networkId: string) => GatewayNetwork | undefined;
  /** Returns the path of the network namespace of the local container with this address. */
  readonly sandboxOf: (address: string) => string | undefined;
  readonly reportDrained: (taskIds: readonly string[]) => void;
}

export class NodeGateway {
  readonly #options: NodeGatewayOptions;
  readonly #subscription: GatewaySubscription;
  /** The local gateway tasks that have not stopped. */
  readonly #tasks = new Map<string, LocalProxy>();
  /** The local gateway tasks that should run. One that has exited may restart without a manager, and needs the last routes. */
  readonly #wanted = new Set<string>();
  #source: EndpointSource | undefined;
  #presence: Presence | undefined;
  #fallback: KeyPair | undefined;
  /** The draining tasks that the kernel no longer routes to. Undefined until the endpoints are known. */
  #draining: readonly string[] | undefined;
  #isSyncing = false;
  #isStale = false;
  #cancelRetry: CancelTimer | undefined;
  readonly #closing = new AbortController();

  constructor(options: NodeGatewayOptions) {
    this.#options = options;
    this.#subscription = new GatewaySubscription({ ...options, changed: () => this.refresh() });
  }

  taskChanged(task: Task): void {
    if (!isGatewayTask(task)) return;
    this.#wanted[task.desiredState === "RUNNING" ? "add" : "delete"](task.id);
    if (isTerminal(task.status.state)) this.#tasks.delete(task.id);
    else this.#tasks.set(task.id, Object.assign(this.#tasks.get(task.id) ?? {}, { task }));
    this.follow(this.#source);
  }

  taskGone(taskId: string): void {
    const wasWanted = this.#wanted.delete(taskId);
    if (this.#tasks.delete(taskId) || wasWanted) this.follow(this.#source);
  }

  /** Pass undefined when the manager is lost. */
  follow(source: EndpointSource | undefined): void {
    this.#source = source;
    this.#subscription.follow(this.#tasks.size > 0 ? source : undefined);
    if (this.#tasks.size === 0) this.#release();
    this.refresh();
  }

  /** Reports the tasks as drained once the proxy has dropped them too. */
  kernelUpdated(drainingTaskIds: readonly string[]): void {
    this.#draining = drainingTaskIds;
    this.refresh();
  }

  refresh(): void {
    if (this.#draining === undefined || this.#closing.signal.aborted) return;
    this.#isStale = true;
    if (this.#tasks.size === 0) this.#options.reportDrained(this.#draining);
    else if (!this.#isSyncing) void this.#syncAll();
  }

  /** Resolves when a task's proxy serves the configuration, so that a running task is ready for requests. */
  async awaitServing(task: Task, signal: AbortSignal): Promise<void> {
    const { clock } = this.#options;
    const deadline = clock.now() + startMsMax;
    await this.#applyClientRules(task);
    while (clock.now() < deadline) {
      const served = await readRevision(gatewayPortsOf(task.endpoint).http);
      if (served !== undefined && served === this.#tasks.get(task.id)?.revision) return;
      await pause(clock, 10 * pollMs, signal);
      signal.throwIfAborted();
    }
    const remedy = "check the task's log, and that its image is Traefik 3";
    throw new ExecutorError("failed", `the proxy did not serve its configuration: ${remedy}`);
  }

  /** Call this after creating a task's configuration file. */
  fileCreated(task: Task): void {
    this.#tasks.set(task.id, { task });
    this.follow(this.#source);
  }

  /** The proxy keeps serving the last configuration. */
  close(): void {
    this.#closing.abort();
    this.#subscription.follow(undefined);
    this.#release();
  }

  #release(): void {
    this.#cancelRetry?.();
    this.#presence?.leave();
    if (this.#wanted.size === 0) this.#subscription.current = undefined;
  }

  async #syncAll(): Promise<void> {
    this.#isSyncing = true;
    try {
      while (this.#isStale && !this.#closing.signal.aborted) {
        this.#isStale = false;
        await this.#sync();
      }
    } catch (error) {
      this.#retry(error);
    } finally {
      this.#isSyncing = false;
    }
  }

  #retry(error: unknown): void {
    const { clock, log } = this.#options;
    log.warn("cannot configure the gateway's proxy", { reason: String(error) });
    this.#cancelRetry?.();
    this.#cancelRetry = clock.setTimer(clock.now() + retryMs, () => this.refresh());
  }

  async #sync(): Promise<void> {
    const networkId = this.#subscription.current?.networkId;
    const network = networkId === undefined ? undefined : this.#options.findNetwork(networkId);
    if (network?.plan === undefined) return;
    await this.#enter(network.plan, network.closed);
    const message = this.#subscription.current;
    if (message === undefined) return;
    const draining = this.#draining ?? [];
    for (const entry of this.#tasks.values()) {
      if (entry.task.status.state === "RUNNING") await this.#applyClientRules(entry.task);
      await this.#disconnect(entry, message.networkId).catch((error: unknown) =>
        this.#retry(error),
      );
      const { revision, text } = this.#render(message, entry.task);
      if (revision === entry.revision || !replaceConfigFile(entry.task, text)) continue;
      entry.revision = revision;
      await this.#awaitReload(entry.task, revision);
    }
    this.#options.reportDrained(draining);
  }

  async #enter({ address, namespace }: NetworkPlan, closed: AbortSignal): Promise<void> {
    if (this.#presence?.address === address && !this.#presence.signal.aborted) return;
    this.#presence?.leave();
    const leaving = new AbortController();
    const { signal } = leaving;
    const leave = (): void => leaving.abort();
    closed.addEventListener("abort", leave, { signal });
    this.#presence = { address, signal, leave };
    const thumbprint = (): string => this.#subscription.current?.thumbprint ?? "";
    try {
      await startResponder(namespace, bare(address), thumbprint, signal);
    } catch (error) {
      leave();
      throw error;
    }
  }

  /** A new configuration affects only new requests. The others would wait for TCP's timeouts, which take minutes. */
  async #disconnect(entry: LocalProxy, networkId: string): Promise<void> {
    const lost = this.#options.map.lostEndpointsOf(networkId);
    const script = disconnectScript(lost.map(({ address }) => bare(address)).sort());
    const sandbox = this.#sandboxOf(entry.task);
    if (sandbox === undefined || isEqual(entry.disconnected, { sandbox, script })) return;
    if (inspectSandbox(sandbox) !== "visible") return;
    await runInside(sandbox, script);
    entry.disconnected = { sandbox, script };
  }

  #sandboxOf({ networks }: Task): string | undefined {
    const addresses = networks.flatMap((attachment) => attachment.addresses);
    return addresses.flatMap((address) => this.#options.sandboxOf(bare(address)) ?? [])[0];
  }

  /** Runs once for each proxy and process, so that a proxy that an earlier release has started gets the rules too. */
  async #applyClientRules(task: Task): Promise<void> {
    const { log } = this.#options;
    const sandbox = this.#sandboxOf(task);
    const entry = this.#tasks.get(task.id);
    if (entry === undefined || entry.hasRules || sandbox === undefined) return;
    entry.hasRules = true;
    await runInside(sandbox, toClientScript(task.spec.container)).catch((error: unknown) =>
      log.warn("cannot limit the gateway's clients", { reason: String(error) }),
    );
  }

  #render(
    message: GatewayMessage,
    task: Task,
  ): { readonly revision: string; readonly text: string } {
    const { canaries, certificates, networkId, reservedHosts } = message;
    const image = task.spec.container?.image ?? "";
    this.#fallback ??= createFallback();
    const backendsOf = ({ serviceId, ...route }: GatewayRoute): readonly Backend[] => {
      const active = this.#options.map.backendsOf(networkId, serviceId);
      return weighBackends(
        findTargets(active, routeKey(route), route.port).map(({ endpoint, port }) => ({
          address: bare(endpoint.address),
          port,
          taskId: endpoint.taskId,
        })),
        canaries.find((canary) => canary.serviceId === serviceId),
      );
    };
    // No route can contain this text, because it is not ASCII.
    const placeholder = "«revision»";
    const config = toProxyConfig({
      routes: [...message.routes, ...message.routesWithOptions, ...message.extendedRoutes],
      reservedHosts,
      seed: createHash("sha256").update(task.nodeId).digest().readUInt16BE(),
      isOlder: isOlderProxy(image),
      trustedProxies: readSiteSettings(task.spec.container?.args ?? []).trustedProxies,
      backendsOf,
      certificates,
      fallback: this.#fallback,
      httpsPort: gatewayPortsOf(task.endpoint).https,
      responders: chooseResponders(this.#options.map, { ...task, networkId }),
      revision: placeholder,
    });
    const draft = formatProxyConfig(withFailover(config, image));
    const revision = createHash("sha256").update(draft).digest("hex").slice(0, 16);
    return { revision, text: draft.replace(placeholder, revision) };
  }

  async #awaitReload(task: Task, revision: string): Promise<void> {
    const { clock, log } = this.#options;
    const { signal } = this.#closing;
    const deadline = clock.now() + reloadMsMax;
    while (clock.now() < deadline) {
      const served = await readRevision(gatewayPortsOf(task.endpoint).http);
      if (served === revision || served === "closed" || signal.aborted) return;
      await pause(clock, pollMs, signal);
    }
    log.warn("the gateway's proxy has not loaded its new configuration", { task: task.id });
  }
}

function createFallback(): KeyPair {
  const key = createPrivateKey();
  return {
    chainPem: createSelfSigned(gatewayName, Date.now(), key),
    keyPem: exportKey(key),
  };
}

/** Asks the local proxy which configuration it serves. `closed` means that nothing listens on its port. */
function readRevision(port: number): Promise<string | "closed" | undefined> {
  const options = {
    host: "127.0.0.1",
    port,
    agent: false,
    headers: { host: revisionHost },
    signal: AbortSignal.timeout(timeoutMs),
  };
  return new Promise((resolve) => {
    get(options, (response) => {
      response.destroy();
      resolve(response.headers[revisionHeader]?.toString());
    }).on("error", ({ code }: NodeJS.ErrnoException) =>
      resolve(code === "ECONNREFUSED" ? "closed" : undefined),
    );
  });
}
