// The Docker engine as far as the executor needs it: dockerode with bounded concurrency, deadlines,
// negotiated API version, and failures told apart: away (try again), refused (do not).
import type { Agent as HttpAgent } from "node:http";
import { setTimeout as delay } from "node:timers/promises";
import type { Timestamp } from "@swarmkit/proto/types";
import type Docker from "dockerode";
import type { Millis } from "../../../core/lib/time.ts";
import { ExecutorError } from "../executor/port.ts";
import { createAgent, createClient } from "./engine-client.ts";
import { reasonOf, refused, statusCodeOf, unreachable } from "./engine-error.ts";
import { findPullFailure } from "./pull-progress.ts";

/** Short calls to the engine at a time; the rest queue in the HTTP agent. */
const shortCallsMax = 32;
/**
 * Creations and starts at a time. The engine does not get faster with more of them (measured with 20
 * containers on 2 cores: 4 to 8 took no longer than 20), only slower for everybody else.
 */
const heavyCallsMax = 8;
/** Calls that last, i.e. stops and pulls, at a time; they must not hold up the short ones. */
const longCallsMax = 64;
/** An engine that is busy with many containers may take long to create one. */
const shortCallTimeoutMs = 120_000;
/** Beyond the task's own grace period. */
const stopTimeoutMs = 60_000;
const pullTimeoutMs = 3_600_000;
/** With these the engine passes on what the registry said, or that it said nothing. */
const pullRefusals: Tolerated = [400, 401, 403, 404, 429, 500, 502, 503, 504];
/** An engine on its way down answers 500 to anything for so long (measured: 0.7 s), and pings as ever. */
const lastAnswersMs = 1000;

/** Newest API whose meaning is known here; an older engine is spoken to in its own. */
const apiVersionMax = "1.47";

/** Which part of a container's log is asked for. */
export interface LogQuery {
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly follow: boolean;
  /** A number of lines, or "all". */
  readonly tail: string;
  readonly since: Timestamp | undefined;
}

const never: AbortSignal = new AbortController().signal;

/** Which of the engine's answers, other than success, a call takes as an answer. */
type Tolerated = readonly number[];

interface CallOptions {
  readonly signal?: AbortSignal | undefined;
  /** Undefined is the limit of short calls. */
  readonly timeoutMs?: Millis | undefined;
  readonly tolerated?: Tolerated;
}

export class Engine {
  readonly socketPath: string;
  readonly #agents: readonly HttpAgent[];
  readonly #short: Docker;
  readonly #heavy: Docker;
  readonly #long: Docker;
  /** Its streams last as long as somebody reads them, so nobody else shares its sockets. */
  readonly #logs: Docker;
  #negotiated: Promise<void> | undefined;
  #setup: Promise<EngineSetup> | undefined;
  /** That was agreed on last. */
  #apiVersion = "";
  /** Aborts what was asked of an engine that has gone away since. */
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

  /** The API version has to be agreed on anew, and answers that have not come will not. */
  connectionLost(): void {
    this.#negotiated = undefined;
    this.#setup = undefined;
    this.#lost.abort(new Error("the engine went away"));
    this.#lost = new AbortController();
  }

  /** Whether the engine speaks this version of its API, or a newer one. */
  async hasApi(version: string): Promise<boolean> {
    await this.#negotiate();
    return lowerVersion(version, this.#apiVersion) === version;
  }

  async info(): Promise<DockerInfo> {
    return await this.#call({}, () => this.#short.info());
  }

  /** As `info`, but asked once for each connection: an engine takes up its settings when it starts. */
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

  /** Creates and returns the container's id; throws the engine's own error when the name is taken. */
  async createContainer(config: Docker.ContainerCreateOptions): Promise<string> {
    const container = await this.#call({ tolerated: [409] }, (abortSignal) =>
      this.#heavy.createContainer({ ...config, abortSignal }),
    );
    return container.id;
  }

