// The real server and the page's client, over loopback.
import { EventEmitter, on, once } from "node:events";
import { type IncomingMessage, type RequestOptions, request } from "node:http";
import { expect, onTestFinished, test } from "vitest";
import { type ClientOptions, WebSocket as Socket } from "ws";
import { aNode } from "../../../testing/builders.ts";
import { FakeSession } from "../../../testing/fake-session.ts";
import { runSwarmctl } from "../../../testing/run-swarmctl.ts";
import { smallSwarm } from "../../../testing/small-swarm.ts";
import type { ViewSession } from "../../../view-model/session.ts";
import type { Step } from "../../../view-model/steps.ts";
import type { ViewUpdate } from "../../../view-model/summaries.ts";
import { connectPage } from "../protocol/client.ts";
import { callsMax, closeCodes, messageBytesMax, tooManyCalls } from "../protocol/messages.ts";
import { unacknowledgedMax } from "./page-calls.ts";
import { pendingSocketsMax, socketsMax, startWebServer } from "./web-server.ts";

const assets = { "/": { contentType: "text/html", body: "page" } };
const drain = { kind: "drain", nodeId: "a" } as const;
const shell = { taskId: "t", columns: 80, rows: 24 };
const logs = { kind: "task", id: "t", tail: 1 } as const;
const ignore = (): void => undefined;
const subscribe = (id: number): string =>
  JSON.stringify({ type: "call", id, call: { method: "subscribe" } });

async function start(isReadOnly = false) {
  const session = new FakeSession({ nodes: [aNode("a")] });
  const server = await startWebServer({ session, assets, isReadOnly, port: 0, target: "me@far" });
  onTestFinished(server.close);
  const { origin, host, hash, port } = new URL(server.url);
  const key = hash.replace("#key=", "");
  const url = `ws://${host}/socket`;
  const sockets: Socket[] = [];
  const dial = (options: ClientOptions = { origin }): Socket => {
    const socket = new Socket(url, options).on("error", ignore);
    sockets.push(socket);
    return socket;
  };
  const openPage = (given = key, heartbeatMs = 5000) => {
    const page = connectPage({
      url,
      key: given,
      heartbeatMs,
      createSocket: () => dial() as unknown as WebSocket,
    });
    onTestFinished(page.close);
    return page;
  };
  const send = async (...messages: readonly (string | Buffer)[]): Promise<Socket> => {
    const socket = dial();
    await once(socket, "open");
    for (const message of messages) socket.send(message);
    return socket;
  };
  const get = async (options: RequestOptions): Promise<IncomingMessage> =>
    (await once(request(origin, options).end(), "response"))[0].resume();
  return {
    session,
    server,
    port,
    sockets,
    dial,
    openPage,
    send,
    get,
    hello: JSON.stringify({ type: "hello", key }),
  };
}

function watch(page: ViewSession): () => Promise<ViewUpdate> {
  const events = new EventEmitter();
  const updates = on(events, "update");
  page.subscribe((update) => events.emit("update", update));
  return async () => (await updates.next()).value?.[0];
}

