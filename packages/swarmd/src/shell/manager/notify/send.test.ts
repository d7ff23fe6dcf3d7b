import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { createPrng } from "../../../core/lib/prng.ts";
import { type Format, type Notice, newReceiver } from "../../../core/notify/records.ts";
import { toRequest, type WebRequest } from "./formats.ts";
import { send } from "./send.ts";

const { signal } = new AbortController();

async function listen(answer: RequestListener): Promise<{ server: Server; host: string }> {
  const server = createServer(answer).listen(0, "127.0.0.1");
  await once(server, "listening");
  onTestFinished(() => void server.close());
  return { server, host: `127.0.0.1:${(server.address() as AddressInfo).port}` };
}

function format(name: Format, text: string, count = 1, parts: Partial<Notice> = {}): WebRequest {
  const reasons = [{ why: text, remedy: text }];
  const notice: Notice = {
    id: "p",
    kind: "node",
    name: text,
    severity: "error",
    title: text,
    reasons,
    openedAt: 1,
    closedAt: 0,
    ...parts,
  };
  const receiver = { ...newReceiver, format: name };
  return toRequest({ receiver, messageId: "m", notices: Array(count).fill(notice) }, "swarm", 2);
}

test("only a recovery is called resolved", () => {
  const removed = { closedAt: 2, resolution: "removed" } as const;
  expect(format("ntfy", "Down", 1, { closedAt: 2 }).body).toBe("Resolved: Down");
  expect(JSON.stringify(format("ntfy", "Down", 2, removed))).not.toMatch(/resolved|check_mark/i);
  expect(JSON.parse(format("json", "Down", 1, removed).body)).toMatchObject({
    title: "Closed (removed): Down",
    problems: [{ state: "closed", resolution: "removed" }],
  });
});

test("users' text stays text, within the limits of Slack and ntfy", () => {
  const random = createPrng(1);
  const pieces = [
    "<!channel>",
    "<http://x|y>",
    "@here",
    "[a](b)",
    "&",
    "\r\nActions: x",
    "=?UTF-8?B?eA==?=",
    "é",
    "🙂",
    "\0",
    "a",
  ];
  for (let round = 0; round < 200; round += 1) {
    const text = Array.from(
      { length: 1 + random() * 30 },
      () => pieces[Math.floor(random() * pieces.length)],
    ).join("");
    const count = 1 + (round % 20);
    const slack = JSON.parse(format("slack", text, count).body);
    expect(slack.text).not.toMatch(/[<>]|@\w|\]\(|^Actions/m);
    expect(slack.text.length).toBeLessThanOrEqual(3000);
    expect(slack.blocks).toEqual([
      { type: "section", text: { type: "plain_text", text: slack.text, emoji: false } },
    ]);
    const { body, headers } = format("ntfy", text, count);
    expect(headers["title"]).toMatch(/^(?:(?!.*=\?)[ -~]+|=\?UTF-8\?B\?[\w+/=]+\?=)$/);
    expect(Buffer.byteLength(body)).toBeLessThanOrEqual(4096);
    expect(JSON.parse(format("json", text).body).problems[0].title).toBe(text);
  }
});

test.each([
  [204, { error: "" }],
  [307, { error: "HTTP status 307 (redirects are not followed)", isRejected: false }],
  [400, { error: "HTTP status 400", isRejected: true }],
  [429, { error: "HTTP status 429", isRejected: false }],
])("status %i is the result of exactly one request", async (status, result) => {
  const seen: unknown[] = [];
  const { host } = await listen(({ headers, url }, response) => {
    seen.push([url, headers.authorization, headers["idempotency-key"]]);
    response.writeHead(status, { location: "/other" }).end();
  });
  expect(await send(`http://a:b@${host}/token`, format("json", "x"), {}, signal)).toEqual(result);
  expect(seen).toEqual([["/token", "Basic YTpi", "m"]]);
});

test("HTTPS uses the proxy unless it is exempt, and no error names the URL", async () => {
  const { host, server } = await listen((_request, response) => response.end());
  const tunnels: unknown[] = [];
  server.on("connect", ({ url }, socket) => {
    tunnels.push(url);
    socket.end("HTTP/1.1 403 Forbidden\r\n\r\n");
  });
  const sendWith = async (more: object): Promise<string> =>
    (
      await send(
        `https://${host}/token`,
        format("json", "x"),
        { HTTPS_PROXY: host, ...more },
        signal,
      )
    ).error;
  expect(await sendWith({})).toBe("the proxy refused the connection: HTTP status 403");
  expect(await sendWith({ NO_PROXY: "127.0.0.1" })).toMatch(/^the request failed: [A-Z_]+$/);
  expect(tunnels).toEqual([host]);
});

test("losing the leadership cancels a request", async () => {
  const term = new AbortController();
  const { host } = await listen(() => term.abort());
  const { error } = await send(`http://${host}/`, format("heartbeat", ""), {}, term.signal);
  expect(error).toBe("the request failed: ABORT_ERR");
});

test("chat messages name the swarm", () => {
  expect(format("ntfy", "Down").headers["title"]).toBe("[swarm swarm] Down");
  expect(JSON.parse(format("slack", "Down").body).text).toMatch(/^\[swarm swarm\] Down/);
});

test.each(["json", "slack", "ntfy", "alertmanager"] as const)(
  "%s gets no invisible control",
  (name) => {
    for (const control of "\u202a\u202e\u2066\u2069\u200f\u061c\u2028\u200b\ufeff\u{e0041}")
      expect(format(name, `a${control}b`)).toEqual(format(name, "a?b"));
    expect(format(name, "\u0645\u200c\u062e").body).toContain("\u0645\u200c\u062e");
  },
);
