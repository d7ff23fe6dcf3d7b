// An HTTP server with the Engine API's conventions: versioned paths, Docker's response headers and JSON errors.
import {
  createServer,
  type IncomingMessage,
  type RequestListener,
  type Server,
  ServerResponse,
} from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { Socket } from "node:net";
import { pipeline } from "node:stream/promises";
import type { SecureContextOptions } from "node:tls";
import type { Action } from "../../../core/access/action.ts";
import { decide } from "../../../core/access/decide.ts";
import { findRouteAction } from "../../../core/access/route-actions.ts";
import { newestVersion, readVersion, splitVersion } from "../../../core/docker-api/versions.ts";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import {
  localPrincipal,
  readOnlyPrincipal,
  type UserPrincipal,
} from "../../../core/model/principal.ts";
import type { Logger } from "../../base/log.ts";
import { version as softwareVersion } from "../../base/version.ts";
import type { Answer } from "./answer.ts";
import { ApiProblem, take, toProblem } from "./api-problem.ts";
import type { AuthorizationPlugins } from "./authorization.ts";
import { isJson, readJsonText } from "./read-request.ts";
import { type ApiCall, type BodyLimits, type FoundRoute, type Route, Router } from "./route.ts";
import { readOn, sendUpgraded } from "./upgrade.ts";

export interface ApiServerLimits {
  /** Maximum concurrent connections. Each open event or log stream uses one. */
  readonly connectionsMax: number;
  readonly headersMsMax: Millis;
  /** Limits for JSON bodies; undefined selects the defaults. */
  readonly body?: BodyLimits | undefined;
  /** How long to drain the body of a rejected request, so that the client can read the error. */
  readonly restMsMax: Millis;
}

const usualLimits: ApiServerLimits = {
  connectionsMax: 2048,
  headersMsMax: 10_000,
  restMsMax: 2000,
};
/** The same limit as Docker Engine. dockerode repeats a service's whole spec in the query string. */
const headerBytesMax = 1024 * 1024;
/** Read-only clients send no specs, and anyone can connect to the users' port. */
const readerHeaderBytesMax = 64 * 1024;
const idleMsMax: Millis = 60_000;

export interface ApiServerOptions {
  readonly routes: readonly Route[];
  /** TLS certificates, for a TCP listener. */
  readonly tls?: SecureContextOptions | undefined;
  /** Lets every client only read, without secrets. */
  readonly isReadOnly: boolean;
  /** The server does not listen, and serves only the connections that are passed to `accept`. */
  readonly isForUsers?: true;
  /** Plugins that must approve each request. */
  readonly authorization?: AuthorizationPlugins | undefined;
  /** Requests wait for this, so that a manager that is still starting does not answer like a worker. */
  readonly ready?: Promise<void> | undefined;
  readonly log: Logger;
  readonly limits?: Partial<ApiServerLimits> | undefined;
}

/** A request with its response object. */
interface Received extends Pick<ApiCall, "request" | "signal" | "upgrade"> {
  readonly response: ServerResponse;
}

export interface UserConnection {
  readonly address: string;
  /** Authenticates a request and applies the route's rule, or throws. `action` is undefined if no route matches. */
  admit(action: Action | undefined): UserPrincipal;
}

export class ApiServer {
  /** The underlying server; the caller calls `listen` on it. */
  readonly server: Server;
  readonly #router: Router;
  readonly #options: ApiServerOptions;
  readonly #limits: ApiServerLimits;
  readonly #users = new WeakMap<Socket, UserConnection>();
  #connectionCount = 0;

