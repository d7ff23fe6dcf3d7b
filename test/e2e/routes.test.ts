// Runs real Traefik on the generated configuration, with oauth2-proxy and without a swarm.
import { spawn } from "node:child_process";
import { once } from "node:events";
import { createServer } from "node:http";
import { connect, createServer as createHttp2Server } from "node:http2";
import { buffer } from "node:stream/consumers";
import * as fc from "fast-check";
import { afterAll, beforeAll, describe, expect, onTestFinished, test } from "vitest";
import { WebSocket, WebSocketServer } from "ws";
import {
  ensureCondaProgram,
  hasCondaProgramsFor,
} from "../../scripts/lib/debian/conda-programs.ts";
import { awaitResponse, findFreePort, LoopbackProxy } from "../lib/servers/loopback-proxy.ts";
import { OidcProvider } from "../lib/servers/oidc-provider.ts";

const isPossible = hasCondaProgramsFor("routes in Traefik", ["traefik", "oauth2-proxy"]);
const servers = [];
let proxy: LoopbackProxy;
/** The ports of applications that describe each request. */
let apps: number[];
let endStream: () => void;

async function listen(server) {
  servers.push(server);
  await once(server.listen(0, "127.0.0.1"), "listening");
  return server.address().port;
}

function startApp(name) {
  const server = createServer(async (request, response) => {
    const { headers, url } = request;
    const { length } = await buffer(request);
    response.setHeader("server", "app");
    if (url !== "/stream") return response.end(JSON.stringify({ name, url, headers, length }));
    endStream = () => response.end();
    response.write("first");
  });
  new WebSocketServer({ server }).on("connection", (socket) => socket.send("hello"));
  return listen(server);
}

const serveApp = (routes, others = {}) =>
  proxy.serve({ app: { routes, ports: [apps[0]] }, ...others });
const statusOf = async (...given) => (await proxy.call(...given)).status;
const seenBy = async (...given) => JSON.parse((await proxy.call(...given)).body);

if (isPossible) {
  beforeAll(async () => {
    proxy = await LoopbackProxy.start();
    apps = await Promise.all([0, 1, 2, 3, 4, 5].map(startApp));
  });

  afterAll(async () => {
    await proxy?.stop();
    for (const server of servers) server.close();
  });
}

const forged = Object.fromEntries(
  [
    "X-Auth-Request-Email",
    "x_auth-REQUEST_user",
    "Remote_User",
    "X-authentik-groups",
    "X_Team",
  ].map((name) => [name, "forged"]),
);

describe.runIf(isPossible)("oauth2-proxy", () => {
  test("admits a user who has logged in, and nobody once it is stopped or removed", async () => {
    const callback = "https://auth.a.test/oauth2/callback";
    const client = { client_secret: "secret", token_endpoint_auth_method: "client_secret_basic" };
    const provider = await OidcProvider.start([callback], { client });
    onTestFinished(() => provider.stop());
    const port = await findFreePort();
    const child = spawn(
      await ensureCondaProgram("oauth2-proxy"),
      [
        ...`--http-address=127.0.0.1:${port} --provider=oidc --oidc-issuer-url=${provider.issuer}
          --client-id=${provider.clientId} --client-secret=secret --cookie-secret=${"c".repeat(32)}
          --redirect-url=${callback} --cookie-domain=.a.test --whitelist-domain=.a.test
          --email-domain=example.com --code-challenge-method=S256 --upstream=static://202
          --reverse-proxy --set-xauthrequest --skip-provider-button`.split(/\s+/),
      ],
      { stdio: "ignore" },
    );
    onTestFinished(() => void child.kill("SIGKILL"));
    await awaitResponse(`http://127.0.0.1:${port}/ping`, ({ statusCode }) => statusCode === 200);
    const routes = "*.a.test:80 forward-auth=auth.a.test auth-header=X-Team";
    await serveApp(routes, { auth: { routes: "auth.a.test:80", ports: [port] } });

    const cookiesOf = ({ headers }) =>
      headers["set-cookie"].map((it) => it.split(";")[0]).join("; ");
    const start = await proxy.call("wiki.a.test/page?q=1", { headers: forged });
    expect(start.status).toBe(302);
    const { href } = await provider.authorize(start.headers.location, "alice");
    const end = await proxy.call(href.replace("https://", ""), {
      headers: { cookie: cookiesOf(start) },
    });
    expect(end.headers.location).toBe("https://wiki.a.test/page?q=1");
    const session = { headers: { ...forged, cookie: cookiesOf(end) } };
    const { headers } = await seenBy("wiki.a.test/page", session);
    expect(headers).toMatchObject({
      "x-auth-request-email": "alice@example.com",
      "x-auth-request-groups": "staff,ops",
    });
    expect(Object.values(headers)).not.toContain("forged");

    child.kill("SIGKILL");
    await once(child, "exit");
    expect(await statusOf("wiki.a.test/page", session)).toBe(500);
    await serveApp(routes);
    expect(await statusOf("wiki.a.test/page", session)).toBe(503);
  });
});

