// The Docker Engine API calls that the executor needs. Wraps dockerode with concurrency limits, timeouts and API
// version negotiation, and classifies errors as retryable or permanent.
import type { Agent as HttpAgent } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import type { Timestamp } from "@swarmkit/proto/types";
import type Docker from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { ExecutorError } from "../executor/port.ts";
import { createAgent, createClient } from "./engine-client.ts";
import { reasonOf, refused, statusCodeOf, unreachable } from "./engine-error.ts";
import { findPullFailure } from "./pull-progress.ts";

/** Maximum number of concurrent short calls. The rest queue in the HTTP agent. */
const shortCallsMax = 32;
/**
 * Maximum number of concurrent creates and starts. More do not increase throughput and slow down other clients (with 20
 * containers on 2 cores, 4 to 8 at a time were as fast as 20).
 */
const heavyCallsMax = 8;
/** Maximum number of concurrent stops and pulls. They have their own pool so that they do not block short calls. */
const longCallsMax = 64;
/** A busy engine can take a long time to create a container. */
const shortCallTimeoutMs = 120_000;
/** Added to the task's grace period. */
const stopTimeoutMs = 60_000;
const pullTimeoutMs = 3_600_000;
/** Statuses with which the engine reports an error from the registry, or an unreachable registry. */
const pullRefusals: Tolerated = [400, 401, 403, 404, 429, 500, 502, 503, 504];
/** How long an engine that is shutting down returns 500 while still answering pings (measured: 0.7 s). */
const lastAnswersMs = 1000;

/** The newest API version that swarmd supports. Older engines are addressed with their own version. */
const apiVersionMax = "1.47";

/** Selects part of a container's logs. */
export interface LogQuery {
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly follow: boolean;
  /** A number of lines, or "all". */
  readonly tail: string;
  readonly since: Timestamp | undefined;
}

const never: AbortSignal = new AbortController().signal;

/** Error statuses that a call treats as expected results. */
type Tolerated = readonly number[];

interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Defaults to the timeout for short calls. */
  readonly timeoutMs?: Millis | undefined;
  readonly tolerated?: Tolerated;
}

export class Engine {
  readonly socketPath: string;
  readonly #agents: readonly HttpAgent[];
  readonly #short: Docker;
  readonly #heavy: Docker;
  readonly #long: Docker;
  /** Log streams stay open as long as they are read, so they have their own connection pool. */
  readonly #logs: Docker;
  #negotiated: Promise<void> | undefined;
  #setup: Promise<EngineSetup> | undefined;
  /** The most recently negotiated API version. */
  #apiVersion = "";
  /** Aborts pending requests when the connection to the engine is lost. */
  #lost: AbortController = new AbortController();

  constructor(socketPath: string) {
    this.socketPath = socketPath;
    const short = createAgent({ keepAlive: true, maxSockets: shortCallsMax });
    const long = createAgent({ keepAlive: false, maxSockets: longCallsMax });
    const heavy = createAgent({ keepAlive: true, maxSockets: heavyCallsMax });
    const logs = createAgent();
    this.#agents = [short, heavy, long, logs];
    this.#logs = createClient({ socketPath, agent: logs });
    this.#heavy = createClient({ socketPath, agent: heavy });
    this.#short = createClient({ socketPath, agent: short });
    this.#long = createClient({ socketPath, agent: long });
  }

  /** Aborts pending requests and makes the next call negotiate the API version again. */
  connectionLost(): void {
    this.#negotiated = undefined;
    this.#setup = undefined;
    this.#lost.abort(new Error("the connection to the engine was lost"));
    this.#lost = new AbortController();
  }

