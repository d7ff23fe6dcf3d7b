// The Docker Engine API calls that the executor needs. Calls throw an `ExecutorError` unless noted otherwise.
import type { IncomingMessage } from "node:http";
import { PassThrough, Readable } from "node:stream";
import { finished } from "node:stream/promises";
import type { Timestamp } from "@swarmkit/proto/types";
import { otherMarkers } from "@swarmkit/spec/labels";
import type Docker from "dockerode";
import type { FileChange } from "../../../core/container/own-files.ts";
import type { Millis } from "../../../core/lib/time.ts";
import { orAborted } from "../../base/or-aborted.ts";
import { ExecutorError } from "../executor/port.ts";
import { isKeeper } from "../executor/volume-engine.ts";
import { createAgent, createClient } from "./engine-client.ts";
import { reasonOf, statusCodeOf, unreachable } from "./engine-error.ts";
import type { DockerInfo, EngineSetup } from "./engine-info.ts";
import { EngineTransport, type Tolerated } from "./engine-transport.ts";
import { findPullFailure, type Pull } from "./images/pull-progress.ts";

/** Added to the task's grace period. */
const stopTimeoutMs = 60_000;
const pullTimeoutMs = 3_600_000;
/** Statuses with which the engine reports an error from the registry, or an unreachable registry. */
const pullRefusals: Tolerated = [400, 401, 403, 404, 429, 500, 502, 503, 504];

/** Selects part of a container's logs. */
export interface LogQuery {
  readonly stdout: boolean;
  readonly stderr: boolean;
  readonly follow: boolean;
  /** A number of lines, or "all". */
  readonly tail: string;
  readonly since: Timestamp | undefined;
}

/** Selects events by type, action or label. */
export type EventFilters = Readonly<Partial<Record<"type" | "event" | "label", readonly string[]>>>;

export class Engine {
  readonly socketPath: string;
  readonly #api: EngineTransport;
  #setup: Promise<EngineSetup> | undefined;

  constructor(socketPath: string) {
    this.socketPath = socketPath;
    this.#api = new EngineTransport(socketPath);
  }

  /** Aborts pending requests and drops everything that was cached for the connection. */
  connectionLost(): void {
    this.#setup = undefined;
    this.#api.connectionLost();
  }

  setHung(isHung: boolean): void {
    this.#api.setHung(isHung);
  }

  /** Runs a request of the caller's own with the timeout and errors of the other calls. */
  unlessHung<T>(ask: (signal: AbortSignal) => Promise<T>): Promise<T> {
    return this.#api.call({}, ask);
  }

  /** Whether the engine supports this API version or a newer one. */
  async hasApi(version: string): Promise<boolean> {
    return await this.#api.hasApi(version);
  }

  async info(): Promise<DockerInfo> {
    return await this.#api.call({}, () => this.#api.short.info());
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
    return (await this.#api.call({}, () => this.#api.short.listPlugins())) ?? [];
  }

  /** Creates a container and returns its ID. Throws the engine's original error if the name is in use. */
  async createContainer({ name, ...config }: Docker.ContainerCreateOptions): Promise<string> {
    // By default, dockerode repeats the body in the URL, and an engine's debug log would show the environment.
    const request = { _query: { name }, _body: config };
    const container = await this.#api.call({ tolerated: [409], isHeavy: true }, (abortSignal) =>
      this.#api.heavy.createContainer({ ...request, abortSignal }),
    );
    return container.id;
  }