describe.runIf(isPossible)("forward-auth", () => {
  test("a client can set neither the identity nor what the authenticator judges", async () => {
    let asked = {};
    const port = await listen(
      createServer(({ headers, url }, response) => {
        asked = { ...headers, url };
        if (headers.authorization !== "token") response.writeHead(302, { location: "/login" });
        else response.writeHead(200, { "x-team": "ops", authorization: "jwt", "x-other": "1" });
        response.end();
      }),
    );
    const options = "forward-auth=a.test/check auth-header=X-Team auth-header=Authorization";
    await serveApp(`a.test:80,b.test:80,a.test/admin:80 strip-path ${options}`, {
      auth: { routes: "a.test/check:80", ports: [port] },
    });
    const steering = Object.fromEntries(
      ["Uri", "Host", "Method", "Prefix", "For"]
        .flatMap((it) => [`X-Forwarded-${it}`, `X_Forwarded_${it}`])
        .concat("X-Original-URL", "X-Auth-Request-Redirect")
        .map((name) => [name, "steered"]),
    );
    for (const isOffloaded of [false, true]) {
      const headers = { ...forged, ...steering, authorization: "token", connection: "X-Team" };
      const seen = await seenBy("a.test/admin/a?b", { isOffloaded, headers });
      expect(asked).toMatchObject({ url: "/check", "x-forwarded-uri": "/admin/a?b" });
      expect(Object.values(asked).join()).not.toMatch(/forged|steered/);
      expect(seen).toMatchObject({
        url: "/a?b",
        headers: { "x-team": "ops", authorization: "jwt" },
      });
      expect(Object.values(seen.headers)).not.toContain("forged");
      expect(seen.headers).not.toHaveProperty("x-other");
    }
    const dotted = { "X.Team": "forged", "Remote.User": "forged", authorization: "token" };
    expect((await proxy.call("a.test/admin", { headers: dotted })).body).not.toContain("forged");
    for (const open of ["a.test/", "b.test/admin"])
      expect(Object.values((await seenBy(open, { headers: forged })).headers)).not.toContain(
        "forged",
      );
    for (const path of ["/ADMIN/a", "//admin", "/a/../admin", "/%61dmin", "/admin%2Fa", "/admin;a"])
      expect(await proxy.call(`a.test${path}`), path).toMatchObject({
        headers: { location: "/login" },
      });
    expect(
      await statusOf("a.test/admin", { headers: { "content-type": "application/grpc" } }),
    ).toBe(302);
  });

  test.each([
    ["only a shorter route", "auth.test:80"],
    ["only a wildcard", "*.b.test/check:80"],
    ["an address restriction", "auth.test/check:80 allow=127.0.0.1"],
    ["a guard of its own", "auth.test/check:80 forward-auth=auth.test,auth.test:80"],
    ["a redirect", "auth.test/check redirect=b.test"],
  ])("nobody gets in if the authenticator has %s", async (_, routes) => {
    const guarded = "a.test:80 forward-auth=auth.test/check,c.test:80 forward-auth=x.b.test/check";
    await serveApp(guarded, { auth: { routes, ports: [apps[1]] } });
    expect([await statusOf("a.test"), await statusOf("c.test")]).toEqual([503, 503]);
  });
});

