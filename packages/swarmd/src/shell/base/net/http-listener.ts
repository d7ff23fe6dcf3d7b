import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import { messageOf } from "../message-of.ts";
import type { HostPort } from "./address.ts";
import { listenOnPort } from "./listen.ts";

/** Maximum number of concurrent connections. A client needs only one. */
const connectionsMax = 16;

export interface Page {
  readonly contentType: string;
  readonly text: string;
}

/** An HTTP error response. */
export class HttpRefusal extends Error {
  readonly status: number;

  constructor(status: number, message: string) {
    super(message);
    this.status = status;
  }
}

/** Renders a page. The signal is aborted when the client disconnects. */
type PageMaker = (query: URLSearchParams, signal: AbortSignal) => Promise<Page> | Page;

export interface HttpListenerOptions {
  /** The flag that enabled the listener, for error messages. */
  readonly flag: string;
  readonly address: HostPort;
  readonly pages: Readonly<Record<string, PageMaker>>;
}

export class HttpListener {
  readonly #server: Server;

  /** Starts listening. Rejects with a coded error. */
  static async open(options: HttpListenerOptions): Promise<HttpListener> {
    const listener = new HttpListener(options.pages);
    await listenOnPort(listener.#server, options.address, options.flag);
    return listener;
  }

  private constructor(pages: HttpListenerOptions["pages"]) {
    this.#server = createServer((request, response) => {
      void answer(pages, request, response);
    });
    this.#server.maxConnections = connectionsMax;
  }

  /** The bound port, which the kernel chooses if 0 was requested. */
  get port(): number {
    return (this.#server.address() as AddressInfo).port;
  }

  close(): void {
    this.#server.close();
    this.#server.closeAllConnections();
  }
}

async function answer(
  pages: HttpListenerOptions["pages"],
  request: IncomingMessage,
  response: ServerResponse,
): Promise<void> {
  const gone = new AbortController();
  response.once("close", () => gone.abort());
  try {
    if (request.method !== "GET") throw new HttpRefusal(405, "only GET is supported");
    const url = URL.parse(request.url ?? "", "http://localhost");
    const make = url && Object.hasOwn(pages, url.pathname) ? pages[url.pathname] : undefined;
    if (url === null || make === undefined) {
      throw new HttpRefusal(404, `not found; available paths: ${Object.keys(pages).join(", ")}`);
    }
    const { contentType, text } = await make(url.searchParams, gone.signal);
    response.writeHead(200, { "content-type": contentType }).end(text);
  } catch (error) {
    const status = error instanceof HttpRefusal ? error.status : 500;
    const text = messageOf(error);
    response.writeHead(status, { "content-type": "text/plain" }).end(`${text}\n`);
  }
}
