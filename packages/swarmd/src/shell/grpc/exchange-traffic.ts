// Proxied engine requests carry bulk data, such as volumes. They get their own connections and a larger flow control
// window, because the default of 64 KiB would limit them to that much per round trip.
import { services } from "@swarmkit/proto";

/** Smaller than the largest message that a member may send, so it adds little to the memory that a node can fill. */
export const exchangeWindowBytes: number = 1024 * 1024;

/** The ALPN name of the connections in direct-links.ts. */
export const directLinkProtocol = "swarmkit-link/1";

const { Blobs, EngineExchanges, EngineRelay, Engines } = services;

export function isExchangePath(path: string | undefined): boolean {
  return path === EngineExchanges.AnswerExchange.path || path === EngineRelay.RequestExchange.path;
}

/** Whether a client can send bulk data in the call, such as an image or a volume. */
export function isUploadPath(path: string | undefined): boolean {
  return path === Blobs.PushBlob.path || path === Engines.CallEngine.path;
}
