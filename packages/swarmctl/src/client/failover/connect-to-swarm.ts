// Connects with a credential, for programs that have no context.
import type { ControlClient } from "../control-client.ts";
import { toKnownSwarm } from "../ssh/manager-place.ts";
import { connectOverTls, type TlsOptions } from "../tls/connect-over-tls.ts";
import type { Credential } from "../tls/credential.ts";
import { createFailoverClient } from "./failover-client.ts";

/** The client connects on the first call, and follows failover and CA rotation for as long as it is open. */
export function connectToSwarm(credential: Credential, options: TlsOptions): ControlClient {
  return createFailoverClient(toKnownSwarm(credential), {
    ...options,
    mayAsk: false,
    open: async (url, { ca = "", key }, limits) =>
      connectOverTls({ address: url.slice("tcp://".length), ca, key }, limits),
  });
}
