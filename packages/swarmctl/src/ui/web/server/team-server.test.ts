// The team's server over loopback. test/e2e/web-team.test.ts has real managers, a provider and a browser.
import { once } from "node:events";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { WebSocket } from "ws";
import { aNode } from "../../../testing/builders.ts";
import { FakeSession } from "../../../testing/fake-session.ts";
import type { Login, LoginService, OpenedView } from "../../../view-model/logins.ts";
import type { Outcome } from "../../../view-model/session.ts";
import type { LoginStep } from "../protocol/login.ts";
import { closeCodes } from "../protocol/messages.ts";
import { createLoginSteps, pendingMax, pendingTimeoutMs, requestsMax } from "./team-logins.ts";
import { bodyBytesMax, startTeamServer } from "./team-server.ts";
import { sessionsMax, sessionsPerUserMax, TeamSessions, tabsPerUserMax } from "./team-sessions.ts";

const origin = "https://ops.example.com:8443";
const assets = { "/": { contentType: "text/html", body: "page" } };
const lifetimeMs = 3_600_000;
const failure = { what: "refused", why: "the key has been revoked", remedy: "" };

/** A token or a callback's query is the name of the user whom it logs in. */
class FakeLogins implements LoginService {
  nowMs = 0;
  opened = 0;
  open = 0;
  readonly loggedOut: string[] = [];
  refusal: (OpenedView & { ok: false }) | undefined;
  outdated = Promise.withResolvers<void>();
  closed = Promise.withResolvers<void>();
  providers = Promise.resolve();
  changes = Promise.resolve();
  settling = Promise.withResolvers<void>();

  async listProviders(): Promise<Outcome<readonly string[]>> {
    await this.providers;
    return { ok: true, value: [] };
  }

  begin: LoginService["begin"] = async (_, url) => ({
    ok: true,
    value: { url, finish: (name) => this.redeem(name) },
  });