  constructor(options: ApiServerOptions) {
    this.#options = options;
    this.#limits = { ...usualLimits, ...options.limits };
    this.#router = new Router(options.routes);
    const listener: RequestListener = (request, response) => void this.#handle(request, response);
    const { connectionsMax, headersMsMax } = this.#limits;
    const checkMs = Math.min(1000, headersMsMax);
    const maxHeaderSize =
      options.isReadOnly || options.isForUsers ? readerHeaderBytesMax : headerBytesMax;
    const limits = { maxHeaderSize, connectionsCheckingInterval: checkMs };
    this.server =
      options.tls === undefined
        ? createServer(limits, listener)
        : createTlsServer(
            { ...limits, ...options.tls, requestCert: true, rejectUnauthorized: true },
            listener,
          );
    this.server.on("upgrade", (request, socket, head) => {
      void this.#upgrade(request, socket as Socket, head);
    });
    this.server.maxConnections = connectionsMax;
    this.server.headersTimeout = headersMsMax;
    this.server.keepAliveTimeout = idleMsMax;
    // Bodies have their own timeout, and streams must not time out.
    this.server.requestTimeout = 0;
    this.server.on("connection", (socket) => {
      this.#connectionCount += 1;
      socket.once("close", () => {
        this.#connectionCount -= 1;
      });
    });
    // Node enforces the header timeout, and tracks connections for `close`, only after this event.
    if (options.isForUsers) this.server.emit("listening");
  }

  /** Serves a connection of the users' port. */
  accept(socket: Socket, connection: UserConnection): void {
    this.#users.set(socket, connection);
    // The output of an exec continues after its input has ended.
    socket.allowHalfOpen = true;
    this.server.emit("connection", socket);
  }

  get load(): Load {
    const { connectionsMax } = this.#limits;
    return { name: "docker-api-connections", used: this.#connectionCount, max: connectionsMax };
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  /** Handles exec and attach, where the connection becomes a bidirectional stream after the headers. */
  async #upgrade(request: IncomingMessage, socket: Socket, head: Buffer): Promise<void> {
    const left = new AbortController();
    socket.once("close", () => left.abort());
    socket.on("error", () => socket.destroy());
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.once("finish", () => socket.end());
    try {
      const upgrade = { input: readOn(request, socket, head) };
      const answer = await this.#answer({ request, response, signal: left.signal, upgrade });
      if (answer.status === 101) {
        await sendUpgraded(request, socket, answer);
        return;
      }
      response.assignSocket(socket);
      await this.#send(request, response, answer);
    } catch (error) {
      if (response.socket === null) response.assignSocket(socket);
      await this.#fail(request, response, error);
    }
  }

  async #handle(request: IncomingMessage, response: ServerResponse): Promise<void> {
    const left = new AbortController();
    response.once("close", () => left.abort());
    try {
      const answer = await this.#answer({ request, response, signal: left.signal });
      await this.#send(request, response, answer);
    } catch (error) {
      await this.#fail(request, response, error);
    }
  }

