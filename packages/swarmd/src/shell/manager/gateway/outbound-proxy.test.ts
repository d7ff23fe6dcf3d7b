import { once } from "node:events";
import type { Socket } from "node:net";
import { expect, onTestFinished, test } from "vitest";
import { send } from "./acme-http.ts";
import { findProxy } from "./outbound-proxy.ts";
import { authority, startAuthority } from "./testing/mock-authority.ts";
import { startProxy } from "./testing/mock-proxy.ts";

const target = new URL("https://ca.example.com/directory");

test.each([
  [{}, undefined],
  [{ HTTP_PROXY: "http://a:1" }, undefined],
  [{ HTTPS_PROXY: "http://a:1/" }, "http://a:1"],
  [{ HTTPS_PROXY: "user:secret@a:1" }, "http://a:1"],
  [{ HTTPS_PROXY: "http://a:1", https_proxy: "HTTPS://[::1]:2" }, "https://[::1]:2"],
  [{ HTTPS_PROXY: "http://a:1", https_proxy: "" }, "http://a:1"],
  [{ HTTPS_PROXY: "socks5://a:1", no_proxy: "*" }, undefined],
])("the environment %j selects the proxy %s", (environment, origin) => {
  expect(findProxy(environment, target)?.origin).toBe(origin);
});

test.each([
  [
    "ca.example.com",
    "*|ca.example.com|example.com|.example.com|*.example.com|a, EXAMPLE.com:443",
    true,
  ],
  ["ca.example.com", "|,|ample.com|x.ca.example.com|example.com:80|0.0.0.0/0", false],
  ["10.1.2.3:8443", "10.1.2.3|10.1.2.3:8443|10.0.0.0/8|0.0.0.0/0", true],
  ["10.1.2.3:8443", "2.3|10.1.2.3:443|10.2.0.0/16|10.0.0.0/33|::/0|a/b", false],
  ["[fd00::1]", "fd00::1|[fd00::1]|[fd00::1]:443|fd00::/8", true],
  ["[fd00::1]", "fd00::2|fe00::/8|0.0.0.0/0", false],
])("whether NO_PROXY exempts %s with each of %s: %s", (host, lists, isExempt) => {
  for (const list of lists.split("|")) {
    const proxy = findProxy({ HTTPS_PROXY: "a:1", NO_PROXY: list }, new URL(`https://${host}`));
    expect([list, proxy === undefined]).toEqual([list, isExempt]);
  }
});

test.each([
  "socks5://user:secret@a:1",
  "http://user:secret@",
  "http://user:secret@a:port",
  "http://secret:1/2@a:1",
  "http://secret:1#2@a:1",
  "http://secret:1?2@a:1",
])("the invalid proxy %s is reported without its credentials", (text) => {
  expect(() => findProxy({ HTTPS_PROXY: text }, target)).toThrow(
    /^HTTPS_PROXY is invalid(?!.*secret)/,
  );
});

async function prepare(fault?: (client: Socket) => void) {
  const [ca, proxy] = [await startAuthority(() => undefined), await startProxy(fault && { fault })];
  onTestFinished(ca.close);
  onTestFinished(proxy.close);
  const stopping = new AbortController();
  const connection = {
    acme: { directoryUrl: ca.directoryUrl, rootsPem: authority.certificatePem },
    environment: { HTTPS_PROXY: `http://user:se%2Fcret%@${proxy.host}` },
    signal: stopping.signal,
  };
  return { ca, proxy, stopping, get: (url = ca.directoryUrl) => send(connection, "GET", url) };
}

test("a request goes through the proxy, which gets the decoded credentials", async () => {
  const { ca, get, proxy } = await prepare();
  expect((await get()).text).toContain("newOrder");
  expect(proxy.requests).toEqual([[new URL(ca.directoryUrl).host, "user:se/cret%"]]);
});

test("the CA's name is verified in the tunnel", async () => {
  const { ca, get } = await prepare();
  for (const name of ["ca.test", "127.0.0.1"]) {
    await expect(get(ca.directoryUrl.replace("localhost", name))).rejects.toThrow("does not match");
  }
  expect(ca.count("/")).toBe(0);
});

const refusal = "HTTP/1.1 407 user:se/cret%\r\n\r\n";
const acceptance = "HTTP/1.1 200 OK\r\n\r\n";

test.each<[string, (client: Socket) => void]>([
  ["HTTP status 407", (client) => client.write(refusal)],
  ["", (client) => client.write(refusal, () => client.resetAndDestroy())],
  ["", (client) => client.write(acceptance, () => client.resetAndDestroy())],
  ["socket hang up", (client) => client.end()],
  ["Parse Error", (client) => client.end("SSH-2.0\r\n")],
])("a failing proxy is named without its credentials (%#)", async (reason, fault) => {
  const { ca, get, proxy } = await prepare(fault);
  const { message } = await get().catch((error) => error);
  expect(message).toMatch(new RegExp(`${reason}.*, through the proxy ${proxy.host}$`));
  expect(message).not.toMatch(/user|cret/);
  expect(ca.count("/")).toBe(0);
});

test.each(["", acceptance])(
  "an abort closes a proxy connection that stalls after %j",
  async (text) => {
    const connected = Promise.withResolvers<Socket>();
    const { get, stopping } = await prepare(connected.resolve);
    const failed = expect(get()).rejects.toThrow("aborted");
    const client = await connected.promise;
    const ended = once(client.resume(), "end");
    if (text !== "") {
      client.write(text);
      await once(client, "data");
    }
    stopping.abort();
    await Promise.all([failed, ended]);
  },
);