  /** The container of this name or id, or undefined. */
  async findContainer(
    reference: string,
    signal?: AbortSignal,
  ): Promise<Docker.ContainerInspectInfo | undefined> {
    return await this.#find({ signal }, (abortSignal) =>
      this.#short.getContainer(reference).inspect({ abortSignal }),
    );
  }

  /** Starts a container unless it runs. A refusal may be about the container or about something that it needs. */
  async startContainer(reference: string, signal: AbortSignal): Promise<void> {
    await this.#find({ signal, tolerated: [304] }, (abortSignal) =>
      this.#heavy.getContainer(reference).start({ abortSignal }),
    );
  }

  /**
   * Stops after the grace period at the latest, by default the one that the container was created
   * with; of a container that is gone or stopped, nothing.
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

  /** Kills a running container; of one that is gone or does not run, nothing. */
  async killContainer(reference: string, signal: AbortSignal): Promise<void> {
    await this.#find({ signal, tolerated: [404, 409] }, (abortSignal) =>
      this.#short.getContainer(reference).kill({ abortSignal }),
    );
  }

  /** Removes a container with its anonymous volumes, running or not, gone or not. */
  async removeContainer(reference: string, signal?: AbortSignal): Promise<void> {
    await this.#find({ signal }, (abortSignal) =>
      this.#short.getContainer(reference).remove({ force: true, v: true, abortSignal }),
    );
  }

  /** All containers, running or not, that carry every one of the labels and belong to the network, if there is one. */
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
   * Pulls an image. Answers why that failed, in the words of the registry or the engine; undefined when it did not.
   * An engine that went away under way throws as for any call: the same pull may succeed once it is back.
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
      // Only the registry's refusals are certain: an engine on its way down answers 500 and 503 too.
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

  /** Names of all volumes that begin like this. */
  async listVolumes(prefix: string, signal?: AbortSignal): Promise<readonly string[]> {
    // The engine looks for the text anywhere in the name.
    const filters = { name: [prefix] };
    const { Volumes } = await this.#call({ signal }, (abortSignal) =>
      this.#short.listVolumes({ filters, abortSignal }),
    );
    return (Volumes ?? []).map(({ Name }) => Name).filter((name) => name.startsWith(prefix));
  }

  /** Removes a volume unless somebody uses it. */
  async removeVolume(name: string, signal?: AbortSignal): Promise<void> {
    await this.#find({ signal, tolerated: [404, 409] }, (abortSignal) =>
      this.#short.getVolume(name).remove({ abortSignal }),
    );
  }

  /** Makes a network unless one has its name. An engine that is asked several times at once may make several. */
  async createNetwork(options: Docker.NetworkCreateOptions, signal?: AbortSignal): Promise<void> {
    await this.#find({ signal, tolerated: [409] }, (abortSignal) =>
      this.#short.createNetwork({ ...options, abortSignal }),
    );
  }

  /** Has the engine look for a network driver now, by a network that goes at once. Rejects when it finds none. */
  async findNetworkDriver(name: string): Promise<void> {
    const Name = `${name}-probe`;
    await this.removeNetwork(Name);
    await this.createNetwork({ Name, Driver: name, IPAM: { Driver: "null" } });
    await this.removeNetwork(Name);
  }

  /** The network of this name or id with its running containers, or undefined. */
  async findNetwork(reference: string): Promise<Docker.NetworkInspectInfo | undefined> {
    return await this.#find({}, () => this.#short.getNetwork(reference).inspect());
  }

  /** All networks of exactly this name. */
  async listNetworks(
    name: string,
    signal?: AbortSignal,
  ): Promise<readonly Docker.NetworkInspectInfo[]> {
    // The engine looks for the text anywhere in the name.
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

  /** Takes a container out of a network; one that does not run, also out of one that is gone. */
  async disconnectNetwork(
    reference: string,
    containerId: string,
    signal?: AbortSignal,
  ): Promise<void> {
    const network = this.#short.getNetwork(encodeURIComponent(reference));
    await this.#call({ signal }, () => network.disconnect({ Container: containerId }));
  }

  /** Removes a network; false when somebody uses it. */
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

  /** Events of containers with this label, from now on, until the signal aborts. */
  async events(label: string, signal: AbortSignal): Promise<NodeJS.ReadableStream> {
    const options = {
      filters: { type: ["container" as const], label: [label] },
      abortSignal: signal,
    };
    // A socket of its own, outside the bounded agents: it stays in use for as long as we run.
    const docker = createClient({ socketPath: this.socketPath, agent: createAgent() });
    return await docker.getEvents(options);
  }

  /**
   * The log with timestamps and details, as a stream that ends early when the signal aborts. The library has a
   * call for it that collects the whole log in memory unless it is followed.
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

  /** As `#call`, but a tolerated refusal (404 unless given) gives undefined. */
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

  /** Throws an `ExecutorError`, except for tolerated refusals, which come as they are. */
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

  /** Only an engine that stays means its 500. */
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
      // It went away meanwhile, and may even be back.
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

/** What `/info` says, as far as it is used; the typings call it `any`. */
export interface DockerInfo {
  readonly Name: string;
  readonly OSType: string;
  readonly Architecture: string;
  readonly NCPU: number;
  readonly MemTotal: number;
  readonly ServerVersion: string;
  readonly Labels: readonly string[] | null;
  readonly DockerRootDir: string;
  /** The node that the engine itself is in Docker's swarm mode; empty when it is in no swarm. */
  readonly Swarm?: { readonly NodeID: string };
  /** From the engine's `node-generic-resources`. */
  readonly GenericResources?: readonly DockerGenericResource[] | null;
  /** As `name=userns`. */
  readonly SecurityOptions?: readonly string[] | null;
  readonly Plugins: Readonly<Record<string, readonly string[] | null>>;
}

/** What stays as it is while the engine runs. */
export type EngineSetup = Pick<DockerInfo, "DockerRootDir" | "SecurityOptions">;

/** One of the two is set. */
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

/** The client library never settles a call whose connection broke in mid-answer. */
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