  async #send(request: IncomingMessage, response: ServerResponse, answer: Answer): Promise<void> {
    const { body = "", contentType, headers, status } = answer;
    const type = contentType === undefined ? {} : { "content-type": contentType };
    const length = typeof body === "string" && body !== "" ? lengthOf(body) : {};
    response.writeHead(status, { ...type, ...length, ...headers });
    if (typeof body === "string") {
      await this.#end(request, response, body);
      return;
    }
    // Clients that follow events or logs block until they receive the headers.
    response.flushHeaders();
    await pipeline(body, response);
  }

  async #answer({ request, response, ...caller }: Received): Promise<Answer> {
    await this.#options.ready;
    const url = URL.parse(request.url ?? "", "http://localhost");
    const { version: asked, path } = splitVersion(url?.pathname ?? "");
    const found = this.#router.find(request.method ?? "", path);
    const action =
      found && findRouteAction(found.route.method, found.route.path, url?.pathname ?? "");
    const principal = this.#identify(request, response, action);
    if (url === null || found === undefined || action === undefined)
      throw new ApiProblem(404, "page not found");
    const { parameters, route } = found;
    if (caller.upgrade !== undefined && route.isUpgradable !== true) {
      throw new ApiProblem(
        400,
        `${route.method} ${route.path} does not support a connection upgrade`,
      );
    }
    const judged = await this.#judge(request, { ...caller, principal }, route);
    const platform = process.platform === "win32" ? "windows" : "linux";
    response.setHeader("Api-Version", `1.${newestVersion}`);
    response.setHeader("Ostype", platform);
    response.setHeader("Server", `swarmd/${softwareVersion} (${platform})`);
    const version = take(readVersion(asked));
    checkAge(found, version);
    response.setHeader("Docker-Experimental", "false");
    const redaction = take(decide(principal, action));
    const { body: bodyLimits } = this.#limits;
    const address = this.#users.get(request.socket)?.address;
    const received = { request, bodyLimits, address, ...caller, ...judged.body };
    const query = url.searchParams;
    return await judged.see(
      await route.answer({ version, parameters, query, principal, redaction, ...received }),
    );
  }

  #identify(
    { socket }: IncomingMessage,
    response: ServerResponse,
    action: Action | undefined,
  ): ApiCall["principal"] {
    const { isForUsers, isReadOnly } = this.#options;
    if (!isForUsers) return isReadOnly ? readOnlyPrincipal : localPrincipal;
    // Without this header, the Docker CLI assumes the oldest version, and reports that instead of the refusal.
    response.setHeader("Api-Version", `1.${newestVersion}`);
    const connection = this.#users.get(socket);
    if (connection === undefined) throw new Error("the connection has no user");
    return connection.admit(action);
  }

  /**
   * Sends the complete request to the authorization plugins, and returns a function that does the same for the
   * response.
   */
  async #judge(
    request: IncomingMessage,
    { principal, upgrade }: Pick<ApiCall, "principal" | "upgrade">,
    { hasCredentials }: Route,
  ): Promise<{
    readonly body: Pick<ApiCall, "text">;
    readonly see: (answer: Answer) => Promise<Answer>;
  }> {
    const { authorization } = this.#options;
    if (authorization === undefined) return { body: {}, see: async (answer) => answer };
    const { body: bodyLimits } = this.#limits;
    const isText = upgrade === undefined && !hasCredentials && isJson(request);
    const body = isText ? { text: await readJsonText({ request, bodyLimits }) } : {};
    const user = principal.kind === "user" ? principal.name : undefined;
    const question = await authorization.checkRequest(request, body.text, user);
    const see = async (answer: Answer): Promise<Answer> => {
      const whole = await collect(answer);
      await authorization.checkAnswer(question, hasCredentials ? { status: whole.status } : whole);
      return whole;
    };
    return { body, see };
  }

  async #fail(request: IncomingMessage, response: ServerResponse, error: unknown): Promise<void> {
    const problem = toProblem(error);
    // Once the response has started, closing the connection is the only way to signal an error.
    if (response.headersSent || response.destroyed) {
      response.destroy();
      return;
    }
    if (problem.status === 500 && problem.cause instanceof Error) {
      this.#options.log.debug("Docker API request failed", { reason: problem.message });
    }
    const body = `${JSON.stringify({ message: problem.message })}\n`;
    response.writeHead(problem.status, { "content-type": "application/json", ...lengthOf(body) });
    await this.#end(request, response, body);
  }

  /**
   * Ends the response. If the client is still sending its body, drains it for a while so that the client can read the
   * response.
   */
  async #end(request: IncomingMessage, response: ServerResponse, body: string): Promise<void> {
    if (request.complete || response.destroyed) {
      response.end(body);
      return;
    }
    response.write(body);
    if (await skipRest(request, this.#limits.restMsMax)) response.end();
    else response.end(() => request.destroy());
  }
}

/** Buffers a streamed list, so that authorization plugins can inspect it. */
async function collect(answer: Answer): Promise<Answer> {
  const { body, isList, ...rest } = answer;
  if (typeof body !== "object" || isList !== true) return answer;
  const parts: string[] = [];
  for await (const part of body) parts.push(part.toString());
  return { ...rest, body: parts.join("") };
}

/** Discards the rest of the request body. Resolves to false on timeout. */
function skipRest(request: IncomingMessage, msMax: Millis): Promise<boolean> {
  return new Promise((resolve) => {
    const timer = setTimeout(() => resolve(false), msMax);
    const finish = (): void => {
      clearTimeout(timer);
      resolve(true);
    };
    request.once("end", finish).once("close", finish).resume();
  });
}

function lengthOf(body: string): { readonly "content-length": number } {
  return { "content-length": Buffer.byteLength(body) };
}

/**
 * Rejects a route that is newer than the request's API version with 400; clients would read 404 as a missing object.
 */
function checkAge({ route }: FoundRoute, version: number): void {
  const { method, path, since = 0 } = route;
  if (version >= since) return;
  throw new ApiProblem(400, `${method} ${path} requires minimum API version 1.${since}`);
}
