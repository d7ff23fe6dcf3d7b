// From whoever asks a manager to a node's engine and back, over real connections.
import { createHash } from "node:crypto";
import type { IncomingMessage } from "node:http";
import type { Duplex } from "node:stream";
import { afterEach, beforeEach, describe, expect, test } from "vitest";
import { readOnlyPrincipal } from "../../../core/model/principal.ts";
import { EngineWorld } from "../../../testing/engine-world.ts";
import type { EngineCall, EngineReply } from "./engine-api.ts";

let world: EngineWorld;

afterEach(() => world.stop());

function ask(call: Partial<EngineCall>, nodeId = "worker1"): Promise<EngineReply> {
  const all = { method: "GET", path: "/containers/json", headers: {}, ...call };
  return world.managers[0].engines.exchange(nodeId, all, world.user);
}

async function read(body: AsyncIterable<Uint8Array>): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of body) chunks.push(chunk);
  return Buffer.concat(chunks).toString();
}

async function* say(...texts: readonly string[]): AsyncGenerator<Uint8Array> {
  for (const text of texts) yield Buffer.from(text);
}

/** What the engine does with connections that it upgrades. */
function onUpgrade(handle: (socket: Duplex, request: IncomingMessage, body: string) => void): void {
  world.engine.on("upgrade", (request: IncomingMessage, socket: Duplex, head: Buffer) => {
    void read(request).then((body) => {
      socket.write("HTTP/1.1 101 UPGRADED\r\nConnection: Upgrade\r\nUpgrade: tcp\r\n\r\n");
      handle(socket, request, body + head.toString());
    });
  });
}

const upgrade = { connection: "Upgrade", upgrade: "tcp" };

describe.each([0, 1] as const)(
  "a proxied request, with manager %s of two as the leader,",
  (leader) => {
    beforeEach(async () => {
      world = await EngineWorld.start(leader);
    });

    test("is forwarded intact, with only the engine's headers", async () => {
      world.startAgent();
      world.engine.on("request", async (request, response) => {
        const { method, url, headers } = request;
        const body = await read(request);
        response.writeHead(201, { "content-type": "application/json", "x-engine": "1" });
        response.end(JSON.stringify({ method, url, type: headers["content-type"], body }));
      });
      const headers = { "content-type": "text/plain", "content-length": "8", cookie: "no" };
      const path = "/v1.41/containers/web%2e1/exec?x=a%20b";
      const reply = await ask({ method: "POST", path, headers, body: say("one ", "two ") });
      expect(reply).toMatchObject({ status: 201, headers: { "x-engine": "1" } });
      expect(JSON.parse(await read(reply.body))).toEqual({
        method: "POST",
        url: "/v1.41/containers/web.1/exec?x=a%20b",
        type: "text/plain",
        body: "one two ",
      });
    });

    test("that upgraded its connection continues after its input has closed", async () => {
      world.startAgent(1);
      onUpgrade((socket, _, body) => {
        void read(socket.iterator({ destroyOnReturn: false })).then((input) =>
          socket.end(`${body}|${input}|done`),
        );
      });
      const headers = { ...upgrade, "content-length": "2" };
      const body = say("{", "}in", "put");
      const reply = await ask({ method: "POST", path: "/exec/e1/start", headers, body });
      expect(reply.status).toBe(101);
      expect(await read(reply.body)).toBe("{}|input|done");
    });

    test("returns 20 MB intact, with backpressure", async () => {
      world.startAgent();
      onUpgrade((socket) => socket.pipe(socket));
      const piece = createHash("sha512").update("seed").digest();
      const pieces = 320;
      let given = 0;
      const body = (async function* () {
        for (; given < pieces; given += 1) yield Buffer.alloc(64 * 1024, `${given}${piece}`);
      })();
      const path = "/containers/c1/attach?stream=1";
      const reply = await ask({ method: "POST", path, headers: upgrade, body });
      const hash = createHash("sha256");
      let length = 0;
      for await (const chunk of reply.body) {
        // The buffers on the path through two managers hold up to 11 MB.
        if (length === 0) await new Promise((resolve) => setTimeout(resolve, 300));
        if (length === 0) expect(given).toBeLessThan(pieces * 0.8);
        length += chunk.length;
        hash.update(chunk);
      }
      const expected = createHash("sha256");
      for (let at = 0; at < pieces; at += 1)
        expected.update(Buffer.alloc(64 * 1024, `${at}${piece}`));
      expect([length, hash.digest("hex")]).toEqual([pieces * 64 * 1024, expected.digest("hex")]);
    });

    test("is audit-logged if it is a write, without its query or body", async () => {
      world.startAgent();
      world.engine.on("request", (_, response) => response.end("{}"));
      await read((await ask({})).body);
      const headers = { "content-length": "6" };
      const path = "/containers/web/exec?secret=1";
      await read((await ask({ method: "POST", path, headers, body: say("secret") })).body);
      expect(world.lines).toEqual([
        {
          socket: "test socket",
          user: "local",
          address: "@",
          request: "POST containers/exec",
          target: "web",
          nodeId: "worker1",
        },
      ]);
    });
  },
);

