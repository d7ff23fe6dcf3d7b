// Connections to registries, with the trust that this host's Docker engine is configured with. A deployment looks up
// many images in one registry: they share the settings and the connections.
import { Agent as PlainAgent } from "node:http";
import { Agent as SecureAgent } from "node:https";
import { join } from "node:path";
import { defaultRegistry } from "@swarmkit/spec";
import { type HttpAnswer, type HttpRequest, httpGet } from "./http-get.ts";
import {
  type EngineSettings,
  isInsecureHost,
  readInsecureRegistries,
} from "./insecure-registries.ts";
import { TlsContexts } from "./tls-contexts.ts";

/** For this long new lookups reuse a registry's settings, and idle connections stay open. */
const reuseMs = 3000;
const registriesMax = 64;
/** A TLS handshake costs as much CPU time as several requests. Further requests wait, within the time limit of their lookup. */
const connectionsPerHostMax = 4;
/** Where the default registry's images are. */
const defaultRegistryHost = "registry-1.docker.io";

export interface RegistryConnection {
  /** With its port, if it has one. */
  readonly host: string;
  /** The registry may have any certificate, or use plain HTTP. */
  readonly isInsecure: boolean;
  /** The same for a host that the registry refers to. */
  isInsecureHost(host: string): Promise<boolean>;
  /** Also to hosts that the registry refers to. Their certificates are always verified. */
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

  /** The next lookup reads the settings again. */
  forget(registry: string): void {
    this.#recent.delete(registry);
  }

  async #connect(registry: string): Promise<RegistryConnection> {
    const [entries, secureContext] = await Promise.all([
      readInsecureRegistries(this.#engine),
      this.#contexts.contextFor(join(this.#engine.directory, "certs.d", registry)),
    ]);
    // As in the engine, no setting makes Docker Hub insecure.
    const isDefault = registry === defaultRegistry;
    const isInsecure = !isDefault && (await isInsecureHost(registry, entries));
    const host = isDefault ? defaultRegistryHost : registry;
    const { origin } = new URL(`https://${host}`);
    // Idle connections of an agent do not keep the process from exiting.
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