  /** Returns the container with this name or ID, or undefined. */
  async findContainer(
    reference: string,
    signal?: AbortSignal,
  ): Promise<Docker.ContainerInspectInfo | undefined> {
    return await this.#api.find({ signal }, (abortSignal) =>
      this.#api.short.getContainer(reference).inspect({ abortSignal }),
    );
  }

  /** Starts a container unless it is running. An error can concern the container or one of its dependencies. */
  async startContainer(reference: string, signal: AbortSignal): Promise<void> {
    await this.#api.find({ signal, tolerated: [304], isHeavy: true }, (abortSignal) =>
      this.#api.heavy.getContainer(reference).start({ abortSignal }),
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
    await this.#api.find({ signal, timeoutMs, tolerated: [304, 404] }, (abortSignal) =>
      this.#api.long.getContainer(reference).stop({ ...t, abortSignal }),
    );
  }

  /** Kills a container. Does nothing if it is stopped or missing. */
  async killContainer(reference: string, signal: AbortSignal): Promise<void> {
    await this.#api.find({ signal, tolerated: [404, 409] }, (abortSignal) =>
      this.#api.short.getContainer(reference).kill({ abortSignal }),
    );
  }

  /** Prepares a process in a running container, and returns its ID. */
  async createExec(
    reference: string,
    options: Docker.ExecCreateOptions,
    signal: AbortSignal,
  ): Promise<string> {
    const exec = await this.#api.call({ signal }, (abortSignal) =>
      this.#api.short.getContainer(reference).exec({ ...options, abortSignal }),
    );
    return exec.id;
  }

  async findExec(id: string, signal: AbortSignal): Promise<Docker.ExecInspectInfo | undefined> {
    return await this.#api.find({ signal }, (abortSignal) =>
      this.#api.short.getExec(id).inspect({ abortSignal }),
    );
  }

  /** Starts the process, and passes on its output until the stream ends. The process outlives the connection. */
  async runExec(id: string, collect: (data: Buffer) => void, signal: AbortSignal): Promise<void> {
    const stream = await this.#api.call({ signal }, () =>
      this.#api.logs.getExec(id).start({ abortSignal: signal }),
    );
    const output = new PassThrough().on("data", collect);
    this.#api.logs.modem.demuxStream(stream, output, output);
    await finished(stream, { signal }).catch((error: unknown) => {
      signal.throwIfAborted();
      throw unreachable(this.socketPath, error);
    });
  }

  /** Does nothing if the container is missing or has stopped. */
  async setPaused(reference: string, isPaused: boolean): Promise<void> {
    await this.#api.find({ tolerated: [404, 409] }, (abortSignal) =>
      this.#api.short.getContainer(reference)[isPaused ? "pause" : "unpause"]({ abortSignal }),
    );
  }

  /** Does nothing if the container is missing. */
  async updateContainer(reference: string, changes: Docker.HostConfig): Promise<void> {
    await this.#api.find({}, () => this.#api.short.getContainer(reference).update(changes));
  }

  /** Does nothing if the container is missing. */
  async renameContainer(reference: string, name: string): Promise<void> {
    await this.#api.find({}, () => this.#api.short.getContainer(reference).rename({ name }));
  }

  async listProcesses(id: string): Promise<{ Processes?: string[][] | null } | undefined> {
    return await this.#api.find({}, () => this.#api.short.getContainer(id).top());
  }

  async listChanges(id: string): Promise<readonly FileChange[]> {
    const changes = await this.#api.find({}, () => this.#api.short.getContainer(id).changes());
    // Without changes, the engine answers `null`, which dockerode turns into a buffer.
    return Array.isArray(changes) ? changes : [];
  }

  /** Returns 0 unless the container has a regular file at the path. */
  async measureFile(id: string, path: string): Promise<number> {
    const response: IncomingMessage | undefined = await this.#api.find({}, () =>
      this.#api.short.getContainer(id).infoArchive({ path }),
    );
    const stat = response?.resume().headers["x-docker-container-path-stat"];
    const { mode, size } = stat ? JSON.parse(Buffer.from(String(stat), "base64").toString()) : {};
    // Go keeps the types of other files in the highest byte.
    return mode < 2 ** 24 ? size : 0;
  }

  /** Streams the container's files, without those in its mounts, as a tar archive. */
  async exportContainer(id: string, abortSignal: AbortSignal): Promise<NodeJS.ReadableStream> {
    return await this.#api.call({}, () => this.#api.logs.getContainer(id).export({ abortSignal }));
  }

  /** Streams a path of the container as a tar archive. Returns undefined if it is missing. */
  async findArchive(id: string, path: string): Promise<NodeJS.ReadableStream | undefined> {
    return await this.#api.find({}, () => this.#api.logs.getContainer(id).getArchive({ path }));
  }

  /** Lists the running containers that have a mount at one of the paths. */
  async listMounting(
    paths: readonly string[],
    signal: AbortSignal,
  ): Promise<readonly Docker.ContainerInfo[]> {
    return await this.#api.call({ signal }, (abortSignal) =>
      this.#api.short.listContainers({ filters: { volume: [...paths] }, abortSignal }),
    );
  }

  /** Force-removes a container and its anonymous volumes. Does nothing if it is missing. */
  async removeContainer(
    reference: string,
    signal?: AbortSignal,
    { keepsVolumes = false }: { readonly keepsVolumes?: boolean } = {},
  ): Promise<void> {
    await this.#api.find({ signal }, (abortSignal) =>
      this.#api.short
        .getContainer(reference)
        .remove({ force: true, v: !keepsVolumes, abortSignal }),
    );
  }

  /** Requests a forced removal even from a hung engine, which finds the request as soon as it continues. */
  discardContainer(reference: string): void {
    void Promise.allSettled([
      this.#api.logs.getContainer(reference).remove({ force: true, v: true }),
    ]);
  }

  /**
   * Lists running and stopped containers that have all of the labels and, if given, are on the network. Only its own
   * label finds the volume keeper.
   */
  async listContainers(
    labels: readonly string[],
    signal?: AbortSignal,
    network?: string,
  ): Promise<readonly Docker.ContainerInfo[]> {
    const filters = { label: [...labels], ...(network !== undefined && { network: [network] }) };
    const all = await this.#api.call({ signal }, (abortSignal) =>
      this.#api.short.listContainers({ all: true, filters, abortSignal }),
    );
    return all.filter((it) => isKeeper(it) === labels.includes(otherMarkers.volumeKeeper));
  }

  async findImage(reference: string): Promise<Docker.ImageInspectInfo | undefined> {
    return await this.#api.find({}, () =>
      this.#api.short.getImage(encodeURIComponent(reference)).inspect(),
    );
  }

  /**
   * Pulls an image. Returns the registry's or engine's error message, or undefined on success. Throws a retryable error
   * if the engine goes down during the pull.
   */
  async pullImage(image: string, login: string, pull: Pull): Promise<string | undefined> {
    const auth = login === "" ? {} : { key: login };
    const options = { signal: pull.signal, timeoutMs: pullTimeoutMs, tolerated: pullRefusals };
    const lost = this.#api.lost;
    try {
      const progress = await this.#api.call(options, (abortSignal) =>
        this.#api.long.createImage(auth, { fromImage: image, abortSignal }),
      );
      const failure = await orAborted(findPullFailure(progress, pull.tally), lost);
      if (failure === undefined || (await this.#api.isStaying(lost))) return failure;
      throw new Error(failure);
    } catch (error) {
      if (error instanceof ExecutorError) throw error;
      const status = statusCodeOf(error);
      // Only 4xx statuses certainly come from the registry. An engine that is shutting down also returns 500 and 503.
      const isCertain = status !== undefined && status < 500;
      if (isCertain || (status !== undefined && (await this.#api.isStaying(lost)))) {
        return reasonOf(error);
      }
      throw unreachable(this.socketPath, error);
    }
  }

  /** Creates an image from a tar archive of its files, and Dockerfile instructions. */
  async importImage(repo: string, archive: Buffer, instructions: readonly string[]): Promise<void> {
    const failure = await this.#api.call({}, async (abortSignal) => {
      const options = { repo, changes: instructions.join("\n"), abortSignal };
      return await findPullFailure(
        await this.#api.long.importImage(Readable.from(archive), options),
      );
    });
    if (failure !== undefined) throw new ExecutorError("rejected", failure);
  }

  /** Includes the intermediate images of builds. */
  async listImages(): Promise<readonly Docker.ImageInfo[]> {
    return await this.#api.call({}, (abortSignal) =>
      this.#api.short.listImages({ all: true, abortSignal }),
    );
  }

  /** Whether the registry serves the image's manifest to this engine. */
  async canPull(reference: string, authentication: string): Promise<boolean> {
    const options = authentication === "" ? {} : { authconfig: { key: authentication } };
    const found = await this.#api.find({ tolerated: pullRefusals }, () =>
      this.#api.logs.getImage(encodeURIComponent(reference)).distribution(options),
    );
    return found !== undefined;
  }

  /** Removes a name, and the image with its last name. Does nothing if the image is in use. */
  async removeImage(reference: string): Promise<void> {
    await this.#api.find({ tolerated: [404, 409] }, () =>
      this.#api.short.getImage(encodeURIComponent(reference)).remove({ noprune: true }),
    );
  }

  /** `to` has a tag. */
  async renameImage(from: string, to: string): Promise<void> {
    const at = to.lastIndexOf(":");
    const image = (): Docker.Image => this.#api.short.getImage(encodeURIComponent(from));
    await this.#api.call({}, () => image().tag({ repo: to.slice(0, at), tag: to.slice(at + 1) }));
    await this.removeImage(from);
  }

  async createVolume(options: Docker.VolumeCreateOptions, signal?: AbortSignal): Promise<void> {
    await this.#api.call({ signal }, (abortSignal) =>
      this.#api.short.createVolume({ ...options, abortSignal }),
    );
  }

  async findVolume(
    name: string,
    signal: AbortSignal,
  ): Promise<Docker.VolumeInspectInfo | undefined> {
    // No volume has such a name. The engine would redirect the request, which makes dockerode throw an uncaught error.
    if (/(^|\/)(\.{0,2}\/|\.{1,2}$)/.test(name)) return undefined;
    return await this.#api.find({ signal }, (abortSignal) =>
      this.#api.short.getVolume(name).inspect({ abortSignal }),
    );
  }

  async inspectVolumes(signal: AbortSignal): Promise<readonly Docker.VolumeInspectInfo[]> {
    const { Volumes } = await this.#api.call({ signal }, (abortSignal) =>
      this.#api.short.listVolumes({ abortSignal }),
    );
    return Volumes ?? [];
  }

  /** Returns the names of all volumes with this prefix. */
  async listVolumes(prefix: string, signal?: AbortSignal): Promise<readonly string[]> {
    // The engine's filter matches substrings.
    const filters = { name: [prefix] };
    const { Volumes } = await this.#api.call({ signal }, (abortSignal) =>
      this.#api.short.listVolumes({ filters, abortSignal }),
    );
    return (Volumes ?? []).map(({ Name }) => Name).filter((name) => name.startsWith(prefix));
  }

  /** Removes a volume unless it is in use. */
  async removeVolume(name: string, signal?: AbortSignal): Promise<void> {
    await this.#api.find({ signal, tolerated: [404, 409] }, (abortSignal) =>
      this.#api.short.getVolume(name).remove({ abortSignal }),
    );
  }

  /** Creates a network unless the name is in use. Concurrent requests can create duplicates. */
  async createNetwork(options: Docker.NetworkCreateOptions): Promise<void> {
    await this.#api.find({ tolerated: [409] }, (abortSignal) =>
      this.#api.short.createNetwork({ ...options, abortSignal }),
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
    return await this.#api.find({}, () => this.#api.short.getNetwork(reference).inspect());
  }

  /** Returns all networks with exactly this name. */
  async listNetworks(
    name: string,
    signal?: AbortSignal,
  ): Promise<readonly Docker.NetworkInspectInfo[]> {
    // The engine's filter matches substrings.
    const filters = { name: [name] };
    const networks = await this.#api.call({ signal }, (abortSignal) =>
      this.#api.short.listNetworks({ filters, abortSignal }),
    );
    return networks.filter(({ Name }) => Name === name);
  }

  async listNetworksOf(
    value: string,
    key: "driver" | "label" = "driver",
  ): Promise<readonly Docker.NetworkInspectInfo[]> {
    const filters = { [key]: [value] };
    return await this.#api.call({}, (abortSignal) =>
      this.#api.short.listNetworks({ filters, abortSignal }),
    );
  }

  async connectNetwork(
    reference: string,
    options: Docker.NetworkConnectOptions,
    signal?: AbortSignal,
  ): Promise<void> {
    await this.#api.call({ signal }, () => this.#api.short.getNetwork(reference).connect(options));
  }

  /** Disconnects a container from a network. For a stopped container this works even if the network is gone. */
  async disconnectNetwork(
    reference: string,
    containerId: string,
    signal?: AbortSignal,
  ): Promise<void> {
    const network = this.#api.short.getNetwork(encodeURIComponent(reference));
    await this.#api.call({ signal }, () => network.disconnect({ Container: containerId }));
  }

  /** Removes a network. Returns false if it is in use. */
  async removeNetwork(reference: string, signal?: AbortSignal): Promise<boolean> {
    try {
      await this.#api.call({ signal, tolerated: [403, 404, 409] }, (abortSignal) =>
        this.#api.short.getNetwork(reference).remove({ abortSignal }),
      );
      return true;
    } catch (error) {
      const status = statusCodeOf(error);
      if (status === undefined) throw error;
      return status === 404;
    }
  }

  /** Streams new events until the signal aborts. */
  async events(filters: EventFilters, signal: AbortSignal): Promise<NodeJS.ReadableStream> {
    const options = { filters: JSON.stringify(filters), abortSignal: signal };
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
    await this.#api.negotiate();
    const lost = this.#api.lost;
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
    this.#api.logs.modem.dial(options, (error: unknown, stream: unknown) => {
      if (error) reject(error);
      else resolve(stream as NodeJS.ReadableStream);
    });
    try {
      return await promise;
    } catch (error) {
      signal.throwIfAborted();
      throw await this.#api.explain(error, statusCodeOf(error), lost);
    }
  }

  close(): void {
    this.#api.close();
  }
}
