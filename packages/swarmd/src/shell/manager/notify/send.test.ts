import { once } from "node:events";
import { createServer, type RequestListener, type Server } from "node:http";
import type { AddressInfo } from "node:net";
import { text as readText } from "node:stream/consumers";
import * as fc from "fast-check";
import { expect, onTestFinished, test } from "vitest";
import { createPrng } from "../../../core/lib/prng.ts";
import { noticesPerMessageMax, shorten } from "../../../core/notify/announcer.ts";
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

test("users' text stays text in Slack and ntfy", () => {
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
    const escaped = expect.not.stringMatching(/[<>]|@\w|\]\(|^Actions/m);
    expect(slack.text).toEqual(escaped);
    expect(slack.blocks).toEqual([
      { type: "section", text: { type: "plain_text", text: escaped, emoji: false } },
    ]);
    const { headers } = format("ntfy", text, count);
    expect(headers["title"]).toMatch(/^(?:(?!.*=\?)[ -~]+|=\?UTF-8\?B\?[\w+/=]+\?=)$/);
    expect(JSON.parse(format("json", text).body).problems[0].title).toBe(text);
  }
});

/** What each receiver shows of a request, and the limit in its documentation or source code. */
const receivers = {
  slack: ["slack", (body) => JSON.parse(body).blocks[0].text.text, (text) => text.length <= 3000],
  discord: ["slack", (body) => JSON.parse(body).text, (text) => text.length <= 2000],
  mattermost: ["slack", (body) => JSON.parse(body).text, (text) => [...text].length <= 16_383],
  ntfy: ["ntfy", (body) => body, (text) => Buffer.byteLength(text) < 4096],
} as const;

test("every incident arrives within the limits of each receiver, and is named or counted", async () => {
  let shown = "";
  const { host } = await listen(async (request, response) => {
    const [, read, fits] = receivers[request.url.slice(1)];
    shown = read(await readText(request));
    response.writeHead(fits(shown) && shown.isWellFormed() ? 200 : 400).end();
  });
  const words = fc
    .tuple(fc.constantFrom(..."a&@é名🙂\ud83d"), fc.constantFrom(1, 20, 120, 1000))
    .map(([unit, count]) => shorten(unit.repeat(count)));
  const reasons = fc.array(fc.record({ why: words, remedy: words }), { maxLength: 3 });
  const incident = fc.oneof(
    ...[2, noticesPerMessageMax].map((maxLength) =>
      fc.array(fc.record({ title: words, reasons }), { minLength: 1, maxLength, size: "max" }),
    ),
  );
  const property = fc.property(incident, async (problems) => {
    const notices = problems.map((it, index) => ({
      ...it,
      title: `#${index} ${it.title}`,
      closedAt: 0,
    }));
    for (const [name, [format]] of Object.entries(receivers)) {
      const receiver = { ...newReceiver, format, swarmName: "n".repeat(63) };
      const request = toRequest({ receiver, messageId: "m", notices }, "swarm", 2);
      expect(await send(`http://${host}/${name}`, request, {}, signal)).toEqual({ error: "" });
      const namedCount = shown.match(/#\d+ /g)?.length;
      expect(namedCount + Number(/And (\d+) more/.exec(shown)?.[1] ?? 0)).toBe(notices.length);
    }
  });
  await fc.assert(property, { seed: 91, numRuns: 25 });
});

test("a long message gives up reasons before it gives up a problem", () => {
  const { text } = JSON.parse(format("slack", "x".repeat(200), 15, { title: "Down" }).body);
  expect(text.match(/Down/g)).toHaveLength(15);
  expect(text).toMatch(/Down\nWhy: x.*Down\n\nFor details, run 'swarmctl status'.$/s);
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

test("messages name the swarm", () => {
  const notices = [{ title: "Down", reasons: [], openedAt: 1, closedAt: 0 }];
  const parse = (format: Format, swarmName: string) => {
    const receiver = { ...newReceiver, format, swarmName };
    return JSON.parse(toRequest({ receiver, messageId: "m", notices }, "id", 2).body);
  };
  expect(parse("json", "prod")).toMatchObject({ swarm: "id", swarmName: "prod" });
  expect(parse("alertmanager", "prod")[0].labels).toMatchObject({ swarm_name: "prod" });
  // Another label would make Alertmanager take an open alert for a new one.
  expect(parse("alertmanager", "")[0].labels).not.toHaveProperty("swarm_name");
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