  /** Whether the engine supports this API version or a newer one. */
  async hasApi(version: string): Promise<boolean> {
    await this.#negotiate();
    return lowerVersion(version, this.#apiVersion) === version;
  }

  async info(): Promise<DockerInfo> {
    return await this.#call({}, () => this.#short.info());
  }

  /** Like `info`, but cached per connection, because the engine reads these settings only at startup. */
  setup(): Promise<EngineSetup> {
    this.#setup ??= this.info().catch((error: unknown) => {
      this.#setup = undefined;
      throw error;
    });
    return this.#setup;
  }

  async plugins(): Promise<readonly Docker.PluginInfo[]> {
    return (await this.#call({}, () => this.#short.listPlugins())) ?? [];
  }

  /** Creates a container and returns its ID. Throws the engine's original error if the name is in use. */
  async createContainer(config: Docker.ContainerCreateOptions): Promise<string> {
    const container = await this.#call({ tolerated: [409] }, (abortSignal) =>
      this.#heavy.createContainer({ ...config, abortSignal }),
    );
    return container.id;
  }

  /** Returns the container with this name or ID, or undefined. */
  async findContainer(
    reference: string,
    signal?: AbortSignal,
  ): Promise<Docker.ContainerInspectInfo | undefined> {
    return await this.#find({ signal }, (abortSignal) =>
      this.#short.getContainer(reference).inspect({ abortSignal }),
    );
  }

  /** Starts a container unless it is running. An error can concern the container or one of its dependencies. */
  async startContainer(reference: string, signal: AbortSignal): Promise<void> {
    await this.#find({ signal, tolerated: [304] }, (abortSignal) =>
      this.#heavy.getContainer(reference).start({ abortSignal }),
    );
  }

  /**
   * Stops a container, killing it after the grace period (by default, the one it was created with). Does nothing if the
   * container is stopped or missing.
   */
  async stopContainer(
    reference: string,
    graceMs: Millis | undefined,
    signal?: AbortSignal,
  ): Promise<void> {
    const timeoutMs = graceMs === undefined ? undefined : graceMs + stopTimeoutMs;
    const t = graceMs === undefined ? {} : { t: Math.ceil(graceMs / 1000) };
    await this.#find({ signal, timeoutMs, tolerated: [304, 404] }, (abortSignal) =>
      this.#long.getContainer(reference).stop({ ...t, abortSignal }),
    );
  }

  /** Kills a container. Does nothing if it is stopped or missing. */
  async killContainer(reference: string, signal: AbortSignal): Promise<void> {
    await this.#find({ signal, tolerated: [404, 409] }, (abortSignal) =>
      this.#short.getContainer(reference).kill({ abortSignal }),
    );
  }

  /** Force-removes a container and its anonymous volumes. Does nothing if it is missing. */
  async removeContainer(reference: string, signal?: AbortSignal): Promise<void> {
    await this.#find({ signal }, (abortSignal) =>
      this.#short.getContainer(reference).remove({ force: true, v: true, abortSignal }),
    );
  }

  /** Lists running and stopped containers that have all of the labels and, if given, are on the network. */
  async listContainers(
    labels: readonly string[],
    signal?: AbortSignal,
    network?: string,
  ): Promise<readonly Docker.ContainerInfo[]> {
    const filters = { label: [...labels], ...(network !== undefined && { network: [network] }) };
    return await this.#call({ signal }, (abortSignal) =>
      this.#short.listContainers({ all: true, filters, abortSignal }),
    );
  }

  async findImage(reference: string): Promise<Docker.ImageInspectInfo | undefined> {
    return await this.#find({}, () =>
      this.#short.getImage(encodeURIComponent(reference)).inspect(),
    );
  }

  /**
   * Pulls an image. Returns the registry's or engine's error message, or undefined on success. Throws a retryable error
   * if the engine goes down during the pull.
   */
  async pullImage(reference: string, authentication: string): Promise<string | undefined> {
    const auth = authentication === "" ? {} : { key: authentication };
    const options = { timeoutMs: pullTimeoutMs, tolerated: pullRefusals };
    const lost = this.#lost.signal;
    try {
      const progress = await this.#call(options, (abortSignal) =>
        this.#long.createImage(auth, { fromImage: reference, abortSignal }),
      );
      const failure = await orAbort(findPullFailure(progress), lost);
      if (failure === undefined || (await this.#isStaying(lost))) return failure;
      throw new Error(failure);
    } catch (error) {
      if (error instanceof ExecutorError) throw error;
      const status = statusCodeOf(error);
      // Only 4xx statuses certainly come from the registry. An engine that is shutting down also returns 500 and 503.
      const isCertain = status !== undefined && status < 500;
      if (isCertain || (status !== undefined && (await this.#isStaying(lost)))) {
        return reasonOf(error);
      }
      throw unreachable(this.socketPath, error);
    }
  }

  async createVolume(options: Docker.VolumeCreateOptions, signal: AbortSignal): Promise<void> {
    await this.#call({ signal }, (abortSignal) =>
      this.#short.createVolume({ ...options, abortSignal }),
    );
  }

  async findVolume(
    name: string,
    signal: AbortSignal,
  ): Promise<Docker.VolumeInspectInfo | undefined> {
    return await this.#find({ signal }, (abortSignal) =>
      this.#short.getVolume(name).inspect({ abortSignal }),
    );
  }

  /** Returns the names of all volumes with this prefix. */
  async listVolumes(prefix: string, signal?: AbortSignal): Promise<readonly string[]> {
    // The engine's filter matches substrings.
    const filters = { name: [prefix] };
    const { Volumes } = await this.#call({ signal }, (abortSignal) =>
      this.#short.listVolumes({ filters, abortSignal }),
    );
    return (Volumes ?? []).map(({ Name }) => Name).filter((name) => name.startsWith(prefix));
  }

  /** Removes a volume unless it is in use. */
  async removeVolume(name: string, signal?: AbortSignal): Promise<void> {
    await this.#find({ signal, tolerated: [404, 409] }, (abortSignal) =>
      this.#short.getVolume(name).remove({ abortSignal }),
    );
  }

  /** Creates a network unless the name is in use. Concurrent requests can create duplicates. */
  async createNetwork(options: Docker.NetworkCreateOptions, signal?: AbortSignal): Promise<void> {
    await this.#find({ signal, tolerated: [409] }, (abortSignal) =>
      this.#short.createNetwork({ ...options, abortSignal }),
    );
  }

  /** Makes the engine load a network driver by creating a temporary network. Rejects if the driver is not found. */
  async findNetworkDriver(name: string): Promise<void> {
    const Name = `${name}-probe`;
    await this.removeNetwork(Name);
    await this.createNetwork({ Name, Driver: name, IPAM: { Driver: "null" } });
    await this.removeNetwork(Name);
  }

  /** Returns the network with this name or ID, including its running containers, or undefined. */
  async findNetwork(reference: string): Promise<Docker.NetworkInspectInfo | undefined> {
    return await this.#find({}, () => this.#short.getNetwork(reference).inspect());
  }

  /** Returns all networks with exactly this name. */
  async listNetworks(
    name: string,
    signal?: AbortSignal,
  ): Promise<readonly Docker.NetworkInspectInfo[]> {
    // The engine's filter matches substrings.
    const filters = { name: [name] };
    const networks = await this.#call({ signal }, (abortSignal) =>
      this.#short.listNetworks({ filters, abortSignal }),
    );
    return networks.filter(({ Name }) => Name === name);
  }

  async listNetworksOf(driver: string): Promise<readonly Docker.NetworkInspectInfo[]> {
    const filters = { driver: [driver] };
    return await this.#call({}, (abortSignal) =>
      this.#short.listNetworks({ filters, abortSignal }),
    );
  }

  async connectNetwork(
    reference: string,
    options: Docker.NetworkConnectOptions,
    signal?: AbortSignal,
  ): Promise<void> {
    await this.#call({ signal }, () => this.#short.getNetwork(reference).connect(options));
  }

  /** Disconnects a container from a network. For a stopped container this works even if the network is gone. */
  async disconnectNetwork(
    reference: string,
    containerId: string,
    signal?: AbortSignal,
  ): Promise<void> {
    const network = this.#short.getNetwork(encodeURIComponent(reference));
    await this.#call({ signal }, () => network.disconnect({ Container: containerId }));
  }

  /** Removes a network. Returns false if it is in use. */
  async removeNetwork(reference: string, signal?: AbortSignal): Promise<boolean> {
    try {
      await this.#call({ signal, tolerated: [403, 404, 409] }, (abortSignal) =>
        this.#short.getNetwork(reference).remove({ abortSignal }),
      );
      return true;
    } catch (error) {
      const status = statusCodeOf(error);
      if (status === undefined) throw error;
      return status === 404;
    }
  }

  /** Streams new events of containers with this label until the signal aborts. */
  async events(label: string, signal: AbortSignal): Promise<NodeJS.ReadableStream> {
    const options = {
      filters: { type: ["container" as const], label: [label] },
      abortSignal: signal,
    };
    // This stream stays open while swarmd runs, so it uses a socket outside the bounded pools.
    const docker = createClient({ socketPath: this.socketPath, agent: createAgent() });
    return await docker.getEvents(options);
  }

  /**
   * Streams a container's logs with timestamps and details until the signal aborts. dockerode's own method is not used,
   * because it buffers the whole log in memory unless it is following.
   */
  async containerLogs(
    reference: string,
    { since, ...query }: LogQuery,
    signal: AbortSignal,
  ): Promise<NodeJS.ReadableStream> {
    await this.#negotiate();
    const lost = this.#lost.signal;
    const options = {
      path: `/containers/${encodeURIComponent(reference)}/logs?`,
      method: "GET",
      isStream: true,
      abortSignal: signal,
      statusCodes: { 200: true },
      options: {
        ...query,
        timestamps: true,
        details: true,
        ...(since && { since: `${since.seconds}.${String(since.nanos).padStart(9, "0")}` }),
      },
    };
    const { promise, resolve, reject } = Promise.withResolvers<NodeJS.ReadableStream>();
    this.#logs.modem.dial(options, (error: unknown, stream: unknown) => {
      if (error) reject(error);
      else resolve(stream as NodeJS.ReadableStream);
    });
    try {
      return await promise;
    } catch (error) {
      signal.throwIfAborted();
      throw await this.#explain(error, statusCodeOf(error), lost);
    }
  }

  close(): void {
    for (const agent of this.#agents) agent.destroy();
  }

  /** Like `#call`, but returns undefined for a tolerated status (404 by default). */
  async #find<T>(
    options: CallOptions,
    ask: (abortSignal: AbortSignal) => Promise<T>,
  ): Promise<T | undefined> {
    const tolerated = options.tolerated ?? [404];
    try {
      return await this.#call({ ...options, tolerated }, ask);
    } catch (error) {
      const status = statusCodeOf(error);
      if (status !== undefined && tolerated.includes(status)) return undefined;
      throw error;
    }
  }

  /** Throws an `ExecutorError`, except for tolerated statuses, whose errors are rethrown unchanged. */
  async #call<T>(
    { signal = never, timeoutMs = shortCallTimeoutMs, tolerated = [] }: CallOptions,
    ask: (abortSignal: AbortSignal) => Promise<T>,
  ): Promise<T> {
    await this.#negotiate();
    const lost = this.#lost.signal;
    const timeout = AbortSignal.timeout(timeoutMs);
    const abortSignal = AbortSignal.any([signal, timeout, lost]);
    try {
      abortSignal.throwIfAborted();
      return await orAbort(ask(abortSignal), abortSignal);
    } catch (error) {
      signal.throwIfAborted();
      const status = statusCodeOf(error);
      if (status !== undefined && tolerated.includes(status)) throw error;
      throw await this.#explain(error, status, lost);
    }
  }

  /** A 500 is a permanent error only if the engine is not shutting down. */
  async #explain(
    error: unknown,
    status: number | undefined,
    lost: AbortSignal,
  ): Promise<ExecutorError> {
    const isAway =
      status === undefined || status === 503 || (status === 500 && !(await this.#isStaying(lost)));
    return isAway ? unreachable(this.socketPath, error) : refused("failed", "", error);
  }

  async #isStaying(lost: AbortSignal): Promise<boolean> {
    try {
      await delay(lastAnswersMs, undefined, { signal: lost });
      await this.#short.ping();
      return true;
    } catch {
      // The engine went down in the meantime, although it may be back already.
      return false;
    }
  }

  #negotiate(): Promise<void> {
    this.#negotiated ??= this.#askVersion().catch((error: unknown) => {
      this.#negotiated = undefined;
      throw unreachable(this.socketPath, error);
    });
    return this.#negotiated;
  }

  async #askVersion(): Promise<void> {
    const options = { socketPath: this.socketPath, timeout: shortCallTimeoutMs };
    const { ApiVersion } = await createClient(options).version();
    this.#apiVersion = lowerVersion(ApiVersion, apiVersionMax);
    const version = `v${this.#apiVersion}`;
    for (const docker of [this.#short, this.#heavy, this.#long, this.#logs])
      Object.assign(docker.modem, { version });
  }
}

