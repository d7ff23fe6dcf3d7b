// HTTP as Docker's engines speak it: versions in paths, headers that clients read, errors as JSON.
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
import { newestVersion, readVersion, splitVersion } from "../../../core/docker-api/versions.ts";
import type { Load } from "../../../core/lib/load.ts";
import type { Millis } from "../../../core/lib/time.ts";
import type { Logger } from "../../base/log.ts";
import { version as softwareVersion } from "../../base/version.ts";
import type { Answer } from "./answer.ts";
import { ApiProblem, take, toProblem } from "./api-problem.ts";
import type { AuthorizationPlugins } from "./authorization.ts";
import { type BodyLimits, isJson, readJsonText } from "./read-request.ts";
import { type ApiCall, type FoundRoute, type Route, Router } from "./route.ts";
import { readOn, sendUpgraded } from "./upgrade.ts";

export interface ApiServerLimits {
  /** At once: open streams of events and logs have one each. */
  readonly connectionsMax: number;
  readonly headersMsMax: Millis;
  /** Of JSON; the usual ones if undefined. */
  readonly body?: BodyLimits | undefined;
  /** For the rest of a body that was refused, so that whoever sends it gets to read why. */
  readonly restMsMax: Millis;
}

const usualLimits: ApiServerLimits = {
  connectionsMax: 2048,
  headersMsMax: 10_000,
  restMsMax: 2000,
};
/** Methods for those who only look. */
const harmless: ReadonlySet<string> = new Set(["GET", "HEAD", "OPTIONS"]);
const headerBytesMax = 64 * 1024;
const idleMsMax: Millis = 60_000;

export interface ApiServerOptions {
  readonly routes: readonly Route[];
  /** Certificates of a listener on TCP. */
  readonly tls?: SecureContextOptions | undefined;
  /** Takes nothing but GET and HEAD. */
  readonly isReadOnly: boolean;
  /** Who else has a say in each request. */
  readonly authorization?: AuthorizationPlugins | undefined;
  /** Requests wait for this, so that a manager that is still starting does not answer like a worker. */
  readonly ready?: Promise<void> | undefined;
  readonly log: Logger;
  readonly limits?: Partial<ApiServerLimits> | undefined;
}

/** A request, and where its answer goes. */
interface Received extends Pick<ApiCall, "request" | "signal" | "upgrade"> {
  readonly response: ServerResponse;
}

export class ApiServer {
  /** To listen with. */
  readonly server: Server;
  readonly #router: Router;
  readonly #options: ApiServerOptions;
  readonly #limits: ApiServerLimits;
  #connectionCount = 0;

  constructor(options: ApiServerOptions) {
    this.#options = options;
    this.#limits = { ...usualLimits, ...options.limits };
    this.#router = new Router(options.routes);
    const listener: RequestListener = (request, response) => void this.#handle(request, response);
    const { connectionsMax, headersMsMax } = this.#limits;
    const checkMs = Math.min(1000, headersMsMax);
    const limits = { maxHeaderSize: headerBytesMax, connectionsCheckingInterval: checkMs };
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
    // Bodies have a limit of their own, and streams have none.
    this.server.requestTimeout = 0;
    this.server.on("connection", (socket) => {
      this.#connectionCount += 1;
      socket.once("close", () => {
        this.#connectionCount -= 1;
      });
    });
  }

