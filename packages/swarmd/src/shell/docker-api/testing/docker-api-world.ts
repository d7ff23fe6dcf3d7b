// Test fixture: the Docker API on temporary sockets, backed by an in-memory store, with an HTTP client.
import { once } from "node:events";
import { type IncomingHttpHeaders, request } from "node:http";
import { createServer, type Server } from "node:net";
import { join } from "node:path";
import { getCodec } from "@swarmkit/proto";
import type { AuditEntry, SubscribeLogsMessage, WatchMessage } from "@swarmkit/proto/types";
import { reviewChanges } from "@swarmkit/spec/admission";
import { toAuditEntry } from "../../../core/audit/audit-entry.ts";
import type { AuthorizationContext } from "../../../core/ca/authorize.ts";
import { factsOf } from "../../../core/control/admission.ts";
import { succeed } from "../../../core/lib/outcome.ts";
import { aCluster, aNode } from "../../../testing/builders.ts";
import { ControlCaller } from "../../../testing/control-caller.ts";
import { systemClock } from "../../base/clock.ts";
import { silentLogger } from "../../base/log.ts";
import { RefusalError } from "../../base/refusal-error.ts";
import type { EngineApi } from "../../manager/api/engine-api.ts";
import type { AuditLog } from "../../manager/audit/audit-log.ts";
import { makeTempDir } from "../../manager/raft/testing/temp-dir.ts";
import type { ImageDescription } from "../../manager/registry/registry-client.ts";
import { anAuthorization, managerWith } from "../../manager/testing/add-apis.ts";
import { DockerApi } from "../docker-api.ts";
import type { AuthorizationPlugins } from "../http/authorization.ts";
import type { DockerApiNode } from "../swarm/context.ts";
import { EventSource } from "./event-source.ts";

/** The digest that the fake registry reports for every image. */
export const testDigest: string = `sha256:${"0".repeat(64)}`;

export interface HttpAnswer {
  readonly status: number;
  readonly headers: IncomingHttpHeaders;
  readonly text: string;
}

export interface Question {
  readonly method?: string;
  readonly path: string;
  /** An object is sent as JSON, and a string as is. */
  readonly body?: object | string;
  readonly headers?: Readonly<Record<string, string>>;
}

/** Sends one request on a new connection. */
export function ask(socketPath: string, question: Question): Promise<HttpAnswer> {
  const { body, method = "GET", path } = question;
  const text = typeof body === "object" ? JSON.stringify(body) : body;
  const type =
    text === undefined
      ? {}
      : { "content-type": "application/json", "content-length": Buffer.byteLength(text) };
  const headers = { ...type, ...question.headers };
  return new Promise((resolve, reject) => {
    const outgoing = request({ socketPath, path, method, headers, agent: false });
    outgoing.on("error", reject).on("response", (response) => {
      const chunks: Buffer[] = [];
      response.on("data", (chunk: Buffer) => chunks.push(chunk));
      response.on("end", () => {
        const { headers: found, statusCode: status = 0 } = response;
        resolve({ status, headers: found, text: Buffer.concat(chunks).toString() });
      });
    });
    outgoing.end(text);
  });
}

export interface WorldOptions {
  readonly authorization?: AuthorizationPlugins;
  /** The node's own engine. By default it has none. */
  readonly engine?: DockerApiNode["engine"];
}

export class DockerApiWorld {
  readonly control: ControlCaller = new ControlCaller();
  /** The task logs that log requests return. */
  output: () => AsyncIterable<SubscribeLogsMessage> = async function* () {};
  describeImage: (image: string, registryAuth: string) => Promise<ImageDescription> = async () => {
    throw new RefusalError("unavailable", "no registry here");
  };
  /** Answers the requests that a manager proxies to the engine of a node. */
  exchange: EngineApi["exchange"] = async () => {
    throw new RefusalError("unavailable", "no engine here");
  };
  isManager = true;
  /** Set it to act as a manager whose leader cannot enforce roles. */
  usersRefusal: string | undefined;
  readonly authorization: AuthorizationContext = {
    ...anAuthorization(() => this.control.store.view()),
    findUsersRefusal: () => this.usersRefusal,
  };
  readonly audited: AuditEntry[] = [];
  readonly audit: Pick<AuditLog, "isEnabled" | "record" | "view"> = {
    isEnabled: true,
    view: () => this.control.store.view(),
    record: (client, request) => void this.audited.push(toAuditEntry(client, request, 0)),
  };
  readonly #dir = makeTempDir();
  readonly #events = new EventSource();
  readonly #api: DockerApi;
  readonly #userSockets: Server[] = [];

