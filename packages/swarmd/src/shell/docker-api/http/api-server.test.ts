// The HTTP side as clients meet it, on a socket: what is right, what is wrong, and what is slow.
import { once } from "node:events";
import { Agent, request } from "node:http";
import { connect, type Socket } from "node:net";
import { join } from "node:path";
import { duplexPair } from "node:stream";
import { text as readText } from "node:stream/consumers";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { silentLogger } from "../../base/log.ts";
import { makeTempDir } from "../../manager/raft/testing/temp-dir.ts";
import { ask, type HttpAnswer, type Question } from "../testing/docker-api-world.ts";
import { answerEmpty, answerJson, answerList } from "./answer.ts";
import { ApiServer, type ApiServerOptions } from "./api-server.ts";
import { readJsonText } from "./read-request.ts";
import type { ApiCall, Route } from "./route.ts";

const connectionsMax = 50;
const usualLimits = { connectionsMax, body: { bytesMax: 1000, msMax: 10_000 } };
/** For what is slow on purpose. */
const shortLimits = { headersMsMax: 100, restMsMax: 100, body: { bytesMax: 1000, msMax: 100 } };

/** What the routes have done. */
let done: string[];
let dir: ReturnType<typeof makeTempDir>;
let server: ApiServer;
/** The same with short limits. */
let hasty: ApiServer;

const routes: readonly Route[] = [
  { method: "GET", path: "/_ping", answer: () => ({ status: 200, body: "OK" }) },
  { method: "HEAD", path: "/_ping", answer: () => ({ status: 200 }) },
  { method: "GET", path: "/young", since: 42, answer: () => answerEmpty() },
  {
    method: "GET",
    path: "/names/{name...}/json",
    answer: ({ parameters }) => answerJson(parameters["name"] ?? ""),
  },
  {
    method: "POST",
    path: "/things/create",
    answer: async ({ bodyLimits, request }) => {
      const text = await readJsonText({ request, bodyLimits });
      done.push(text);
      return answerJson(text, 201);
    },
  },
  {
    method: "GET",
    path: "/numbers",
    answer: () =>
      answerList(
        Array.from({ length: 100_000 }, (_, index) => index),
        String,
      ),
  },
  { method: "GET", path: "/endless", answer: answerEndless },
  {
    method: "POST",
    path: "/echo",
    isUpgradable: true,
    answer: ({ upgrade }) => ({ status: 101, body: upgrade.input }),
  },
];

/** Says when its caller has gone. */
function answerEndless({ signal }: ApiCall): ReturnType<Route["answer"]> {
  async function* wait(): AsyncGenerator<string, void, undefined> {
    await new Promise((resolve) => signal.addEventListener("abort", resolve));
    done.push("gone");
    yield "";
  }
  return { status: 200, body: wait() };
}

beforeEach(async () => {
  done = [];
  dir = makeTempDir();
  server = await serve("usual", { limits: usualLimits });
  hasty = await serve("hasty", { limits: shortLimits });
});

afterEach(() => {
  server.close();
  hasty.close();
  dir.remove();
});

async function serve(name: string, options: Partial<ApiServerOptions>): Promise<ApiServer> {
  const started = new ApiServer({ routes, isReadOnly: false, log: silentLogger, ...options });
  started.server.listen(socketPath(name));
  await once(started.server, "listening");
  return started;
}

function socketPath(name = "usual"): string {
  return join(dir.path, name);
}

function typed(question: Question): Promise<HttpAnswer> {
  return ask(socketPath(), question);
}

function messageOf({ text }: HttpAnswer): string {
  return JSON.parse(text).message;
}

test.each([
  ["with", "{}in", "put"],
  ["after", "{", "}input"],
])("an upgraded connection passes on a body that ends %s the headers", async (_, first, rest) => {
  const socket = connect(socketPath());
  const head = "POST /echo HTTP/1.1\r\nHost: a\r\nConnection: Upgrade\r\nUpgrade: tcp";
  socket.write(`${head}\r\nContent-Length: 2\r\n\r\n${first}`);
  await once(socket, "readable");
  socket.end(rest);
  expect(await readText(socket)).toMatch(/^HTTP\/1.1 101 .*\r\n\r\n\{\}input$/s);
});