describe.each([0, 1] as const)(
  "an interrupted request, with manager %s as the leader:",
  (leader) => {
    beforeEach(async () => {
      world = await EngineWorld.start(leader);
    });

    test("a client disconnect reaches the engine, even while it is not reading input", async () => {
      world.startAgent();
      const closed = Promise.withResolvers<void>();
      onUpgrade((socket) => {
        socket.on("error", () => undefined);
        const flood = (error?: Error | null): void => {
          if (error) closed.resolve();
          else socket.write("more ", flood);
        };
        flood();
      });
      const body = (async function* () {
        for (;;) yield Buffer.alloc(64 * 1024);
      })();
      const reply = await ask({ method: "POST", path: "/exec/e1/start", headers: upgrade, body });
      for await (const _ of reply.body) break;
      await closed.promise;
    });

    test("a node disconnect fails the response", async () => {
      const agent = world.startAgent();
      world.engine.on("request", (_, response) => response.write("some"));
      const reply = await ask({ path: "/events" });
      await expect(
        (async () => {
          for await (const _ of reply.body) agent.close();
        })(),
      ).rejects.toMatchObject({ code: "unavailable", message: /disconnected during the request$/ });
    });

    test("loss of leadership fails the response", async () => {
      world.startAgent();
      world.engine.on("request", (_, response) => response.write("some"));
      const reply = await ask({ path: "/events" });
      await expect(
        (async () => {
          for await (const _ of reply.body) world.managers[leader].exchanges.stop();
        })(),
      ).rejects.toMatchObject({ code: "unavailable", message: /swarm leader changed/ });
    });

    test("an engine disconnect is not treated as a clean end of the response", async () => {
      world.startAgent();
      world.engine.on("request", (request, response) => {
        response.writeHead(200, { "content-length": "10" });
        response.write("half", () => request.socket.destroy());
      });
      // The node reads a list whole before it responds, and streams everything else.
      await expect(ask({ path: "/containers/json" })).rejects.toMatchObject({
        code: "unavailable",
      });
      const reply = await ask({ path: "/info" });
      await expect(read(reply.body)).rejects.toMatchObject({
        code: "unavailable",
        message: /^the node's Docker Engine is not responding/,
      });
    });

    test.each([
      ["nobody", {}, "not-found", /^node nobody not found$/],
      ["worker1", { method: "POST", path: "/build" }, "permission-denied", /POST \/build/],
    ])("a request to node %s fails: %j", async (nodeId, call, code, message) => {
      await expect(ask(call, nodeId)).rejects.toMatchObject({ code, message });
    });
  },
);

describe.each([0, 1] as const)("a body, with manager %s as the leader,", (leader) => {
  beforeEach(async () => {
    world = await EngineWorld.start(leader);
    world.startAgent();
  });

  test("that is long arrives intact", async () => {
    world.engine.on("request", async (request, response) => {
      let length = 0;
      for await (const chunk of request) length += chunk.length;
      response.end(String(length));
    });
    const body = say(...Array.from({ length: 100 }, () => "0123456789".repeat(10_000)));
    const headers = { "transfer-encoding": "chunked" };
    const path = "/containers/c1/archive?path=/";
    const reply = await ask({ method: "PUT", path, headers, body });
    expect(await read(reply.body)).toBe("10000000");
  });

  test("that is truncated is not treated as a complete request", async () => {
    const arrived = Promise.withResolvers<void>();
    const closed = Promise.withResolvers<void>();
    world.engine.on("request", (request) => {
      request.on("error", () => closed.resolve()).resume();
      arrived.resolve();
    });
    const body = (async function* () {
      yield Buffer.from("half");
      await arrived.promise;
      throw new Error("the user's connection is gone");
    })();
    const headers = { "content-length": "10" };
    const path = "/containers/c1/exec";
    await expect(ask({ method: "POST", path, headers, body })).rejects.toThrow();
    await closed.promise;
  });
});

test.each([0, 1] as const)(
  "a viewer can only read, with manager %s as the leader",
  async (leader) => {
    world = await EngineWorld.start(leader);
    world.startAgent();
    const received: unknown[] = [];
    world.engine.on("request", ({ url }, response) => {
      received.push(url);
      response.end("[]");
    });
    const viewer = { ...world.user, peer: { ...readOnlyPrincipal, address: "docker-api" } };
    const askAsViewer = (method: string, path: string): Promise<EngineReply> =>
      world.managers[0].engines.exchange("worker1", { method, path, headers: {} }, viewer);
    for (const path of ["/containers/web/stop", "/containers/web/exec", "/exec/e1/resize"]) {
      await expect(askAsViewer("POST", path)).rejects.toMatchObject({ code: "permission-denied" });
    }
    expect(await read((await askAsViewer("GET", "/containers/json")).body)).toBe("[]");
    expect(received).toEqual(["/containers/json"]);
  },
);