  constructor({ authorization, engine }: WorldOptions = {}) {
    const managerStatus = { leader: true, reachability: "REACHABLE", addr: "h:1" } as const;
    this.control
      .add("cluster", aCluster({ rootCa: { joinTokens: { worker: "SWMTKN-w" } } }))
      .add("node", aNode({ id: "node1", role: "MANAGER", managerStatus }));
    const facts = { nodeId: "node1", managers: ["h:1"], isManager: true };
    const addresses = ["whole", "readonly"].map((name) => ({
      kind: "unix" as const,
      path: join(this.#dir.path, name),
      group: undefined,
      isReadOnly: name === "readonly",
    }));
    this.#api = new DockerApi({
      addresses,
      node: {
        manager: () => (this.isManager ? this.#manager : undefined),
        status: () => ({ ...facts, isManager: this.isManager }),
        engine,
        leave: async () =>
          succeed({ nodeId: "node1", isManager: this.isManager, releasedStacks: [] }),
      },
      authorization,
      clock: systemClock,
      log: silentLogger,
    });
  }

  get socketPath(): string {
    return join(this.#dir.path, "whole");
  }

  get readOnlySocketPath(): string {
    return join(this.#dir.path, "readonly");
  }

  get connectionCount(): number {
    return this.#api.load.used;
  }

  /** Emits a watch event. */
  tell(message: WatchMessage): void {
    this.#events.publish(message);
  }

  async open(): Promise<void> {
    await this.#api.open();
  }

  /** Returns the path of a socket whose connections are served like those that present this key on the users' port. */
  async listenAs(keyId: string): Promise<string> {
    const path = join(this.#dir.path, `user-${this.#userSockets.length}`);
    const peer = { kind: "key", keyId, address: "192.0.2.7:1234" } as const;
    const server = createServer((socket) => this.#api.accept(socket, peer)).listen(path);
    this.#userSockets.push(server);
    await once(server, "listening");
    return path;
  }

  close(): void {
    for (const server of this.#userSockets) server.close();
    this.#api.close();
    this.#events.close();
    this.#dir.remove();
  }

  ask(question: Question): Promise<HttpAnswer> {
    return ask(this.socketPath, question);
  }

  /** Sends a request to the read-only socket. */
  look(question: Question): Promise<HttpAnswer> {
    return ask(this.readOnlySocketPath, question);
  }

  /** Returns the parsed body of a GET, and throws unless the status is 200. */
  async read(path: string): Promise<unknown> {
    const { status, text } = await this.ask({ path });
    if (status !== 200) throw new Error(`GET ${path}: ${status} ${text}`);
    return JSON.parse(text);
  }

  readonly #manager = managerWith(
    {
      control: {
        checkChanges: async (request, principal) => {
          const facts = factsOf(request, principal);
          const findings = reviewChanges(this.control.store.view(), request.changes, facts);
          return succeed({ refusals: [], findings, isReviewed: true });
        },
        read: async (run, request, { principal }) =>
          run(request, this.control.store.view(), { ...this.control.context, principal }),
        write: async (run, request, { principal }) =>
          this.control.write((tx) => run(request, tx, { ...this.control.context, principal })),
      },
      ca: {
        getUnlockKey: async () => succeed({ unlockKey: new Uint8Array(), version: { index: 0 } }),
      },
      images: {
        resolve: async ({ image }) =>
          getCodec("ResolveImageResponse").create({ image: `${image}@${testDigest}` }),
        describe: ({ image, registryAuth }) => this.describeImage(image, registryAuth),
      },
      engines: { exchange: (...request) => this.exchange(...request) },
      logs: {
        subscribe: () => iterate(this.output()),
      },
      audit: this.audit,
      ...this.#events.apis,
    },
    () => this.control.store.view(),
    this.authorization,
  );
}

async function* iterate<T>(values: AsyncIterable<T>): AsyncGenerator<T, void, undefined> {
  yield* values;
}