/** The fields of `/info` that swarmd uses. dockerode types the response as `any`. */
export interface DockerInfo {
  readonly Name: string;
  readonly OSType: string;
  readonly Architecture: string;
  readonly NCPU: number;
  readonly MemTotal: number;
  readonly ServerVersion: string;
  readonly Labels: readonly string[] | null;
  readonly DockerRootDir: string;
  /** The engine's own node ID in Docker's swarm mode. Empty if the engine is not in a swarm. */
  readonly Swarm?: { readonly NodeID: string };
  /** From the engine's `node-generic-resources`. */
  readonly GenericResources?: readonly DockerGenericResource[] | null;
  /** For example, `name=userns`. */
  readonly SecurityOptions?: readonly string[] | null;
  readonly Plugins: Readonly<Record<string, readonly string[] | null>>;
}

/** Settings that do not change while the engine is running. */
export type EngineSetup = Pick<DockerInfo, "DockerRootDir" | "SecurityOptions">;

/** Exactly one of the fields is set. */
export interface DockerGenericResource {
  readonly NamedResourceSpec?: { readonly Kind: string; readonly Value: string };
  readonly DiscreteResourceSpec?: { readonly Kind: string; readonly Value: number };
}

/** The lower of two API versions `major.minor`. */
export function lowerVersion(left: string, right: string): string {
  const [leftMajor = 0, leftMinor = 0] = left.split(".").map(Number);
  const [rightMajor = 0, rightMinor = 0] = right.split(".").map(Number);
  const isLeftLower =
    leftMajor < rightMajor || (leftMajor === rightMajor && leftMinor < rightMinor);
  return isLeftLower ? left : right;
}

/** dockerode never settles a call whose connection breaks mid-response. */
async function orAbort<T>(answer: Promise<T>, signal: AbortSignal): Promise<T> {
  const { promise: aborted, reject } = Promise.withResolvers<never>();
  const abort = (): void => reject(signal.reason);
  signal.addEventListener("abort", abort, { once: true });
  try {
    return await Promise.race([answer, aborted]);
  } finally {
    signal.removeEventListener("abort", abort);
  }
}
