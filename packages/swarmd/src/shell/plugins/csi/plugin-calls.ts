// Calls to storage plugins: gRPC over a Unix socket without TLS, as the Container Storage Interface (CSI) specifies.
import { Client, credentials, Metadata, type ServiceError } from "@grpc/grpc-js";
import { getCodec } from "@swarmkit/proto";
import type { DeepPartial, MessageTypes } from "@swarmkit/proto/types";
import type { Millis } from "../../../core/lib/time.ts";
import { maskText } from "../../../core/model/masking/mask-text.ts";

/** Maximum length of a plugin's error text, which may be written to the store. */
const errorTextMax = 1000;

/** The CSI calls that swarmd makes. */
export type CallName =
  | "Probe"
  | "GetPluginCapabilities"
  | "ControllerGetCapabilities"
  | "CreateVolume"
  | "DeleteVolume"
  | "ControllerPublishVolume"
  | "ControllerUnpublishVolume"
  | "NodeGetCapabilities"
  | "NodeGetInfo"
  | "NodeStageVolume"
  | "NodeUnstageVolume"
  | "NodePublishVolume"
  | "NodeUnpublishVolume";

/** Makes one call. Rejects with an `Error` that contains the plugin's message. */
export type CallPlugin = <Name extends CallName>(
  name: Name,
  request: DeepPartial<MessageTypes[`Csi${Name}Request`]>,
) => Promise<MessageTypes[`Csi${Name}Response`]>;

/**
 * Connects to the plugin, checks that it is ready, and runs `use`. All calls share a deadline of `budgetMs` and are
 * canceled when the signal aborts. Connections are not reused, because plugins can be replaced while swarmd runs.
 */
export async function usePlugin<T>(
  socketPath: string,
  { budgetMs, signal }: { readonly budgetMs: Millis; readonly signal?: AbortSignal },
  use: (call: CallPlugin) => Promise<T>,
): Promise<T> {
  const client = new Client(`unix:${socketPath}`, credentials.createInsecure());
  const deadline = Date.now() + budgetMs;
  const call: CallPlugin = (name, request) => {
    const asked = getCodec(`Csi${name}Request`);
    const answered = getCodec(`Csi${name}Response`);
    return new Promise((resolve, reject) => {
      signal?.throwIfAborted();
      const cancel = (): void => made.cancel();
      const made = client.makeUnaryRequest(
        toPath(name),
        (message: Uint8Array) => Buffer.from(message),
        (bytes: Buffer) => answered.decode(bytes),
        asked.encode(asked.create(request)),
        new Metadata(),
        { deadline },
        (error, answer) => {
          signal?.removeEventListener("abort", cancel);
          if (error !== null) reject(new Error(explain(name, error, request)));
          else if (answer !== undefined) resolve(answer);
        },
      );
      signal?.addEventListener("abort", cancel);
    });
  };
  try {
    const { ready } = await call("Probe", {});
    if (ready?.value === false) throw new Error("the plugin is not ready yet");
    return await use(call);
  } finally {
    client.close();
  }
}

/**
 * Returns the gRPC method path. Calls of the Node service start with `Node`, and two calls belong to the Identity
 * service.
 */
export function toPath(name: CallName): string {
  const isAboutPlugin = name === "Probe" || name === "GetPluginCapabilities";
  const service = isAboutPlugin ? "Identity" : name.startsWith("Node") ? "Node" : "Controller";
  return `/csi.v1.${service}/${name}`;
}

/** A plugin can quote the request's secrets, for example in a mount command that failed. */
function explain(name: string, { details }: ServiceError, request: object): string {
  const { secrets: texts = {} } = request as { readonly secrets?: Record<string, string> };
  const secrets = Object.values(texts).map((text) => Buffer.from(text));
  return `${name}: ${maskText(details, { secrets }).slice(0, errorTextMax)}`;
}
