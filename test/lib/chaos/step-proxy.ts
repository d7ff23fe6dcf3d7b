// Forwards swarmd's requests to its engine, and injects a fault at the first occurrence of each step of a pod.
import { createServer, type IncomingMessage, request, type ServerResponse } from "node:http";
import { pipeline } from "node:stream";
import { buffer, text } from "node:stream/consumers";

export interface StepFault {
  /** `during` strikes as soon as the request is sent. `after` strikes when the engine responds, and drops the response. */
  readonly moment: "during" | "after";
  readonly strike: () => Promise<void>;
  /** The steps that have had their fault, such as `start side`. */
  readonly steps: Set<string>;
}

export class StepProxy {
  fault: StepFault | undefined;
  /** Settles when the faults so far have been injected. */
  struck: Promise<void> = Promise.resolve();
  readonly #engineSocket: string;
  /** Like the engine, it never closes an idle connection. */
  readonly #server = createServer({ keepAliveTimeout: 0 }, (incoming, outgoing) => {
    this.#forward(incoming, outgoing).catch(() => outgoing.destroy());
  });

  constructor(path: string, engineSocket: string) {
    this.#engineSocket = engineSocket;
    this.#server.listen(path);
  }

  close(): void {
    this.#server.close().closeAllConnections();
  }

  async #forward(incoming: IncomingMessage, outgoing: ServerResponse): Promise<void> {
    const { headers, method = "", url: path = "" } = incoming;
    const body = await buffer(incoming);
    const step = method === "GET" ? undefined : await this.#nameStep(path, body.toString());
    const fault = step === undefined || this.fault?.steps.has(step) ? undefined : this.fault;
    fault?.steps.add(step ?? "");
    const socketPath = this.#engineSocket;
    const upstream = request({ socketPath, method, path, headers, agent: false });
    outgoing.on("close", () => upstream.destroy());
    upstream.on("error", () => outgoing.destroy());
    if (fault === undefined) {
      upstream.on("response", (response) => {
        outgoing.writeHead(response.statusCode ?? 500, response.headers).flushHeaders();
        pipeline(response, outgoing, () => {});
      });
    } else {
      upstream.on(fault.moment === "during" ? "finish" : "response", () => {
        this.struck = this.struck.then(fault.strike).then(() => void outgoing.destroy());
      });
    }
    upstream.end(body);
  }

  /** A hook's command must contain `post_start` or `pre_stop`. */
  async #nameStep(path: string, body: string): Promise<string | undefined> {
    const [, kind, id, verb = "remove"] =
      /\/(containers|exec)\/([^/?]+)(?:\/(\w+))?/.exec(path) ?? [];
    if (kind === undefined) return undefined;
    const isCreation = id === "create" || verb === "exec";
    const json = isCreation ? body : await this.#get(`/${kind}/${id}/json`);
    const action = isCreation ? "create" : verb;
    if (kind === "exec" || verb === "exec")
      return /post_start|pre_stop/.exec(json)?.[0].replace(/^/, `${action} `);
    // The containers that keep volumes or reserve names have a task ID too.
    if (!json.includes("com.docker.swarm.service.id")) return undefined;
    return `${action} ${/"swarmkit.ts.member":"(.*?)"/.exec(json)?.[1] ?? "main"}`;
  }

  #get(path: string): Promise<string> {
    return new Promise((resolve, reject) => {
      const options = { socketPath: this.#engineSocket, path, agent: false };
      request(options, (response) => resolve(text(response)))
        .on("error", reject)
        .end();
    });
  }
}