test("serves only the page's files, to its own origin, with a strict CSP", async () => {
  const { server, get } = await start();
  expect(server.url).toMatch(/^http:\/\/127\.0\.0\.1:\d+\/#key=[0-9a-f]{48}$/);
  const { headers } = await get({});
  expect(headers["content-security-policy"]).toMatch(
    /^default-src 'none'; script-src 'self';.*frame-ancestors 'none'/,
  );
  expect(headers["set-cookie"]).toBeUndefined();
  for (const [options, status] of [
    [{ path: "/?x" }, 200],
    [{ headers: { host: "localhost:9000" } }, 200],
    [{ headers: { host: "localhost.example.com" } }, 403],
    [{ headers: { origin: "http://example.com" } }, 403],
    [{ path: "/../package.json" }, 404],
    [{ method: "POST" }, 405],
  ] as const) {
    expect((await get(options)).statusCode, JSON.stringify(options)).toBe(status);
  }
});

test.each<ClientOptions>([
  {},
  { origin: "null" },
  { origin: "http://127.0.0.1:1" },
  { origin: "http://example.com", headers: { host: "example.com" } },
])("refuses a WebSocket with %j", async (options) => {
  const { dial } = await start();
  await expect(once(dial(options), "open")).rejects.toThrow("403");
});

test("nothing reaches the session unless the first message has the key", async () => {
  const { session, send, hello, openPage } = await start();
  for (const first of [subscribe(1), '{"type":"hello","key":""}', "{"]) {
    const [code] = await once(await send(first, hello, subscribe(2)), "close");
    expect(code).toBe(closeCodes.wrongKey);
  }
  const page = openPage("0".repeat(48));
  expect((await watch(page)()).connection.state).toBe("failed");
  expect(page.isKeyRefused).toBe(true);
  expect(session.calls).toEqual([]);
});

test.each([
  ["malformed", "[]", closeCodes.invalidMessage],
  ["binary", Buffer.from(subscribe(2)), closeCodes.invalidMessage],
  ["duplicate", subscribe(1), closeCodes.invalidMessage],
  ["too long", "x".repeat(messageBytesMax + 1), 1009],
])("a %s message closes the connection and its streams", async (_name, message, code) => {
  const { session, send, hello } = await start();
  expect((await once(await send(hello, subscribe(1), message), "close"))[0]).toBe(code);
  await session.waitForCall("unsubscribe");
});

test("limits connections, and the calls on each", async () => {
  const { openPage, session, send, hello } = await start();
  const socket = await send(
    hello,
    ...Array.from({ length: callsMax + 1 }, (_, id) => subscribe(id)),
  );
  for await (const [data] of on(socket, "message")) {
    if (JSON.parse(data).type !== "end") continue;
    expect(JSON.parse(data).outcome).toEqual(tooManyCalls);
    break;
  }
  expect(session.calls).toHaveLength(callsMax);
  for (let count = 1; count < socketsMax; count += 1) await once(await send(hello), "message");
  const next = watch(openPage());
  expect((await next()).connection.message).toContain("too many tabs");
  socket.close();
  while ((await next()).connection.state !== "live");
});

test("sockets without the key do not keep a tab out", async () => {
  const { send, openPage } = await start();
  for (let count = 0; count < socketsMax + 2 * pendingSocketsMax; count += 1) await send();
  expect((await watch(openPage())()).connection.state).toBe("live");
});

test("an idle connection stays open, and a silent one fails its calls and is replaced", async () => {
  const { sockets, openPage } = await start();
  const page = openPage(undefined, 200);
  const next = watch(page);
  await next();
  const socket = sockets[0] as Socket;
  for (let pongs = 0; pongs < 6; pongs += 1) await once(socket, "message");
  socket.pause();
  expect(await page.plan(drain)).toMatchObject({ failure: { what: "disconnected" } });
  expect((await next()).connection.state).toBe("reconnecting");
  while ((await next()).connection.state !== "live");
  socket.terminate();
});

test("forwards actions, and survives an invalid one", async () => {
  const { session, openPage } = await start();
  const page = openPage();
  expect(await page.plan({ ...drain, nodeId: "" })).toMatchObject({ ok: false });
  expect(await page.plan(drain)).toMatchObject({ value: { basis: "v1" } });
  expect(await page.apply(drain, "v1")).toMatchObject({ value: { text: "Applied" } });
  expect(session.calls).toEqual([
    `plan ${JSON.stringify(drain)}`,
    `apply ${JSON.stringify(drain)} v1`,
  ]);
});

test("read-only mode is enforced by the server", async () => {
  const { session, openPage } = await start(true);
  const page = openPage();
  const ended = new Promise((onEnd) => page.openConsole(shell, { onData: ignore, onEnd }));
  for (const outcome of await Promise.all([page.plan(drain), page.apply(drain, "v1"), ended])) {
    expect(outcome).toMatchObject({ failure: { why: "'swarmctl web' is read-only" } });
  }
  await watch(page)();
  expect(page.info).toEqual({ isReadOnly: true, target: "me@far" });
  page.searchLogs({ ...logs, text: "error" }, { onData: ignore, onEnd: ignore })();
  await session.waitForCall("close search");
  expect(session.calls).toEqual(["subscribe", "search error", "close search"]);
});

test("a console forwards every byte of a long paste, and closes with the server", async () => {
  const { session, server, openPage } = await start();
  const page = openPage();
  const echoed: Uint8Array[] = [];
  const remote = page.openConsole(shell, {
    onData: (bytes) => void echoed.push(bytes),
    onEnd: ignore,
  });
  await session.waitForCall("console");
  const paste = Uint8Array.from({ length: messageBytesMax }, (_, index) => index % 257);
  remote.write(paste);
  remote.resize({ columns: 100, rows: 30 });
  await page.query("jobs", {});
  expect(Buffer.concat(echoed).equals(paste)).toBe(true);
  await server.close();
  expect(session.calls).toEqual(expect.arrayContaining(["resize 100x30", "close console"]));
});

test("a slow page applies backpressure to its log stream", async () => {
  const { session, openPage } = await start();
  const page = openPage();
  const read = Promise.withResolvers<void>();
  const stop = page.followLogs(logs, { onData: () => read.promise, onEnd: ignore });
  await session.waitForCall("logs");
  const held = Array.from({ length: unacknowledgedMax }, () => session.logs?.onData([])).at(-1);
  // Two round trips, so that any acknowledgment would have arrived.
  await page.plan(drain);
  expect(await Promise.race([held, page.plan(drain)])).toMatchObject({ ok: true });
  read.resolve();
  await held;
  stop();
  await session.waitForCall("close logs");
});

test("a page that falls behind gets every warning of an action, and its newest progress", async () => {
  const { session, openPage } = await start();
  const [steps, caughtUp] = [[] as Step[], Promise.withResolvers<void>()];
  session.apply = async (_action, _basis, onStep) => {
    for (let count = 1; count <= 1000; count += 1) onStep?.({ kind: "progress", text: `${count}` });
    onStep?.({ kind: "warning", text: "late" });
    await caughtUp.promise;
    return { ok: true, value: { kind: "verdict", tone: "ok", text: "Applied" } };
  };
  await openPage().apply(drain, "v1", (step) => {
    steps.push(step);
    if (step.kind === "progress" && step.text === "1000") caughtUp.resolve();
  });
  expect(steps).toContainEqual({ kind: "warning", text: "late" });
  expect(steps).toHaveLength(unacknowledgedMax + 2);
});

test("a page that falls behind skips to a snapshot", async () => {
  const { session, openPage } = await start();
  const next = watch(openPage());
  await next();
  for (let count = 1; count <= 100; count += 1) session.replace({ nodes: [aNode(`n${count}`)] });
  const updates = [await next()];
  while (updates.at(-1)?.nodes?.set[0]?.name !== "n100") updates.push(await next());
  expect(updates.at(-1)?.kind).toBe("snapshot");
  expect(updates.length).toBeLessThanOrEqual(unacknowledgedMax + 1);
});

test("after a lost connection, updates resume but no action is sent late", async () => {
  const { session, sockets, openPage } = await start();
  const page = openPage();
  const next = watch(page);
  const ended = new Promise((onEnd) => page.followLogs(logs, { onData: ignore, onEnd }));
  await next();
  sockets[0]?.terminate();
  expect((await next()).connection.state).toBe("reconnecting");
  expect([await ended, await page.apply(drain, "v1")]).toMatchObject([
    { ok: false },
    { ok: false },
  ]);
  expect(await next()).toMatchObject({ kind: "snapshot", connection: { state: "live" } });
  await page.query("jobs", {});
  expect(session.calls.join()).not.toContain("apply");
});

test("the command explains a port that is in use", async () => {
  const { port } = await start();
  const { stderr, exitCode } = await runSwarmctl(`web --port ${port}`, {
    handlers: smallSwarm,
    world: {
      serveWeb: async (options) => await (await startWebServer({ ...options, assets })).close(),
    },
  });
  expect(stderr).toContain(`cannot listen on 127.0.0.1:${port}: the port is already in use`);
  expect(exitCode).toBe(1);
});