describe("a request", () => {
  test("gets the response headers that clients expect", async () => {
    const { headers, status, text } = await typed({ path: "/v1.30/_ping" });
    expect([status, text]).toEqual([200, "OK"]);
    expect(headers).toMatchObject({
      "api-version": "1.52",
      ostype: "linux",
      "docker-experimental": "false",
      server: expect.stringMatching(/^swarmd\/\S+ \(linux\)$/),
    });
  });

  test("with the HEAD method gets no body", async () => {
    const { headers, status, text } = await typed({ method: "HEAD", path: "/_ping" });
    expect([status, text, headers["api-version"]]).toEqual([200, "", "1.52"]);
  });

  test.each([
    ["DELETE", "/_ping"],
    ["PATCH", "/things/create"],
    ["HEAD", "/numbers"],
    ["GET", "/nothing"],
    ["GET", "/v1.51"],
    ["GET", "//"],
    ["GET", "/names/%ff/json"],
  ])("%s %s returns 404", async (method, path) => {
    const answer = await typed({ method, path });
    expect(answer.status).toBe(404);
    if (method !== "HEAD") expect(messageOf(answer)).toBe("page not found");
  });

  test.each([
    [
      "/v1.23/_ping",
      "client version 1.23 is too old. Minimum supported API version is 1.24, please",
    ],
    ["/v1.99/_ping", "client version 1.99 is too new. Maximum supported API version is 1.52"],
    ["/v1.41/young", "GET /young requires minimum API version 1.42"],
  ])("%s is rejected for its API version", async (path, reason) => {
    const answer = await typed({ path });
    expect(answer.status).toBe(400);
    expect(answer.headers["api-version"]).toBe("1.52");
    expect(messageOf(answer)).toContain(reason);
  });

  test("may have slashes and colons in a name", async () => {
    const { text } = await typed({ path: "/names/host:5000/a%2Fb:1/json" });
    expect(JSON.parse(text)).toBe("host:5000/a/b:1");
  });
});

describe("a body", () => {
  const path = "/things/create";

  test.each(["application/json", "Application/JSON; charset=utf-8"])(
    "is read as %s",
    async (type) => {
      const question = { method: "POST", path, body: "{}", headers: { "content-type": type } };
      expect((await typed(question)).status).toBe(201);
      expect(done).toEqual(["{}"]);
    },
  );

  test("may be missing", async () => {
    expect((await typed({ method: "POST", path })).status).toBe(201);
  });

  test.each(["text/plain", "application/x-www-form-urlencoded", "application/jsonp"])(
    "is rejected as %s, which browsers send without a CORS preflight",
    async (type) => {
      const question = { method: "POST", path, body: "{}", headers: { "content-type": type } };
      const answer = await typed(question);
      expect(answer.status).toBe(400);
      expect(messageOf(answer)).toBe(
        `unsupported Content-Type header (${type}): must be 'application/json'`,
      );
      expect(done).toEqual([]);
    },
  );

  test("that is too large is rejected, and the client can read the error", async () => {
    const answer = await typed({ method: "POST", path, body: "x".repeat(3_000_000) });
    expect(answer.status).toBe(413);
    expect(messageOf(answer)).toBe("the request body exceeds 1000 bytes");
    expect(done).toEqual([]);
  });

  test("that never arrives times out", async () => {
    const answer = await talk(`${headOf("POST", path)}Content-Length: 10\r\n\r\n{`, "hasty");
    expect(answer).toMatch(/^HTTP\/1\.1 408 /);
    expect(answer).toContain("timed out after 0.1 s waiting for the request body");
    expect(done).toEqual([]);
  });

  test("is discarded if the client disconnects", async () => {
    const socket = connect(socketPath());
    socket.write(`${headOf("POST", path)}Content-Length: 10\r\n\r\n{`);
    await once(server.server, "request");
    socket.destroy();
    await untilIdle();
    expect(done).toEqual([]);
  });
});

function headOf(method: string, path: string): string {
  return `${method} ${path} HTTP/1.1\r\nHost: docker\r\nContent-Type: application/json\r\n`;
}

/** What the server writes until it hangs up. */
async function talk(text: string, name?: string): Promise<string> {
  const socket = connect(socketPath(name));
  socket.write(text);
  return await readAll(socket);
}