  async redeem(name: string): Promise<Outcome<Login>> {
    if (name === "") return { ok: false, failure };
    const expiresAt = this.nowMs + lifetimeMs;
    const logOut = async () => void this.loggedOut.push(name);
    return { ok: true, value: { name, expiresAt, logOut, openView: () => this.#openView(name) } };
  }

  async #openView(name: string): Promise<OpenedView> {
    if (this.refusal) return this.refusal;
    this.opened += 1;
    this.open += 1;
    const value = {
      session: new FakeSession({ nodes: [aNode("a")] }),
      user: { name, role: "viewer", stacks: [], exec: false },
      outdated: this.outdated.promise,
      settle: () => {
        this.settling.resolve();
        return this.changes;
      },
      close: async () => {
        this.open -= 1;
        this.closed.resolve();
      },
    };
    return { ok: true, value };
  }
}

async function start() {
  const logins = new FakeLogins();
  const now = () => logins.nowMs;
  const server = await startTeamServer({
    logins,
    assets,
    packClient: () => expect.unreachable(),
    origin,
    host: "127.0.0.1",
    port: 0,
    now,
  });
  onTestFinished(server.close);
  const post = (step: LoginStep, body = "", headers: Record<string, string> = { origin }) =>
    fetch(`${server.url}/login/${step}`, { method: "POST", body, headers });
  const call = async (step: LoginStep, cookie = "", body = "") =>
    (await (await post(step, body, { origin, cookie })).json()) as Outcome<unknown>;
  const cookieOf = (response: Response) => response.headers.get("set-cookie")?.split(";")[0] ?? "";
  const logIn = async (name: string) => cookieOf(await post("redeem", name));
  /** Resolves with the socket and the server's greeting, or with how the server has refused it. */
  const dial = (headers: Record<string, string>) =>
    new Promise<{ socket: WebSocket; result: unknown }>((resolve) => {
      const socket = new WebSocket(`${server.url}/socket`, { headers });
      socket.on("open", () => socket.send(JSON.stringify({ type: "hello", key: "" })));
      socket.on("message", (data) => resolve({ socket, result: JSON.parse(String(data)).info }));
      socket.on("error", ({ message }) => resolve({ socket, result: Number(message.slice(-3)) }));
      socket.on("close", (code, reason) => resolve({ socket, result: `${code} ${reason}` }));
    });
  const openTab = (cookie: string) => dial({ origin, cookie });
  return { logins, server, post, call, cookieOf, logIn, dial, openTab };
}

const loggedIn = { ok: true, value: { isLoggedIn: true, reason: "" } };
const loggedOut = (reason: RegExp) => ({
  ok: true,
  value: { isLoggedIn: false, reason: expect.stringMatching(reason) },
});

test("a socket needs the cookie and the origin, whatever the proxy headers say", async () => {
  const { dial, logIn, post } = await start();
  expect((await post("redeem", "ann")).headers.get("set-cookie")).toMatch(
    /^__Host-swarmkit-session=[\w-]{43}; Path=\/; Secure; HttpOnly; SameSite=Strict$/,
  );
  const cookie = await logIn("ann");
  expect((await dial({ origin, cookie })).result).toMatchObject({ user: { name: "ann" } });
  for (const wrong of ["", `${cookie}x`, cookie.replace("__Host-", ""), `x${cookie}`])
    expect((await dial({ origin, cookie: wrong })).result).toBe(401);
  const others = ["null", "http://ops.example.com", "https://ops.example.com:1", "https://a.test"];
  for (const headers of [{}, ...others.map((other) => ({ origin: other }))]) {
    const all = { ...headers, cookie, "x-forwarded-host": "a.test", "x-forwarded-proto": "https" };
    expect((await dial(all)).result).toBe(403);
    for (const step of ["status", "providers", "begin", "finish", "redeem", "logout"] as const)
      expect((await post(step, "bob", all)).status).toBe(403);
  }
});

test("no cookie or body logs in by accident, or stops the server", async () => {
  const { call, logIn, post } = await start();
  await logIn("ann");
  const header = fc.stringMatching(/^(__Host-swarmkit-(session|login)=|; |[!-~]){0,12}$/);
  await fc.assert(
    fc.property(header, fc.string({ unit: "binary" }), async (cookie, body) => {
      expect(await call("status", cookie, body)).toMatchObject({ value: { isLoggedIn: false } });
      expect(await call("finish", cookie, body)).toMatchObject({ ok: false });
    }),
    { numRuns: 50 },
  );
  expect((await post("redeem", "x".repeat(bodyBytesMax + 1))).status).toBe(413);
});

test("only the browser that began a login can finish it, once and in time", async () => {
  const { call, cookieOf, logins, post } = await start();
  const begun = await post("begin", "issuer");
  expect(await begun.json()).toEqual({ ok: true, value: `${origin}/callback` });
  expect((await call("finish", "", "ann")).ok).toBe(false);
  expect((await call("finish", cookieOf(begun), "ann")).ok).toBe(true);
  expect((await call("finish", cookieOf(begun), "ann")).ok).toBe(false);
  const late = cookieOf(await post("begin", "issuer"));
  logins.nowMs += pendingTimeoutMs;
  expect((await call("finish", late, "ann")).ok).toBe(false);
});

test("the tabs of a login share a view, which closes with the last one", async () => {
  const { logIn, logins, openTab } = await start();
  const cookie = await logIn("ann");
  const tabs = await Promise.all(Array.from({ length: tabsPerUserMax }, () => openTab(cookie)));
  expect(logins.opened).toBe(1);
  expect((await openTab(await logIn("ann"))).result).toContain("too many tabs");
  expect((await openTab(await logIn("bob"))).result).toMatchObject({ user: { name: "bob" } });
  for (const { socket } of tabs) socket.close();
  await logins.closed.promise;
  expect(logins).toMatchObject({ opened: 2, open: 1, loggedOut: [] });
});

test("a running change outlives its tab", async () => {
  const { logIn, logins, openTab } = await start();
  const change = Promise.withResolvers<void>();
  logins.changes = change.promise;
  const cookie = await logIn("ann");
  (await openTab(cookie)).socket.close();
  await logins.settling.promise;
  const { socket } = await openTab(cookie);
  expect(logins).toMatchObject({ opened: 1, open: 1 });
  socket.close();
  change.resolve();
  await logins.closed.promise;
});

test("a session survives an outage, and ends with the reason when its key is refused", async () => {
  const { call, logIn, logins, openTab } = await start();
  const cookie = await logIn("ann");
  const { socket } = await openTab(cookie);
  logins.refusal = {
    ok: false,
    failure: { ...failure, why: "é".repeat(200) },
    isKeyRefused: false,
  };
  logins.outdated.resolve();
  await once(socket, "close");
  expect((await openTab(cookie)).result).toBe(`${closeCodes.tryAgain} ${"?".repeat(123)}`);
  expect(await call("status", cookie)).toEqual(loggedIn);
  logins.refusal = { ok: false, failure, isKeyRefused: true };
  await openTab(cookie);
  expect(await call("status", cookie)).toEqual(loggedOut(/revoked/));
  expect(logins.open).toBe(0);
});

test("logging out closes the tabs and revokes the key; expiry and a restart end a session too", async () => {
  const { call, logIn, logins, openTab } = await start();
  const [ann, bob] = [await logIn("ann"), await logIn("bob")];
  const closed = once((await openTab(ann)).socket, "close");
  await call("logout", ann);
  await closed;
  expect(await call("status", ann)).toEqual(loggedOut(/logged out/));
  expect(logins).toMatchObject({ open: 0, loggedOut: ["ann"] });
  expect(await (await start()).call("status", bob)).toEqual(loggedOut(/restarted/));
  logins.nowMs += lifetimeMs;
  expect((await openTab(bob)).result).toBe(401);
  expect(await call("status", bob)).toEqual(loggedOut(/expired/));
});

test("neither visitors nor other users can displace a session", async () => {
  const logins = new FakeLogins();
  const sessions = new TeamSessions("", () => logins.nowMs);
  const steps = createLoginSteps(logins, sessions, () => logins.nowMs);
  const visit = async (step: LoginStep, argument: string, cookie = "") => {
    let token = "";
    const setCookie = (_: string, value: string) => {
      token = value;
    };
    const { ok } = await steps[step]({ origin, readCookie: () => cookie, setCookie }, argument);
    return { ok, token };
  };
  const ann = await visit("redeem", "ann");
  const oldest = await visit("begin", "issuer");
  for (let count = 0; count < pendingMax; count += 1) await visit("begin", "issuer");
  expect((await visit("finish", "bob", oldest.token)).ok).toBe(false);
  for (let count = 0; count <= sessionsPerUserMax; count += 1) await visit("redeem", "bob");
  expect(logins.loggedOut).toEqual(["bob"]);
  for (let count = 1 + sessionsPerUserMax; count < sessionsMax; count += 1)
    expect((await visit("redeem", `user${count}`)).ok).toBe(true);
  expect((await visit("redeem", "late")).ok).toBe(false);

  const slow = Promise.withResolvers<void>();
  logins.providers = slow.promise;
  const waiting = Array.from({ length: requestsMax }, () => visit("providers", ""));
  expect((await visit("begin", "issuer")).ok).toBe(false);
  expect(sessions.status(ann.token).isLoggedIn).toBe(true);
  slow.resolve();
  await Promise.all(waiting);
  logins.nowMs += lifetimeMs;
  expect((await visit("redeem", "late")).ok).toBe(true);
});