describe.runIf(isPossible)("the other options", () => {
  test("strip-path removes the route's path", async () => {
    await serveApp("a.test/api/v1:80 strip-path");
    const prefix = { "x-forwarded-prefix": "/api/v1" };
    expect(await seenBy("a.test/api/v1/a%2Fb?c")).toMatchObject({
      url: "/a%2Fb?c",
      headers: prefix,
    });
    expect(await seenBy("a.test/api/v1")).toMatchObject({ url: "/" });
  });

  test("a header's value arrives as it was written, also with a refusal", async () => {
    const values = [
      "default-src 'self'; img-src https://a.test data:",
      'no-store, private, "a\\b"',
      '{{env "HOME"}} {{{ `$HOME` #: <revision>',
      "0123",
      "true",
    ];
    const options = values.map((it, index) => `header=X-${index}:${JSON.stringify(it)}`).join(" ");
    await serveApp(`a.test:80 ${options} header=Server:,b.test:80 ${options} allow=192.0.2.1`);
    for (const host of ["a.test", "b.test"]) {
      const { headers } = await proxy.call(host);
      expect(values.map((_, index) => headers[`x-${index}`])).toEqual(values);
      expect(headers).not.toHaveProperty("server");
    }
  });

  test.each([1, 9, 1990, 2 * 1024 * 1024])(
    "body-limit=%i admits no more, however it is sent",
    async (limit) => {
      // The first task refuses connections, so the body must survive a retry.
      const ports = [await findFreePort(), apps[0]];
      await proxy.serve({ app: { routes: `a.test:80 body-limit=${limit}`, ports } });
      const send = async (length, headers) => {
        const request = proxy.open("a.test", { method: "POST", headers });
        // The proxy may close the connection as soon as it has seen too much.
        request.on("error", () => undefined).flushHeaders();
        if (!(headers["content-length"] > limit)) request.end(Buffer.alloc(length));
        const [response] = await once(request, "response");
        const body = await buffer(response);
        request.destroy();
        return response.statusCode === 200 ? JSON.parse(body).length : -response.statusCode;
      };
      for (const length of [limit - 1, limit, limit + 1]) {
        const wanted = length > limit ? -413 : length;
        expect(await send(length, { "content-length": length })).toBe(wanted);
        expect(await send(length, { "transfer-encoding": "chunked" })).toBe(wanted);
      }
    },
  );

  test("body-limit keeps streams, WebSockets and gRPC working, and covers a GET", async () => {
    const grpc = createHttp2Server().on("stream", (stream) => {
      stream.respond({ "content-type": "application/grpc" });
      stream.on("error", () => undefined).pipe(stream);
    });
    await serveApp("a.test:80 body-limit=8k header=A:b", {
      rpc: { routes: "rpc.test:80 body-limit=8k", ports: [await listen(grpc)] },
    });
    for (const [method, body] of [["GET"], ["POST", "prompt"]]) {
      const [response] = await once(proxy.open("a.test/stream", { method }).end(body), "response");
      expect(String(await once(response, "data"))).toBe("first");
      endStream();
    }
    const [origin, tls] = [`127.0.0.1:${proxy.httpsPort}`, { rejectUnauthorized: false }];
    const socket = new WebSocket(`wss://${origin}`, { ...tls, headers: { host: "a.test" } });
    expect(String((await once(socket, "message"))[0])).toBe("hello");
    socket.terminate();
    const session = connect(`https://${origin}`, tls);
    const type = { "content-type": "application/grpc" };
    const stream = session.request({ ":authority": "rpc.test", ":method": "POST", ...type });
    stream.write("ping");
    expect(String(await once(stream, "data"))).toBe("ping");
    session.destroy();
    for (const headers of [{ "transfer-encoding": "chunked" }, { "content-length": "9000" }])
      expect(await statusOf("a.test", { headers }, Buffer.alloc(9000))).toBe(413);
  });
});

test.runIf(isPossible)(
  "every request reaches the route that the documented rules choose",
  async () => {
    const names = ["a.test", "x.a.test", "y.a.test", "z.x.a.test", "x.b.test"];
    const route = fc.record({
      host: fc.constantFrom(...names, "*.a.test", "*.a.test", "*.x.a.test"),
      path: fc.constantFrom("", "/p", "/p/q", `/${"long".repeat(63)}`),
      state: fc.constantFrom("open", "open", "down", "denied", "limited"),
    });
    const request = fc.record({
      name: fc.constantFrom(...names, "free.a.test", "free.x.a.test", "xa.test", "x.a.test.b.test"),
      spell: fc.constantFrom(
        (it) => it,
        (it) => it.toUpperCase(),
        (it) => `${it}.`,
        (it) => `${it}.:443`,
      ),
      path: fc.constantFrom("/", "/p", "/pq", "/p/q/r", `/${"long".repeat(63)}`),
      servername: fc.constantFrom("free.a.test", "x.a.test"),
      isOffloaded: fc.boolean(),
    });
    const options = { denied: "allow=192.0.2.1", limited: "body-limit=1k" };
    const outcomes = new Set();
    const property = fc.asyncProperty(
      fc.uniqueArray(route, { minLength: 3, maxLength: 6, selector: (it) => it.host + it.path }),
      fc.subarray(names, { maxLength: 1 }),
      fc.array(request, { minLength: 25, maxLength: 25 }),
      async (routes, reserved, requests) => {
        const services = routes.map(({ host, path, state }, index) => ({
          routes: `${host}${path}:80 ${options[state] ?? ""}`,
          ports: state === "down" ? [] : [apps[index]],
        }));
        await proxy.serve({ ...services }, reserved);
        for (const { name, path, spell, ...call } of requests) {
          const isExact = reserved.includes(name) || routes.some(({ host }) => host === name);
          const host = isExact ? name : `*${name.slice(name.indexOf("."))}`;
          const [chosen] = routes
            .filter((it) => it.host === host && `${path}/`.startsWith(`${it.path}/`))
            .sort((left, right) => right.path.length - left.path.length);
          const wanted = chosen
            ? ({ down: 503, denied: 403 }[chosen.state] ?? routes.indexOf(chosen))
            : 404;
          const { body, status } = await proxy.call(spell(name) + path, call);
          expect(status === 200 ? JSON.parse(body).name : status, spell(name) + path).toBe(wanted);
          outcomes.add(`${isExact} ${status}`);
        }
      },
    );
    await fc.assert(property, {
      seed: 1,
      numRuns: 20,
      endOnFailure: true,
    });
    expect(outcomes.size).toBe(8);
  },
);
