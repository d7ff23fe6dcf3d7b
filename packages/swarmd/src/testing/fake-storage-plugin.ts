// A fake CSI plugin that serves on a real socket, enforces the call order of the specification, and records requests.
// Volumes are directories and mounts are symlinks, because real mounts require root and may be invisible in the
// engine's mount namespace.
import { existsSync, mkdirSync, rmSync, symlinkSync } from "node:fs";
import { dirname, join, relative } from "node:path";
import { Server, ServerCredentials, type ServiceDefinition, status } from "@grpc/grpc-js";
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, MessageTypes } from "@swarmkit/proto/types";
import { type CallName, toPath } from "../shell/plugins/csi/plugin-calls.ts";

type Handlers = {
  readonly [Name in CallName]: (
    request: MessageTypes[`Csi${Name}Request`],
  ) => DeepPartial<MessageTypes[`Csi${Name}Response`]>;
};

export interface FakeStorageOptions {
  /** The directory that holds the volumes. */
  readonly dir: string;
  readonly socketPath: string;
  /** The node ID that the plugin reports. */
  readonly nodeId: string;
}

export class FakeStoragePlugin {
  /** The calls that operated on a volume, such as `NodePublishVolume disk-data`. */
  readonly asked: string[] = [];
  /** The secrets from the latest call that included any. */
  secrets: Readonly<Record<string, string>> = {};
  /** The calls that should fail, with their error messages. */
  readonly failures: Map<CallName, string> = new Map();
  /** A call that should hang. `come` is invoked when it arrives. */
  held: { readonly name: CallName; readonly come: () => void } | undefined;
  /** Nodes that each volume is published to. */
  readonly published: Map<string, Set<string>> = new Map();
  readonly #options: FakeStorageOptions;
  readonly #server: Server = new Server();
  readonly #staged: Set<string> = new Set();

  private constructor(options: FakeStorageOptions) {
    this.#options = options;
  }

  static async start(options: FakeStorageOptions): Promise<FakeStoragePlugin> {
    const plugin = new FakeStoragePlugin(options);
    const names = Object.keys(plugin.#handlers) as CallName[];
    plugin.#server.addService(
      Object.fromEntries(names.map(describeCall)) as ServiceDefinition,
      Object.fromEntries(names.map((name) => [name, plugin.#answer(name)])),
    );
    const credentials = ServerCredentials.createInsecure();
    await new Promise<void>((resolve, reject) => {
      plugin.#server.bindAsync(`unix:${options.socketPath}`, credentials, (error) =>
        error === null ? resolve() : reject(error),
      );
    });
    return plugin;
  }

  stop(): void {
    this.#server.forceShutdown();
    rmSync(this.#options.socketPath, { force: true });
  }

  #answer<Name extends CallName>(name: Name) {
    return (
      { request }: { readonly request: MessageTypes[`Csi${Name}Request`] },
      done: (error: { code: status; details: string } | null, answer?: unknown) => void,
    ): void => {
      const failure = this.failures.get(name);
      if (this.held?.name === name) {
        this.held.come();
        return;
      }
      try {
        this.#note(name, request);
        if (failure !== undefined) throw new Error(failure);
        done(null, this.#handlers[name](request));
      } catch (error) {
        done({ code: status.INTERNAL, details: (error as Error).message });
      }
    };
  }

  #note(name: CallName, request: object): void {
    const { volumeId, secrets } = request as {
      readonly volumeId?: string;
      readonly secrets?: Readonly<Record<string, string>>;
    };
    if (volumeId !== undefined) this.asked.push(`${name} ${volumeId}`);
    if (secrets !== undefined && Object.keys(secrets).length > 0) this.secrets = { ...secrets };
  }

  readonly #handlers: Handlers = {
    Probe: () => ({ ready: { value: true } }),
    GetPluginCapabilities: () => ({ capabilities: [{ service: { type: "CONTROLLER_SERVICE" } }] }),
    ControllerGetCapabilities: () => ({
      capabilities: [
        { rpc: { type: "CREATE_DELETE_VOLUME" } },
        { rpc: { type: "PUBLISH_UNPUBLISH_VOLUME" } },
      ],
    }),
    CreateVolume: ({ name, parameters, capacityRange, secrets }) => {
      const volumeId = `disk-${name}`;
      this.#note("CreateVolume", { volumeId, secrets });
      mkdirSync(this.#home(volumeId), { recursive: true });
      const capacityBytes = capacityRange?.requiredBytes ?? 0;
      return { volume: { volumeId, capacityBytes, volumeContext: parameters } };
    },
    DeleteVolume: ({ volumeId }) => {
      if (this.published.has(volumeId)) throw new Error(`${volumeId} is still published`);
      rmSync(this.#home(volumeId), { recursive: true, force: true });
      return {};
    },
    ControllerPublishVolume: ({ volumeId, nodeId }) => {
      const nodes = this.published.get(volumeId) ?? new Set<string>();
      if (nodes.size > 0 && !nodes.has(nodeId)) throw new Error("it is published elsewhere");
      this.published.set(volumeId, nodes.add(nodeId));
      return { publishContext: { device: `${volumeId} on ${nodeId}` } };
    },
    ControllerUnpublishVolume: ({ volumeId, nodeId }) => {
      const nodes = this.published.get(volumeId);
      if (nodeId === "") nodes?.clear();
      nodes?.delete(nodeId);
      if (nodes?.size === 0) this.published.delete(volumeId);
      return {};
    },
    NodeGetCapabilities: () => ({ capabilities: [{ rpc: { type: "STAGE_UNSTAGE_VOLUME" } }] }),
    NodeGetInfo: () => ({
      nodeId: this.#options.nodeId,
      accessibleTopology: { segments: { host: this.#options.nodeId } },
    }),
    NodeStageVolume: ({ volumeId, publishContext, stagingTargetPath }) => {
      const device = `${volumeId} on ${this.#options.nodeId}`;
      if (publishContext["device"] !== device) throw new Error("it is not published to this node");
      if (!existsSync(stagingTargetPath)) throw new Error("the staging path is missing");
      this.#staged.add(volumeId);
      return {};
    },
    NodeUnstageVolume: ({ volumeId }) => {
      this.#staged.delete(volumeId);
      return {};
    },
    NodePublishVolume: ({ volumeId, targetPath }) => {
      if (!this.#staged.has(volumeId)) throw new Error("it is not staged");
      if (existsSync(targetPath)) return {};
      // Use a relative link, because the plugin and the host may see the directory at different paths.
      symlinkSync(relative(dirname(targetPath), this.#home(volumeId)), targetPath);
      return {};
    },
    NodeUnpublishVolume: ({ targetPath }) => {
      rmSync(targetPath, { force: true });
      return {};
    },
  };

  #home(volumeId: string): string {
    return join(this.#options.dir, volumeId);
  }
}

function describeCall(name: CallName): readonly [string, object] {
  const request = getCodec(`Csi${name}Request`);
  const response = getCodec(`Csi${name}Response`);
  return [
    name,
    {
      path: toPath(name),
      requestStream: false,
      responseStream: false,
      requestSerialize: (message: object) => Buffer.from(request.encode(request.create(message))),
      requestDeserialize: (bytes: Buffer) => request.decode(bytes),
      responseSerialize: (message: object) =>
        Buffer.from(response.encode(response.create(message))),
      responseDeserialize: (bytes: Buffer) => response.decode(bytes),
    },
  ];
}
