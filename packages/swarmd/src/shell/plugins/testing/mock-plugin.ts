// A mock plugin on a Unix socket that sends scripted responses and records its requests.
import { once } from "node:events";
import { mkdirSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { dirname } from "node:path";

export interface PluginCall {
  readonly path: string;
  readonly accept: string | undefined;
  readonly request: unknown;
}

/** An object is sent as JSON and a string is sent verbatim. Undefined sends no response. */
type Answer = (path: string, request: unknown) => object | string | undefined;

export class MockPlugin {
  readonly calls: PluginCall[] = [];
  /** The HTTP status of subsequent responses. */
  status = 200;
  readonly #server: Server;

  private constructor(answer: Answer) {
    this.#server = createServer(async (call, response) => {
      let body = "";
      for await (const chunk of call) body += String(chunk);
      const { url: path = "", headers } = call;
      const request: unknown = body === "" ? undefined : JSON.parse(body);
      this.calls.push({ path, accept: headers.accept, request });
      const answered = answer(path, request);
      if (answered === undefined) return;
      response.statusCode = this.status;
      response.end(typeof answered === "string" ? answered : JSON.stringify(answered));
    });
  }

  static async listen(socketPath: string, answer: Answer): Promise<MockPlugin> {
    const plugin = new MockPlugin(answer);
    mkdirSync(dirname(socketPath), { recursive: true });
    plugin.#server.listen(socketPath);
    await once(plugin.#server, "listening");
    return plugin;
  }

  close(): void {
    this.#server.closeAllConnections();
    this.#server.close();
  }
}