  get load(): Load {
    const { connectionsMax } = this.#limits;
    return { name: "docker-api-connections", used: this.#connectionCount, max: connectionsMax };
  }

  close(): void {
    this.server.close();
    this.server.closeAllConnections();
  }

  /** Commands in containers, and their terminals: after the headers the connection is a pair of streams. */
  async #upgrade(request: IncomingMessage, socket: Socket, head: Buffer): Promise<void> {
    const left = new AbortController();
    socket.once("close", () => left.abort());
    socket.on("error", () => socket.destroy());
    const response = new ServerResponse(request);
    response.shouldKeepAlive = false;
    response.once("finish", () => socket.end());
    try {
      const upgrade = { input: readOn(socket, head) };
      const answer = await this.#answer({ request, response, signal: left.signal, upgrade });
      if (answer.status === 101) {
        await sendUpgraded(socket, answer);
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
    // Whoever waits for events or output goes on only when the answer has begun.
    response.flushHeaders();
    await pipeline(body, response);
  }

  async #answer({ request, response, ...caller }: Received): Promise<Answer> {
    await this.#options.ready;
    const url = URL.parse(request.url ?? "", "http://localhost");
    const { version: asked, path } = splitVersion(url?.pathname ?? "");
    const found = this.#router.find(request.method ?? "", path);
    if (url === null || found === undefined) throw new ApiProblem(404, "page not found");
    const { parameters, route } = found;
    if (caller.upgrade !== undefined && route.isUpgradable !== true) {
      throw new ApiProblem(400, `${route.method} ${route.path} takes no upgrade of the connection`);
    }
    const judged = await this.#judge(request, caller);
    const platform = process.platform === "win32" ? "windows" : "linux";
    response.setHeader("Api-Version", `1.${newestVersion}`);
    response.setHeader("Ostype", platform);
    response.setHeader("Server", `swarmd/${softwareVersion} (${platform})`);
    const version = take(readVersion(asked));
    checkAge(found, version);
    response.setHeader("Docker-Experimental", "false");
    const { isReadOnly } = this.#options;
    if (isReadOnly && !harmless.has(route.method)) {
      throw new ApiProblem(403, `${route.method} ${route.path}: this socket is for reading`);
    }
    const { body: bodyLimits } = this.#limits;
    const received = { request, bodyLimits, ...caller, ...judged.body };
    const query = url.searchParams;
    return await judged.see(
      await route.answer({ version, parameters, query, isReadOnly, ...received }),
    );
  }

  /** Has plugins judge the request, which they get to see whole, and later the answer. */
  async #judge(
    request: IncomingMessage,
    { upgrade }: Pick<ApiCall, "upgrade">,
  ): Promise<{
    readonly body: Pick<ApiCall, "text">;
    readonly see: (answer: Answer) => Promise<Answer>;
  }> {
    const { authorization } = this.#options;
    if (authorization === undefined) return { body: {}, see: async (answer) => answer };
    const { body: bodyLimits } = this.#limits;
    const isText = upgrade === undefined && isJson(request);
    const body = isText ? { text: await readJsonText({ request, bodyLimits }) } : {};
    const question = await authorization.checkRequest(request, body.text);
    const see = async (answer: Answer): Promise<Answer> => {
      const whole = await collect(answer);
      await authorization.checkAnswer(question, whole);
      return whole;
    };
    return { body, see };
  }

  async #fail(request: IncomingMessage, response: ServerResponse, error: unknown): Promise<void> {
    const problem = toProblem(error);
    // Whoever is in the middle of an answer can be told only by its end.
    if (response.headersSent || response.destroyed) {
      response.destroy();
      return;
    }
    if (problem.status === 500 && problem.cause instanceof Error) {
      this.#options.log.debug("a request to the Docker API failed", { reason: problem.message });
    }
    const body = `${JSON.stringify({ message: problem.message })}\n`;
    response.writeHead(problem.status, { "content-type": "application/json", ...lengthOf(body) });
    await this.#end(request, response, body);
  }

  /** Whoever still sends a body that nobody reads gets to read the answer: the connection stays for a while. */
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

/** Lists as one text, so that they can be judged. */
async function collect(answer: Answer): Promise<Answer> {
  const { body, isList, ...rest } = answer;
  if (typeof body !== "object" || isList !== true) return answer;
  const parts: string[] = [];
  for await (const part of body) parts.push(part.toString());
  return { ...rest, body: parts.join("") };
}

/** Whether the rest of a request's body has come in time. */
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

/** Not 404, which clients take for an object that does not exist. */
function checkAge({ route }: FoundRoute, version: number): void {
  const { method, path, since = 0 } = route;
  if (version >= since) return;
  throw new ApiProblem(400, `${method} ${path} requires minimum API version 1.${since}`);
}
