// Real Traefik on the loopback interface, with the configuration that a node would write for some routes.
import { type ChildProcess, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdtempSync, renameSync, rmSync, writeFileSync } from "node:fs";
import { type ClientRequest, request as httpRequest, type IncomingMessage } from "node:http";
import { request as httpsRequest, type RequestOptions } from "node:https";
import { type AddressInfo, createServer } from "node:net";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { setTimeout as sleep } from "node:timers/promises";
import { listRouteOptions, routesPolicy } from "../../../packages/spec/src/gateway/index.ts";
import {
  formatProxyConfig,
  revisionHeader,
  revisionHost,
  toProxyConfig,
} from "../../../packages/swarmd/src/core/gateway/proxy-config.ts";
import { withFailover } from "../../../packages/swarmd/src/core/gateway/proxy-failover.ts";
import { exportKey } from "../../../packages/swarmd/src/shell/tls/export-key.ts";
import { createPrivateKey, createSelfSigned } from "../../../packages/swarmd/src/shell/tls/x509.ts";
import { ensureCondaProgram } from "../../../scripts/lib/debian/conda-programs.ts";

export interface LoopbackService {
  /** As in the label. */
  readonly routes: string;
  /** The ports of its healthy tasks, which replace the routes' port. */
  readonly ports: readonly number[];
}

export interface Call extends RequestOptions {
  readonly headers?: Record<string, string>;
  /** Sent by a trusted proxy that has terminated TLS. */
  readonly isOffloaded?: boolean;
}

const trustedProxy = "127.0.0.2";
const waitMsMax = 30_000;
const key = createPrivateKey();
const fallback = { chainPem: createSelfSigned("test", Date.now(), key), keyPem: exportKey(key) };

export class LoopbackProxy {
  readonly httpsPort: number;
  readonly #httpPort: number;
  readonly #directory = mkdtempSync(join(tmpdir(), "swarmkit-proxy-"));
  readonly #child: ChildProcess;
  #revision = 0;
  #log = "";

  private constructor(program: string, httpPort: number, httpsPort: number) {
    this.#httpPort = httpPort;
    this.httpsPort = httpsPort;
    const flags = Object.entries({ http: httpPort, https: httpsPort }).flatMap(([name, port]) => [
      `--entryPoints.${name}.address=127.0.0.1:${port}`,
      `--entryPoints.${name}.forwardedHeaders.trustedIPs=${trustedProxy}`,
    ]);
    this.#child = spawn(program, [
      ...flags,
      "--global.checkNewVersion=false",
      "--global.sendAnonymousUsage=false",
      `--providers.file.directory=${this.#directory}`,
      "--providers.providersThrottleDuration=1ms",
    ]);
    this.#child.stdout?.on("data", (chunk) => {
      this.#log += chunk;
    });
  }

  static async start(): Promise<LoopbackProxy> {
    const program = await ensureCondaProgram("traefik");
    return new LoopbackProxy(program, await findFreePort(), await findFreePort());
  }

  /** Resolves when Traefik serves these services, which are given by name. */
  async serve(
    services: Readonly<Record<string, LoopbackService>>,
    reservedHosts: readonly string[] = [],
  ): Promise<void> {
    const routes = Object.entries(services).flatMap(([serviceId, service]) => {
      const parsed = routesPolicy.type.parse(service.routes);
      if (!parsed.ok) throw new Error(`${service.routes}: ${parsed.why}`);
      return parsed.value.map((it) => ({
        ...it,
        serviceId,
        options: listRouteOptions(it),
        users: [],
      }));
    });
    const revision = String(++this.#revision);
    const config = toProxyConfig({
      routes,
      reservedHosts,
      backendsOf: ({ serviceId }) =>
        services[serviceId]?.ports.map((port) => ({ address: "127.0.0.1", port })) ?? [],
      trustedProxies: [trustedProxy],
      certificates: [],
      fallback,
      httpsPort: this.httpsPort,
      responders: [],
      revision,
    });
    const next = join(this.#directory, "config.next");
    writeFileSync(next, formatProxyConfig(withFailover(config, "traefik:v3.7")));
    renameSync(next, join(this.#directory, "config.yml"));
    const url = `http://127.0.0.1:${this.#httpPort}`;
    await awaitResponse(url, ({ headers }) => headers[revisionHeader] === revision).catch(
      (error) => {
        throw new Error(`${error}\n${this.#log}`);
      },
    );
  }

  /** `target` is `HOST/PATH`, and both are sent as they are. */
  open(target: string, { headers, isOffloaded, ...options }: Call = {}): ClientRequest {
    const [host = "", path = "/"] = target.split(/(\/.*)/);
    const common = { host: "127.0.0.1", path, agent: false, ...options };
    if (!isOffloaded) {
      const tls = { port: this.httpsPort, rejectUnauthorized: false };
      return httpsRequest({ ...common, ...tls, headers: { host, ...headers } });
    }
    const forwarded = { host, "x-forwarded-proto": "https", ...headers };
    return httpRequest({
      ...common,
      port: this.#httpPort,
      localAddress: trustedProxy,
      headers: forwarded,
    });
  }

  async call(target: string, call?: Call, body?: Uint8Array) {
    const [response] = await once(this.open(target, call).end(body), "response");
    const { headers, statusCode: status } = response as IncomingMessage;
    return { status, headers, body: await text(response) };
  }

  async stop(): Promise<void> {
    const exited = once(this.#child, "exit");
    this.#child.kill("SIGKILL");
    await exited;
    rmSync(this.#directory, { recursive: true });
  }
}

/** For a program that cannot report the port that it has chosen. */
export async function findFreePort(): Promise<number> {
  const server = createServer().listen(0, "127.0.0.1");
  await once(server, "listening");
  const { port } = server.address() as AddressInfo;
  await once(server.close(), "close");
  return port;
}

export async function awaitResponse(
  url: string,
  isWanted: (response: IncomingMessage) => boolean,
): Promise<void> {
  for (const deadline = Date.now() + waitMsMax; Date.now() < deadline; await sleep(20)) {
    const request = httpRequest(url, { agent: false, headers: { host: revisionHost } }).end();
    const [response] = await once(request, "response").catch(() => []);
    if (response !== undefined && isWanted(response.resume())) return;
  }
  throw new Error(`${url} did not give the expected response`);
}
