// Connections to registries, using the TLS settings of this host's Docker Engine. A deployment looks up many images in
// one registry, so lookups share settings and connections.
import { Agent as PlainAgent } from "node:http";
import { Agent as SecureAgent } from "node:https";
import { join } from "node:path";
import { defaultRegistry } from "@swarmkit/spec";
import { type HttpAnswer, type HttpRequest, httpGet } from "../../base/net/http-request.ts";
import {
  type EngineSettings,
  isInsecureHost,
  readInsecureRegistries,
} from "./insecure-registries.ts";
import { TlsContexts } from "./tls-contexts.ts";

/** How long a registry's settings are cached and idle connections stay open. */
const reuseMs = 3000;
const registriesMax = 64;
/**
 * A TLS handshake costs as much CPU as several requests. Further requests queue, within the timeout of their lookup.
 */
const connectionsPerHostMax = 4;
/** The host that serves the default registry. */
const defaultRegistryHost = "registry-1.docker.io";

export interface RegistryConnection {
  /** Includes the port, if any. */
  readonly host: string;
  /** Whether the registry may use any certificate or plain HTTP. */
  readonly isInsecure: boolean;
  /** Like `isInsecure`, for a host that the registry refers to. */
  isInsecureHost(host: string): Promise<boolean>;
  /** Sends a request to the registry or a host that it refers to. Certificates of other hosts are always verified. */
  get(request: HttpRequest, signal: AbortSignal): Promise<HttpAnswer>;
}

export class RegistryConnections {
  readonly #engine: EngineSettings;
  readonly #contexts = new TlsContexts();
  readonly #recent = new Map<string, Promise<RegistryConnection>>();

  constructor(engine: EngineSettings) {
    this.#engine = engine;
  }

  open(registry: string): Promise<RegistryConnection> {
    const known = this.#recent.get(registry);
    if (known !== undefined) return known;
    const connection = this.#connect(registry);
    if (this.#recent.size < registriesMax) {
      this.#recent.set(registry, connection);
      setTimeout(() => {
        if (this.#recent.get(registry) === connection) this.forget(registry);
      }, reuseMs).unref();
    }
    return connection;
  }

  /** Makes the next lookup reload the settings. */
  forget(registry: string): void {
    this.#recent.delete(registry);
  }

  async #connect(registry: string): Promise<RegistryConnection> {
    const [entries, secureContext] = await Promise.all([
      readInsecureRegistries(this.#engine),
      this.#contexts.contextFor(
        join(this.#engine.directory, "certs.d", registry),
        this.#engine.isAnonymous,
      ),
    ]);
    // As in the engine, no setting makes Docker Hub insecure.
    const isDefault = registry === defaultRegistry;
    const isInsecure = !isDefault && (await isInsecureHost(registry, entries));
    const host = isDefault ? defaultRegistryHost : registry;
    const { origin } = new URL(`https://${host}`);
    // An agent's idle connections do not keep the process alive.
    const pooling = { keepAlive: true, maxSockets: connectionsPerHostMax, timeout: reuseMs };
    const plain = new PlainAgent(pooling);
    const secure = new SecureAgent({ ...pooling, secureContext });
    return {
      host,
      isInsecure,
      isInsecureHost: (other) => isInsecureHost(other, entries),
      get: (request, signal) => {
        const agent = request.url.protocol === "https:" ? secure : plain;
        const rejectUnauthorized = !(isInsecure && request.url.origin === origin);
        return httpGet(request, { agent, rejectUnauthorized, signal });
      },
    };
  }
}
