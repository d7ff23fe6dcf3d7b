// A CONNECT proxy on loopback. Every tunnel leads to loopback, whatever host it names.
import { once } from "node:events";
import { createServer, type IncomingMessage } from "node:http";
import { createServer as createSecureServer, type ServerOptions } from "node:https";
import { type AddressInfo, connect, type Socket } from "node:net";
import { pipeline } from "node:stream";

export interface MockProxy {
  /** `127.0.0.1:PORT`. */
  readonly host: string;
  /** The target and the decoded credentials of each request. */
  readonly requests: readonly (readonly [target: string, login: string])[];
  readonly close: () => void;
}

export interface MockProxyOptions {
  /** Handles a client in place of the tunnel. */
  readonly fault?: (client: Socket) => void;
  readonly tls?: ServerOptions;
}

export async function startProxy({ fault, tls }: MockProxyOptions = {}): Promise<MockProxy> {
  const requests: [string, string][] = [];
  const clients: Socket[] = [];
  const server = tls === undefined ? createServer() : createSecureServer(tls);
  server.on("connect", ({ headers, url = "" }: IncomingMessage, client: Socket) => {
    const login = headers["proxy-authorization"]?.replace(/^Basic /, "") ?? "";
    requests.push([url, Buffer.from(login, "base64").toString()]);
    clients.push(client.on("error", () => {}));
    if (fault !== undefined) return fault(client);
    client.write("HTTP/1.1 200 Connection established\r\n\r\n");
    pipeline(client, connect(Number(url.split(":").at(-1)), "127.0.0.1"), client, () => {});
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  return {
    host: `127.0.0.1:${(server.address() as AddressInfo).port}`,
    requests,
    close: () => {
      server.close();
      for (const client of clients) client.destroy();
    },
  };
}