async function readAll(socket: Socket): Promise<string> {
  const chunks: Buffer[] = [];
  socket.on("data", (chunk: Buffer) => chunks.push(chunk));
  // A server that has not read everything resets the connection.
  socket.on("error", () => undefined);
  await new Promise((resolve) => socket.once("close", resolve));
  return Buffer.concat(chunks).toString();
}

async function untilIdle(): Promise<void> {
  await expect.poll(() => server.load.used).toBe(0);
}

describe("a connection", () => {
  test("that sends no headers is closed", async () => {
    expect(await talk("GET /_ping HTTP/1.1\r\nHost: ", "hasty")).toMatch(/^HTTP\/1\.1 408 /);
  });

  test("that does not speak HTTP is closed", async () => {
    expect(await talk("\x16\x03\x01nonsense\r\n\r\n")).toMatch(/^HTTP\/1\.1 400 /);
  });

  test("with headers that are too large is closed", async () => {
    const large = `${headOf("GET", "/_ping")}X: ${"x".repeat(1024 * 1024)}\r\n\r\n`;
    expect(await talk(large)).toMatch(/^HTTP\/1\.1 431 /);
  });

  test("may repeat a large service spec in the query string", async () => {
    expect((await typed({ path: `/_ping?TaskTemplate=${"x".repeat(900_000)}` })).status).toBe(200);
  });

  test("stays open after error responses", async () => {
    const agent = new Agent({ keepAlive: true, maxSockets: 1 });
    const send = async (method: string, path: string, body = ""): Promise<number | undefined> => {
      const outgoing = request({ socketPath: socketPath(), agent, method, path });
      outgoing.end(body);
      const [response] = await once(outgoing, "response");
      response.resume();
      await once(response, "end");
      return response.statusCode;
    };
    const statuses = [
      await send("GET", "/nothing"),
      await send("POST", "/things/create", "text without a type"),
      await send("POST", "/nothing", "x".repeat(50_000)),
      await send("GET", "/_ping"),
    ];
    expect(statuses).toEqual([404, 400, 404, 200]);
    expect(server.load.used).toBe(1);
    agent.destroy();
  });

  test("beyond the connection limit is closed", async () => {
    const sockets = Array.from({ length: connectionsMax }, () => connect(socketPath()));
    await expect.poll(() => server.load.used).toBe(connectionsMax);
    expect(await talk(`${headOf("GET", "/_ping")}\r\n`)).toBe("");
    for (const socket of sockets) socket.destroy();
    await untilIdle();
    expect((await typed({ path: "/_ping" })).status).toBe(200);
  });
});

describe("a long response", () => {
  test("arrives complete", async () => {
    const { text } = await typed({ path: "/numbers" });
    expect(JSON.parse(text)).toHaveLength(100_000);
  });

  test("stops when the client disconnects", async () => {
    for (const path of ["/numbers", "/endless"]) {
      const socket = connect(socketPath());
      socket.write(`${headOf("GET", path)}\r\n`);
      await once(socket, "data");
      socket.destroy();
    }
    await untilIdle();
    expect(done).toEqual(["gone"]);
  });
});

test("a read-only socket rejects write requests", async () => {
  const reading = await serve("readonly", { isReadOnly: true });
  const path = socketPath("readonly");
  const answer = await ask(path, { method: "POST", path: "/things/create", body: {} });
  expect(answer.status).toBe(403);
  expect(messageOf(answer)).toBe("POST /things/create: this socket is read-only");
  expect((await ask(path, { path: "/_ping" })).status).toBe(200);
  expect(done).toEqual([]);
  reading.close();
});

test("a user's connection that sends no complete request is closed", async () => {
  const limits = { headersMsMax: 50 };
  const options = { routes: [], isReadOnly: false, isForUsers: true, limits } as const;
  const forUsers = new ApiServer({ ...options, log: silentLogger });
  const [client, accepted] = duplexPair();
  const admit = (): never => expect.unreachable();
  forUsers.accept(accepted as Socket, { address: "192.0.2.7:1", admit });
  client.write("GET /info HTTP/1.1\r\n");
  expect(String(await once(client, "data"))).toContain("408 Request Timeout");
  forUsers.close();
});
